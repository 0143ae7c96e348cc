/** An application that uses the JavaScript client. */
import { createRequire } from "node:module";
import process from "node:process";
import * as pylota from "pylota";
import { Outbox } from "pylota/durable-object";
import { RecordingPylota, sign, startService } from "pylota/testing";
import { routesOf } from "./node_modules/pylota/routes.js";
import { record } from "./record.mjs";
import { SqliteStorage } from "./sqlite_storage.mts";

const { PYLOTA_KEY: key, PYLOTA_URL: url, RECEIVER, SECRET } = process.env;
const { Pylota, verify } = pylota, hooks = new Pylota(key, { url, retries: 0 });
const paid = (total) => ({ tenant: "js", type: "order.paid", data: { total } });

await record("tenants.put", () => hooks.tenants.put("js", { name: "JavaScript" }));
const { id } = await record(
  "webhooks.create",
  () => hooks.webhooks.create("js", { url: `${RECEIVER}/js`, events: ["order.paid"], secret: SECRET }),
);
await record("webhooks.update", () => hooks.webhooks.update(id, { headers: { "X-Team": "billing" } }));
await record("webhooks.list", () => hooks.webhooks.list("js"));
const send = (data, options) => hooks.send("js", "order.paid", data, options);
const { event } = await record("send", () => send({ total: 1 }, { owner: 7, event_id: "a" }));
await record("send a duplicate", () => send({ total: 1 }, { owner: 7, event_id: "a" }));
await record(
  "send other data under a used id",
  () => send({ total: 9 }, { owner: 7, event_id: "a" }),
  "check",
);
await record(
  "send rich values",
  () => send({ total: 2, at: new Date(0), tags: new Set(["é"]), no: undefined }),
);
await record("send with a key", () => send({ total: 3 }, { idempotencyKey: "k" }));
const unknown = { ...paid(0), type: "order.unknown" };
await record("sendBatch", () => hooks.sendBatch([paid(4)]));
await record("a batch with a rejected event", () => hooks.sendBatch([unknown]), "check");
await record(
  "the results of such a batch",
  () => hooks.sendBatch([unknown, paid(5)]).catch(({ results }) => results),
);
await record("events.get", () => hooks.events.get(event.id));
await record("pages", async () => {
  const events = await Array.fromAsync(hooks.events.list("js", { type: "order.paid", limit: 2 }));
  return events.map(({ type }) => type);
});
await record("portal", async () => Object.keys(await hooks.portal("js", { mode: "read", actor: "ada" })));
await record("stringify", () => pylota.stringify({ set: new Set([1]), map: new Map([["a", 1n]]) }));
await record("require", () => typeof createRequire(import.meta.url)("pylota").Pylota);
await record("the outbox of a Durable Object", async () => {
  const outbox = new Outbox(new SqliteStorage(), key, { url });
  const ids = [outbox.emit("js", "order.paid", { total: 6 }), outbox.emit("js", "order.unknown", {})];
  await outbox.alarm();
  const { pending, parked } = outbox.status();
  return { ids, pending, parked, errors: outbox.parked().data.map(({ error }) => error) };
});

await record("data against the schema", () => send({}), "invalid");
await record("an unknown option", () => send({ total: 0 }, { colour: "red" }), "invalid");
await record("data that is no object", () => send("text"), "invalid");
await record("data that JSON cannot hold", () => send({ total: NaN }), "invalid");
await record("an undefined id", () => hooks.webhooks.get(undefined), "invalid");
await record("an unknown tenant", () => hooks.tenants.get("nobody"), "check");
// A program that runs without webhooks catches these.
await record("new Pylota without a key", () => void new Pylota(undefined, { url }), "check");
await record("new Pylota without a URL", () => void new Pylota(key, { url: undefined }), "check");
await record("send without a key", () => new Pylota(undefined, { url }).tenants.get("js"), "check");
await record("a wrong key", () => new Pylota("pmk_test_wrong", { url }).tenants.get("js"), "check");
await record("a long timeout", () => void new Pylota(key, { url, timeoutMs: 120_000 }));
for (const status of [400, 429, 502]) {
  const failing = new Pylota(key, { url: `${RECEIVER}/${status}`, retries: 0 });
  await record(`a proxy's ${status}`, () => failing.tenants.get("js"), "check");
}
await record(
  "a proxy's 200",
  () => new Pylota(key, { url, fetch: async () => Response.json({}) }).events.create(paid(0)),
  "check",
);
await record("retries", async () => {
  const keys = [], statuses = [503, 200];
  const fetch = async (_, { headers }) => {
    keys.push(new Headers(headers).get("idempotency-key"));
    return Response.json({}, {
      status: statuses.shift(),
      headers: { "retry-after": "0", "request-id": `req_${"0".repeat(26)}` },
    });
  };
  await new Pylota(key, { url, fetch }).events.create(paid(0));
  return { calls: keys.length, keys: new Set(keys).size };
});

const { headers, body } = await record(
  "sign",
  () => sign(SECRET, { type: "order.paid", data: { total: 1 } }),
);
const old = await sign(SECRET, "{}", { timestamp: new Date(Date.now() - 3_600_000) });
await record("verify", () => verify(SECRET, headers, body));
await record("verify a changed body", () => verify(SECRET, headers, "{}"), "check");
await record("verify a parsed body", () => verify(SECRET, headers, JSON.parse(body)), "check");
await record("verify without headers", () => verify(SECRET, {}, body), "check");
await record("verify without a secret", () => verify(undefined, headers, body), "check");
await record("verify an old request", () => verify(SECRET, old.headers, old.body).catch(({ code }) => code));
await record(
  "challengeResponse",
  async () => [...await pylota.challengeResponse(SECRET, "a".repeat(32))].join(" "),
);
await record("RecordingPylota", async () => {
  const recorder = new RecordingPylota();
  return [await recorder.send(7, "order.paid", { total: 1 }, { owner: 1 }), recorder.sent];
});
await record("startService", async () => {
  await using service = await startService({ command: "pylota-webhooks" });
  await service.hooks.send(7, "order.paid", { total: 1 });
  return await service.waitFor("order.paid", { tenant: 7, timeoutMs: 90_000 });
});

// Each route's method gets unknown ids and an empty body. These would wait, look up names, or list what varies.
const SKIPPED =
  /^hooks\.(doctor\.run|events\.(listen|search)|(auditEvents|usage|keys|eventTypes|rejectedEvents)\.list|webhooks\.status)$/;
const ARGUMENTS = { body: {}, query: {}, options: {} };
async function callEach(generated, member, path) {
  if (typeof generated !== "function") {
    for (const name of Object.keys(generated)) {
      await callEach(generated[name], member[name], `${path}.${name}`);
    }
  } else if (!SKIPPED.test(path)) {
    const parameters = String(generated).split("=>")[0].match(/\w+/g) ?? [];
    await record(path, () => member(...parameters.map((name) => ARGUMENTS[name] ?? "unknown")), "check");
  }
}
await callEach(routesOf({}), hooks, "hooks");
