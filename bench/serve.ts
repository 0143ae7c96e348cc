/** Starts the real service as a process, and looks after its store's files. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { SECOND_MS } from "../lib/limits.ts";
import { freePort } from "../tests/support/free_port.ts";
import { spawn } from "./children.ts";
import { HASH_KEY, MASTER_KEY, sleep } from "./payload.ts";
import type { Side } from "./sides.ts";

const POLL_MS = 10;
const READY_DEADLINE_MS = 60 * SECOND_MS;

interface Target {
  /** The store. */
  file: string;
  /** The receiver's origin. */
  origin: string;
}

/** The settings of a service that can read the rows which a benchmark has seeded. */
export const serviceEnv = (file: string, origin: string): Record<string, string> => ({
  PM_ENV: "local",
  PM_PORT: "0",
  PM_STORE: file,
  PM_MASTER_KEY: MASTER_KEY.toBase64(),
  PM_HASH_KEY: HASH_KEY.toBase64(),
  PM_KEY_PEPPER: new Uint8Array(32).fill(11).toBase64(),
  PM_ALLOWED_TARGETS: new URL(origin).host,
});

export async function copyStore(from: string, to: string): Promise<void> {
  for (const suffix of ["", "-wal"]) {
    if (existsSync(from + suffix)) await Deno.copyFile(from + suffix, to + suffix);
  }
}

export async function removeStore(file: string): Promise<void> {
  for (const suffix of ["", "-wal", "-shm"]) await rm(file + suffix, { force: true });
}

export interface Serving {
  child: Deno.ChildProcess;
  port: number;
  /** From the command to the first 200 of `GET /ready`. */
  readyMs: number;
  assertRunning(): void;
}

/** Starts the service and waits until it is ready. @param env more settings */
export async function serve(
  side: Pick<Side, "name" | "serve">,
  { file, origin }: Target,
  env: Record<string, string> = {},
): Promise<Serving> {
  const port = freePort(), start = performance.now();
  const child = spawn({
    ...side.serve,
    env: { ...side.serve.env, ...serviceEnv(file, origin), ...env, PM_PORT: `${port}` },
  });
  void child.stdout.pipeTo(new WritableStream()).catch(() => {});
  let status: Deno.CommandStatus | null = null;
  void child.status.then((ended) => status = ended);
  const assertRunning = (): void => {
    if (status !== null) {
      throw new Error(`Cannot measure ${side.name}: the service exited with ${status.code}.`);
    }
  };
  while (!await isReady(port)) {
    assertRunning();
    if (performance.now() - start > READY_DEADLINE_MS) {
      throw new Error(`Cannot measure ${side.name}: the service was not ready in ${READY_DEADLINE_MS} ms.`);
    }
    await sleep(POLL_MS);
  }
  return { child, port, readyMs: Math.round(performance.now() - start), assertRunning };
}

async function isReady(port: number): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(READY_DEADLINE_MS);
    const response = await fetch(`http://127.0.0.1:${port}/ready`, { signal });
    await response.arrayBuffer();
    return response.ok;
  } catch {
    return false; // it does not listen yet
  }
}
