/** F2: receivers that refuse most requests however slowly they come. Slowing down must not hold their events for long. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { plainModel } from "../receivers/plain.ts";
import { startService } from "../receivers/service.ts";
import { Rng } from "../rng.ts";

/**
 * @param statusOf gets the number of the event's request, from 1
 * @returns how many events were accepted within `seconds`
 */
async function acceptedWithin(seconds, model, statusOf) {
  const { cluster, receiver, endpoints } = await startService(model), requests = new Map();
  const settings = { retry_schedule: [1, 2, ...Array(13).fill(6)] };
  for (const { id } of endpoints) cluster.watch(updateEndpoint(cluster.systems[0], id, settings, null));
  let accepted = 0;
  receiver.receive = ({ n }, _, respond) => {
    const status = statusOf(requests.set(n, (requests.get(n) ?? 0) + 1).get(n));
    accepted += Number(status === 204);
    const response = { kind: "response", status, body: new Uint8Array(0), retryAfter: null };
    cluster.clock.after(model.responseTime.ms, () => respond(response));
  };
  await cluster.clock.run(seconds * SECOND_MS);
  assert.deepEqual(cluster.faults, []);
  return accepted;
}

for (const status of [429, 503]) {
  Deno.test(`F2: ${status} for the first attempts of every event is no limit`, async () => {
    for (const refusals of [1, 2, 3]) {
      for (const [count, endpoints, gapMs] of [[20, 1, 0], [40, 1, 500], [60, 1, 50], [60, 20, 50]]) {
        const parts = { endpoints, responseTime: { kind: "constant", ms: 5 } };
        const model = plainModel(count, parts, (n) => ({ at: 1_000 + n * gapMs }));
        // It takes two pauses to see that the first attempts are the cause, and each further refusal lengthens them.
        const accepted = await acceptedWithin(
          refusals < 3 ? 50 : 110,
          model,
          (nth) => nth > refusals ? 204 : status,
        );
        assert.equal(accepted, count, `${refusals} refusals, ${endpoints} endpoints, ${gapMs} ms apart`);
      }
    }
  });
}

Deno.test("F2: nor is it at a host whose tenants begin one after the other", async () => {
  const each = (n) => ({ at: 1_000 + Math.floor(n / 10) * 2_000, endpoint: Math.floor(n / 10) });
  const model = plainModel(200, { endpoints: 20, instances: 2 }, each);
  assert.equal(await acceptedWithin(60, model, (nth) => nth > 3 ? 204 : 503), 200);
});

Deno.test("F2: a steady share of three quarters looks like a limit for over a minute in few cases", async () => {
  const slow = [];
  for (let seed = 1; seed <= 12; seed++) {
    const rng = new Rng(seed), gapMs = rng.pick([20, 50, 200]), status = rng.pick([429, 503]);
    const model = plainModel(100, { seed, endpoints: rng.pick([1, 10]) }, (n) => ({ at: 1_000 + n * gapMs }));
    if (await acceptedWithin(75, model, () => rng.chance(0.75) ? status : 204) < 85) slow.push(seed);
  }
  assert.ok(slow.length <= 3, `seeds ${slow}`);
});
