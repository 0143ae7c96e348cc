/** The HTTP phases as data, and how one is driven: from the first request to the last receipt. */
import { uuidV7 } from "../../clients/js/internal/uuid.js";
import { atRate, inParallel, nowMs } from "../payload.ts";
import { arrived, confirm, forget } from "../receipts.ts";
import type { Found } from "../measures.ts";
import { order, ORDER_TYPE, ORDERS_TYPE, ordersText } from "../standard/order.ts";
import { Producer } from "./producer.ts";
import { type StoreUsage, usageOf } from "./store_usage.ts";
import { cpuPerEvent, cpuTimeOf, peakRssMb } from "./usage.ts";

const CALLERS = 64;

export interface Load {
  name: string;
  /** Whose endpoints receive: those of 10 tenants unless said. */
  receivers?: "tenants";
  idempotent?: true;
  /** Events in a request to `/v1/events/batch`. */
  batch?: number;
  /** An open loop at this rate. Absent: callers that send as fast as they get responses. */
  perSecond?: number;
  callers?: number;
  /** The JSON of an event. By default it is one order without an owner. */
  event?(i: number): string;
  /** The share of a run's events that the phase sends, where they are large or slow. */
  share?: number;
  /** The phase gets a new process and store, because earlier phases would distort this figure. */
  measures?: "bytes" | "memory";
}

const eventOf = (data: object): string => JSON.stringify({ type: ORDER_TYPE, data });
const stored = (size: string, data: (i: number) => object): Load => ({
  name: `events of ${size}, 8 callers`,
  idempotent: true,
  callers: 8,
  event: (i) => eventOf(data(i)),
  share: 1 / 4,
  measures: "bytes",
});

export const LOADS: Readonly<Record<string, Load>> = {
  http_key: { name: "the standard load", idempotent: true },
  http: { name: "without an Idempotency-Key" },
  http_100: { name: "100 events a second", idempotent: true, perSecond: 100 },
  http_batch: { name: "batches of 100, 8 callers", idempotent: true, batch: 100, callers: 8 },
  http_large: {
    name: "events of 40 KB",
    idempotent: true,
    event: (i) => `{"type":"${ORDERS_TYPE}","data":${ordersText(i, 40)}}`,
    share: 1 / 8,
  },
  http_tenants: { name: "1,000 tenants", idempotent: true, receivers: "tenants", measures: "memory" },
  bytes: stored("970 bytes", order),
  bytes_10k: stored("10 KB", (i) => order(i, 76)),
};

export const HTTP_PHASES: readonly string[] = Object.keys(LOADS);

/** A process that takes events, with the API keys to send them with, in turn. */
export interface Subject {
  child: Deno.ChildProcess;
  port: number;
  keys: readonly string[];
  /** As `PM_STORE` names it. Absent: the store is not measured. */
  store?: string;
}

/** Sends about `events` events, and waits until the receiver at `origin` has them all. */
export async function drive(subject: Subject, origin: string, load: Load, events: number): Promise<Found> {
  const { keys } = subject, { batch = 1, perSecond } = load, requests = Math.ceil(events / batch);
  using producer = new Producer(subject.port);
  const send = (i: number) => post(producer, load, keys[i % keys.length]!, i);
  const sendAll = (): Promise<void> =>
    perSecond === undefined
      ? inParallel(requests, load.callers ?? CALLERS, send)
      : atRate(requests, perSecond, send);
  return await measureArrivals(subject, origin, load, requests * batch, sendAll);
}

/** Measures from the start of `send` until the receiver at `origin` has its `n` events. */
export async function measureArrivals(
  { child, store }: Subject,
  origin: string,
  load: Pick<Load, "name" | "perSecond">,
  n: number,
  send: () => Promise<void>,
): Promise<Found> {
  const exited = child.status.then(({ code }) => {
    throw new Error(`Cannot measure ${load.name}: the process exited with ${code}.`);
  });
  exited.catch(() => {}); // it also ends after a good run

  await forget(origin);
  const before = store === undefined ? undefined : await usageOf(store);
  const cpu = cpuTimeOf(child.pid), start = nowMs();
  await send();
  await Promise.race([arrived(origin, n), exited]);
  const used = cpuPerEvent(child.pid, cpu, n);
  const { last, latency } = await confirm(origin, n);
  return {
    ...load.perSecond === undefined
      ? { perSecond: Math.round(n / (last - start) * 1_000) }
      : { p50Ms: latency.p50, p99Ms: latency.p99 },
    ...used,
    ...before && storeCost(before, await usageOf(store!), n, used.cpuUs),
    peakRssMb: peakRssMb(child.pid),
  };
}

/** What each of `n` events cost the store. `allCpuUs` is the service's time and the database server's. */
function storeCost(before: StoreUsage, after: StoreUsage, n: number, cpuUs: number): Found {
  const each = (field: keyof StoreUsage): number => Math.round((after[field]! - before[field]!) / n);
  return {
    allCpuUs: cpuUs + each("serverCpuUs"),
    bytes: each("bytes"),
    ...after.walBytes !== undefined && { walBytes: each("walBytes") },
  };
}

async function post(producer: Producer, load: Load, key: string, i: number): Promise<void> {
  const { batch, event = (i) => eventOf(order(i)) } = load;
  const idempotencyKey = load.idempotent && uuidV7();
  if (batch === undefined) {
    await producer.post({ path: "/v1/events", key, body: event(i), idempotencyKey, status: 201 });
    return;
  }
  await producer.postBatch(
    key,
    Array.from({ length: batch }, (_, j) => event(i * batch + j)),
    idempotencyKey,
  );
}
