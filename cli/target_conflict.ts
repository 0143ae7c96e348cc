/**
 * Refuses a command for which the env file and the shell name different services, stores or databases. Nobody can
 * tell which of them was meant, so `--yes` changes nothing. An option such as `--store` replaces both, and is no conflict.
 */
import { resolve } from "node:path";
import { baseOf } from "../clients/cli/settings.js";
import { isLoopback } from "../lib/http/ssrf/url.ts";
import { STORE_NAMES } from "../lib/settings/clean_text.ts";
import { type Line, Refused } from "./command.ts";
import { type Connection, connectionOf, serviceVariables } from "./connection.ts";

const conflict = (noun: string, problem: string, fix: string): Refused =>
  new Refused("conflicting_targets", `Cannot choose the ${noun}: ${problem}.`, fix);

const unset = (...names: string[]): string =>
  `To use the file, unset ${[...new Set(names)].join(", ")}. To use the shell's, leave out --env-file.`;

/** `data/pm.db` and `./data/pm.db` are one store, and a service's URL may end in `/v1`. */
const placeIn = (value: string): string => baseOf(value.trim()) ?? resolve(value.trim());

/**
 * No message has a value, which may hold a password.
 * @param names the setting, and then its former names
 * @throws Refused if the env file and the shell give the setting different values
 */
export function refuseSettingConflict(line: Line, names: readonly string[], noun: string): void {
  const { file, shell } = line.sources, inFile = names.find((name) => file.read(name) !== undefined);
  const inShell = inFile && names.find((name) => shell.read(name) !== undefined);
  if (!inFile || !inShell || placeIn(file.read(inFile)!) === placeIn(shell.read(inShell)!)) return;
  throw conflict(
    noun,
    `${file.placeOf(inFile)} names another ${noun} than the shell's ${inShell}`,
    unset(inShell),
  );
}

/** @throws Refused */
export const refuseStoreConflict = (line: Line): void => refuseSettingConflict(line, STORE_NAMES, "store");

/** The `PYLOTA_*` variables of the env file to which the shell gives another value. */
const overriddenVariables = ({ sources: { file, shell } }: Line): string[] =>
  Object.keys(file.variables).filter((name) =>
    name.startsWith("PYLOTA_") && file.variables[name] && shell.variables[name] &&
    shell.variables[name] !== file.variables[name]
  );

/**
 * The service and the key of a command. A file that has only the URL, or only the key, is completed by the shell.
 * @throws Refused
 */
export function agreedConnection(line: Line): Connection {
  const { file, shell } = line.sources;
  const inFile = serviceVariables(file.variables), inShell = serviceVariables(shell.variables);
  const fix = (...first: string[]): string => unset(...first, ...overriddenVariables(line));
  const [fileUrl, shellUrl] = [file.read(inFile.url), shell.read(inShell.url)];
  if (fileUrl !== undefined && shellUrl !== undefined && baseOf(fileUrl) !== baseOf(shellUrl)) {
    const shown = (url: string): string => baseOf(url) ?? "another service";
    throw conflict(
      "service",
      `${file.placeOf(inFile.url)} names ${shown(fileUrl)}, but the shell's ${inShell.url} names ${
        shown(shellUrl)
      }`,
      fix(inShell.url, inShell.key),
    );
  }
  const [fileKey, shellKey] = [file.read(inFile.key), shell.read(inShell.key)];
  if (fileKey !== undefined && shellKey !== undefined && fileKey !== shellKey) {
    throw conflict(
      "API key",
      `${file.placeOf(inFile.key)} has another API key than the shell's ${inShell.key}`,
      fix(inShell.key),
    );
  }
  const connection = connectionOf(line.env);
  if (fileUrl === undefined) refuseOtherService(line, connection.prefix, inShell.url);
  if (connection.warning !== null) line.remark(`warning: ${connection.warning}`);
  return connection;
}

/** A file without the command's URL may still describe a service, by that service's own settings or by an empty URL. */
function refuseOtherService({ sources: { file, shell } }: Line, prefix: string, urlName: string): void {
  const called = new URL(prefix), isLocal = isLoopback(called), publicUrl = file.read("PM_PUBLIC_URL");
  const announced = URL.parse(publicUrl ?? ""),
    isAnnouncedLocal = announced !== null && isLoopback(announced);
  // On its own machine a service is called by its port, whatever its public URL is.
  const ports = [file.read("PM_PORT"), isAnnouncedLocal ? announced.port : undefined].filter(Boolean);
  const name = file.variables[urlName] === "" && shell.read(urlName) !== undefined
    ? urlName
    : isLocal
    ? ports.length > 0 && !ports.includes(called.port) && (file.read("PM_PORT") ? "PM_PORT" : "PM_PUBLIC_URL")
    : announced !== null && announced.origin !== called.origin && "PM_PUBLIC_URL";
  if (name === false) return;
  throw conflict(
    "service",
    `${file.placeOf(name)} does not name ${called.origin}, which this command would call`,
    `Write the service's ${urlName} into the file, or leave out --env-file.`,
  );
}

/** @param environment what the service says of itself @throws Refused if the env file is another environment's */
export function refuseOtherEnvironment(
  { sources: { file } }: Line,
  url: string,
  environment: string | null,
): void {
  const stated = file.read("PM_ENV_NAME");
  if (stated === undefined || environment === null || stated.toLowerCase() === environment.toLowerCase()) {
    return;
  }
  throw conflict(
    "service",
    `${file.placeOf("PM_ENV_NAME")} says "${stated}", but the service at ${url} is "${environment}"`,
    "Write that environment's PYLOTA_URL and PYLOTA_KEY into the file, or leave out --env-file.",
  );
}
