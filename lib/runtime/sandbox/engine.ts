/**
 * Runs a stranger's `export default (event) => ({ body, headers })` in QuickJS, a JavaScript engine inside WebAssembly.
 *
 * - The code gets the language, one event and the functions of `guest/`. Those are installed once, in the memory that each run starts from.
 * - All that it can touch is one WebAssembly memory. That has a largest size, and is wiped after every run.
 * - QuickJS ends it when it has had its time. A built-in function does not ask, so `runWithin` ends that from outside.
 *
 * Only the sandbox's thread imports this file at its start. On the event loop it is loaded with the first run.
 */
import { Buffer } from "node:buffer";
import variant from "@jitl/quickjs-singlefile-mjs-release-sync";
import {
  newQuickJSWASMModuleFromVariant,
  newVariant,
  type QuickJSSyncVariant,
} from "quickjs-emscripten-core";
import { type CpuGuard, LATE } from "../cpu_guard.ts";
import { type CodeOrder, type CodeResult, realClock } from "../ports.ts";
import { Guest } from "./guest/guest.ts";
import { adviceFor } from "./host/advice.ts";
import { inUtc } from "./host/utc.ts";
import type { CodeTime } from "./limits.ts";
import { type Ran, ranTooLong, usesLocaleMethods } from "./sandbox.ts";

const CODE_MEMORY_BYTES = 32 * 2 ** 20;
const PAGE_BYTES = 65_536;
/** The build of QuickJS starts with no less. */
const FIRST_MEMORY_BYTES = 16 * 2 ** 20;
/** Locale methods cost calls of the host. Code that has them gets this share of the time after which any run is ended. */
const LOCALE_SHARE = 0.9;
const ZEROS = Buffer.alloc(PAGE_BYTES);

/** Run before any stranger's code. WebAssembly is compiled when it is first used, and that time is ours (D4). */
const WARM_UP = [
  "1",
  "[...Object.entries(e)].sort().map(([k, v]) => `${k} ${v}`.replace(/\\w+/gu, '$&').slice(1)).join()",
  "[new Date(0).toISOString(), (1.5).toFixed(2), new Map([[1, 2]]).get(1), e.a.b.c]",
];

interface Instance {
  guest: Guest;
  memory: WebAssembly.Memory;
  /** The pages of its memory before any run. */
  clean: Buffer[];
  /** It was ended in the middle. The next run gets a new one. */
  spent: boolean;
}

/** @param breathe lets others have the thread between two pieces of work. @returns what runs one order at a time */
export async function openEngine(
  time: CodeTime,
  cpu: CpuGuard,
  breathe: () => Promise<void> | void = () => {},
): Promise<(order: CodeOrder) => Promise<Ran>> {
  await breathe();
  // QuickJS's own limit of memory does not count right in WebAssembly. This one is a wall.
  const pages = { initial: FIRST_MEMORY_BYTES / PAGE_BYTES, maximum: CODE_MEMORY_BYTES / PAGE_BYTES };
  let instance = await newInstance(new WebAssembly.Memory(pages), breathe);
  for (const body of WARM_UP) {
    await breathe();
    const code = `export default (e) => ({ body: ${body} })`;
    instance.guest.run({ code, event: '{"a":[1.50,"é"]}', maxBytes: 99 }, () => false);
    wipe(instance);
  }
  return async (order) => {
    if (instance.spent) instance = await newInstance(instance.memory, breathe);
    await breathe();
    const before = cpu.processorTime(), tookMs = () => cpu.processorTime() - before;
    const result = run(instance, order, time, cpu, tookMs);
    const hasRun = result.kind === "made" || result.kind === "failed";
    if (order.logs && hasRun) result.logs = instance.guest.logs;
    wipe(instance);
    return { result, tookMs: tookMs() };
  };
}

/** All instances use one memory. New ones would pile up until the garbage is collected. */
async function newInstance(
  memory: WebAssembly.Memory,
  breathe: () => Promise<void> | void,
): Promise<Instance> {
  wipe({ memory, clean: [] });
  const build = newVariant(variant as unknown as QuickJSSyncVariant, { wasmMemory: memory });
  const guest = await Guest.open(await newQuickJSWASMModuleFromVariant(build), breathe);
  const clean = pagesOf(memory).map((page) => page.equals(ZEROS) ? ZEROS : Buffer.from(page));
  return { guest, memory, clean, spent: false };
}

const pagesOf = ({ buffer }: WebAssembly.Memory): Buffer[] =>
  Array.from(
    { length: buffer.byteLength / PAGE_BYTES },
    (_, i) => Buffer.from(buffer, i * PAGE_BYTES, PAGE_BYTES),
  );

/** Nothing of a run is left, also for code that found a fault in QuickJS. So nothing has to be freed. */
function wipe({ memory, clean }: Pick<Instance, "memory" | "clean">): void {
  for (const [i, page] of pagesOf(memory).entries()) {
    const before = clean[i] ?? ZEROS;
    if (!page.equals(before)) page.set(before); // a run changes few pages, and to compare is quicker than to write
  }
}

function run(
  instance: Instance,
  order: CodeOrder,
  time: CodeTime,
  cpu: CpuGuard,
  tookMs: () => number,
): CodeResult {
  const tooLong = ranTooLong(time);
  const allowedMs = usesLocaleMethods(order.code) ? time.clockMs * LOCALE_SHARE : time.processorMs;
  let ended = false, ownMs = 0;
  try {
    const work = () =>
      instance.guest.run(order, () => ended ||= tookMs() - ownMs >= allowedMs, () => ownMs = tookMs());
    const answer = inUtc(() => cpu.runWithin(time.clockMs, work, realClock));
    return ended ? tooLong : resultOf(answer, instance, order.code);
  } catch (error) {
    instance.spent = true;
    // On a busy machine the code may have had little of that time (D4).
    if (error === LATE) return tookMs() >= time.processorMs ? tooLong : { kind: "busy" };
    if (isFull(instance)) return noMemory();
    if (error instanceof RangeError) return failed("The code nests too deep.");
    if (error instanceof WebAssembly.RuntimeError) return failed("The code broke its sandbox.");
    throw error;
  }
}

function resultOf(answer: string, instance: Instance, code: string): CodeResult {
  const [first = "", rest, body] = answer.split("\n", 3);
  if (body !== undefined && !first.startsWith("!")) {
    return { kind: "made", headers: first, rest: rest!, body };
  }
  // Without memory QuickJS may be unable to make the error that says so.
  if (isFull(instance) || first.endsWith("InternalError: out of memory")) return noMemory();
  const line = /\bcode\.js:(\d{1,5})/.exec(answer)?.[1];
  const error = (first.slice(1) || "The code threw.") + (line === undefined ? "" : ` (line ${line})`);
  const advice = adviceFor(first, code);
  return failed(advice === null ? error : `${error.replace(/\.$/, "")}. ${advice}`);
}

/** Whether the run has written to the last megabyte: some byte there differs from the next. */
function isFull({ memory }: Instance): boolean {
  const last = Buffer.from(memory.buffer).subarray(CODE_MEMORY_BYTES - 2 ** 20);
  return !last.subarray(0, -1).equals(last.subarray(1));
}

const failed = (error: string): CodeResult => ({ kind: "failed", error });
const noMemory = (): CodeResult =>
  failed(`The code needs more than ${CODE_MEMORY_BYTES / 2 ** 20} MB of memory.`);
