/** A Worker in the real workerd, as a process that listens on 127.0.0.1 and reaches nothing else. */
import { mkdirSync } from "node:fs";
import { type WranglerConfig, writeWorkerdConfig } from "../../../../tools/workers/workerd_config.ts";
import { workerdProgram } from "../../../../tools/workers/workerd_program.ts";
import { type Env, Process, spawnUnread } from "../../../e2e/process/support/process.ts";

export interface TestWorker {
  /** A bundle: see `bundleWorker`. */
  script: string;
  wrangler: WranglerConfig;
  port: string | number;
  /** Keeps the objects' storage, so a later process on it continues. */
  folder: string;
  /** `DENO_CERT` names an authority's file, as for Deno. */
  env: Env;
}

/** Does not wait for it, and sends it no request. A signal reaches workerd itself. */
export function spawnWorkerd({ script, wrangler, port, folder, env }: TestWorker): Process {
  mkdirSync(folder, { recursive: true });
  const args = writeWorkerdConfig(folder, {
    script,
    wrangler,
    address: `127.0.0.1:${port}`,
    dataFolder: `${folder}/objects`,
    variables: Object.keys(env),
    authorities: env.DENO_CERT === undefined ? [] : [Deno.readTextFileSync(env.DENO_CERT)],
    reachable: ["127.0.0.1/32"],
  });
  return new Process(spawnUnread([workerdProgram(), ...args, "--verbose"], env));
}
