/** F3 and F4 on generated receivers. `deno task sim --receivers` gives the figures of the manual. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { sampled } from "../../support/sizes.ts";
import { plainModel } from "../receivers/plain.ts";
import { startService } from "../receivers/service.ts";
import { judgeMany } from "../receivers/summary.ts";

const SEEDS = sampled(40, 400);

// A sample varies more than the manual's figures, so these bounds only catch a large regression.
Deno.test(`F3, F4: few of ${SEEDS} generated receivers wait longer than with the plain sender, and no handler runs too often`, async () => {
  const missed = [], summary = await judgeMany(1, SEEDS, 1, (line) => missed.push(line));
  assert.deepEqual(summary.faults, []);
  assert.ok(summary.firstRuns <= 10 && summary.runs <= 33, missed.join("\n"));
  assert.ok(summary.unharmed >= 0.875 && summary.onTime >= 0.8, missed.join("\n"));
});

for (
  const [failure, instances] of sampled([[429, 1]], [[429, 1], [429, 3], ["refused", 3], [502, 1], [
    "hang",
    1,
  ]])
) {
  Deno.test(`C3: an endpoint that gives ${instances} instances ${failure} for 72 hours gets at most 400 extra requests`, async () => {
    const outages = [{ from: 1_000, until: Infinity, failure }];
    const { cluster, receiver } = await startService(
      plainModel(6, { outages, instances }, (n) => ({ at: n * 2_000 })),
    );
    await cluster.clock.run(72 * HOUR_MS);
    // Each of the five failing events has had at least twelve scheduled attempts.
    const extra = receiver.requests - 1 - 5 * 12;
    assert.ok(extra > 30 && extra <= 400, `${extra} extra requests`);
  });
}

Deno.test("F3, F1: dead endpoints take turns at probes, and do not delay those of a new outage", async () => {
  const DEAD = 500, beginsAt = 7 * MINUTE_MS, outages = [{ from: 0, until: Infinity, failure: "refused" }];
  const each = (n) => ({ at: n % (DEAD + 1) === DEAD ? beginsAt : 1_000 });
  const model = plainModel(2 * (DEAD + 1), { outages, endpoints: DEAD + 1 }, each);
  const { cluster, receiver, endpoints } = await startService(model), requests = { dead: 0, new: 0 };
  for (const { id } of endpoints) {
    cluster.watch(updateEndpoint(cluster.systems[0], id, { retry_schedule: [3_000] }, null));
  }
  await cluster.clock.run(beginsAt + 1_000);
  receiver.onResponse = ({ endpoint }) => requests[endpoint === DEAD ? "new" : "dead"]++;
  await cluster.clock.run(MINUTE_MS);
  assert.ok(requests.new >= 5 && requests.dead > 300 && requests.dead <= 380, JSON.stringify(requests));
});
