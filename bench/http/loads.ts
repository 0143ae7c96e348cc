/** The HTTP phases as data, and how one is driven: from the first request to the last receipt. */
import { atRate, EVENT_TYPE, inParallel, invoice, nowMs } from "../payload.ts";
import { peakRssMb } from "../roles/memory.ts";
import { arrived, confirm, forget } from "../roles/receipts.ts";
import type { Found } from "../roles/role.ts";
import { Producer } from "./producer.ts";
import { cpuPerEvent, cpuTimeOf } from "./usage.ts";

const CALLERS = 64, OWNERS = 1_000;
const BATCH_CALLERS = 8;

export interface Load {
  name: string;
  /** Whose endpoints receive: one tenant's unless said. */
  receivers?: "tls" | "tenants";
  idempotent?: true;
  /** Events in a request to `/v1/events/batch`. */
  batch?: number;
  /** An open loop at this rate. Absent: callers that send as fast as they get responses. */
  perSecond?: number;
}

export const LOADS: Readonly<Record<string, Load>> = {
  http: { name: "single events, 64 callers" },
  http_key: { name: "single events with an Idempotency-Key", idempotent: true },
  http_batch: { name: "batches of 100, 8 callers", batch: 100 },
  http_200: { name: "200 events a second", perSecond: 200 },
  http_1000: { name: "1,000 events a second", perSecond: 1_000 },
  http_tls: { name: "20 TLS receivers that respond in 100 ms", receivers: "tls" },
  http_tenants: { name: "1,000 tenants with an endpoint each", receivers: "tenants" },
};

export const HTTP_PHASES: readonly string[] = Object.keys(LOADS);

/** A process that takes events, with the API keys to send them with, in turn. */
export interface Subject {
  child: Deno.ChildProcess;
  port: number;
  keys: readonly string[];
}

/** Sends about `events` events, and waits until the receiver at `origin` has them all. */
export async function drive(subject: Subject, origin: string, load: Load, events: number): Promise<Found> {
  const { child, keys } = subject, { batch, perSecond } = load;
  const requests = Math.ceil(events / (batch ?? 1)), n = requests * (batch ?? 1);
  using producer = new Producer(subject.port);
  const send = (i: number) => post(producer, load, keys[i % keys.length]!, i);
  const exited = child.status.then(({ code }) => {
    throw new Error(`Cannot measure ${load.name}: the process exited with ${code}.`);
  });
  exited.catch(() => {}); // it also ends after a good run

  await forget(origin);
  const cpu = cpuTimeOf(child.pid), start = nowMs();
  if (perSecond !== undefined) await atRate(requests, perSecond, send);
  else await inParallel(requests, batch === undefined ? CALLERS : BATCH_CALLERS, send);
  await Promise.race([arrived(origin, n), exited]);
  const used = cpuPerEvent(child.pid, cpu, n);
  const { last, latency } = await confirm(origin, n);
  return {
    ...perSecond === undefined
      ? { perSecond: Math.round(n / (last - start) * 1_000) }
      : { p50Ms: latency.p50, p99Ms: latency.p99 },
    ...used,
    peakRssMb: peakRssMb(child.pid),
  };
}

async function post(producer: Producer, { batch, idempotent }: Load, key: string, i: number): Promise<void> {
  if (batch === undefined) {
    const idempotencyKey = idempotent && crypto.randomUUID();
    await producer.post({
      path: "/v1/events",
      key,
      body: JSON.stringify(event(i)),
      idempotencyKey,
      status: 201,
    });
    return;
  }
  const body = JSON.stringify({ events: Array.from({ length: batch }, (_, j) => event(i * batch + j)) });
  const response = await producer.post({ path: "/v1/events/batch", key, body, status: 200 });
  const refusal = response.indexOf('{"error":');
  if (refusal >= 0) throw new Error(`Cannot trust this run: ${response.slice(refusal, refusal + 500)}`);
}

const event = (i: number): object => ({ type: EVENT_TYPE, owner: `account-${i % OWNERS}`, data: invoice(i) });
