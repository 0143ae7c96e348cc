/** Deno's entry: the service (`service/`) on Deno's host (`runtimes/deno/`). */
import { readEnvFiles, takeEnvFiles } from "./cli/env_file.ts";
import { refuseStart } from "./lib/runtime/process_end.ts";
import type { ParsedConfig } from "./lib/settings/config.ts";
import type { DenoConfig } from "./runtimes/deno/config.ts";
import { hostWith } from "./runtimes/deno/env_file_host.ts";
import { denoHost } from "./runtimes/deno/host.ts";
import { denoProcess } from "./runtimes/deno/process.ts";
import { createService, type Service, type ServiceOptions } from "./service/create_service.ts";
import type { Host } from "./service/host.ts";
import { runService } from "./service/run_service.ts";

export interface ServerOptions extends ServiceOptions {
  /** Capabilities that take the place of Deno's own: `{ resolver }`. */
  host?: Partial<Host>;
}

/** Starts everything and listens on `PM_HOST:PM_PORT` (0: any free port). */
export function startServer(
  parsed: ParsedConfig & Partial<DenoConfig>,
  options: ServerOptions = {},
): Promise<Service> {
  return createService({ ...denoHost(parsed), ...options.host }, parsed, options);
}

// At the top level, with nothing awaited before it: Deno Deploy reads the cron's schedule before anything runs.
if (import.meta.main) {
  try {
    const { paths, rest } = takeEnvFiles(Deno.args), host = hostWith(readEnvFiles(paths).variables);
    // Other options are ignored here, so a near miss such as --no-delivery counts too.
    const others = rest.filter((option) => !/^--no-?deliver/.test(option)),
      isOff = others.length < rest.length;
    for (const [name] of others.flatMap((option) => [...option.matchAll(/^--?\w[\w-]*/g)])) {
      console.error(`warning: ${name} has no effect here. Set PM_* variables, or run pylota-webhooks serve.`);
    }
    runService(isOff ? { ...host, env: () => ({ ...host.env(), PM_DELIVERIES: "off" }) } : host);
  } catch (error) {
    refuseStart(error, denoProcess);
  }
}
