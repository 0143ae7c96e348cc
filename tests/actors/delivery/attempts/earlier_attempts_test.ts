/** How an endpoint's attempts are read back, in each form that some release stored them in. */
import assert from "node:assert/strict";
import { attemptsIn, readAttempts } from "../../../../actors/delivery/attempts/attempt_store.ts";
import { readStates } from "../../../../actors/delivery/attempts/delivery_state.ts";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import { type AttemptId, type EventId, type EventKey, firstAttemptId } from "../../../../lib/ids.ts";
import { attemptKeys, type AttemptRow, storedAttempt } from "../../../../lib/store/rows/attempts.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { world } from "../../../support/world.ts";
import { ENDPOINT, firstOf, START, TENANT, ulidAt } from "./attempts.ts";

const tail = (ulid: string): string => ulid.slice(9);
const rowOf = (event: string, of: Partial<AttemptRow> = {}): AttemptRow => {
  const row = firstOf(event as EventKey, of);
  return { ...row, created_at: row.created_at + 3 };
};

const [A, B, C, D, E, F] = [
  ulidAt(1, 1),
  ulidAt(2, 2),
  ulidAt(40, 3),
  ulidAt(41, 4),
  ulidAt(42, 5),
  ulidAt(90, 6),
];
const [LATE_C, LATE_D] = [ulidAt(1_000, 7), ulidAt(1_001, 8)];
const late = (ulid: string) => `dlv_${ulid}` as AttemptId;

/** What releases 0.2.0 and 0.3.0 wrote for A and B at once, and for C and D later on. */
const SHARED: [position: string, value: true | string][] = [
  ["dlv_" + A!.slice(0, 9), true],
  [
    firstAttemptId(ENDPOINT, A as EventKey) + "+",
    `{"events":"${tail(A!)}${tail(B!)}","ids":[null],"types":["order.paid"],"tenants":["${TENANT}"],` +
    `"http":[204],"took":[5,6],"lags":[3]}`,
  ],
  ["dlv_" + C!.slice(0, 9), true],
  [`dlv_${C}-`, `{"of":"${tail(C!)}${tail(D!)}","at":"${LATE_C}${LATE_D}"}`],
  [
    late(LATE_C) + "+",
    `{"events":"${C}${D}","ends":"${tail(LATE_C)}${tail(LATE_D)}","ids":[null,"evt_given"],` +
    `"types":["order.paid"],"tenants":[null],"http":[204],"took":[5],"lags":[3]}`,
  ],
];

/** The same attempts, and two that have rows of their own. */
const ROWS = [
  rowOf(A!),
  rowOf(B!, { duration_ms: 6 }),
  rowOf(E!),
  rowOf(F!, { id: late(ulidAt(95, 9)), attempt: 2, status: "failed" }),
  rowOf(C!, { id: late(LATE_C), tenant_id: null }),
  rowOf(D!, { id: late(LATE_D), tenant_id: null, event_id: "evt_given" as EventId }),
].sort((a, b) => a.id < b.id ? -1 : 1);

async function store(): Promise<Deno.Kv> {
  const kv = await Deno.openKv(":memory:"), commit = kv.atomic();
  for (const [position, value] of SHARED) {
    assert.ok(storedAttempt.safeParse(value).success);
    commit.set(attemptKeys.attemptsAt(ENDPOINT, position), value);
  }
  for (const row of ROWS.filter(({ event }) => event === E || event === F)) {
    commit.set(attemptKeys.attempt(ENDPOINT, row.id), row);
  }
  assert.ok((await commit.commit()).ok);
  return kv;
}

Deno.test("upgrade: attempts that shared a row are listed among the others, in any range and both directions", async () => {
  using kv = await store();
  const bounds = [undefined, ...ROWS.flatMap(({ id }) => [id, id + "0"])];
  for (const from of bounds) {
    for (const to of bounds) {
      const wanted = ROWS.filter(({ id }) => (from ?? "") <= id && (to === undefined || id < to));
      assert.deepEqual(await Array.fromAsync(attemptsIn(kv, ENDPOINT, { from, to })), wanted);
      const newest = await Array.fromAsync(attemptsIn(kv, ENDPOINT, { from, to, reverse: true }));
      assert.deepEqual(newest, wanted.toReversed());
    }
  }
  const missing = late(ulidAt(7, 2_000));
  assert.deepEqual(await readAttempts(kv, ENDPOINT, [...ROWS.map(({ id }) => id), missing]), [...ROWS, null]);
});

Deno.test("D1: a delivery whose first attempt succeeded is known to be done, whichever release recorded it", async () => {
  using kv = await store();
  const untried = ulidAt(3, 100);
  const states = await readStates(kv, ENDPOINT, [A, B, C, D, E, untried] as EventKey[]);
  const ids = [A, B, E].map((event) => firstAttemptId(ENDPOINT, event as EventKey));
  assert.deepEqual(
    states.map(({ row }) => row && [row.status, row.attempt, ...row.ids]),
    [...[ids[0], ids[1], late(LATE_C), late(LATE_D), ids[2]].map((id) => ["succeeded", 1, id]), null],
  );
});

Deno.test("retention: a row that attempts shared leaves once none of them has a state row", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, "https://hooks.example.com/in");
    w.time.now = START;
    const commit = w.store.atomic();
    for (const [position, value] of SHARED) commit.set(attemptKeys.attemptsAt(id, position), value);
    const opened = { status: null, attempt: 1, first: 2, succeeded: true, dead: false, ids: [late(LATE_C)] };
    await commit.set(attemptKeys.deliveryState(id, C as EventKey), opened).commit();
    const left = async () =>
      (await Array.fromAsync(w.store.list({ prefix: attemptKeys.attemptsOf(id) }))).length;
    await w.jump(32 * DAY_MS);
    await w.done(retain(w.first.system));
    assert.equal(await left(), 2, "the pointers and the block of C and D");
    await w.jump(21 * DAY_MS);
    await w.done(retain(w.first.system));
    await w.jump(DAY_MS);
    await w.done(retain(w.first.system));
    assert.equal(await left(), 0);
  }));
