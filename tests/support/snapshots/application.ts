/** A snapshot's rows in each form of store format 6: an application whose retries wait, and unfinished deletions. */
import assert from "node:assert/strict";
import { deleteTenant } from "../../../actors/accounts/deletion/delete_tenant.ts";
import { formatSecret } from "../../../lib/signing/signing.ts";
import { type Site, siteOf } from "../../actors/accounts/deletion/support.ts";
import type { World } from "../world.ts";
import type { ApplicationFacts } from "./facts.ts";

const APP = "/api/v1/app/shop", TYPES = "/api/v1/event-type";
export const ALL_URL = "https://all.example.com/in", EU_URL = "https://eu.example.com/in";
const JSON_TYPE = "application/json";

export async function application(w: World): Promise<ApplicationFacts> {
  const site = await siteOf(w), repeats: ApplicationFacts["repeats"] = [];
  async function post(path: string, body: object): Promise<string> {
    const idempotencyKey = `request-${repeats.length}`;
    const { id } = await site.ok("POST", path, body, site.token, { "idempotency-key": idempotencyKey });
    repeats.push({ path, body, idempotencyKey, id });
    await w.settle();
    return id;
  }
  const send = (fields: object) => post(`${APP}/msg`, { eventType: "cart.saved", payload: {}, ...fields });

  await site.ok("POST", "/api/v1/app", {
    name: "Shop",
    uid: "shop",
    metadata: { plan: "pro" },
    throttleRate: 50,
  });
  await site.ok("PATCH", "/v1/tenants/shop", {
    svix_id: `app_${"a".repeat(27)}`,
    policy: { max_endpoints: 30 },
  });
  await types(site);
  const secret = formatSecret(new Uint8Array(75).fill(3)), labels = { metadata: { team: "a" }, secret };
  await post(`${APP}/endpoint`, { url: ALL_URL, uid: "all", headers: { "X-Region": "eu" }, ...labels });
  await post(`${APP}/endpoint`, { url: EU_URL, uid: "eu", channels: ["eu"], ...labels });

  const erased = await send({ payload: { card: "4242" } });
  await site.ok("DELETE", `${APP}/msg/${erased}/content`);
  const expiring = await send({ payload: { n: 0 }, payloadRetentionHours: 1 });
  for (const url of [ALL_URL, EU_URL]) w.net.at(url, 500);
  const rawPayload = "a,b\n1,2\n", headers = { "content-type": "text/csv" };
  const json = { body: '{"n":1}', contentType: JSON_TYPE };
  const inEu = { id: await send({ payload: { n: 1 }, eventId: "saved-1", channels: ["us", "eu"] }), ...json };
  const inUs = { id: await send({ payload: { n: 1 }, channels: ["us"] }), ...json };
  const id = await send({ transformationsParams: { rawPayload, headers } });
  const owed = {
    [ALL_URL]: [inEu, inUs, { id, body: rawPayload, contentType: "text/csv" }],
    [EU_URL]: [inEu],
  };

  const access = await site.ok("POST", "/api/v1/auth/app-portal-access/shop", { featureFlags: ["beta"] });
  const shown: ApplicationFacts["shown"] = {};
  for (const path of [APP, `${APP}/endpoint`, `${APP}/endpoint/all/headers`, `${APP}/msg`]) {
    shown[path] = await site.ok("GET", path);
  }
  for (const path of [`${TYPES}/cart.saved`, `${TYPES}/cart.lost`, `${APP}/msg?channel=eu`]) {
    shown[path] = await site.ok("GET", path);
  }
  const deleted = await deletions(w, site);
  return {
    uid: "shop",
    key: site.token,
    token: access.token,
    link: access.url,
    secret,
    shown,
    owed,
    repeats,
    expiring,
    deleted,
  };
}

async function types(site: Site): Promise<void> {
  const schemas = { 1: { type: "object" }, 2: { type: "array" } };
  const labels = { groupName: "carts", featureFlags: ["beta"], deprecated: true };
  await site.ok("POST", TYPES, { name: "cart.saved", description: "Saved.", schemas, ...labels });
  await site.ok("POST", TYPES, { name: "cart.lost", description: "Lost.", archived: true });
}

/** One deletion waits for its second round. Of the other tenant all is left, also a retry. */
async function deletions(w: World, site: Site): Promise<ApplicationFacts["deleted"]> {
  const deleted = [];
  for (const name of ["half-purged", "not-purged"]) {
    const { id } = await site.ok("PUT", `/v1/tenants/${name}`, {}), url = `https://${name}.example.com/in`;
    w.net.at(url, 500);
    await site.ok("POST", `/v1/tenants/${id}/webhooks`, { url, events: ["*"], external_id: name });
    await site.ok("POST", `/api/v1/app/${name}/msg`, { eventType: "cart.saved", payload: { name } });
    await w.settle();
    assert.equal(w.net.to(url).length, 1);
    // Unlike the route, the actor starts no purge.
    if (name === "half-purged") await site.ok("DELETE", `/v1/tenants/${id}`);
    else {await deleteTenant(
        {
          ...site.services,
          hashKey: site.services.config.hashKey,
          flushRejections: () => Promise.resolve(),
          tenantCachesExpired: () => Promise.resolve(),
        },
        id,
        null,
      );}
    await w.settle();
    deleted.push({ id, name });
  }
  return deleted;
}
