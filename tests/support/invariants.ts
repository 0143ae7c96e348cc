/** What must hold at the end of every world, whatever happened in it (docs/decisions/invariants.md). */
import assert from "node:assert/strict";
import { withWholeUrl } from "../../actors/accounts/endpoints/chat/sealed_url.ts";
import { EVENT_TYPE_HEADER } from "../../lib/events/bare_body.ts";
import { entriesOf } from "../../lib/store/events/event_index.ts";
import { loadEvents } from "../../lib/store/events/event_store.ts";
import { type EventKey, idOfKey } from "../../lib/ids.ts";
import { type EventIndex, eventKeys } from "../../lib/store/rows/events.ts";
import { deliverJob, fanoutJob, jobKeys } from "../../lib/store/rows/jobs.ts";
import { orderKeys, type PlaceRow } from "../../lib/store/rows/order.ts";
import { inScope } from "../../lib/events/match.ts";
import { parseSecret, signV1 } from "../../lib/signing/signing.ts";
import { allAttempts, deadLetters, endpoints, events, jobs, parked, states } from "./rows.ts";
import type { World } from "./world.ts";
import { isDamaged } from "../../lib/store/damage/families.ts";

const STRICT_FANOUT = fanoutJob.strict(), STRICT_DELIVER = deliverJob.strict();

/** Reads the rows that several checks need. */
async function readRows(w: World) {
  return {
    attempts: await allAttempts(w),
    states: await states(w),
    events: await events(w.store),
    endpoints: await endpoints(w),
    jobs: await jobs(w),
  };
}
type Rows = Awaited<ReturnType<typeof readRows>>;

export async function checkInvariants(w: World): Promise<void> {
  const rows = await readRows(w);
  d1OneRowAnAttempt(rows);
  await j1SomeRowAnswers(w, rows);
  await o3SameBytesAndSigned(w, rows);
  await s1Scope(w, rows);
  await p1PointersOnly(w, rows);
  await o1IndexedOnce(w, rows);
  o4OneIdAnEvent(rows);
  await k3NoIntactRowIsDamaged(w);
}

/** A service would delete a row that fails its family's check. */
async function k3NoIntactRowIsDamaged(w: World): Promise<void> {
  for await (const { key, value } of w.store.list({ prefix: [] }, { batchSize: 500 })) {
    assert.ok(!isDamaged(key, value), `K3: ${key.join(" ")} is taken for damaged`);
  }
}

/** No two events have one id on the wire, whatever ids their producers gave. */
function o4OneIdAnEvent(stored: Rows): void {
  const ids = stored.events.map(({ key, row }) => row.id ?? idOfKey(key));
  assert.equal(new Set(ids).size, ids.length, "O4");
}

/** Each event is named once by the index of its tenant and of its partner, as its row has it. */
async function o1IndexedOnce(w: World, stored: Rows): Promise<void> {
  const named = new Set<string>();
  for (const family of [eventKeys.eventsOfTenant, eventKeys.eventsOfPartner]) {
    const prefix = family("" as never).slice(0, 1);
    for await (const { key: row, value } of w.store.list<EventIndex>({ prefix })) {
      for (const entry of entriesOf(row[2] as EventKey, value)) {
        const name = `${row.slice(0, 2).join(" ")} ${JSON.stringify(entry)}`;
        assert.ok(!named.has(name), `O1: named twice: ${name}`);
        named.add(name);
      }
    }
  }
  for (
    const { key, row: { type, identity, owner, channels, item_types, tenant, partner } } of stored.events
  ) {
    const entry = JSON.stringify({ key, type, identity, owner, channels, item_types });
    for (const family of [eventKeys.eventsOfTenant(tenant!), eventKeys.eventsOfPartner(partner!)]) {
      if (family[1] === null) continue;
      assert.ok(named.delete(`${family.join(" ")} ${entry}`), `O1: ${family.join(" ")} misses ${entry}`);
    }
  }
}

/** At most one row for (endpoint, event, attempt), and the state of a delivery tells of exactly those rows. */
function d1OneRowAnAttempt(stored: Rows): void {
  const byDelivery = new Map<string, Map<number, string>>();
  for (const { endpoint, value } of stored.attempts) {
    const name = `${endpoint} ${value.event}`;
    const rows = byDelivery.get(name) ?? new Map<number, string>();
    assert.ok(!rows.has(value.attempt), `D1: two rows for attempt ${value.attempt} of ${name}`);
    byDelivery.set(name, rows.set(value.attempt, value.id));
  }
  const ended = stored.states;
  for (const name of new Set([...byDelivery.keys(), ...ended.keys()])) {
    const rows = byDelivery.get(name) ?? new Map(), state = ended.get(name);
    assert.ok(state !== undefined, `D1: nothing tells of the rows of ${name}`);
    assert.equal(state.attempt, rows.size, "D1: attempts are numbered without a gap");
    assert.deepEqual(state.ids, [...rows].sort((a, b) => a[0] - b[0]).map(([, id]) => id), "D1");
  }
}

