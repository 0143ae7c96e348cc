/** An endpoint whose messages cannot reach its chat is refused, on every way to save one. */
import assert from "node:assert/strict";
import { scanEndpoints } from "../../../../actors/doctor/endpoint_scan.ts";
import { realTimers } from "../../../../lib/runtime/ports.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { returning, scene, URL } from "../../../actors/delivery/transform/support.ts";
import { linesOf } from "../../../actors/doctor/support.ts";
import { withOperator } from "../../../cli/config/support.ts";
import { type Json, refused, withApi, world } from "../../../routes/api/support.ts";
import { signedIn } from "../../../routes/console/support.ts";
import { OTHER_URLS, URLS } from "./support.ts";

const events = ["order.paid"], transformation = { code: returning("{ body: { text: 1 } }") };

Deno.test(
  "chat: a URL that will not post is refused, for a new endpoint and as a change",
  scene(async ({ api, key, call }) => {
    const table: [body: Json, why: RegExp][] = [
      [{ url: URLS.slack }, /cannot read an event's envelope.*integration \\"slack/],
      [{ url: URLS.slack, body: "envelope" }, /cannot read an event's envelope/],
      [{ url: `${URLS.discord}?wait=true` }, /cannot read an event's envelope.*integration \\"discord/],
      [{ url: URLS.discord, body: "data" }, /needs wait=true/],
      [{ url: URLS.teams }, /Power Automate.*"teams.*"envelope/],
      [{ url: OTHER_URLS.connector, transformation }, /retired/],
      [{ url: OTHER_URLS.connector, integration: "teams" }, /retired/],
      [{ url: OTHER_URLS.discordChannel, integration: "discord" }, /not a webhook's URL/],
      [{ url: OTHER_URLS.slackWorkflow, integration: "slack" }, /Slack workflow/],
    ];
    for (const [body, why] of table) {
      const { id } = await call("POST", "/v1/webhooks", { events, ...body, url: URL });
      const responses = [
        await api.call("POST", "/v1/webhooks", { key, body: { events, ...body } }),
        await api.call("PATCH", `/v1/webhooks/${id}`, { key, body: { url: body.url } }),
      ];
      for (const response of responses) {
        refused(response, 400, "invalid_request", ["url"]);
        assert.match(response.text, why);
      }
    }
  }),
);

Deno.test(
  "chat: a URL that may be right is saved, with a warning only if its failures would show",
  scene(async ({ call }) => {
    const table: [body: Json, warning: RegExp][] = [
      [{ url: URLS.teams, body: "envelope" }, /^$/],
      [{ url: URLS.teams, transformation }, /^$/],
      [{ url: URLS.slack, body: "data" }, /^$/],
      [{ url: OTHER_URLS.slackWorkflow }, /^$/],
      [{ url: "https://proxy.example.com/a", integration: "teams" }, /not at a host of Teams/],
      [{ url: URLS.teams.split("&sp=")[0], integration: "teams" }, /no sig/],
    ];
    for (const [body, warning] of table) {
      const { warnings = [] } = await call("POST", "/v1/webhooks", { events, ...body });
      assert.match(warnings.find(({ path }: Json) => path === "url")?.message ?? "", warning);
    }
  }),
);

Deno.test(
  "chat: no later change makes an endpoint send envelopes to its chat",
  scene(async ({ api, key, call }) => {
    const pathOf = async (body: Json) =>
      `/v1/webhooks/${(await call("POST", "/v1/webhooks", { events, ...body })).id}`;
    for (const url of [URLS.teams, URLS.slack]) {
      const path = await pathOf({ url, transformation });
      refused(await api.call("DELETE", `${path}/transformation`, { key }), 409, "invalid_state");
      await call("PATCH", path, { body: "data" });
      await call("DELETE", `${path}/transformation`);
    }
    const path = await pathOf({ url: URLS.slack, body: "data" });
    refused(await api.call("PATCH", path, { key, body: { body: "envelope" } }), 400, "invalid_request", [
      "url",
    ]);
  }),
);

Deno.test(
  "chat: an endpoint with code does not move to another chat, which its code and its retries are not made for",
  scene(async ({ api, key, call }) => {
    for (const [url, ready] of [[URLS.slack, "slack"], [URL, "teams"]]) {
      const path = `/v1/webhooks/${
        (await call("POST", "/v1/webhooks", { events, url, transformation: { ready } })).id
      }`;
      const moved = await api.call("PATCH", path, { key, body: { url: URLS.teams } });
      refused(moved, 400, "invalid_request", ["url"]);
      await call("PATCH", path, { url: `${url}2` });
      await call("PATCH", path, { url: URL });
    }
  }),
);

Deno.test(
  "chat: a tenant's default body says nothing of a workflow, and the console's confirmation keeps it",
  withApi(async (api) => {
    const { p } = await world(api), { key } = p, base = `/v1/tenants/${p.tenant}`;
    await api.call("PATCH", base, { key, body: { policy: { endpoint_defaults: { body: "data" } } } });
    const body = { url: URLS.teams, events: ["*"] };
    refused(await api.call("POST", `${base}/webhooks`, { key, body }), 400, "invalid_request", ["url"]);
    const visitor = await signedIn(api, key);
    await visitor.post(`/console/${p.tenant}/endpoints/new`, {
      url: URLS.teams,
      all: "1",
      own_workflow: "1",
    });
    const svix = await api.call("POST", `/api/v1/app/${p.tenant}/endpoint`, {
      key,
      body: { url: URLS.teams },
    });
    assert.equal(svix.status, 201, svix.text);
    const { data } = (await api.call("GET", `${base}/webhooks`, { key })).body;
    assert.deepEqual(data.filter(({ url }: Json) => url === URLS.teams).map(({ body }: Json) => body), [
      "data",
      "data",
    ]);
  }, { svixApi: true }),
);

Deno.test(
  "chat: a stored endpoint with such a URL delivers and stays editable, and the doctor names it",
  scene(async ({ w, tenant, call }) => {
    const stored = new Map<string, string>();
    for (const url of [URLS.slack, URLS.teams]) {
      const body = { url, events: ["*"], body: "data" };
      const { id } = await call("POST", `/v1/tenants/${tenant.id}/webhooks`, body);
      const key = endpointKeys.endpoint(id), { body: _, ...row } = (await w.first.system.kv.get(key)).value!;
      await w.store.set(key, row);
      assert.equal(
        (await call("PATCH", `/v1/webhooks/${id}`, { url, description: "Ours" })).body,
        "envelope",
      );
      stored.set(url, id);
    }
    await w.done(w.append(tenant));
    await w.advance(1_000);
    assert.deepEqual([w.net.to(URLS.slack).length, w.net.to(URLS.teams).length], [1, 1]);

    await w.store.set(storeKeys.schema(), { version: 10, job_shards: 1 });
    const sealer = { ...w.first.system.sealer, isCurrent: () => true };
    const lines = linesOf(await scanEndpoints({ ...w.first.system, sealer, timers: realTimers }, false));
    assert.match(lines, new RegExp(`${stored.get(URLS.slack)}: url belongs to Slack`));
    assert.match(lines, new RegExp(`${stored.get(URLS.teams)}: url belongs to a Power Automate workflow`));
  }),
);

Deno.test(
  "chat: a configuration names what a workflow reads, and its export does too",
  withOperator(async (o) => {
    const fileOf = (settings: Json) => ({
      endpoints: { flow: { url: URL, events: ["*"], all_tenants: true, ...settings } },
    });
    await o.expect(0, "config apply", fileOf({}));
    assert.match(
      (await o.expectNoWrite(1, "config apply --yes", fileOf({ url: URLS.teams }))).text,
      /workflow/,
    );
    await o.expect(0, "config apply --yes", fileOf({ transformation }));
    assert.match(
      (await o.expectNoWrite(1, "config apply --yes", fileOf({ url: URLS.slack }))).text,
      /envelope/,
    );
    await o.expect(0, "config apply --yes", fileOf({ url: URLS.teams, body: "envelope" }));
    assert.match(JSON.stringify(await o.call("GET", "/v1/config")), /"body":"envelope"/);
    await o.expect(0, "config apply --yes", fileOf({ url: URLS.teams, body: "data" }));
    await o.expectNoWrite(1, "config apply --yes", fileOf({ url: URLS.teams }));
    await o.expect(0, "config apply --yes", fileOf({ url: URLS.teams, transformation }));
    await o.expectNoWrite(1, "config apply --yes", fileOf({ url: URLS.teams }));
    await o.expectNoWrite(
      1,
      "config apply --yes",
      fileOf({ url: URLS.slack, transformation: { ready: "slack" } }),
    );
    await o.expect(0, "config apply --yes", fileOf({ url: URLS.teams, body: "envelope" }));
    await o.expect(0, "config apply --yes", fileOf({ url: URLS.teams, transformation }));
    await o.expect(0, "config apply --yes", fileOf({}));
  }),
);

Deno.test(
  "chat: the console asks whether a workflow reads the event itself",
  withApi(async (api) => {
    const { p } = await world(api), visitor = await signedIn(api, p.key);
    const path = `/console/${p.tenant}/endpoints/new`, form = { url: URLS.teams, all: "1" };
    assert.doesNotMatch((await visitor.get(path)).text, /own_workflow/);
    const asked = await visitor.post(path, form);
    assert.equal(asked.status, 400);
    assert.match(asked.text, /Power Automate.*kind=teams.*name="own_workflow"/s);
    assert.match(
      (await visitor.post(path, { ...form, url: URLS.slack })).text,
      /Add a Slack endpoint instead/,
    );
    await visitor.post(path, { ...form, own_workflow: "on" });
    const { data } = (await api.call("GET", `/v1/tenants/${p.tenant}/webhooks`, { key: p.key })).body;
    assert.equal(data.filter(({ url }: Json) => url === URLS.teams).length, 1);
  }),
);

Deno.test(
  "chat: a source's handler names what a workflow reads too, in a configuration and in the console",
  withOperator(async (o) => {
    const fileOf = (flow: Json) => ({
      sources: { github: { provider: "github", tenant: "ours", endpoints: { flow } } },
    });
    const unconfirmed = fileOf({ url: URLS.teams });
    assert.match((await o.expectNoWrite(1, "config apply", unconfirmed)).text, /Power Automate/);
    await o.expect(0, "config apply", fileOf({ url: URL }));
    await o.expectNoWrite(1, "config apply --yes", unconfirmed);
    await o.expect(0, "config apply --yes", fileOf({ url: URLS.teams, body: "data" }));
    assert.equal((await o.call("GET", "/v1/config")).sources.github.endpoints.flow.body, "data");

    const { data: [{ id }] } = await o.call("GET", "/v1/tenants/ours/sources");
    const visitor = await signedIn(o.api, o.key), path = `/console/sources/${id}/add-endpoint`;
    assert.match((await visitor.post(path, { url: URLS.teams })).text, /Power Automate.*name="body"/s);
    await visitor.post(path, { url: URLS.teams, body: "data" });
    assert.equal((await o.call("GET", "/v1/tenants/ours/webhooks")).data.length, 2);
  }),
);
