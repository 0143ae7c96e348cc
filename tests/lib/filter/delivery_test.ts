/** Filters through the API: in fan-out, replay, recovery and trace. */
import assert from "node:assert/strict";
import { refused } from "../../routes/api/support.ts";
import { FAILS_ON_FIRST, scene, URL } from "../../actors/delivery/transform/support.ts";

const inOrder = (bodies: string[]): number[] => bodies.map((body) => JSON.parse(body).data.n);
/** Sorted: an endpoint without `ordering` gets its events in any order. */
const numbers = (bodies: string[]): number[] => inOrder(bodies).sort((a, b) => a - b);

for (const hotHandOff of [true, false]) {
  Deno.test(
    `filter: only what passes is sent, and the trace names the clause (hot: ${hotHandOff})`,
    scene(async ({ w, tenant, base, call, bodies }) => {
      const filter = { n: { $gte: 1, $lt: 3 } };
      await w.endpoint(tenant, `${URL}/other`);
      assert.deepEqual((await call("PATCH", base, { filter })).filter, filter);
      assert.deepEqual((await call("PATCH", base, { description: "a" })).filter, filter);
      const events = await w.done(w.append(tenant, 4));
      assert.deepEqual([numbers(bodies()), w.net.to(`${URL}/other`).length], [[1, 2], 4]);
      const [{ state, rule, clause, replayable_until }] =
        (await call("GET", `/v1/events/${events[3]!.id}/trace`)).endpoints;
      assert.deepEqual([state, rule, clause, replayable_until], [
        "not_matched",
        "filter",
        '{"n":{"$lt":3}}',
        null,
      ]);
      assert.equal((await call("PATCH", base, { filter: {} })).filter, null);
      await w.done(w.append(tenant));
      assert.deepEqual(numbers(bodies()), [0, 1, 2]);
    }, { hotHandOff }),
  );
}

Deno.test(
  "filter: replay and recovery go by the filter as it is then",
  scene(async ({ w, tenant, id, base, call, bodies }) => {
    await call("PATCH", base, { filter: { n: { $gte: 2 } }, enabled: false });
    const events = await w.done(w.append(tenant, 4));
    await w.advance(60_000);
    await call("PATCH", base, { filter: { n: { $in: [0, 3] } }, enabled: true });
    assert.equal((await w.done(w.first.system.recoveries.start(id, { what: ["missed"] }))).count, 2);
    await w.advance(10_000);
    assert.deepEqual(numbers(bodies()), [3]);
    await call("POST", `${base}/replay`, { event_ids: events.map(({ id }) => id) });
    assert.deepEqual(numbers(bodies()), [0, 3, 3]);
  }),
);

