/** The service in the real workerd, with Cloudflare's limits imitated. */
import assert from "node:assert/strict";
import { cachedWorker } from "../../../../tools/test/bundle_cache.ts";
import wrangler from "../../../../wrangler.json" with { type: "json" };
import { type Call, expecting, type Json, makeApi } from "../../../e2e/process/support/api.ts";
import {
  type Env,
  FIRST_KEY,
  makePlace,
  type Process,
  statusOf,
} from "../../../e2e/process/support/process.ts";
import { eventually } from "../../../support/within.ts";
import type { Faults } from "./limited_worker.ts";
import { spawnWorkerd } from "./workerd.ts";

export const LIMITED_WORKER = "tests/runtimes/workers/support/limited_worker.ts";

/** Sends it no request. @param env that of a `Place`, whose `PM_STORE` stands for the objects' folder */
export function spawnOnWorkers({ PM_STORE, ...env }: Env, entry = LIMITED_WORKER): Process {
  const folder = `${PM_STORE}.workers`;
  const withKey = env.PM_ENV === "production" ? env : { PM_FIRST_KEY: FIRST_KEY, ...env };
  return spawnWorkerd({ script: cachedWorker(entry), wrangler, port: env.PM_PORT!, folder, env: withKey });
}

/** As `startService`. */
export async function startOnWorkers(env: Env, entry = LIMITED_WORKER): Promise<Process> {
  const workerd = spawnOnWorkers(env, entry);
  await eventually("the service is ready", async () => {
    assert.ok(!workerd.ended, "workerd ended");
    return await statusOf(`http://127.0.0.1:${env.PM_PORT}/ready`) === 200;
  }).catch(async (error) => {
    await workerd.end("SIGKILL");
    throw new Error(`${error.message}\n${workerd.output}`);
  });
  return workerd;
}

/** Runs a deployment that must refuse to start. @returns its reason */
export async function refusalOnWorkers(env: Env, entry = LIMITED_WORKER): Promise<string> {
  await using workerd = spawnOnWorkers(env, entry);
  await workerd.says(/Listening on/);
  return (await expecting(503, makeApi(env.PM_PORT!, null)("GET", "/health"))).error.message;
}

/** @returns the platform's counts */
export async function platform(env: Env, order: Faults & { cron?: true } = {}): Promise<Json> {
  return await expecting(200, makeApi(env.PM_PORT!, null)("POST", "/_platform", order));
}

export interface OnWorkers extends AsyncDisposable {
  env: Env;
  /** With a platform key. */
  call: Call;
  workerd: Process;
  /** kill -9, and a new workerd on the same storage, which gets no request. */
  restart(): Promise<void>;
}

export async function onWorkers(settings: Env = {}): Promise<OnWorkers> {
  await using stack = new AsyncDisposableStack();
  const { env } = stack.use(await makePlace({ PM_REQUESTS_PER_MINUTE: "0", ...settings }));
  const workerd = await startOnWorkers(env), used = stack.move();
  const running: OnWorkers = {
    env,
    call: makeApi(env.PM_PORT!, FIRST_KEY),
    workerd,
    async restart() {
      await running.workerd.end("SIGKILL");
      running.workerd = spawnOnWorkers(env);
      await running.workerd.says(/Listening on/);
    },
    async [Symbol.asyncDispose]() {
      await running.workerd.end("SIGKILL");
      await used.disposeAsync();
    },
  };
  return running;
}
