/** What every client of the HTTP API counts on: ids, times, errors, lists, repeats, keys and their reach. */
import assert from "node:assert/strict";
import {
  type Answer,
  type Call,
  expecting,
  type Json,
  makeApi,
  makeTenant,
  TYPE,
} from "../process/support/api.ts";
import { listen, made, running } from "./service.ts";

const at = running();

const NOBODY = "01K6GZ4A7E1B3D5F7H9K2M4P6R";
const ID = /^([a-z]{3})_[0-7][0-9A-HJKMNP-TV-Z]{25}$/;
const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;

const refusal = ({ status, body }: Answer) => [status, body.error?.code];
const ofKey = async (body: Json): Promise<Json> => {
  const key = await made(at.call, "/v1/keys", { name: "k", ...body });
  return { ...key, call: makeApi(at.port, key.secret) };
};

Deno.test("contract: answers have fields in snake_case, an id with the prefix of its kind, and times in UTC with milliseconds", async () => {
  const answers: Answer[] = [];
  const call: Call = async (...request) => {
    const answer = await at.call(...request);
    answers.push(answer);
    return answer;
  };
  const tenant = await makeTenant(call, "answers"), address = "ada@example.com";
  const path = `/v1/tenants/${tenant}`,
    { identity } = await made(call, `${path}/identities`, {
      display_name: "Ada",
      address,
    });
  const mailbox = `/v1/identities/${identity.id}`;
  const { message } = await made(call, `${mailbox}/messages`, {
    from: { address },
    attachments: [{ content_type: "text/plain", size: 1 }],
  });
  await call("GET", mailbox);
  await call("GET", `${mailbox}/messages/${message.id}`);
  const scope = { scope: "message", identity_id: identity.id, message_id: message.id };
  await made(call, "/v1/erasure-requests", { tenant_id: tenant, ...scope, reason: "asked" });
  await made(call, "/v1/exports", { tenant_id: tenant });
  await made(call, "/v1/partners", { name: "P" });
  await made(call, `${path}/domains`, { name: "example.com" });
  const { id } = await listen(at, call, tenant, "/answers");
  await made(call, `/v1/webhooks/${id}/test`);
  const followed = { kind: "new_mail", mode: "on" };
  await call("PUT", `${path}/notification-preferences/usr_${NOBODY}`, followed);
  await call("GET", `${path}/events`);
  await call("GET", "/v1/audit-events");
  await call("GET", "/v1/nothing");

  const prefixes = new Set<string>();
  for (const { headers, text } of answers) {
    assert.equal(headers.get("content-type"), "application/json; charset=utf-8");
    assert.match(headers.get("request-id")!, ID);
    JSON.parse(text, (name, value) => {
      assert.match(name, /^(\d*|[a-z][a-z0-9_]*)$/);
      if (value !== null && /_at$/.test(name)) assert.match(value, TIME, name);
      if (value !== null && /^(id|(?!owner).+_id)$/.test(name)) {
        assert.match(value, ID, name);
        prefixes.add(ID.exec(value)![1]!);
      }
      return value;
    });
  }
  const kinds = "adr att aud dlv dom era evt exp idn job key msg ptn req ten thr usr whk";
  assert.equal([...prefixes].sort().join(" "), kinds);
});

