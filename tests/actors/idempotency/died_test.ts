/**
 * W1: a process dies after a request's change and before it kept the answer. The same request under its
 * `Idempotency-Key` is answered alike, and changes nothing.
 */
import assert from "node:assert/strict";
import type { IdempotencyRow } from "../../../lib/store/rows/control.ts";
import { ADDRESS, ORDER_SCHEMA } from "../../routes/api/requests/fixture.ts";
import { type Api, type Json, withApi, world } from "../../routes/api/support.ts";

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
      const keeps = write?.op === "set" && write.key[0] === "req" &&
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
