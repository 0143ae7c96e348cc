/**
 * W1: a process dies after a request's change and before it kept the answer. The same request under its
 * `Idempotency-Key` is answered alike, and changes nothing.
 */
import assert from "node:assert/strict";
import { platformTypes } from "../../../actors/outbox/platform/platform_types.ts";
import { IDEMPOTENCY_RUNNING_MS, type IdempotencyRow } from "../../../lib/store/rows/control.ts";
import { ADDRESS, ORDER_SCHEMA } from "../../routes/api/requests/fixture.ts";
import { type Api, type Json, URL_OK, withApi, world } from "../../routes/api/support.ts";

const STRANGER = { address: "marta@lindenhof.example" };
const MAIL = { from: STRANGER, to: [{ address: ADDRESS }], text: "Hello" };
const OUTBOUND = { direction: "outbound", from: { address: ADDRESS }, to: [STRANGER] };
const ORDER = { type: "order.paid", data: { amount: 1 } };
const ERASURE = { tenant_id: "{tenant}", reason: "asked" };

/** Every POST that changes an owner. What stands in braces is the id that `make` has under this name. */
const REQUESTS: [what: string, path: string, body?: Json][] = [
  ["an identity", "/v1/tenants/{tenant}/identities", {
    display_name: "Ada",
    address: "ada@werkbank.example",
  }],
  ["an event", "/v1/tenants/{tenant}/owners/cart-7/events", ORDER],
  ["a batch", "/v1/tenants/{tenant}/owners/cart-7/events/batch", { events: [ORDER, ORDER] }],
  ["a domain", "/v1/tenants/{tenant}/domains", { name: "lindenhof.example" }],
  ["a domain's check", "/v1/domains/{domain}/checks", { result: "healthy" }],
  ["a mail that came", "/v1/identities/{identity}/messages", MAIL],
  ["a mail to send", "/v1/identities/{identity}/messages", OUTBOUND],
  ["a release", "/v1/identities/{identity}/messages/{spam}/release", {}],
  ["a triage", "/v1/identities/{identity}/messages/{inbound}/triage", {
    needs_reply: true,
    priority: "high",
    category: "question",
  }],
  ["a reprocessing", "/v1/identities/{identity}/messages/{inbound}/reprocess"],
  ["an outcome", "/v1/identities/{identity}/messages/{outbound}/outcomes", {
    outcome: "sent",
    provider: "ses",
  }],
  ["a suppression", "/v1/identities/{identity}/suppressions", STRANGER],
  ["a mailbox's event", "/v1/identities/{identity}/events", {
    type: "identity.key_created",
    data: { identity_id: "{identity}", kid: "k1" },
  }],
  ["an address", "/v1/identities/{identity}/addresses", { address: "desk@werkbank.example" }],
  ["an activation", "/v1/identities/{identity}/addresses/{pending}/activate"],
  ["a promotion", "/v1/identities/{identity}/addresses/{active}/promote", {}],
  ["a retirement", "/v1/identities/{identity}/addresses/{active}/retire"],
  ["a pause", "/v1/identities/{identity}/pause", {}],
  ["a resumption", "/v1/identities/{paused}/resume"],
  ["an export", "/v1/exports", { tenant_id: "{tenant}" }],
  ["a message's erasure", "/v1/erasure-requests", { ...ERASURE, scope: "message", message_id: "{inbound}" }],
  ["an identity's erasure", "/v1/erasure-requests", {
    ...ERASURE,
    scope: "identity",
    identity_id: "{identity}",
  }],
];

/** What the requests are about: ids by their names. */
async function make(api: Api): Promise<{ key: string; ids: Record<string, string> }> {
  const { platform: key, lone: tenant } = await world(api);
  const call = async (method: string, path: string, body: Json = {}) => {
    const answer = await api.call(method, path, { key, body });
    assert.ok(answer.status < 300, `${path}: ${answer.text}`);
    return answer.body;
  };
  const at = `/v1/tenants/${tenant}`;
  await call("PUT", `${at}/event-types/order.paid`, { schema: ORDER_SCHEMA, example: { amount: 1 } });
  const identity = async (address: string) =>
    (await call("POST", `${at}/identities`, { display_name: "Noor", address })).identity.id;
  const noor = await identity(ADDRESS), paused = await identity("paused@werkbank.example");
  const box = `/v1/identities/${noor}`;
  const message = async (mail: Json) => (await call("POST", `${box}/messages`, mail)).message.id;
  const address = async (address: string) => (await call("POST", `${box}/addresses`, { address })).address.id;
  const active = await address("active@werkbank.example");
  await call("POST", `${box}/addresses/${active}/activate`);
  await call("POST", `/v1/identities/${paused}/pause`);
  const ids = {
    tenant,
    identity: noor,
    paused,
    inbound: await message(MAIL),
    spam: await message({ ...MAIL, quarantine_reason: "spam" }),
    outbound: await message(OUTBOUND),
    domain: (await call("POST", `${at}/domains`, { name: "werkbank.example" })).domain.id,
    pending: await address("pending@werkbank.example"),
    active,
  };
  return { key, ids };
}