Deno.test("contract: each refusal has its status and its code, and says which request it was", async () => {
  const { call, port, receiver } = at, tenant = await makeTenant(call, "refusals");
  const { identity } = await made(call, `/v1/tenants/${tenant}/identities`, { display_name: "Ada" });
  const hook = await listen(at, call, tenant, "/refusals");
  const ofTenant = {
    level: "tenant",
    tenant_id: tenant,
    permissions: ["webhooks:manage", "keys:manage", "tenants:manage"],
  };
  const reader = await ofKey(ofTenant), revoked = await ofKey(ofTenant);
  await expecting(204, call("DELETE", `/v1/keys/${revoked.id}`));
  const wider = { name: "k", level: "platform", permissions: ["webhooks:read"] };
  const missing = (path: string, prefix: string) => call("GET", `${path}/${prefix}_${NOBODY}`);
  const endpoint = { url: receiver.url("/refusals"), events: ["*"] },
    mailbox = `/v1/identities/${identity.id}`;
  for (let i = 1; i < 20; i++) await made(call, `/v1/tenants/${tenant}/webhooks`, endpoint);

  const cases: [number, string, Promise<Answer>][] = [
    [400, "invalid_request", call("POST", "/v1/tenants", { slug: "a", name: "A", colour: "red" })],
    [401, "unauthenticated", makeApi(port, null)("GET", "/v1/tenants")],
    [401, "key_revoked", revoked.call("GET", "/v1/webhooks")],
    [403, "permission_denied", reader.call("GET", `/v1/tenants/${tenant}/events`)],
    [403, "scope_denied", reader.call("POST", "/v1/tenants", { slug: "x", name: "x" })],
    [403, "key_scope_exceeded", reader.call("POST", "/v1/keys", wider)],
    [404, "webhook_not_found", missing("/v1/webhooks", "whk")],
    [404, "tenant_not_found", missing("/v1/tenants", "ten")],
    [404, "partner_not_found", missing("/v1/partners", "ptn")],
    [404, "identity_not_found", missing("/v1/identities", "idn")],
    [404, "domain_not_found", missing("/v1/domains", "dom")],
    [404, "job_not_found", missing("/v1/exports", "exp")],
    [404, "event_not_found", missing("/v1/events", "evt")],
    [404, "delivery_not_found", missing(`/v1/webhooks/${hook.id}/deliveries`, "dlv")],
    [404, "key_not_found", missing("/v1/keys", "key")],
    [404, "message_not_found", missing(`${mailbox}/messages`, "msg")],
    [404, "route_not_found", call("GET", "/v1/nothing")],
    [405, "method_not_allowed", call("DELETE", "/v1/tenants")],
    [409, "invalid_state", call("POST", `${mailbox}/resume`)],
    [413, "payload_too_large", call("POST", "/v1/tenants", new Uint8Array(2 ** 20 + 1).fill(32))],
    [415, "unsupported_media_type", call("POST", "/v1/tenants", "<a/>", { "content-type": "text/xml" })],
    [422, "webhook_limit_reached", call("POST", `/v1/tenants/${tenant}/webhooks`, endpoint)],
  ];
  for (const [status, code, answer] of cases) {
    const got = await answer;
    assert.deepEqual(refusal(got), [status, code], got.text);
    const { request_id, ...error } = got.body.error;
    assert.deepEqual(Object.keys(error), ["code", "message", "retryable", "fix", "details"]);
    assert.equal(request_id, got.headers.get("request-id"));
  }
});

Deno.test("contract: a list has pages of 25 to 100, newest first, and its cursor is good for it alone", async () => {
  const { call } = at, tenant = await makeTenant(call, "lists"), path = `/v1/tenants/${tenant}/events`;
  const events = Array.from({ length: 30 }, (_, i) => ({ type: TYPE, data: { n: String(i) } }));
  const { data } = await made(call, `/v1/tenants/${tenant}/owners/a/events/batch`, { events });
  const first = await expecting(200, call("GET", path));
  assert.match(first.next_cursor, /^c_/);
  await made(call, `/v1/tenants/${tenant}/owners/a/events`, events[0]);
  const second = await expecting(200, call("GET", `${path}?cursor=${first.next_cursor}`));
  assert.deepEqual([first.data.length, second.data.length, second.next_cursor], [25, 5, null]);
  const newest = data.map(({ event }: Json) => event.id).reverse();
  assert.deepEqual(
    [...first.data, ...second.data].map(({ id }) => id),
    newest,
    "what came meanwhile shifts nothing",
  );

  const other = await ofKey({ level: "tenant", tenant_id: tenant, permissions: ["events:read"] });
  const refused = [
    other.call("GET", `${path}?cursor=${first.next_cursor}`),
    call("GET", `${path}?type=${TYPE}&cursor=${first.next_cursor}`),
    call("GET", `/v1/tenants/${tenant}/webhooks?cursor=${first.next_cursor}`),
    call("GET", `${path}?cursor=c_1`),
  ];
  for (const answer of refused) {
    const { status, body } = await answer;
    assert.deepEqual([status, body.error.details.errors[0].path], [400, "cursor"]);
  }
  assert.equal((await call("GET", `${path}?limit=101`)).status, 400);
});

