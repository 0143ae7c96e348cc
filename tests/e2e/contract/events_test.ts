/**
 * The catalogue of events, as an application meets it: commands over HTTP cause each event, and it arrives
 * with exactly the fields that are promised. What time or a fault of ours causes is tested in `tests/actors/mail/`.
 */
import assert from "node:assert/strict";
import { DAY_MS } from "../../../lib/limits.ts";
import { expecting, type Json, makeTenant } from "../process/support/api.ts";
import { listen, made, received, running } from "./service.ts";

const at = running();

const RECEIVED = "message thread_id trust extracted_text extracted_text_truncated attachments";

/** The fields of `data`, in each form that a type has. */
const CATALOGUE: Record<string, string[]> = {
  "message.received": [RECEIVED, `${RECEIVED} reprocessed`],
  "message.quarantined": ["message thread_id trust attachments quarantine_reason"],
  "message.released": ["message released_by_key_id released_by_user_id reason"],
  "message.triaged": ["message_id thread_id triage"],
  "message.sent": ["message provider provider_message_id sent_via_fallback"],
  "message.delivered": ["message_id recipient smtp_code"],
  "message.deferred": ["message_id recipient smtp_code smtp_response"],
  "message.bounced": ["message_id recipient bounce_type smtp_code smtp_response suppressed"],
  "message.complained": ["message_id recipient suppressed"],
  "message.rejected": ["message_id reason detail"],
  "message.failed": ["message_id reason"],
  "message.uncertain": ["message_id reason fix"],
  "message.reconciled": ["message_id status"],
  "message.suppressed": ["message_id recipients"],
  "message.canceled": ["message_id"],
  "verification.received": ["message_id sender_domain kind"],
  "suppression.created": ["address_hint reason source_message_id"],
  "quota.warning": ["metric used limit scope"],
  "identity.created": ["identity"],
  "identity.updated": ["identity changed"],
  "identity.paused": ["identity_id reason", "identity_id reason metrics"],
  "identity.resumed": ["identity_id"],
  "identity.address_added": ["address"],
  "identity.address_activated": ["address"],
  "identity.address_retired": ["address"],
  "identity.address_promoted": ["address previous_primary"],
  "identity.key_created": ["identity_id kid"],
  "identity.key_rotated": ["identity_id kid previous_kid"],
  "identity.key_revoked": ["identity_id kid"],
  "domain.created": ["domain"],
  "domain.verified": ["domain"],
  "domain.degraded": ["domain_id issues"],
  "domain.failing": ["domain_id issues fallback_active"],
  "domain.suspended": ["domain_id reason"],
  "domain.recovered": ["domain_id from_state"],
  "domain.removed": ["domain_id reason"],
  "erasure.completed": ["erasure_request"],
  "export.completed": ["export_id expires_at"],
  "identity.deleted": ["identity_id erasure_request_id"],
};

/** Each type of these owners came in each of its forms, and in no other. */
function complete(events: Json[], ofOwner: RegExp): void {
  const forms: Record<string, Set<string>> = {};
  for (const { type, data } of events) (forms[type] ??= new Set()).add(Object.keys(data).join(" "));
  const came = Object.fromEntries(Object.entries(forms).map(([type, found]) => [type, [...found].sort()]));
  const promised = Object.entries(CATALOGUE).filter(([type]) => ofOwner.test(type));
  assert.deepEqual(came, Object.fromEntries(promised));
}

/** A tenant whose commands say what they cause, and an endpoint that it all arrives at. */
async function teller(slug: string) {
  const { call } = at, tenant = await makeTenant(call, slug), path = `/${slug}`;
  await listen(at, call, tenant, path);
  let caused = 0;
  const tell = async (method: string, path: string, body?: unknown, headers = {}): Promise<Json> => {
    const answer = await call(method, path, body, headers);
    assert.ok(answer.status < 300, `${method} ${path}: ${answer.text}`);
    const { event, events = event === null ? [] : [event] } = answer.body;
    caused += events.length;
    return answer.body;
  };
  return { tenant, tell, told: () => received(at, path, caused) };
}

const ada = { address: "ada@example.com" }, second = { address: "second@example.com" };
const eve = { address: "eve@example.org" };

