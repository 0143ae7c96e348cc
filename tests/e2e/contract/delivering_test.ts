/** What endpoints receive, and what their owners are told of it. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { noise } from "../../support/payloads.ts";
import { eventually } from "../../support/within.ts";
import {
  type Call,
  expecting,
  type Json,
  listAll,
  makeApi,
  makeTenant,
  TYPE,
} from "../process/support/api.ts";
import { freePort } from "../../support/free_port.ts";
import { listen, made, received, running } from "./service.ts";

const CLOSED = `127.0.0.1:${freePort()}`;
const at = running({ alsoAllowed: [CLOSED] });

const append = async (call: Call, tenant: string): Promise<Json> =>
  (await made(call, `/v1/tenants/${tenant}/owners/order-1/events`, { type: TYPE, data: { n: "1" } })).event;
/** An endpoint's attempts, the first one first, once its delivery has come to an end. */
const attemptsOf = (call: Call, endpoint: Json, last: string): Promise<Json[]> =>
  eventually(`a delivery to ${endpoint.url} is ${last}`, async () => {
    const rows = await listAll(call, `/v1/webhooks/${endpoint.id}/deliveries`);
    return rows[0]?.status === last && rows.reverse();
  });

Deno.test("contract: an attempt carries the headers of Standard Webhooks, the release that sent it and nothing else", async () => {
  const { call, receiver } = at, tenant = await makeTenant(call, "headers");
  const { secret } = await listen(at, call, tenant, "/headers");
  assert.match(secret, /^whsec_[A-Za-z0-9+/]{43}=$/);
  const event = await append(call, tenant), before = Date.now() / 1_000;
  await received(at, "/headers", 1);
  const { headers, body } = receiver.accepted("/headers")[0]!;
  const { host: _host, connection: _connection, "content-length": length, ...sent } = headers;
  const { version } = await expecting(200, call("GET", "/health"));
  assert.equal(Number(length), body.length);
  assert.ok(Math.abs(Number(sent["webhook-timestamp"]) - before) < 60, sent["webhook-timestamp"]);
  assert.match(sent["webhook-signature"]!, /^v1,[A-Za-z0-9+/]{43}=$/);
  assert.deepEqual({ ...sent, "webhook-timestamp": "", "webhook-signature": "" }, {
    "content-type": "application/json",
    accept: "*/*",
    "user-agent": `PylotaMail/${version} (+https://github.com/PILOTAAI/pylota-mail)`,
    "webhook-id": event.id,
    "webhook-timestamp": "",
    "webhook-signature": "",
  });
});

Deno.test("contract: every failure has its code and is tried again, 13 times in all, then the delivery is dead", async () => {
  const { call, receiver } = at, tenant = await makeTenant(call, "outcomes");
  const outcomes: [string, string][] = [
    [receiver.url("/outcomes/302"), "redirect"],
    [receiver.url("/outcomes/404"), "status_4xx"],
    [receiver.url("/outcomes/503"), "status_5xx"],
    [`http://${CLOSED}/`, "connect"],
    [receiver.url("/outcomes/tls").replace("http:", "https:"), "tls"],
  ];
  const endpoints: Json[] = [];
  for (const [url] of outcomes) {
    endpoints.push(await made(call, `/v1/tenants/${tenant}/webhooks`, { url, events: [TYPE] }));
  }
  const { id } = await append(call, tenant);
  for (const [i, [url, error]] of outcomes.entries()) {
    const rows = await attemptsOf(call, endpoints[i], "dead");
    const failed = Array.from({ length: 13 }, (_, n) => [n + 1, n < 12 ? "failed" : "dead", error, id]);
    assert.deepEqual(rows.map((row) => [row.attempt, row.status, row.error, row.event_id]), failed, url);
    assert.deepEqual(
      rows.map(({ next_attempt_at }) => next_attempt_at === null),
      failed.map((_, n) => n === 12),
    );
    const shown = await expecting(200, call("GET", `/v1/webhooks/${endpoints[i].id}`));
    assert.deepEqual([shown.enabled, shown.consecutive_failures], [true, 13], url);
    assert.deepEqual([shown.last_success_at, shown.last_failure_at], [null, rows.at(-1)!.created_at], url);
  }
  const same = receiver.arrivals.filter(({ path }) => path === "/outcomes/404");
  assert.deepEqual([same.length, new Set(same.map(({ body }) => body)).size], [13, 1], "the same bytes");
});

/** A partner with a key of its own and a tenant. */
async function makePartner(name: string) {
  const partner = await made(at.call, "/v1/partners", { name });
  const permissions = ["webhooks:manage", "tenants:manage", "events:write", "events:read"];
  const key = { name, level: "partner", partner_id: partner.id, permissions };
  const call = makeApi(at.port, (await made(at.call, "/v1/keys", key)).secret);
  return { id: partner.id, call, tenant: await makeTenant(call, name) };
}

const typesAt = (path: string) => at.receiver.accepted(path).map(({ body }) => JSON.parse(body).type);

