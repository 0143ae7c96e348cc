/** What `bench workers` measures in one workerd. */
import { SECOND_MS } from "../../lib/limits.ts";
import { expecting, makeApi } from "../../tests/e2e/process/support/api.ts";
import { drive, type Load, LOADS, type Subject } from "../http/loads.ts";
import { STANDARD_TENANTS } from "../http/session.ts";
import { createTenants } from "../http/tenants.ts";
import { inParallel, sleep, warmUp } from "../payload.ts";
import { order, ORDER_TYPE } from "../standard/order.ts";
import { stats } from "../receipts.ts";
import { inspect } from "./inspector.ts";
import type { Running } from "./workerd.ts";

const HANGING = 12, HEALTHY_PER_SECOND = 100;
const LARGE_EVENTS = 400, LARGE_BYTES = 450_000, LARGE_CALLERS = 16;

/** What Cloudflare bills, for one delivered event. */
export interface Billed {
  rowsWritten: number;
  rowsRead: number;
  /** Those that are left, and that retention or their expiry deletes later. Index rows count. */
  rowsKept: number;
  bytesKept: number;
  workerRequests: number;
  /** To the engine and to senders, and alarms. */
  objectRequests: number;
}

async function subjectOf(
  workerd: Running,
  name: string,
  origin: string,
  tenants: number = STANDARD_TENANTS,
): Promise<Subject> {
  const urls = Array.from({ length: tenants }, (_, i) => `${origin}/hook/${i}`);
  return { ...workerd, keys: await createTenants(workerd.call, name, urls) };
}

/** Events a second under the standard load. */
export async function measureRate(workerd: Running, origin: string, n: number): Promise<number> {
  await drive(await subjectOf(workerd, "warm", origin), origin, LOADS.http_key!, warmUp(n));
  const subject = await subjectOf(workerd, "http", origin);
  await drive(subject, origin, LOADS.http_key!, Math.ceil(n / 4));
  return (await drive(subject, origin, LOADS.http_key!, n)).perSecond as number;
}

/** @param workerd under the imitated limits, which count */
export async function measureBill(workerd: Running, origin: string, load: Load, n: number): Promise<Billed> {
  const subject = await subjectOf(workerd, `bill-${crypto.randomUUID().slice(0, 8)}`, origin);
  const counted = async (): Promise<Billed> => {
    await sleep(SECOND_MS / 2); // the last attempts are recorded
    const counts = await expecting(200, makeApi(workerd.port, null)("POST", "/_platform", { measure: true }));
    const { Engine = 0, Sender = 0 } = counts.requests;
    return { ...counts, workerRequests: Engine, objectRequests: Engine + Sender + counts.alarms };
  };
  const before = await counted();
  await drive(subject, origin, load, n);
  const after = await counted(), each = (name: keyof Billed): number => (after[name] - before[name]) / n;
  return {
    rowsWritten: each("rowsWritten"),
    rowsRead: each("rowsRead"),
    rowsKept: each("rowsKept"),
    bytesKept: each("bytesKept"),
    workerRequests: each("workerRequests"),
    objectRequests: each("objectRequests"),
  };
}

/** A healthy endpoint's p99 in ms, before and while twelve others hang. Each of those gets two events a second. */
export async function measureHanging(
  workerd: Running,
  origin: string,
  seconds: number,
): Promise<{ calm: number; beside: number }> {
  const healthy = await subjectOf(workerd, "healthy", origin, 1);
  const load: Load = { name: "a healthy endpoint", perSecond: HEALTHY_PER_SECOND };
  const p99 = async (): Promise<number> =>
    (await drive(healthy, origin, load, HEALTHY_PER_SECOND * seconds)).p99Ms as number;
  await drive(healthy, origin, LOADS.http_key!, 2_000);
  const calm = await p99();
  const urls = Array.from({ length: HANGING }, (_, i) => `${origin}/hang/${i}`);
  const keys = await createTenants(workerd.call, "hanging", urls);
  let isOver = false;
  const sendToHanging = (i: number): Promise<unknown> => sendEvent(workerd, keys[i % HANGING]!, order(i));
  await inParallel(2 * HANGING, HANGING, sendToHanging);
  await sleep(SECOND_MS);
  if ((await stats(origin)).hung < HANGING) throw new Error("Cannot trust this run: too few requests hang.");
  const sending = (async () => {
    for (let i = 0; !isOver; i++) await Promise.all([sendToHanging(i), sleep(SECOND_MS / 2 / HANGING)]);
  })();
  const beside = await p99().finally(() => isOver = true);
  await sending;
  return { calm, beside };
}

/** Live heap and buffers in MB: when idle, and the most while large events pile up at hanging endpoints. */
export async function measureMemory(
  workerd: Running,
  origin: string,
): Promise<{ idle: number; peak: number }> {
  using inspector = await inspect(workerd.inspectorPort);
  const live = async (): Promise<number> => {
    await inspector.ask("HeapProfiler.collectGarbage");
    const heap = await inspector.ask<{ usedSize: number; backingStorageSize: number }>(
      "Runtime.getHeapUsage",
    );
    return (heap.usedSize + heap.backingStorageSize) / 1e6;
  };
  const idle = await live();
  const keys = await createTenants(workerd.call, "large", Array(HANGING).fill(`${origin}/hang/0`));
  const note = "x".repeat(LARGE_BYTES);
  let peak = idle;
  await inParallel(LARGE_EVENTS, LARGE_CALLERS, async (i) => {
    await sendEvent(workerd, keys[i % HANGING]!, { ...order(i), note });
    if (i % 50 === 49) peak = Math.max(peak, await live());
  });
  await sleep(3 * SECOND_MS);
  return { idle, peak: Math.max(peak, await live()) };
}

const sendEvent = ({ port }: Running, key: string, data: unknown): Promise<unknown> =>
  expecting(201, makeApi(port, key)("POST", "/v1/events", { type: ORDER_TYPE, data }));
