/**
 * N events that an endpoint missed are recovered, while another one gets 200 a second: how long that one's deliveries take meanwhile and
 * without, and how much memory all of it needs.
 */
import { writeAll } from "../../lib/store/commit/commit_batch.ts";
import { indexWrites } from "../../lib/store/events/event_index.ts";
import { eventWrites } from "../../lib/store/events/event_store.ts";
import { recoveryKeys, type RecoveryRow } from "../../lib/store/rows/recoveries.ts";
import { realIds } from "../../lib/runtime/ports.ts";
import type { Found, PhaseOptions } from "./role.ts";
import { atRate, invoice } from "../payload.ts";
import { endpointId, openWorld, typeOf, type World } from "../world.ts";
import { eventOf } from "./backlog.ts";
import { peakRssMb } from "./memory.ts";
import { confirm, forget } from "./receipts.ts";

const PER_SECOND = 200;
const WARM_UP_S = 5;
const PER_COMMIT = 190;
const NEIGHBOUR = 0, RECOVERING = 1;

export async function missed({ file, origin, n, seconds }: PhaseOptions): Promise<Found> {
  const paths = [NEIGHBOUR, RECOVERING].map((i) => `/hook/${i}`);
  const world = await openWorld({ file, origin, paths, inTurn: true });
  await miss(world, n);
  await world.system.start();
  await forget(origin);
  let sent = 0;
  const toNeighbour = (forS: number) =>
    atRate(forS * PER_SECOND, PER_SECOND, () => world.append(paths.length * sent++ + NEIGHBOUR));
  await toNeighbour(WARM_UP_S);
  await confirm(origin, sent);
  await forget(origin);
  await toNeighbour(seconds);
  const calm = await confirm(origin, seconds * PER_SECOND), calmMb = peakRssMb();

  await forget(origin);
  sent = 0;
  const { recoveries } = world.system, endpoint = endpointId(RECOVERING), began = performance.now();
  const { id, count } = await recoveries.start(endpoint, { what: ["missed"] });
  const countedMs = performance.now() - began;
  let row: RecoveryRow;
  do {
    await toNeighbour(1);
    row = (await world.kv.get(recoveryKeys.recovery(endpoint, id))).value!;
  } while (row.state === "running");
  const tookS = (performance.now() - began) / 1_000;
  const { latency, repeats } = await confirm(origin, n + sent);
  if (row.state !== "done" || count !== n || row.delivered !== n || repeats > 0) {
    throw new Error(
      `Cannot trust this run: ${repeats} repeats, ${JSON.stringify({ ...row, open: row.open.length })}`,
    );
  }
  await world.close();
  return {
    perSecond: Math.round(n / tookS),
    countedMs: Math.round(countedMs),
    calmP99Ms: calm.latency.p99,
    p99Ms: latency.p99,
    calmRssMb: calmMb,
    peakRssMb: peakRssMb(),
  };
}

/** Rows of events that occurred while the endpoint was disabled. They say no `sent_at`: only the neighbour's latency counts. */
async function miss({ kv }: World, n: number): Promise<void> {
  const ids = realIds();
  for (let done = 0; done < n;) {
    const events = Array.from({ length: Math.min(PER_COMMIT, n - done) }, () => {
      const { sent_at: _, ...data } = invoice(done);
      return eventOf(done++, ids, typeOf(RECOVERING), data);
    });
    const commit = kv.atomic();
    writeAll(commit, [...events.flatMap((event) => eventWrites(event)), ...indexWrites(events)]);
    for (const { key } of events) commit.set(recoveryKeys.missed(endpointId(RECOVERING), key), true);
    await commit.commit();
  }
}