Deno.test(
  "filter: a wrong one is refused at its path and changes nothing",
  scene(async ({ api, key, base, call }) => {
    const kept = JSON.parse('{"__proto__":1}');
    await call("PATCH", base, { filter: kept });
    const WRONG: [unknown, path: string, says: RegExp][] = [
      [[1], "", /must be an object/],
      [{ a: { $startswith: "a" } }, ".a.$startswith", /Did you mean .startsWith\?",/],
      [{ a: { $regex: "a" } }, ".a.$regex", /There are .eq, /],
      [{ "$.a": 1 }, ".$.a", /JSONPath/],
      [{ $or: [{ a: { $gt: null } }] }, ".$or.0.a.$gt", /a number or a string/],
      [{ $or: [] }, ".$or", /not be empty/],
      [{ $and: { a: 1 } }, ".$and", /a list of filters/],
      [{ a: { $exists: "no" } }, ".a.$exists", /true or false/],
      [{ a: { $in: [{}] } }, ".a.$in", /a list of strings/],
      [{ a: 2 ** 60 }, "", /cannot be compared exactly/],
      [{ a: "a".repeat(4_096) }, "", /at most 4096/],
    ];
    for (const [filter, path, says] of WRONG) {
      const answer = await api.call("PATCH", base, { key, body: { filter } });
      refused(answer, 400, "invalid_request", [`filter${path}`]);
      assert.match(answer.text, says);
    }
    assert.deepEqual((await call("GET", base)).filter, kept);
  }),
);

Deno.test(
  "filter: an event that takes too many steps is dead, and others are told (T1)",
  scene(async ({ w, tenant, id, base, call, bodies }) => {
    await w.endpoint(tenant, `${URL}/alarm`, { events: ["endpoint.deliveries_dead"] });
    await call("PATCH", base, { filter: { list: { $or: Array(1_000).fill(1) } } });
    await w.done(w.append(tenant, [{ data: { n: 7, list: Array(1_000).fill(0) } }]));
    const [{ status, error }] = (await call("GET", `${base}/deliveries`)).data;
    assert.deepEqual([status, error, bodies(), w.net.to(`${URL}/alarm`).length], [
      "dead",
      "filter_too_costly",
      [],
      1,
    ]);
    assert.equal((await call("PATCH", base, { filter: { n: 7 } })).consecutive_failures, 0);
    await w.done(w.first.system.recoveries.start(id, { what: ["dead"] }));
    await w.advance(10_000);
    assert.deepEqual(numbers(bodies()), [7]);
  }),
);

Deno.test(
  "filter: an order waits for an event whose code fails, and not for one that is left out",
  scene(async ({ w, tenant, base, call, set, bodies }) => {
    await call("PATCH", base, { filter: { n: { $neq: 2 } }, ordering: "owner" });
    await set(FAILS_ON_FIRST);
    const [first] = await w.done(w.append(tenant, 4));
    await w.advance(5_000);
    assert.deepEqual(bodies(), []);
    await call("POST", `${base}/skip`, { event_id: first!.id });
    await w.advance(1_000);
    assert.deepEqual(bodies(), ["1", "3"]);
  }),
);

Deno.test(
  "filter: a missed event that takes too many steps stays missed",
  scene(async ({ w, tenant, id, base, call, bodies }) => {
    await call("PATCH", base, { enabled: false });
    await w.done(w.append(tenant, [{ data: { n: 7, list: Array(1_000).fill(0) } }]));
    for (const filter of [{ list: { $or: Array(1_000).fill(1) } }, { n: 7 }]) {
      await call("PATCH", base, { filter, enabled: true });
      await w.done(w.first.system.recoveries.start(id, { what: ["missed"] }));
      await w.advance(20_000);
    }
    assert.deepEqual(numbers(bodies()), [7]);
  }),
);

Deno.test(
  "filter: whatever is stored can be judged: deep data, half a character, a long text",
  scene(async ({ w, tenant, base, call, bodies }) => {
    const words = "alarm error failure incident outage refund security theft urgent warning".split(" ");
    await call("PATCH", base, { filter: { text: { $or: words.map((word) => ({ $in: word })) } } });
    const texts = [
      JSON.parse(`${"[".repeat(63)}"alarm"${"]".repeat(63)}`),
      "\ud83d alarm",
      `${"as it was said before, ".repeat(2_800)}warning`,
    ];
    await w.done(w.append(tenant, texts.map((text, n) => ({ data: { n, text } }))));
    assert.deepEqual(numbers(bodies()), [0, 1, 2]);
  }),
);

Deno.test(
  "filter: changed during a pause, the trace says what will be sent",
  scene(async ({ w, tenant, base, call, bodies }) => {
    await call("PATCH", base, { filter: { n: 0 }, paused: true });
    const events = await w.done(w.append(tenant, 2)), states = [];
    await w.advance(1_000);
    await call("PATCH", base, { filter: { n: 1 } });
    for (const { id } of events) {
      states.push((await call("GET", `/v1/events/${id}/trace`)).endpoints[0].state);
    }
    await call("PATCH", base, { paused: false });
    assert.deepEqual([states, numbers(bodies())], [["held", "not_matched"], [0]]);
  }),
);

let workedMs = 0;
Deno.test(
  "F1: slow filters hold up no other tenant of their commit, and outlast no claim",
  scene(async ({ w, tenant, base, call, bodies }) => {
    await call("PATCH", base, { filter: { n: { $gte: 0 } }, ordering: "owner" });
    const other = await w.tenant();
    await w.endpoint(other, `${URL}/other`);
    for (const one of [tenant, other]) await w.done(w.append(one, [{ data: {} }]));
    await w.advance(1_000);
    await w.done(Promise.all([w.append(tenant, 60), w.append(other)]));
    assert.deepEqual([bodies().length, w.net.to(`${URL}/other`).length], [0, 2]);
    await w.advance(1_000);
    assert.ok(bodies().length > 0 && bodies().length < 60, "the first go on, the rest is put off");
    await w.advance(10_000);
    assert.deepEqual(inOrder(bodies()), [...Array(60).keys()]);
  }, { workedMs: () => workedMs += 4 }),
);

Deno.test(
  "F1: once another tenant has an event, saves of filters and code are paced, and reads are not",
  scene(async ({ w, api, tenant, base, call, set }) => {
    const { pacer } = w.first.system, paced: string[] = [];
    const isPaced = (): boolean => Array.from({ length: 10 }, () => pacer.change(tenant.id)).some(Boolean);
    await w.done(w.append(tenant));
    assert.equal(isPaced(), false);
    await w.done(w.append(await w.tenant()));
    assert.equal(isPaced(), true);
    api.services.paceChange = (whose) => (paced.push(whose), null);
    await call("PATCH", base, { filter: { n: 1 } });
    await set(FAILS_ON_FIRST);
    await call("GET", base);
    assert.deepEqual(paced, [tenant.id, tenant.id]);
  }),
);
