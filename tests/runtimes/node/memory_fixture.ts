/** Small programs for `memory_system_test.ts`. The first argument names one, and its result is printed as JSON. */
import { Buffer } from "node:buffer";
import { once } from "node:events";
import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { cachedDataVersionTag, setFlagsFromString } from "node:v8";
import { realTimers, type Timers } from "../../../lib/runtime/ports.ts";
import { CHECK_EVERY_MS, MAX_PAUSE_MS, startTrimming } from "../../../runtimes/node/memory/allocator.ts";
import { limitHeapGrowth, roundedSemiSpaceMb } from "../../../runtimes/node/memory/heap.ts";
import { pinnedLookup } from "../../../runtimes/shared/dialer/dialer_connect.ts";
import { startHandshake } from "../../../runtimes/shared/dialer/handshake.ts";
import { TlsSession } from "../../../runtimes/shared/dialer/tls_session.ts";

const MB = 2 ** 20, pending: (() => void)[] = [];
const timers: Timers = {
  ...realTimers,
  after: (_, run) => (pending.push(run), realTimers.after(0, () => {})),
};
const fireTimers = (): void => pending.splice(0).forEach((run) => run());

/** Allocates about 800 MB that survive, which makes V8 grow the young generation as far as it may. */
async function grownSemiSpaceMb(): Promise<number> {
  const kept: number[][] = [];
  const sizes: number[] = [];
  for (let i = 0; i < 10_000; i++) {
    kept[i % 500] = new Array(10_000).fill(i);
    await setImmediate();
    sizes.push(roundedSemiSpaceMb());
  }
  return Math.min(...sizes.slice(-1_000)); // The space can exceed its limit for a moment.
}

/** It needs `--expose-gc`. The second collection waits until the first has freed its buffers. */
function liveBufferBytes(): number {
  for (let i = 0; i < 2; i++) Reflect.get(globalThis, "gc")();
  return process.memoryUsage().arrayBuffers;
}

const PROGRAMS: Record<string, () => unknown> = {
  async heap() {
    setFlagsFromString("--no-allocation-site-pretenuring"); // V8 would learn to allocate the arrays in the old generation.
    const flagsHash = cachedDataVersionTag();
    let now = 0, msBetweenCollections = 1_000;
    limitHeapGrowth(() => now += msBetweenCollections);
    const startMb = roundedSemiSpaceMb(),
      loaded = Array.from({ length: 1_000 }, (_, i) => new Array(10_000).fill(i));
    const loadingMb = roundedSemiSpaceMb();
    loaded.length = 0;
    const usualMb = await grownSemiSpaceMb();
    const setsFlags = cachedDataVersionTag() !== flagsHash;
    msBetweenCollections = 20;
    return { setsFlags, startMb, loadingMb, usualMb, busyMb: await grownSemiSpaceMb() };
  },

  /** The share of short-lived objects that start in the old generation, after earlier ones from their literal survived. */
  async pretenuring() {
    limitHeapGrowth(() => 0);
    setFlagsFromString("--allow-natives-syntax");
    const isYoung = new Function("value", "return %InYoungGeneration(value)");
    const create = (count: number) => Array.from({ length: count }, (_, i) => ({ i })), kept = [];
    await grownSemiSpaceMb(); // V8 decides only once the space has grown.
    while (kept.push(create(10_000)) < 200) await setImmediate();
    return { oldShare: create(1_000).filter((value) => !isYoung(value)).length / 1_000 };
  },

  /** The hash of V8's flags before, during and after a burst of handshakes. It needs `--expose-gc`. */
  async burst() {
    limitHeapGrowth(() => 0);
    const target = { hostname: "hooks.example.com", protocol: "https:", port: process.argv[3]! };
    const flagsAfter = async (handshakes: number): Promise<number> => {
      for (let scavenges = 0; scavenges < 10; scavenges++) {
        for (let i = 0; i < handshakes; i++) {
          startHandshake(target, { lookup: pinnedLookup(target.hostname, "127.0.0.1") }).destroy();
        }
        Reflect.get(globalThis, "gc")({ type: "minor" });
        for (let turn = 0; turn < 3; turn++) await setImmediate(); // The observer runs in a later turn.
      }
      return cachedDataVersionTag();
    };
    return { before: await flagsAfter(0), during: await flagsAfter(20), after: await flagsAfter(1) };
  },

  /** The bytes of buffers that stay with each open TLS connection and its session. */
  async connections() {
    const target = { hostname: "hooks.example.com", protocol: "https:", port: process.argv[3]! }, count = 10;
    const options = { lookup: pinnedLookup(target.hostname, "127.0.0.1") }, before = liveBufferBytes();
    for (let i = 0; i < count; i++) {
      const socket = startHandshake(target, options, new TlsSession(() => 0)).resume();
      await once(socket, "session");
      socket.unref();
      for (let used = 0; used < Buffer.poolSize; used += 1_024) Buffer.allocUnsafe(1_024); // as requests do
    }
    return { bytes: (liveBufferBytes() - before) / count };
  },

  /** Frees 60 MB between blocks that stay, where `free` alone returns nothing. */
  trim() {
    startTrimming(timers);
    const blocks = Array.from({ length: 1_024 }, () => Buffer.alloc(MB / 16, 1).buffer as ArrayBuffer);
    blocks.forEach((block, i) => i % 16 === 0 || block.transfer(0));
    const before = process.memoryUsage.rss();
    for (let ms = 0; ms < MAX_PAUSE_MS; ms += CHECK_EVERY_MS) fireTimers();
    return { returnedMb: (before - process.memoryUsage.rss()) / MB, blocks: blocks.length };
  },
};

console.log(JSON.stringify(await PROGRAMS[process.argv[2]!]!()));