/** Runs `work` in a process that dies before it keeps an answer. */
async function dying<T>({ services }: Api, work: () => Promise<T>): Promise<T> {
  const { committer } = services;
  services.committer = {
    ...committer,
    commit(unit) {
      const [write] = unit.writes;
      const keeps = write?.op === "set" && ["req", "idem"].includes(write.key[0] as string) &&
        (write.value as IdempotencyRow).response !== null;
      return keeps ? Promise.reject(new Error("killed")) : committer.commit(unit);
    },
  };
  try {
    return await work();
  } finally {
    services.committer = committer;
  }
}

for (const [what, path, body] of REQUESTS) {
  Deno.test(
    `W1: ${what}: answered alike when the process died that made it`,
    withApi(async (api) => {
      const { key, ids } = await make(api);
      const filled = (text: string) => text.replace(/\{(\w+)\}/g, (_, name) => ids[name]!);
      const headers = { "idempotency-key": "k" };
      const call = { key, headers, ...body !== undefined && { body: filled(JSON.stringify(body)) } };
      const ask = () => api.call("POST", filled(path), call);
      const events = async () =>
        (await api.call("GET", `/v1/tenants/${ids.tenant}/events?limit=100`, { key })).body.data.length;
      const first = await dying(api, ask), sent = await events();
      assert.ok(first.status < 300, first.text);
      const again = await ask();
      assert.deepEqual([again.status, again.text], [first.status, first.text]);
      assert.equal(await events(), sent);
    }),
  );
}

const HOOK = { url: URL_OK, events: ["*"] };

/** Requests that change something else than an owner, with the audit action or the type that a repeat names. */
const CHANGES: [action: string, path: string, body: Json][] = [
  ["webhook.created", "/v1/tenants/{tenant}/webhooks", HOOK],
  ["webhook.created", "/api/v1/app/{tenant}/endpoint", { url: URL_OK }],
  ["webhook.secret_rotated", "/v1/webhooks/{endpoint}/rotate-secret", {}],
  ["partner.created", "/v1/partners", { name: "New" }],
  ["key.created", "/v1/keys", { name: "k", level: "platform", permissions: ["events:read"] }],
  ["member.removed", "/v1/tenants/{tenant}/platform-events", {
    type: "member.removed",
    data: platformTypes.find(({ name }) => name === "member.removed")!.example,
  }],
];

for (const [action, path, body] of CHANGES) {
  Deno.test(
    `W1: ${path}: a change whose process died before the response is not made twice`,
    withApi(async (api) => {
      const { platform: key, lone: tenant } = await world(api);
      const endpoint =
        (await api.call("POST", `/v1/tenants/${tenant}/webhooks`, { key, body: HOOK })).body.id;
      const target = path.replace("{tenant}", tenant).replace("{endpoint}", endpoint);
      const ask = (name: string) =>
        api.call("POST", target, { key, body, headers: { "idempotency-key": name } });
      const rows = async (family: string) =>
        (await Array.fromAsync(api.kv.list({ prefix: [family] }))).length;
      const first = await dying(api, () => ask("k")), before = [await rows("audit"), await rows("ev")];
      assert.ok(first.status < 300, first.text);
      api.now += IDEMPOTENCY_RUNNING_MS;
      for (let repeat = 0; repeat < 2; repeat++) {
        const again = await ask("k");
        assert.equal(again.status, 409, again.text);
        assert.match(again.text, new RegExp(`made its change \\(${action} \\w+\\)`));
      }
      assert.deepEqual([await rows("audit"), await rows("ev")], before);
      assert.equal((await ask("other")).status, first.status);
      assert.equal(await rows("idem_part"), 1, "a stored response takes its marker's place");
    }, { svixApi: true }),
  );
}

for (const dies of [false, true]) {
  Deno.test(
    `W1: a repeated DELETE leaves what has the name by then${dies ? ", also if the first one died" : ""}`,
    withApi(async (api) => {
      const { platform: key } = await world(api);
      for (const path of ["/v1/tenants/acme", "/v1/event-types/order.paid"]) {
        const remove = () => api.call("DELETE", path, { key, headers: { "idempotency-key": path } });
        await api.call("PUT", path, { key, body: {} });
        const first = await (dies ? dying(api, remove) : remove());
        assert.ok(first.status < 300, first.text);
        assert.equal((await api.call("PUT", path, { key, body: {} })).status, 201);
        api.now += IDEMPOTENCY_RUNNING_MS;
        assert.equal((await remove()).status, dies && first.status !== 204 ? 409 : first.status);
        assert.equal((await api.call("GET", path, { key })).status, 200);
      }
    }),
  );
}
