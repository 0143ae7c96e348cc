/**
 * Names the service that a command is about to change, and notices when the env file names another one than the shell.
 * `openApi` calls this before a request, so no command has to.
 */
import { baseOf } from "../clients/cli/settings.js";
import { parseKey } from "../lib/api_key_text.ts";
import { SECOND_MS } from "../lib/limits.ts";
import { CommandLineError, type Line } from "./command.ts";
import { confirm } from "./confirm.ts";
import { type Connection, connectionOf, serviceVariables } from "./connection.ts";
import type { TextFetch } from "./text_fetch.ts";

const HEALTH_MS = 10 * SECOND_MS;

export interface ServiceTarget {
  /** Without credentials. */
  url: string;
  /** `PM_ENV_NAME`, or else `PM_ENV`. Null: the release is older than 0.13.0, or `/health` cannot be read. */
  environment: string | null;
}

const announcements = new WeakMap<Line, Promise<ServiceTarget>>();

/** Asks the public `/health`, so it needs no permission. It never fails: the command's own request reports a fault. */
export async function identifyService(prefix: string, get: TextFetch = fetch): Promise<ServiceTarget> {
  const { origin, pathname } = new URL(prefix), url = origin + pathname.replace(/\/$/, "");
  const health = await get(`${url}/health`, { signal: AbortSignal.timeout(HEALTH_MS), redirect: "error" })
    .then((response) => response.text()).then(JSON.parse).catch(() => null);
  return { url, environment: typeof health?.environment === "string" ? health.environment : null };
}

/** @param key an API key, whose prefix shows the mode of a service that does not state its environment */
export function describeService({ url, environment }: ServiceTarget, key = ""): string {
  const hint = parseKey(key)?.mode === "live" ? "; the key is for PM_ENV=production" : "";
  return `Service: ${url} (environment: ${environment ?? `unknown${hint}`})`;
}

/** Names the service once for each command, and confirms a conflict with the env file. @throws Refused */
export function announceService(line: Line): Promise<ServiceTarget> {
  if (!announcements.has(line)) announcements.set(line, announce(line));
  return announcements.get(line)!;
}

async function announce(line: Line): Promise<ServiceTarget> {
  const connection = connectionOf(line.env),
    target = await identifyService(connection.prefix, line.context.fetch);
  line.remark(describeService(target, connection.key));
  const conflict = serviceConflict(line, connection);
  if (conflict !== null) await confirm(line, conflict);
  return target;
}

/** Warns of what a reading command may not expect of its variables. */
export function warnOfConnection(line: Line, connection: Connection): void {
  const conflict = serviceConflict(line, connection);
  if (conflict === null && connection.warning !== null) line.remark(`warning: ${connection.warning}`);
  if (conflict !== null && !announcements.has(line)) line.remark(`warning: ${conflict}`);
}

/** The `PYLOTA_*` variables of the env file to which the shell gives another value. */
export const overriddenVariables = ({ sources: { file, shell } }: Line): string[] =>
  Object.keys(file.variables).filter((name) =>
    name.startsWith("PYLOTA_") && file.variables[name] && shell.variables[name] &&
    shell.variables[name] !== file.variables[name]
  );

/** A file that has only the URL, or only the key, is completed by the shell. That is no conflict. */
function serviceConflict(line: Line, { prefix, key }: Connection): string | null {
  const { file, shell } = line.sources, used = serviceVariables(line.env), url = baseOf(prefix);
  const names = serviceVariables(file.variables),
    fileUrl = file.read(names.url),
    fileKey = file.read(names.key);
  const advice = (...first: string[]): string =>
    `To use the file, unset ${[...new Set([...first, ...overriddenVariables(line)])].join(", ")}.`;
  const loses = (name: string): boolean => names !== used || shell.read(name) !== undefined;
  if (fileUrl !== undefined && loses(names.url) && baseOf(fileUrl) !== url) {
    return `${file.placeOf(names.url)} names ${
      baseOf(fileUrl) ?? "another service"
    }, but the shell's variables ` +
      `win, so this command calls ${url}. ${advice(used.url, used.key)}`;
  }
  if (fileKey !== undefined && loses(names.key) && fileKey !== key) {
    return `${
      file.placeOf(names.key)
    } has another API key, but the shell's ${used.key} wins, so this command ` +
      `calls ${url} with the shell's key. ${advice(used.key)}`;
  }
  const shellName = serviceVariables(shell.variables).url, shellUrl = baseOf(shell.read(shellName));
  if (fileKey === undefined || shellUrl === null || shellUrl === url) return null;
  return `The shell's ${shellName} names ${shellUrl}, but ${names.key} of ${file.placeOf(names.key)} wins, ` +
    `so this command calls ${url}.`;
}

/**
 * For a change that cannot be undone: a terminal is asked, and a script needs `--yes`.
 * @param loss continues "--yes is needed:"
 * @throws CommandLineError, Refused
 */
export async function confirmLoss(line: Line, loss: string): Promise<void> {
  if (line.has("yes")) return;
  if (line.context.ask === undefined) throw new CommandLineError(`--yes is needed: ${loss}`);
  await announceService(line);
  await confirm(line, `${line.args[0]}: ${loss}.`);
}
