/**
 * `deno run -A bench/hostile/filters.ts [--rate EVENTS_A_SECOND]`: one tenant has 1,000 endpoints with filters, and each of its events passes
 * one of them. Another tenant's p99 from append to receipt is measured with and without those events, in turns. Exits 1 above 2 × calm.
 *
 * Both send 40 events a second unless told. `deno task bench fairness` measures 100 a second, on both runtimes.
 */
import { parseArgs } from "node:util";
import { ask } from "../../tests/e2e/hostile/attacker.ts";
import { createShops } from "./fairness/shops.ts";
import { beside } from "./measure.ts";
import { NO_LIMITS } from "../../tests/e2e/hostile/world.ts";
import { openMeasuredWorld } from "./world.ts";

const ROUNDS = 7, SECONDS = 8;
const { rate } = parseArgs({ args: Deno.args, options: { rate: { type: "string", default: "40" } } }).values;

await using world = await openMeasuredWorld({ ...NO_LIMITS, PM_LOG: "off" });
const shops = await createShops(world, () => ask(world, "GET", `/more-endpoints?${world.attacker.tenant}`));
const sendEvents = () => shops.send(Number(rate), SECONDS);

const ratios: number[] = [];
for (let round = 0; round < ROUNDS; round++) {
  const { delivery: { calm, attacked }, stall } = await beside("filters", world, SECONDS, sendEvents);
  console.log(
    `p99 ${calm} → ${attacked} ms · stall ${stall} ms · ${shops.received} of ${shops.sent} received`,
  );
  ratios.push(attacked / calm);
}
const median = ratios.sort((a, b) => a - b)[ROUNDS >> 1]!;
console.log(`The other tenant's p99 is ${median.toFixed(2)} × calm (the median of ${ROUNDS} rounds).`);
Deno.exitCode = median <= 2 ? 0 : 1;