/**
 * Some job row answers for each failed attempt, each replay not yet tried, and what a Fanout job still holds.
 */
async function j1SomeRowAnswers(w: World, stored: Rows): Promise<void> {
  const answered = new Set<string>(), fanouts = new Set<string>();
  const rows = [...stored.jobs.map(({ job }) => job), ...await parked(w)];
  for (const job of [...rows, ...(await deadLetters(w)).map((letter) => letter.job)]) {
    if (job.kind === "fanout") { for (const event of job.events) fanouts.add(event); }
    else for (const item of job.items) answered.add(`${job.endpoint} ${item.event} ${item.attempt}`);
  }
  for await (
    const { key, value: { state, item } } of w.store.list<PlaceRow>({ prefix: orderKeys.places() })
  ) {
    if (state === "waits") answered.add(`${key[1] as string} ${item.event} ${item.attempt}`);
  }
  const gone = new Set(
    stored.endpoints.filter((row) => row.value.deleted_at !== null).map((r) => r.key[1]),
  );
  const tests = new Set(
    stored.attempts.filter((r) => r.value.event_type === "webhook.test").map((r) => r.value.event),
  );
  for (const [name, value] of stored.states) {
    const [endpoint, event] = name.split(" ") as [string, EventKey];
    if (tests.has(event)) continue; // a test is one attempt, whatever comes of it
    const terminal = value.status === "succeeded" || value.status === "dead" || value.status === "skipped";
    if ((terminal && value.attempt >= value.first) || gone.has(endpoint)) continue;
    const wanted = `${name} ${value.attempt + 1}`;
    assert.ok(answered.has(wanted) || fanouts.has(event), `J1: nothing answers for ${wanted}`);
  }
}

/** Every request carries the stored bytes, under a signature of its own moment. */
async function o3SameBytesAndSigned(w: World, stored: Rows): Promise<void> {
  const rows = await Promise.all(
    stored.endpoints.map(({ value }) => withWholeUrl(w.first.system, value)),
  );
  const urls = new Map(rows.map(({ url, id }) => [url, id]));
  const transformed = new Set(rows.flatMap(({ url, transformation }) => transformation ? url : []));
  const bodies = new Map<string, string>(),
    hasVersions = (await w.store.get(["payload_versions"])).value !== null;
  const oauth2 = new Map(
    rows.flatMap(({ url, auth }) => auth?.type === "oauth2" ? [[url, auth.token_url]] : []),
  );
  const tokenUrls = new Set(oauth2.values());
  for (const request of w.net.received) {
    // A message for a queue or a bucket is checked by the conformance suite of destinations.
    if (tokenUrls.has(request.url) || "x-amz-date" in request.headers) continue;
    // Tests of transformations say themselves what is sent.
    const event = hasVersions ? `${request.id} at ${request.url}` : request.id;
    const name = EVENT_TYPE_HEADER in request.headers ? `the data of ${event}` : event;
    if (!transformed.has(request.url)) {
      assert.equal(bodies.get(name) ?? request.body, request.body, `O3: ${name} was sent with other bytes`);
      bodies.set(name, request.body);
    }
    // An attempt signs before it waits for a token.
    const age = Math.floor(request.at / 1_000) - request.timestamp;
    assert.ok(age >= 0 && age <= (oauth2.has(request.url) ? 30 : 0), "signed at the attempt");
    const secret = w.secrets.get(urls.get(request.url) ?? "");
    if (secret === undefined) continue;
    const body = new TextEncoder().encode(request.body);
    const wanted = signV1(parseSecret(secret)!, request.id, request.timestamp, body);
    assert.ok(request.signature.split(" ").includes(wanted), "signed with the endpoint's own secret");
  }
}

/** No endpoint received an event outside its scope. */
async function s1Scope(w: World, stored: Rows): Promise<void> {
  const rows = new Map(stored.endpoints.map((row) => [row.value.id as string, row.value]));
  const wanted = stored.attempts.map(({ endpoint, value }) => [endpoint, value.event] as const);
  const events = await loadEvents(w.store, [...new Set(wanted.map(([, event]) => event))]);
  for (const [endpoint, key] of wanted) {
    const event = events.get(key as EventKey);
    if (event === undefined || event.type === "webhook.test") continue;
    assert.ok(inScope(event, rows.get(endpoint)!), `S1: ${endpoint} got ${event.id}`);
    assert.notEqual(event.about, endpoint, "S1: about itself");
  }
}

/** Job rows hold pointers of the known shape and nothing else. */
async function p1PointersOnly(w: World, stored: Rows): Promise<void> {
  for (const { job } of stored.jobs) (job.kind === "fanout" ? STRICT_FANOUT : STRICT_DELIVER).parse(job);
  for await (const row of w.store.list({ prefix: jobKeys.parkedAll() })) STRICT_DELIVER.parse(row.value);
}
