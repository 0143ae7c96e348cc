/** The service's and an endpoint's own retry schedule, timeout and success statuses, in the pipeline. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { MAX_RETRIES } from "../../../../lib/retries/schedule.ts";
import { attempts, endpointRow, health, jobs } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";

const URL = "https://hooks.example.com/in";

async function toNextAttempt(w: World): Promise<void> {
  const [row] = await jobs(w);
  assert.ok(row, "a retry is pending");
  await w.jump(row.due - w.now() + 1);
}

/** The planned delay after each attempt in seconds, null after the last. */
const delays = async (w: World, endpoint: EndpointId): Promise<(number | null)[]> =>
  (await attempts(w, endpoint)).map(({ next_attempt_at: next, created_at, duration_ms }) =>
    next === null ? null : (next - created_at - duration_ms) / 1_000
  );

const change = (w: World, id: EndpointId, patch: Parameters<typeof updateEndpoint>[2]) =>
  w.done(updateEndpoint(w.first.system, id, patch, null));

Deno.test("schedule: an endpoint follows its own, [] is one attempt, and null is the service's", () =>
  world(async (w) => {
    // Delays below 5 s have no jitter: 10 % of them is rounded away.
    const cases: [own: number[] | null, expected: (number | null)[]][] = [
      [[1, 4, 2], [1, 4, 2, null]],
      [[], [null]],
      [null, [3, 3, null]],
    ];
    for (const [retry_schedule, expected] of cases) {
      const tenant = await w.tenant(), url = `${URL}/${tenant.slug}`;
      const { id } = await w.endpoint(tenant, url, { retry_schedule });
      w.net.at(url, 500);
      await w.append(tenant);
      await w.settle();
      for (let k = 1; k < expected.length; k++) await toNextAttempt(w);
      assert.deepEqual(await delays(w, id), expected);
      assert.equal((await attempts(w, id)).at(-1)!.status, "dead");
      assert.deepEqual(await jobs(w), []);
    }
  }, { retrySchedule: [3, 3] }));

Deno.test("D1: a schedule may be longer than the default, and may change while a delivery is retried", () =>
  world(async (w) => {
    w.net.at(URL, 500);
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL, { retry_schedule: [1] });
    await w.append(tenant);
    await w.settle();
    await change(w, id, { retry_schedule: Array(MAX_RETRIES).fill(2) });
    for (let k = 1; k < 15; k++) await toNextAttempt(w);
    await change(w, id, { retry_schedule: [] });
    await toNextAttempt(w); // the retry that was planned is still made
    assert.deepEqual(await delays(w, id), [1, ...Array(14).fill(2), null]);
    assert.deepEqual(await jobs(w), []);
    assert.notEqual((await endpointRow(w, id)).told?.dead_at, undefined, "its death is announced");
  }));

Deno.test("timeout: an endpoint's own ends an attempt sooner or later than the default", () =>
  world(async (w) => {
    for (const [timeout_seconds, tookMs] of [[2, 2_000], [30, 30_000], [null, 15_000]] as const) {
      const tenant = await w.tenant(), url = `${URL}/${tenant.slug}`;
      const { id } = await w.endpoint(tenant, url, { timeout_seconds, retry_schedule: [] });
      w.net.at(url, "hang");
      await w.append(tenant);
      await w.advance(tookMs + 1);
      assert.deepEqual((await attempts(w, id)).map((row) => [row.error, row.duration_ms]), [[
        "timeout",
        tookMs,
      ]]);
    }
  }));

Deno.test("J3: an attempt with a long timeout does not begin on a claim that it could outlast", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    w.net.at(URL, (_, nth) => nth <= 3 ? 500 : w.later(29_000, 200));
    const { id } = await w.endpoint(tenant, URL, { timeout_seconds: 30, retry_schedule: [] });
    const appended = await w.append(tenant, 3);
    await w.advance(1_000);
    await w.done(
      w.first.system.resender.replay(id, { event_ids: appended.slice(0, 2).map(({ id }) => id) }),
    );
    await w.advance(31_000); // the first replay has ended, and the second has begun
    assert.deepEqual([w.net.received.length, w.net.open], [5, 1]);
    const [claim] = await jobs(w);
    assert.ok(claim!.due - w.now() > 50_000, "it has a fresh claim");
    await w.advance(30_000);
    assert.deepEqual((await attempts(w, id)).slice(3).map((row) => row.status), ["succeeded", "succeeded"]);
  }, { maxPerEndpoint: 1 }));

Deno.test("success statuses: a listed one is delivered once, also in a test; others still fail", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const { id } = await w.endpoint(tenant, URL, { success_statuses: [302, 409], retry_schedule: [] });
    for (const status of [301, 302, 204, 409]) {
      w.net.at(URL, status);
      await w.append(tenant, status === 302 ? 2 : 1); // two share a stored block
      await w.advance(100);
    }
    assert.deepEqual((await attempts(w, id)).map((row) => [row.http_status, row.status, row.error]), [
      [301, "dead", "redirect"],
      [302, "succeeded", null],
      [302, "succeeded", null],
      [204, "succeeded", null],
      [409, "succeeded", null],
    ]);
    assert.equal((await health(w, id))!.consecutive_failures, 0);
    const { row } = await w.done(w.first.system.deliveries.test(id));
    assert.deepEqual([row.status, row.http_status, row.exchange !== undefined], ["succeeded", 409, true]);
    await change(w, id, { success_statuses: null });
    assert.equal((await w.done(w.first.system.deliveries.test(id))).row.error, "status_4xx");
  }));
