/**
 * `deno run -A bench/hostile/filters.ts [--rate EVENTS_A_SECOND]`: one tenant has 1,000 endpoints with filters, and each of its events passes
 * one of them. Another tenant's p99 from append to receipt is measured with and without those events, in turns. Exits 1 above 2 × calm.
 *
 * Both send 40 events a second unless told. At 100, which are 100,000 verdicts, two shared cores have shown 1.9 to 3.5 × calm.
 */
import { parseArgs } from "node:util";
import { MAX_ENDPOINTS_PER_SCOPE_OWNER } from "../../lib/limits.ts";
import { pause } from "../../tests/support/within.ts";
import { appendTo, ask, becomeNew, endpointFor, writeAll } from "../../tests/hostile/attacker.ts";
import { beside } from "./measure.ts";
import { NO_LIMITS } from "../../tests/hostile/world.ts";
import { openMeasuredWorld } from "./world.ts";

const ENDPOINTS = 1_000, ROUNDS = 7, SECONDS = 8, TYPE = "hostile.filter";
const { rate } = parseArgs({ args: Deno.args, options: { rate: { type: "string", default: "40" } } }).values;
const TAKEN = new TextEncoder().encode("HTTP/1.1 204 No Content\r\n\r\n");

await using world = await openMeasuredWorld({ ...NO_LIMITS, PM_LOG: "off" });
await becomeNew(world);
for (let shop = 0; shop < ENDPOINTS; shop++) {
  if (shop % MAX_ENDPOINTS_PER_SCOPE_OWNER === 0) {
    await ask(world, "GET", `/more-endpoints?${world.attacker.tenant}`);
  }
  await endpointFor(world, TYPE, `/${shop}`, { amount: { $gte: 100 }, country: { $in: ["de", "fr"] }, shop });
}
let sent = 0, received = 0;
world.receiver.behave = async (connection) => {
  do {
    received++;
    await writeAll(connection, TAKEN);
  } while (await connection.read(new Uint8Array(65_536)) !== null);
};

async function sendEvents(): Promise<void> {
  const began = performance.now(), answers = [];
  for (let i = 0; i < SECONDS * Number(rate); i++) {
    const waitMs = began + i * 1_000 / Number(rate) - performance.now();
    if (waitMs > 0) await pause(waitMs);
    answers.push(appendTo(world, TYPE, 1, { amount: 100, country: "fr", shop: sent++ % ENDPOINTS }));
  }
  await Promise.all(answers);
}

const ratios: number[] = [];
for (let round = 0; round < ROUNDS; round++) {
  const { delivery: { calm, attacked }, stall } = await beside("filters", world, SECONDS, sendEvents);
  console.log(`p99 ${calm} → ${attacked} ms · stall ${stall} ms · ${received} of ${sent} received`);
  ratios.push(attacked / calm);
}
const median = ratios.sort((a, b) => a - b)[ROUNDS >> 1]!;
console.log(`The other tenant's p99 is ${median.toFixed(2)} × calm (the median of ${ROUNDS} rounds).`);
Deno.exitCode = median <= 2 ? 0 : 1;
