/**
 * A small tenant beside a neighbour whose endpoint is dead, on a file. Each of the neighbour's deliveries is overdue and has
 * a row of its own. The system is real, except that every request gets a 500 without leaving the process.
 *
 *   deno task bench neighbour [--size 200000] [--idle-seconds 30]
 */
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { createEndpoint } from "../../actors/accounts/endpoints/endpoints.ts";
import { createTenant } from "../../actors/accounts/tenants/tenancy.ts";
import { makeSystem, type System } from "../../actors/system.ts";
import { classifyResponse } from "../../lib/http/outcome.ts";
import { type EndpointId, makeIds, type TenantId } from "../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { realClock, realNow, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { makeSealer } from "../../lib/runtime/seal.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { cpuGuard } from "../../runtimes/shared/cpu_guard.ts";
import {
  enqueue,
  QUEUE_FAMILIES,
  unsentItems,
} from "../../tests/actors/delivery/scheduling/queues/support.ts";
import { noNames } from "../../tests/support/no_names.ts";
import { meterRows } from "../../tests/support/row_meter.ts";
import { watch, type WatchedKv } from "../../tests/support/watched_kv.ts";
import { eventually } from "../../tests/support/within.ts";
import { countOf, TEXT } from "../flags.ts";
import { inFolder } from "../folder.ts";

const DELIVERIES = 10, MAX_CANCEL_ROWS = 500, MAX_COUNT_MS = 2 * SECOND_MS;
/** Until the lane has learned that the endpoint is dead. */
const WARM_UP_MS = 10 * SECOND_MS;

function systemOn(kv: Kv, attempted: () => void): System {
  return makeSystem({
    kv,
    ports: {
      cpu: cpuGuard,
      now: realNow,
      clock: realClock,
      timers: realTimers,
      random: realRandom,
      ids: makeIds(realNow, realRandom.unit),
      resolver: noNames,
      dialer: { dial: () => Promise.reject(new Error("nothing is dialled")), close: () => Promise.resolve() },
    },
    rules: { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set() },
    sealer: makeSealer(realRandom.bytes(32), null, realRandom),
    hashKey: realRandom.bytes(32),
    // One shard, as on PostgreSQL, is the worst case.
    settings: { jobShards: 1 },
    observer: { failed: (what, error) => console.error(what, error) },
    around: (http) => ({
      ...http,
      send: async () => (attempted(), { durationMs: 1, outcome: classifyResponse(500, null, realNow()) }),
    }),
  });
}

async function customer(
  system: System,
  slug: string,
  backlog: number,
): Promise<{ tenant: TenantId; endpoint: EndpointId }> {
  const { id: tenant } = await createTenant(system, { slug, name: slug, partner: null }, null);
  const items = await unsentItems(system, tenant, backlog);
  await system.idle();
  const settings = { url: `https://${slug}.example.com/hook`, events: ["*"] };
  const { row } = await createEndpoint(system, { level: "tenant", tenant }, settings, null);
  await enqueue(system, row.id, items, realNow());
  return { tenant, endpoint: row.id };
}

/** @returns whether both limits hold */
async function measure(
  kv: WatchedKv,
  size: number,
  idleSeconds: number,
  signal: AbortSignal,
): Promise<boolean> {
  let attempts = 0;
  const system = systemOn(kv, () => attempts++);
  // It would index the seeded events, and its reads would count for the cancellation.
  system.background.disable("search_index");
  await system.start();
  await using _running = { [Symbol.asyncDispose]: () => system.stop(0) };
  await customer(system, "large", size);
  const small = await customer(system, "small", 0);
  system.poke();
  await sleep(WARM_UP_MS, null, { signal });

  const counted = async () => (await system.backlog.read(small.endpoint)).endpoints.get(small.endpoint);
  await counted();
  for (let i = 0; i < DELIVERIES; i++) {
    await system.owners.run(
      { kind: "custom", tenant: small.tenant, id: "cart" },
      (tx) => tx.append({ type: "order.paid", data: {} }),
    );
  }
  const began = realClock();
  await eventually(
    "the count is right",
    async () => (await counted())?.in_backoff === DELIVERIES,
    10 * MINUTE_MS,
  );
  const countMs = Math.round(realClock() - began);

  const cancel = await meterRows(kv, async () => {
    const { count } = await system.deliveries.cancel(small.endpoint, {});
    if (count !== DELIVERIES) {
      throw new Error(`Cannot measure: ${count} of ${DELIVERIES} deliveries were cancelled.`);
    }
  });

  await system.backlog.sample();
  attempts = 0;
  const idle = await meterRows(kv, async () => {
    await Promise.all([system.sweep(), sleep(idleSeconds * SECOND_MS, null, { signal })]);
    await system.backlog.sample();
  }, QUEUE_FAMILIES);
  const rate = (count: number): string => (count / idleSeconds).toFixed(1);
  console.log(`Beside another tenant's ${size} pending deliveries:
  rows read to cancel ${DELIVERIES} deliveries: ${cancel.read} (limit: at most ${MAX_CANCEL_ROWS})
  time until the small tenant's count is right: ${countMs} ms (limit: at most ${MAX_COUNT_MS})
  queue rows a second while the backlog waits: ${rate(idle.read)} read, ${rate(idle.written)} written
  attempts a second at the dead endpoint: ${rate(attempts)}`);
  return cancel.read <= MAX_CANCEL_ROWS && countMs <= MAX_COUNT_MS;
}

const flags = parseArgs({ options: { size: TEXT, "idle-seconds": TEXT } }).values;
const size = countOf("size", flags.size, 200_000),
  idleSeconds = countOf("idle-seconds", flags["idle-seconds"], 30);
await inFolder(async (folder, signal) => {
  using store = await Deno.openKv(`${folder}/pm.db`);
  if (!await measure(watch(store), size, idleSeconds, signal)) Deno.exitCode = 1;
});