Deno.test("contract: each event of a mailbox has the fields of the catalogue, and the next number of its identity", async () => {
  const { tenant, tell, told } = await teller("mailbox");
  const { identity } = await tell("POST", `/v1/tenants/${tenant}/identities`, {
    display_name: "Ada",
    ...ada,
  });
  const mailbox = `/v1/identities/${identity.id}`, messages = `${mailbox}/messages`;
  await tell("PATCH", mailbox, { description: "Sales" });
  await tell("POST", `${mailbox}/pause`);
  await tell("POST", `${mailbox}/resume`);
  await tell("POST", `${mailbox}/pause`, { reason: "abuse_threshold", metrics: { complaint_rate: 0.1 } });
  await tell("POST", `${mailbox}/resume`);

  const { address } = await tell("POST", `${mailbox}/addresses`, second);
  const { addresses: [first] } = await expecting(200, at.call("GET", mailbox));
  await tell("POST", `${mailbox}/addresses/${address.id}/activate`);
  await tell("POST", `${mailbox}/addresses/${address.id}/promote`);
  await tell("POST", `${mailbox}/addresses/${first.id}/retire`);

  const emit = (type: string, data: Json) => tell("POST", `${mailbox}/events`, { type, data });
  await emit("identity.key_created", { identity_id: identity.id, kid: "k1" });
  await emit("identity.key_rotated", { identity_id: identity.id, kid: "k2", previous_kid: "k1" });
  await emit("identity.key_revoked", { identity_id: identity.id, kid: "k2" });
  await emit("quota.warning", { metric: "messages", used: 9, limit: 10, scope: "identity" });

  const raw = "From: eve@example.org\r\nTo: ada@example.com\r\nSubject: Hello\r\n\r\nHi!\r\n";
  const { message } = await tell("POST", messages, raw, { "content-type": "message/rfc822" });
  const verdict = { needs_reply: true, priority: "high", category: null };
  await tell("POST", `${messages}/${message.id}/triage`, verdict);
  await tell("POST", `${messages}/${message.id}/reprocess`);
  await tell("POST", messages, { from: eve, to: [ada], verification: { kind: "code" } });
  const held = await tell("POST", messages, { from: eve, to: [ada], quarantine_reason: "spam" });
  await tell("POST", `${messages}/${held.message.id}/release`, { reason: "Known" });

  const send = async ({ recipient }: { recipient: string }, ...outcomes: Json[]) => {
    const mail = { direction: "outbound", from: second, to: [{ address: recipient }] };
    const { message } = await tell("POST", messages, mail);
    for (const outcome of outcomes) await tell("POST", `${messages}/${message.id}/outcomes`, outcome);
  };
  const [a, b, c] = ["a", "b", "c"].map((name) => ({ recipient: `${name}@example.org` })) as [
    Json,
    Json,
    Json,
  ];
  const sent = { outcome: "sent", provider: "relay" };
  const delivered = { outcome: "delivered", ...a };
  await send(a, sent, { outcome: "deferred", ...a }, delivered, { outcome: "complained", ...a });
  await send(a); // a complaint suppresses the address
  await send(b, sent, { outcome: "bounced", bounce_type: "hard", ...b });
  await send(c, { outcome: "rejected", reason: "size" });
  await send(c, { outcome: "failed", reason: "relay" });
  await send(c, { outcome: "uncertain", reason: "timeout" }, { outcome: "reconciled", status: "sent" });
  await send(c, { outcome: "canceled" });

  const events = await told();
  complete(events, /^(message|verification|suppression|quota|identity)\.(?!deleted)/);
  assert.deepEqual(events.map(({ sequence }) => sequence), events.map((_, i) => i + 1));
  assert.deepEqual(new Set(events.map(({ identity_id }) => identity_id)), new Set([identity.id]));
});

Deno.test("contract: each event of a domain has the fields of the catalogue, its own numbers and no identity", async () => {
  const { tenant, tell, told } = await teller("domain");
  const { domain } = await tell("POST", `/v1/tenants/${tenant}/domains`, { name: "example.com" });
  for (const result of ["healthy", "degraded", "healthy", "failing", "nameservers_changed"]) {
    await tell("POST", `/v1/domains/${domain.id}/checks`, { result });
  }
  await tell("DELETE", `/v1/domains/${domain.id}`);
  const events = await told();
  complete(events, /^domain\./);
  assert.deepEqual(events.map(({ sequence }) => sequence), events.map((_, i) => i + 1));
  assert.deepEqual(new Set(events.map(({ identity_id }) => identity_id)), new Set([null]));
});

