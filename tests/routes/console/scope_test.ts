/** The console's scope changes only when the operator chooses it. */
import assert from "node:assert/strict";
import { URL_OK, withApi } from "../api/support.ts";
import { signedIn } from "./support.ts";

async function setUp(api) {
  const key = (await api.key()).secret;
  const post = async (path, body) => (await api.call("POST", path, { key, body })).body;
  const partner = (await post("/v1/partners", { name: "Shops" })).id;
  const acme = await api.tenant((await api.key({ level: "partner", partner_id: partner })).secret, "acme");
  const other = await api.tenant(key, "other"), visitor = await signedIn(api, key);
  const { event } = await post(`/v1/tenants/${acme}/owners/o/events`, { type: "order.paid", data: {} });
  const { id } = await post(`/v1/tenants/${acme}/webhooks`, { url: URL_OK, events: ["*"] });
  const open = async (path, headers = {}) => {
    const { status, text } = await visitor.get(`/console/${path}`, headers);
    assert.equal(status, 200, path);
    return {
      scope: /<h2>Monitor<\/h2><a href="\/console\/(\w+)"/.exec(text)[1],
      back: /class="back" href="\/console\/(\w+)/.exec(text)?.[1],
      offered: /id="scope-note">.*?href="\/console\/(\w+)"/.exec(text)?.[1],
    };
  };
  return { key, partner, acme, other, open, endpoint: `endpoints/${id}`, event: `events/${event.id}` };
}

Deno.test(
  "scope: a tenant's pages keep the chosen scope, lead back to its lists and offer the other scope",
  withApi(async (api) => {
    const { partner, acme, open, endpoint, event } = await setUp(api);
    for (const scope of ["platform", partner, acme, "platform"]) {
      assert.equal((await open(scope)).offered, scope === "platform" ? undefined : "platform");
      for (const path of [endpoint, event, `${acme}/endpoints/new`]) {
        assert.deepEqual(await open(path), {
          scope,
          back: scope,
          offered: scope === acme ? "platform" : acme,
        });
      }
      for (const path of [`${acme}/events`, `${acme}/settings`, `${endpoint}/history`, "find?q=nothing"]) {
        assert.equal((await open(path)).scope, scope, path);
      }
    }
  }, { unknownTypes: "register" }),
);

Deno.test(
  "scope: a page outside the choice or a deleted tenant widens it, and a live update chooses nothing",
  withApi(async (api) => {
    const { key, acme, other, open, endpoint } = await setUp(api);
    await open(acme, { "sec-fetch-dest": "empty" });
    assert.equal((await open(endpoint)).scope, "platform");
    await open(other);
    assert.equal((await open(endpoint)).scope, "platform");
    assert.equal((await open(`${other}/events`)).scope, "platform");
    await open(other);
    await api.call("DELETE", `/v1/tenants/${other}`, { key });
    assert.equal((await open("find?q=nothing")).scope, "platform");
  }, { unknownTypes: "register" }),
);
