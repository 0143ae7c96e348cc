/** Ids in their order, and the one that an endpoint and an event give their first attempt. */
import assert from "node:assert/strict";
import {
  type EndpointId,
  type EventKey,
  firstAttemptId,
  makeIds,
  parseId,
  ulidFrom,
  ulidTime,
} from "../../lib/ids.ts";
import { fc } from "../support/runs.ts";

const MAX_TIME = 2 ** 48 - 1;
const ulids = fc.tuple(fc.nat(MAX_TIME), fc.uint8Array({ minLength: 10, maxLength: 10 }))
  .map(([at, random]) => ulidFrom(at, random));
const endpoints = ulids.map((ulid) => `whk_${ulid}` as EndpointId);
const events = ulids as fc.Arbitrary<EventKey>;

Deno.test("ids: each is higher than the one before, within a millisecond and when the clock steps back", () => {
  let now = 1_790_812_800_000;
  const { ulid } = makeIds(() => now, Math.random), made = Array.from({ length: 100 }, ulid);
  now -= 1_000;
  made.push(...Array.from({ length: 100 }, ulid));
  assert.deepEqual(made, [...new Set(made)].sort());
  assert.match(made[0]!, /^[0-7][0-9A-HJKMNP-TV-Z]{25}$/);
});

Deno.test("firstAttemptId: an id of a delivery, of the event's time, the same each time", async () =>
  await fc.assert(fc.property(endpoints, events, (endpoint, event) => {
    const id = firstAttemptId(endpoint, event);
    assert.equal(parseId("delivery", id), id);
    assert.equal(ulidTime(id), ulidTime(event));
    assert.equal(firstAttemptId(endpoint, event), id);
  })));

Deno.test("firstAttemptId: two events never share one at an endpoint: it tells which event it is of", async () =>
  await fc.assert(fc.property(endpoints, events, (endpoint, event) => {
    const id = firstAttemptId(endpoint, event);
    assert.equal(firstAttemptId(endpoint, id.slice(4) as EventKey).slice(4), event);
  })));

Deno.test("firstAttemptId: two endpoints do not share one for an event", async () =>
  await fc.assert(fc.property(endpoints, endpoints, events, (one, other, event) => {
    fc.pre(one !== other);
    assert.notEqual(firstAttemptId(one, event), firstAttemptId(other, event));
  })));

Deno.test("firstAttemptId: rows of a store are found under it for ever", () => {
  const id = firstAttemptId(
    "whk_01K0W7Z4T0ABCDEFGHJKMNPQRS" as EndpointId,
    "01K0W7Z4T00123456789ABCDEF" as EventKey,
  );
  assert.equal(id, "dlv_01K0W7Z4T0E96Q3CYCQYFRA09T");
});
