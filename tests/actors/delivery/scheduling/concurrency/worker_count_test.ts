/** How a receiver's workers are recognised, by example. */
import assert from "node:assert/strict";
import { WorkerCount } from "../../../../../actors/delivery/scheduling/concurrency/worker_count.ts";

/** Refuses the fifth open request three times. @param succeededAt gives the sequence of the success after each refusal */
function refusedThrice(succeededAt) {
  const workers = new WorkerCount();
  for (const sequence of [10, 20, 30]) {
    workers.refused({ inFlight: 5, sequence });
    workers.succeeded({ inFlight: 4, sequence: succeededAt(sequence) });
  }
  return workers;
}

Deno.test("workers: three refusals beside the same number of requests set the limit", () => {
  const workers = refusedThrice((refused) => refused + 1);
  assert.deepEqual([workers.limit, workers.isCertain], [4, false]);
});

Deno.test("workers: a window that has closed is no lack of workers, although older requests still succeed", () => {
  assert.equal(refusedThrice((refused) => refused / 10).limit, Infinity);
});

Deno.test("workers: one refusal beside a request fewer keeps the limit, and a second one ends it", () => {
  const workers = refusedThrice((refused) => refused + 1);
  assert.deepEqual([40, 41].map((sequence) => workers.refused({ inFlight: 4, sequence })), [true, false]);
});

Deno.test("workers: one more request is tried now and then, and its success lifts the limit", () => {
  const workers = refusedThrice((refused) => refused + 1);
  for (let sequence = 40; sequence < 60; sequence++) workers.succeeded({ inFlight: 4, sequence });
  assert.equal(workers.limit, 5);
  workers.succeeded({ inFlight: 5, sequence: 60 });
  assert.equal(workers.limit, Infinity);
});