Deno.test("contract: 410 disables an endpoint, which the platform and its partner's other endpoints are told", async () => {
  const { call } = at, partner = await makePartner("gone"), other = await makePartner("gone-other");
  const platform = await listen(at, call, null, "/gone/platform", { events: ["webhook.disabled"] });
  await listen(at, partner.call, null, "/gone/partner");
  await listen(at, other.call, null, "/gone/other");
  const gone = await listen(at, partner.call, partner.tenant, "/gone/410");
  const silent = await listen(at, partner.call, partner.tenant, "/gone/tenant");
  const event = await append(call, partner.tenant);

  const [told] = await received(at, "/gone/platform", 1);
  assert.deepEqual([told.type, told.tenant_id, told.sequence], ["webhook.disabled", partner.tenant, null]);
  assert.deepEqual(told.data, { webhook_id: gone.id, reason: "gone" });
  await received(at, "/gone/partner", 3);
  await received(at, "/gone/tenant", 2);
  assert.deepEqual(typesAt("/gone/partner").sort(), [TYPE, "webhook.disabled", "endpoint.disabled"].sort());
  assert.deepEqual(typesAt("/gone/tenant").sort(), [TYPE, "endpoint.disabled"].sort());
  assert.deepEqual(typesAt("/gone/other"), []);
  const rows = await attemptsOf(call, gone, "dead");
  assert.deepEqual(rows.map(({ error }) => error), ["status_410", "endpoint_disabled"]);

  const path = `/v1/webhooks/${gone.id}`;
  const disabled = await expecting(200, call("GET", path));
  assert.deepEqual([disabled.enabled, disabled.disabled_reason], [false, "gone"]);
  const test = await made(call, `${path}/test`);
  assert.deepEqual([test.event_type, test.status, test.error, test.attempt], [
    "webhook.test",
    "failed",
    "status_410",
    1,
  ]);
  const again = await expecting(
    200,
    call("PATCH", path, { enabled: true, url: at.receiver.url("/gone/well") }),
  );
  assert.deepEqual([again.enabled, again.disabled_reason, again.consecutive_failures], [true, null, 0]);
  at.receiver.secrets.set("/gone/well", gone.secret);
  assert.deepEqual(await made(call, `${path}/replay`, { event_ids: [event.id] }), { queued: 1 });
  await received(at, "/gone/well", 1);

  const manual = await expecting(200, call("PATCH", `/v1/webhooks/${silent.id}`, { enabled: false }));
  assert.equal(manual.disabled_reason, "manual");
  await made(call, `/v1/webhooks/${platform.id}/test`);
  assert.deepEqual(typesAt("/gone/platform"), ["webhook.disabled", "webhook.test"], "no such event by hand");
});

Deno.test("contract: while a partner is suspended its deliveries wait, those to the platform do not, and each comes once after", async () => {
  const { call } = at, partner = await makePartner("held");
  await listen(at, call, null, "/held/platform", { events: ["identity.created"] });
  const ofPartner = await listen(at, partner.call, null, "/held/partner");
  const ofTenant = await listen(at, partner.call, partner.tenant, "/held/tenant");
  const suspend = (status: string) => expecting(200, call("PATCH", `/v1/partners/${partner.id}`, { status }));
  await suspend("suspended");
  const { event } = await made(call, `/v1/tenants/${partner.tenant}/identities`, { display_name: "Ada" });
  await received(at, "/held/platform", 1);
  await eventually("the partner's deliveries are held", async () => {
    const { endpoints } = await expecting(200, partner.call("GET", `/v1/events/${event.id}/trace`));
    return endpoints.length === 2 && endpoints.every(({ state }: Json) => state === "held");
  });
  await suspend("active");
  await received(at, "/held/partner", 1);
  await received(at, "/held/tenant", 1);
  for (const endpoint of [ofPartner, ofTenant]) {
    const [{ attempt }] = await attemptsOf(call, endpoint, "succeeded");
    assert.equal(attempt, 1, "the hold has used none");
  }
});

Deno.test("contract: a replay sends what the endpoint would get, chosen by ids or by time and outcome, with new attempts", async () => {
  const { call, receiver } = at, tenant = await makeTenant(call, "replay"), since = new Date().toISOString();
  const before = await append(call, tenant);
  const other = await made(call, `/v1/tenants/${tenant}/identities`, { display_name: "Ada" });
  const endpoint = await listen(at, call, tenant, "/replay", { events: [TYPE] });
  const path = `/v1/webhooks/${endpoint.id}`, after = await append(call, tenant);
  const sent = () => receiver.accepted("/replay").map(({ id }) => id).sort();
  const arrive = (events: Json[]) => {
    const ids = events.map(({ id }) => id).sort().join();
    return eventually(`${ids} arrive`, () => sent().join() === ids);
  };
  await arrive([after]);
  const test = { id: (await made(call, `${path}/test`)).event_id };
  const until = new Date(Date.now() + 1_000).toISOString();
  const replay = async (selection: Json) => (await made(call, `${path}/replay`, selection)).queued;
  assert.equal(await replay({ event_ids: [before.id, other.event.id] }), 1);
  await arrive([after, test, before]);
  const log = async (query: string) =>
    (await expecting(200, call("GET", `${path}/deliveries?${query}`))).data;
  await eventually("both are recorded", async () => (await log(`event_type=${TYPE}`)).length === 2);
  assert.equal(await replay({ since, until, status: "succeeded" }), 2);
  await arrive([after, test, before, after, before]);
  assert.equal(await replay({ since, until, status: "dead" }), 0);
  const attempts = await eventually("the replay is in the log", async () => {
    const rows = await log(`event_id=${after.id}`);
    return rows.length === 2 && rows;
  });
  assert.deepEqual(attempts.map((row: Json) => [row.attempt, row.first_attempt]), [[2, 2], [1, 1]]);
  const many = { event_ids: Array(101).fill(after.id) };
  assert.equal((await call("POST", `${path}/replay`, many)).status, 400);
});

