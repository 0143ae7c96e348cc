/** What the `PM_*` settings mean for the local workerd around the Worker. The engine checks all the others itself. */
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { OperatorError } from "../../lib/errors.ts";
import { literalOf } from "../../lib/http/ssrf/url.ts";
import { cleanEnvironment } from "../../lib/settings/clean_text.ts";
import { ConfigError } from "../../lib/settings/config_error.ts";
import { VARIABLES } from "../../lib/settings/config_vars.ts";
import { readSettingFiles, SERVICE_FILE_SETTINGS } from "../../lib/settings/setting_files.ts";
import { files } from "../../runtimes/shared/files.ts";
import { OBJECT_STORE } from "../../runtimes/workers/store/driver.ts";
import type { LocalWorker } from "./workerd_config.ts";

export interface LocalRun extends Pick<LocalWorker, "address" | "dataFolder" | "reachable"> {
  /** Where this machine reaches it. */
  origin: string;
  /** For the Worker. */
  variables: Record<string, string>;
}

export class LocalRunError extends OperatorError {
  override name = "LocalRunError";
}

const DEFAULT_FOLDER = "data/workers";
const OWN = VARIABLES.pick({ PM_HOST: true, PM_PORT: true, PM_ALLOWED_TARGETS: true }).loose();

/** It finds the port free, too. @throws OperatorError */
export function localRunOf(env: Readonly<Record<string, string>>): LocalRun {
  const read = readSettingFiles(cleanEnvironment(env), SERVICE_FILE_SETTINGS, files);
  if (read.faults.length > 0) throw new ConfigError(read.faults);
  const given = Object.entries(read.env).filter(([name, text]) => /^pm/i.test(name) && text !== "");
  const variables = Object.fromEntries(given), parsed = OWN.safeParse(variables);
  if (!parsed.success) {
    throw new ConfigError(parsed.error.issues.map(({ path, message }) => `${String(path[0])} ${message}`));
  }
  const { PM_HOST: host = "127.0.0.1", PM_PORT = 8_000, PM_ALLOWED_TARGETS = [] } = parsed.data;
  // A URL goes on to the engine, which refuses it by name.
  const isFolder = ![undefined, OBJECT_STORE].includes(variables.PM_STORE) &&
    !/:\/\/|^:/.test(variables.PM_STORE!);
  const dataFolder = folderAt(isFolder ? variables.PM_STORE! : DEFAULT_FOLDER);
  if (isFolder) delete variables.PM_STORE;
  delete variables.PM_WORKERS_JURISDICTION; // workerd has none, and the settings may be those of a deployment
  const port = freePort(host, PM_PORT),
    withPort = (name: string): string => `${name.includes(":") ? `[${name}]` : name}:${port}`;
  return {
    address: withPort(host),
    origin: `http://${withPort(["0.0.0.0", "::"].includes(host) ? "127.0.0.1" : host)}`,
    dataFolder,
    reachable: [...new Set(["public", ...[...PM_ALLOWED_TARGETS].flatMap(networksOf)])],
    variables: { ...variables, PM_PORT: String(port) },
  };
}

function folderAt(path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== false) return resolve(path);
  throw new ConfigError([
    `PM_STORE names the file ${
      resolve(path)
    }, which Workers cannot use. Name a folder for the objects' files, ` +
    "and bring the data with: pylota-webhooks store copy",
  ]);
}

/** What workerd must let `fetch` reach for an allowed `host:port`. It filters by address, and never by port. */
function networksOf(target: string): string[] {
  const host = target.replace(/:\d+$/, ""), address = literalOf(host);
  if (address !== null) return [`${address}/${address.includes(":") ? 128 : 32}`];
  return host === "localhost" ? ["127.0.0.1/32", "::1/128"] : ["private"];
}

/** workerd would tell of a port in use with a stack trace. @param port 0: any */
function freePort(hostname: string, port: number): number {
  try {
    using listener = Deno.listen({ hostname, port });
    return listener.addr.port;
  } catch (error) {
    throw new LocalRunError(
      `Cannot listen on ${hostname}:${port}: ${(error as Error).message}. ` +
        "Stop what listens there, or set PM_HOST and PM_PORT to a free address.",
    );
  }
}
