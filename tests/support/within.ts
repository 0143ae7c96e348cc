/**
 * Every wait of a test goes through here. It ends with what it waited for, or with an error that names it. A
 * program that does not end is killed.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import process from "node:process";
import { text } from "node:stream/consumers";
import { setImmediate } from "node:timers";

/** Far more than a busy machine needs. It costs time only when something is broken. */
export const PATIENCE_MS = 90_000;
/** For a compiler or a package manager with an empty cache. Go, for one, first compiles its standard library. */
export const BUILD_PATIENCE_MS = 600_000;
const POLL_MS = 20, MAX_POLL_MS = 200;
const QUIET_TURNS = 5;
/** Most work ends within so many turns, which cost less than a timer. */
const EAGER_TURNS = 3;

const late = (what: string, ms: number) => new Error(`not within ${ms / 1_000} s: ${what}`);

/** What `promise` resolves to; fails with `what` after `ms`. */
export async function within<T>(what: string, promise: Promise<T>, ms = PATIENCE_MS): Promise<T> {
  const over = Promise.withResolvers<never>();
  const timer = setTimeout(() => over.reject(late(what, ms)), ms);
  try {
    return await Promise.race([promise, over.promise]);
  } finally {
    clearTimeout(timer);
  }
}

const MAX_REST_MS = 500;

/** A long wait polls less often, because each look takes CPU time from what it waits for. */
const pollMsAfter = (waitedMs: number): number => Math.min(Math.max(POLL_MS, waitedMs / 20), MAX_POLL_MS);

/** Polls until `look` gives something; fails with `what` after `ms`. @param wait between two looks. */
export async function eventually<T>(
  what: string,
  look: () => Promise<T | null | undefined | false> | T | null | undefined | false,
  ms = PATIENCE_MS,
  wait?: () => Promise<unknown>,
): Promise<T> {
  const began = performance.now(), until = began + ms;
  for (;;) {
    const lookedAt = performance.now(), looked = look();
    const found = looked instanceof Promise ? await within(what, looked, ms) : looked;
    if (found !== null && found !== undefined && found !== false) return found;
    if (performance.now() > until) throw late(what, ms);
    // A look that starts a program would otherwise keep a core busy.
    const restMs = Math.min(performance.now() - lookedAt, MAX_REST_MS);
    await (wait?.() ?? pause(Math.max(restMs, pollMsAfter(performance.now() - began))));
  }
}

/** Lets `ms` pass, where the time itself is what a test is about. */
export const pause = (ms: number): Promise<unknown> => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Waits until nothing has been busy for some turns of the event loop, without letting time pass.
 * @param pending work on another thread, if there is any. Polling on every turn would take that thread's CPU time.
 */
export async function rest(busy: () => boolean, pending?: () => Promise<void> | undefined): Promise<void> {
  const until = performance.now() + PATIENCE_MS;
  for (let quiet = 0, busyTurns = 0; quiet < QUIET_TURNS;) {
    await turn();
    if (!busy()) {
      quiet++;
      continue;
    }
    quiet = 0;
    if (performance.now() > until) throw late("the system comes to rest", PATIENCE_MS);
    const work = ++busyTurns > EAGER_TURNS ? pending?.() : undefined;
    if (work === undefined) continue;
    const { promise, resolve } = Promise.withResolvers<void>();
    const poll = setTimeout(resolve, POLL_MS); // The work of a crashed isolate never ends.
    work.then(resolve);
    await promise;
    clearTimeout(poll);
  }
}

/** A turn of the event loop. */
export const turn = (): Promise<unknown> => new Promise((resolve) => setImmediate(resolve));

/** What `promise` resolves to, which comes once `child` has ended; after `ms` the child is killed. */
export async function ended<T>(
  what: string,
  child: { kill(signal: "SIGKILL"): unknown },
  promise: Promise<T>,
  ms = PATIENCE_MS,
): Promise<T> {
  try {
    return await within(what, promise, ms);
  } catch (error) {
    try {
      child.kill("SIGKILL");
    } catch {
      // it has ended: something else was waited for
    }
    throw error;
  }
}

export interface Ran {
  code: number;
  stdout: string;
  stderr: string;
}

export interface ProgramOptions {
  cwd?: string | URL;
  /** Added to this process's environment, or with `clearEnv` in place of it. */
  env?: Record<string, string>;
  clearEnv?: boolean;
  uid?: number;
  gid?: number;
  stdin?: string;
  /** For a program that may take longer than `PATIENCE_MS`. */
  patienceMs?: number;
}

/** Whether `runProgram` threw because the program is not installed. */
export const isNotInstalled = (error: unknown): boolean => (error as { code?: string }).code === "ENOENT";

/** Runs a program to its end. As in a shell, the code of one that a signal ended is 128 plus the signal's number. */
export async function runProgram(
  program: string,
  args: string[],
  options: ProgramOptions = {},
): Promise<Ran> {
  const { stdin, clearEnv, env, patienceMs, ...more } = options;
  const child = spawn(program, args, {
    ...more,
    env: { ...(clearEnv ? {} : process.env), ...env },
    stdio: [stdin === undefined ? "ignore" : "pipe", "pipe", "pipe"],
  });
  await once(child, "spawn");
  child.stdin?.on("error", () => {}).end(stdin); // it may exit without reading its input
  const what = `${program} ${args.join(" ").slice(0, 100)} ends`;
  const all = Promise.all([once(child, "close"), text(child.stdout!), text(child.stderr!)]);
  const [[code, signal], stdout, stderr] = await ended(what, child, all, patienceMs);
  return { code: code ?? 128 + constants.signals[signal as keyof typeof constants.signals], stdout, stderr };
}