Deno.test("contract: a POST that is sent again under its Idempotency-Key is answered again, without its secret", async () => {
  const { call, receiver } = at,
    tenant = await makeTenant(call, "repeats"),
    path = `/v1/tenants/${tenant}/webhooks`;
  const body = { url: receiver.url("/repeats"), events: ["*"] }, under = { "idempotency-key": "once" };
  const first = await call("POST", path, body, under), again = await call("POST", path, body, under);
  const { secret, ...rest } = first.body;
  assert.match(secret, /^whsec_/);
  assert.deepEqual([again.status, again.headers.get("idempotent-replayed")], [201, "true"]);
  assert.deepEqual(again.body, { ...rest, secret_replayed: false });
  const other = await call("POST", path, { ...body, description: "other" }, under);
  assert.deepEqual(refusal(other), [409, "idempotency_conflict"]);
  const refused = await call("POST", path, { ...body, url: "ftp://a.dev" }, { "idempotency-key": "free" });
  const after = await call("POST", path, body, { "idempotency-key": "free" });
  assert.deepEqual([refused.status, after.status], [400, 201], "a refusal frees the key");
  assert.equal((await expecting(200, call("GET", path))).data.length, 2);
});

Deno.test("contract: a key reaches its own level and what lies below; what lies beyond is missing, byte for byte", async () => {
  const { call, port } = at,
    tenant = await makeTenant(call, "levels"),
    other = await makeTenant(call, "levels-other");
  const identityOf = async (of: string) =>
    (await made(call, `/v1/tenants/${of}/identities`, { display_name: "Ada" })).identity.id;
  const [own, sibling] = [await identityOf(tenant), await identityOf(tenant)];
  const permissions = ["webhooks:manage", "events:read"];
  const ofTenant = await ofKey({ level: "tenant", tenant_id: tenant, permissions });
  const ofIdentity = await ofKey({ level: "identity", identity_id: own, permissions });
  const hook = await listen(at, call, tenant, "/levels"),
    foreign = await listen(at, call, other, "/levels/other");
  const bytes = async (answer: Promise<Answer>) => (await answer).text.replace(/req_\w{26}/, "");
  const cases: [Call, string, string, string][] = [
    [ofTenant.call, `/v1/webhooks/${hook.id}`, `/v1/webhooks/${foreign.id}`, `/v1/webhooks/whk_${NOBODY}`],
    [ofIdentity.call, `/v1/identities/${own}`, `/v1/identities/${sibling}`, `/v1/identities/idn_${NOBODY}`],
  ];
  for (const [caller, reached, beyond, missing] of cases) {
    assert.equal((await caller("GET", reached)).status, 200);
    assert.equal((await caller("GET", beyond)).status, 404);
    assert.equal(await bytes(caller("GET", beyond)), await bytes(caller("GET", missing)));
  }
  assert.equal((await ofIdentity.call("GET", `/v1/webhooks/${hook.id}`)).status, 200);
  const change = ofIdentity.call("PATCH", `/v1/webhooks/${hook.id}`, { enabled: false });
  assert.deepEqual(refusal(await change), [403, "scope_denied"]);
  const wrong = ofTenant.secret.slice(0, -1) + (ofTenant.secret.endsWith("0") ? "g" : "0");
  const strangers = [null, "no key", wrong, wrong.replace(/_\w{16}_/, "_0123456789abcdef_")];
  const told = await Promise.all(strangers.map((key) => bytes(makeApi(port, key)("GET", "/v1/webhooks"))));
  assert.equal(new Set(told).size, 1, "absent, malformed, wrong and unknown keys");
  assert.match(told[0]!, /"unauthenticated"/);
});
