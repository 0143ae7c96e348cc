/** An endpoint that is made for a chat: one call, no envelope, the service's rate, and its ways of saying no. */
import assert from "node:assert/strict";
import { type Integration, INTEGRATIONS } from "../../../../lib/destinations/chat/services.ts";
import { type Json, refused } from "../../../routes/api/support.ts";
import { returning, scene } from "../../../actors/delivery/transform/support.ts";
import { DIALLED, DISCORD_V10, responding, URLS } from "./support.ts";

const events = ["order.paid"];
const SERVICES = {
  slack: { field: "blocks", gapMs: 1_000 },
  teams: { field: "attachments", gapMs: 12_000 },
  discord: { field: "embeds", gapMs: 2_000 },
};

for (const integration of INTEGRATIONS) {
  Deno.test(
    `chat: ${integration} gets only messages, at its rate: new events, replays, tests and recoveries`,
    scene(async ({ w, api, key, tenant, call }) => {
      const { field, gapMs } = SERVICES[integration];
      const [older] = await w.done(w.append(tenant));
      const body = { integration, url: URLS[integration], events: ["*"] };
      const { body: made } = await api.call("POST", `/v1/tenants/${tenant.id}/webhooks`, { key, body });
      await w.done(w.append(tenant, 2));
      assert.partialDeepStrictEqual(made, { integration, url: DIALLED[integration] });
      assert.equal(made.warnings, undefined);
      await call("POST", `/v1/webhooks/${made.id}/replay`, { event_ids: [older!.id] });
      await w.advance(3 * gapMs + 2_000);
      const times = w.net.to(made.url).map(({ at }) => at);
      assert.ok(times.slice(1).every((at, i) => at - times[i]! >= gapMs), String(times));
      await call("POST", `/v1/webhooks/${made.id}/test`);
      await call("PATCH", `/v1/webhooks/${made.id}`, { enabled: false });
      await w.done(w.append(tenant));
      await call("PATCH", `/v1/webhooks/${made.id}`, { enabled: true });
      await call("POST", `/v1/webhooks/${made.id}/recoveries`, { since: made.created_at });
      await w.advance(gapMs + 20_000);
      const got = w.net.to(made.url);
      assert.deepEqual(got.map(({ body }) => field in JSON.parse(body)), Array(5).fill(true));
      assert.equal(got[0]!.headers["user-agent"]!.startsWith("DiscordBot ("), integration === "discord");
      refused(
        await api.call("DELETE", `/v1/webhooks/${made.id}/transformation`, { key }),
        409,
        "invalid_state",
      );
    }),
  );
}

Deno.test(
  "chat: another service's ready code or URL is refused, and so is code for a URL that hides failures",
  scene(async ({ api, key, call }) => {
    const refuses = async (method: string, path: string, body: Json, field: string): Promise<void> =>
      void refused(await api.call(method, path, { key, body }), 400, "invalid_request", [field]);
    const teams = { integration: "teams", url: URLS.teams, events }, list = "/v1/webhooks";
    await refuses("POST", list, { ...teams, transformation: { ready: "slack" } }, "transformation");
    await refuses("POST", list, { ...teams, integration: "slack" }, "url");
    await refuses("POST", list, { url: URLS.discord, events, transformation: { ready: "discord" } }, "url");
    const path = `${list}/${(await call("POST", list, teams)).id}`;
    await refuses("PUT", `${path}/transformation`, { ready: "discord" }, "code");
    await refuses("PATCH", path, { url: URLS.slack }, "url");
    assert.equal((await call("PUT", `${path}/transformation`, { ready: "teams" })).warnings, undefined);
  }),
);