Deno.test("contract: a new secret is shown once, and signs beside the old one for the overlap that was asked for", async () => {
  const { call, receiver } = at, tenant = await makeTenant(call, "rotate");
  const endpoint = await listen(at, call, tenant, "/rotate"), path = `/v1/webhooks/${endpoint.id}`;
  const signatures = async () => {
    assert.equal((await made(call, `${path}/test`)).status, "succeeded");
    const { headers, error } = receiver.accepted("/rotate").at(-1)!;
    assert.equal(error, null);
    return headers["webhook-signature"]!.split(" ").length;
  };
  assert.equal(await signatures(), 1);
  const { secret } = await made(call, `${path}/rotate-secret`);
  assert.notEqual(secret, endpoint.secret);
  assert.equal(await signatures(), 2, "the old secret verifies");
  receiver.secrets.set("/rotate", secret);
  assert.equal(await signatures(), 2, "so does the new one");
  receiver.secrets.set("/rotate", (await made(call, `${path}/rotate-secret`, { overlap_hours: 0 })).secret);
  assert.equal(await signatures(), 1);
  assert.equal((await call("POST", `${path}/rotate-secret`, { overlap_hours: 169 })).status, 400);
  for (const read of [path, `/v1/tenants/${tenant}/webhooks`]) {
    assert.ok(!(await call("GET", read)).text.includes("whsec_"), read);
  }
});

Deno.test("contract: an endpoint gets the types and identities it asked for, and after its end nothing but its log is left", async () => {
  const { call } = at, tenant = await makeTenant(call, "filters");
  const identity = async () =>
    (await made(call, `/v1/tenants/${tenant}/identities`, { display_name: "A" })).identity.id;
  const [ada, bob] = [await identity(), await identity()];
  const endpoint = await listen(at, call, tenant, "/filters/ada", { identity_ids: [ada] });
  await listen(at, call, tenant, "/filters/type", { events: ["identity.paused"] });
  await append(call, tenant);
  await made(call, `/v1/identities/${bob}/pause`);
  await made(call, `/v1/identities/${ada}/pause`);
  await made(call, `/v1/identities/${ada}/resume`);
  assert.deepEqual((await received(at, "/filters/ada", 2)).map(({ identity_id }) => identity_id), [ada, ada]);
  assert.deepEqual(
    (await received(at, "/filters/type", 2)).map(({ type }) => type),
    Array(2).fill("identity.paused"),
  );
  const path = `/v1/webhooks/${endpoint.id}`, log = () => listAll(call, `${path}/deliveries`);
  await eventually("both attempts are in the log", async () => (await log()).length === 2);
  await expecting(204, call("DELETE", path));
  assert.equal((await call("GET", path)).status, 404);
  assert.equal((await log()).length, 2);
});

Deno.test("contract: O3: a payload of any size is replayed from the store with the same bytes, and found by its text", async () => {
  const { call, receiver } = at, tenant = await makeTenant(call, "sizes");
  const endpoint = await listen(at, call, tenant, "/sizes"), sent = new Map<string, string>();
  for (const chars of [300, 970, 2_000, 10_000, 100_000]) {
    const data = `{ "n":"${noise(chars)}", "price":1.50, "last":"\\u00e9 end-of-payload" }`;
    const { event } = await made(
      call,
      "/v1/events",
      `{"tenant":"${tenant}","type":"${TYPE}","data":${data}}`,
    );
    sent.set(event.id, data);
  }
  const path = `/v1/webhooks/${endpoint.id}`;
  await eventually(
    "all are recorded",
    async () => (await listAll(call, `${path}/deliveries`)).length === sent.size,
  );
  await made(call, `${path}/replay`, { event_ids: [...sent.keys()] });
  await eventually("all are replayed", () => receiver.accepted("/sizes").length === 2 * sent.size);
  for (const [id, data] of sent) {
    const [first, again] = receiver.accepted("/sizes").filter((one) => one.id === id).map(({ body }) =>
      Buffer.from(body)
    );
    assert.ok(`${first}`.endsWith(`"data":${data}}`) && first!.equals(again!), `${data.length} characters`);
  }
  const found = await expecting(200, call("GET", `/v1/events?tenant_id=${tenant}&q=end-of-payload`));
  assert.deepEqual(found.data.map(({ id }: Json) => id).reverse(), [...sent.keys()]);
});