Deno.test("contract: each event of a job has the fields of the catalogue, and identity.deleted alone an identity", async () => {
  const { call } = at, tenant = await makeTenant(call, "job");
  await listen(at, call, tenant, "/job");
  const { identity } = await made(call, `/v1/tenants/${tenant}/identities`, { display_name: "Ada" });
  await received(at, "/job", 1); // of a deleted identity nothing more goes out
  await made(call, "/v1/exports", { tenant_id: tenant });
  await expecting(202, call("DELETE", `/v1/identities/${identity.id}`));
  const events = (await received(at, "/job", 4)).filter(({ type }) => type !== "identity.created");
  complete(events, /^(erasure|export)\.|^identity\.deleted/);
  assert.deepEqual(events.map(({ type, identity_id, sequence }) => [type, identity_id, sequence]), [
    ["export.completed", null, 1],
    ["identity.deleted", identity.id, 1],
    ["erasure.completed", null, 2],
  ]);
  const [{ occurred_at, data }] = events;
  assert.equal(Math.round((Date.parse(data.expires_at) - Date.parse(occurred_at)) / DAY_MS), 7);
});

Deno.test("contract: text goes out as long as the tenant's policy allows, cut between characters, and none of held mail", async () => {
  const { call } = at, tenant = await makeTenant(call, "text");
  await listen(at, call, tenant, "/text", { events: ["message.received", "message.quarantined"] });
  await listen(at, call, tenant, "/text/policy", { events: ["tenant.policy_updated"] });
  const { identity } = await made(call, `/v1/tenants/${tenant}/identities`, { display_name: "Ada" });
  const take = (more: Json = {}) =>
    made(call, `/v1/identities/${identity.id}/messages`, { from: eve, text: "é".repeat(20_000), ...more });
  await take();
  await expecting(200, call("PATCH", `/v1/tenants/${tenant}`, { policy: { webhook_text_bytes: 5 } }));
  await take();
  await take({ quarantine_reason: "spam" });
  const [byDefault, byPolicy, held] = (await received(at, "/text", 3)).map(({ data }) => data);
  assert.equal(new TextEncoder().encode(byDefault.extracted_text).length, 16_384);
  assert.deepEqual([byPolicy.extracted_text, byPolicy.extracted_text_truncated], ["éé", true]);
  assert.ok(!JSON.stringify(held).includes("é"));
  const [{ sequence, data }] = await received(at, "/text/policy", 1);
  assert.equal(sequence, null);
  assert.deepEqual(Object.keys(data), ["fields", "by", "actor_key_id", "actor_user_id", "policy_version"]);
  assert.deepEqual(data.fields, ["webhook_text_bytes"]);
});

Deno.test("contract: what was erased is in no event any more: it is neither read nor replayed", async () => {
  const { call } = at, tenant = await makeTenant(call, "erased");
  const endpoint = await listen(at, call, tenant, "/erased", { events: ["message.received"] });
  const { identity } = await made(call, `/v1/tenants/${tenant}/identities`, { display_name: "Ada" });
  const { message, event } = await made(call, `/v1/identities/${identity.id}/messages`, { from: eve });
  await received(at, "/erased", 1);
  const request = { tenant_id: tenant, scope: "message", identity_id: identity.id, message_id: message.id };
  const { erasure_request } = await made(call, "/v1/erasure-requests", { ...request, reason: "asked" });
  assert.deepEqual([erasure_request.status, erasure_request.receipt.events], ["completed", 1]);
  assert.equal((await call("GET", `/v1/events/${event.id}`)).body.error.code, "event_not_found");
  const replayed = await made(call, `/v1/webhooks/${endpoint.id}/replay`, { event_ids: [event.id] });
  assert.deepEqual(replayed, { queued: 0 });
});

Deno.test("contract: an event of one's own fits the schema of its type, and comes once however often its id is sent", async () => {
  const { call } = at,
    tenant = await makeTenant(call, "own"),
    path = `/v1/tenants/${tenant}/owners/cart-1/events`;
  await listen(at, call, tenant, "/own");
  const event = { type: "order.paid", data: { n: "1" }, event_id: "order-1" };
  const first = await made(call, path, event), again = await made(call, path, event);
  assert.deepEqual([first.duplicate, again.duplicate, again.event], [false, true, first.event]);
  const refused = await call("POST", `${path}/batch`, {
    events: [{ ...event, event_id: "order-2" }, { ...event, data: {} }],
  });
  assert.equal(refused.status, 400, "all or nothing");
  const { data } = await made(call, `${path}/batch`, { events: [{ type: "order.paid", data: { n: "2" } }] });
  assert.equal(data[0].event.sequence, 2, "a refused event and a repeated one take no number");
  const events = await received(at, "/own", 2);
  assert.deepEqual(events.map(({ data }) => data.n), ["1", "2"]);
  const { identity } = await made(call, `/v1/tenants/${tenant}/identities`, { display_name: "Ada" });
  const suppress = () => made(call, `/v1/identities/${identity.id}/suppressions`, eve);
  assert.deepEqual((await suppress()).event, (await suppress()).event);
});