Deno.test(
  "chat: any code can be saved with its endpoint, and code that does not load saves nothing",
  scene(async ({ w, api, key, tenant, call }) => {
    const path = `/v1/tenants/${tenant.id}/webhooks`, url = "https://erp.example.com/in", events = ["*"];
    const broken = { url, events, transformation: { code: "export default (" } };
    refused(await api.call("POST", path, { key, body: broken }), 400, "invalid_request", [
      "transformation.code",
    ]);
    assert.equal((await call("GET", path)).data.length, 1);
    const transformation = { code: returning("{ body: event.data }") };
    const made = await call("POST", path, {
      url,
      events,
      integration: "slack",
      transformation,
      max_per_second: 5,
    });
    await w.done(w.append(tenant));
    assert.deepEqual([made.max_per_second, w.net.to(url).map(({ body }) => body)], [5, ['{"n":0}']]);
    const { versions } = await call("GET", `/v1/webhooks/${made.id}/transformation`);
    assert.partialDeepStrictEqual(versions, [{ version: 1, key_name: "Operations", ...transformation }]);
  }),
);

Deno.test(
  "chat: a masked URL never replaces the real one, and a new one of Discord gets its version",
  scene(async ({ api, key, call }) => {
    const { id } = await call("POST", "/v1/webhooks", { integration: "discord", url: URLS.discord, events });
    const path = `/v1/webhooks/${id}`, reader = await api.key({ permissions: ["webhooks:read"] });
    const { url: masked } = (await api.call("GET", path, { key: reader.secret })).body;
    assert.equal((await call("PATCH", path, { url: masked, description: "a" })).url, DISCORD_V10);
    for (const url of [`${masked}?thread_id=1`, masked.replace("discord.com", "proxy.example.com")]) {
      refused(await api.call("PATCH", path, { key, body: { url } }), 400, "invalid_request", ["url"]);
    }
    const copy = { url: masked, events };
    refused(await api.call("POST", "/v1/webhooks", { key, body: copy }), 400, "invalid_request", ["url"]);
    const moved = await call("PATCH", path, { url: "https://discordapp.com/api/webhooks/7/b" });
    assert.equal(moved.url, "https://discord.com/api/v10/webhooks/7/b?wait=true");
  }),
);

Deno.test(
  "chat: a plain endpoint does not wait 1,800 s for a Retry-After in milliseconds",
  scene(async ({ w, tenant }) => {
    const url = "https://proxy.example.com/chat";
    const headers = { "retry-after": "1800", "x-ratelimit-reset-after": "2" };
    w.net.at(
      url,
      (_, nth) => nth === 1 ? responding(429, '{"retry_after":1800,"global":false}', headers) : 204,
    );
    await w.endpoint(tenant, url);
    await w.done(w.append(tenant));
    await w.advance(45_000);
    assert.equal(w.net.to(url).length, 2);
  }),
);

Deno.test(
  "chat: only the service's own word that a webhook is gone disables, and only an integration",
  scene(async ({ w, tenant, call }) => {
    const unknown = '{"message": "Unknown Webhook", "code": 10015}';
    const table: [integration: Integration | null, status: number, body: string, isGone: boolean][] = [
      ["slack", 404, "no_service", true],
      ["discord", 404, unknown, true],
      ["discord", 401, '{"message": "Invalid Webhook Token", "code": 50027}', true],
      ["slack", 404, "<h1>Not Found</h1>", false],
      ["discord", 404, '{"message": "404: Not Found", "code": 0}', false],
      ["discord", 401, "", false],
      ["teams", 404, "no_service", false],
      [null, 404, unknown, false],
    ];
    const ids: string[] = [];
    for (const [i, [integration, status, body]] of table.entries()) {
      const { id, url } = integration === null
        ? await w.endpoint(tenant, `${URLS.discord}${i}?wait=true`, { body: "data" })
        : await w.endpoint(tenant, URLS[integration] + i, { integration });
      w.net.at(url, responding(status, body));
      ids.push(id);
    }
    await w.done(w.append(tenant));
    await w.advance(2_000);
    for (const [i, row] of table.entries()) {
      const { disabled_reason, last_failure_at } = await call("GET", `/v1/webhooks/${ids[i]}`);
      assert.deepEqual(
        [disabled_reason, last_failure_at !== null],
        [row[3] ? "gone" : null, true],
        String(row),
      );
    }
  }),
);
