/** How a receiver's workers are recognised, by example. */
import assert from "node:assert/strict";
import { ConcurrencyLimit } from "../../../../../actors/delivery/scheduling/concurrency/concurrency_limit.ts";
import { WorkerCount } from "../../../../../actors/delivery/scheduling/concurrency/worker_count.ts";

const SUCCESS = { outcome: "succeeded", ms: 500, timeoutMs: 15_000, hasBacklog: true, isShared: false };

/** Refuses a request at each of these numbers of open ones, itself included. A success follows each refusal. */
function refusedAt(...numbers) {
  const workers = new WorkerCount();
  for (const [i, inFlight] of numbers.entries()) {
    workers.refused({ inFlight, sequence: 2 * i });
    workers.succeeded({ inFlight: 1, sequence: 2 * i + 1 });
  }
  return workers;
}

Deno.test("workers: three refusals beside the same number of requests set the limit", () => {
  const workers = refusedAt(5, 5, 5);
  assert.deepEqual([workers.limit, workers.isCertain], [4, false]);
});

Deno.test("workers: a window that has closed is no lack of workers, before or after older requests succeed", () => {
  const workers = new WorkerCount();
  assert.deepEqual([5, 5, 5].map((inFlight) => workers.refused({ inFlight })), [false, false, false]);
  assert.equal(refusedAt(5, 4, 3, 2).limit, Infinity);
});

Deno.test("workers: refusals count only once a request that began after the first has succeeded", () => {
  const workers = new WorkerCount();
  for (const sequence of [10, 20, 30]) {
    workers.refused({ inFlight: 5, sequence });
    workers.succeeded({ inFlight: 4, sequence: sequence / 10 });
  }
  assert.equal(workers.limit, Infinity);
});

Deno.test("workers: one refusal beside a request fewer keeps the count, and a second one ends it", () => {
  const limits = [[5, 5, 4, 5], [5, 5, 5, 4], [5, 5, 5, 4, 4]].map((numbers) => refusedAt(...numbers).limit);
  assert.deepEqual(limits, [4, 4, Infinity]);
});

Deno.test("workers: one more request is tried now and then, and its second success lifts the limit", () => {
  const workers = refusedAt(5, 5, 5);
  for (let i = 0; i < 20; i++) workers.succeeded({ inFlight: 4 });
  const limits = [4, 5, 5].map((inFlight) => (workers.succeeded({ inFlight }), workers.limit));
  assert.deepEqual(limits, [5, 5, Infinity]);
});

/** Offers batches of requests at once to a receiver with four workers. */
function offerToFour(concurrency, batches) {
  for (const [i, length] of batches.entries()) {
    const at = i * 1_000, permits = Array.from({ length }, () => concurrency.acquire(at));
    for (const permit of permits.slice(4)) {
      concurrency.refused(permit);
      concurrency.release(at + 5, permit, null);
    }
    for (const permit of permits.slice(0, 4)) concurrency.release(at + 500, permit, SUCCESS);
  }
}

Deno.test("workers: requests that were refused themselves do not count as open", () => {
  const concurrency = new ConcurrencyLimit(100);
  offerToFour(concurrency, [16, 12, 9, 7]);
  assert.equal(concurrency.limit, 4);
});

Deno.test("workers: when the count turns out to be wrong, the limit grows from there", () => {
  const concurrency = new ConcurrencyLimit(100);
  offerToFour(concurrency, [5, 5, 5, 5, 4, 4, 4, 4, 4]);
  const permits = Array.from({ length: 6 }, () => concurrency.acquire(9_000));
  for (const permit of permits.slice(4)) concurrency.release(9_500, permit, SUCCESS);
  assert.ok(!concurrency.knowsWorkers && concurrency.limit < 12, `${concurrency.limit}`);
});
