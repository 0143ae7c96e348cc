/**
 * Refuses a command for which the env file and the shell name different services, stores or databases. Nobody can
 * tell which of them was meant, so `--yes` changes nothing. An option such as `--store` replaces both, and is no conflict.
 */
import { resolve } from "node:path";
import { baseOf } from "../clients/cli/settings.js";
import { isLoopback } from "../lib/http/ssrf/url.ts";
import { type Line, Refused } from "./command.ts";
import { type Connection, connectionOf } from "./connection.ts";

const conflict = (noun: string, problem: string, fix: string): Refused =>
  new Refused("conflicting_targets", `Cannot choose the ${noun}: ${problem}.`, fix);

const unset = (...names: string[]): string =>
  `To use the file, unset ${[...new Set(names)].join(", ")}. To use the shell's, leave out --env-file.`;

/** `data/pm.db` and `./data/pm.db` are one store, and a service's URL may end in `/v1`. */
const placeIn = (value: string): string => baseOf(value.trim()) ?? resolve(value.trim());

/**
 * No message has a value, which may hold a password.
 * @throws Refused if the env file and the shell give the setting different values
 */
export function refuseSettingConflict(line: Line, name: string, noun: string): void {
  const { file, shell } = line.sources, inFile = file.read(name), inShell = inFile && shell.read(name);
  if (!inFile || !inShell || placeIn(inFile) === placeIn(inShell)) return;
  throw conflict(noun, `${file.placeOf(name)} names another ${noun} than the shell's ${name}`, unset(name));
}

/** @throws Refused */
export const refuseStoreConflict = (line: Line): void => refuseSettingConflict(line, "PM_STORE", "store");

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
  const fix = (...first: string[]): string => unset(...first, ...overriddenVariables(line));
  const [fileUrl, shellUrl] = [file.read("PYLOTA_URL"), shell.read("PYLOTA_URL")];
  if (fileUrl !== undefined && shellUrl !== undefined && baseOf(fileUrl) !== baseOf(shellUrl)) {
    const shown = (url: string): string => baseOf(url) ?? "another service";
    throw conflict(
      "service",
      `${file.placeOf("PYLOTA_URL")} names ${shown(fileUrl)}, but the shell's PYLOTA_URL names ${
        shown(shellUrl)
      }`,
      fix("PYLOTA_URL", "PYLOTA_KEY"),
    );
  }
  const [fileKey, shellKey] = [file.read("PYLOTA_KEY"), shell.read("PYLOTA_KEY")];
  if (fileKey !== undefined && shellKey !== undefined && fileKey !== shellKey) {
    throw conflict(
      "API key",
      `${file.placeOf("PYLOTA_KEY")} has another API key than the shell's PYLOTA_KEY`,
      fix("PYLOTA_KEY"),
    );
  }
  const connection = connectionOf(line.env);
  if (fileUrl === undefined) refuseOtherService(line, connection.prefix);
  if (connection.warning !== null) line.remark(`warning: ${connection.warning}`);
  return connection;
}

/** A file without the command's URL may still describe a service, by that service's own settings or by an empty URL. */
function refuseOtherService({ sources: { file, shell } }: Line, prefix: string): void {
  const called = new URL(prefix), isLocal = isLoopback(called), publicUrl = file.read("PM_PUBLIC_URL");
  const announced = URL.parse(publicUrl ?? ""),
    isAnnouncedLocal = announced !== null && isLoopback(announced);
  // On its own machine a service is called by its port, whatever its public URL is.
  const ports = [file.read("PM_PORT"), isAnnouncedLocal ? announced.port : undefined].filter(Boolean);
  const name = file.variables.PYLOTA_URL === "" && shell.read("PYLOTA_URL") !== undefined
    ? "PYLOTA_URL"
    : isLocal
    ? ports.length > 0 && !ports.includes(called.port) && (file.read("PM_PORT") ? "PM_PORT" : "PM_PUBLIC_URL")
    : announced !== null && announced.origin !== called.origin && "PM_PUBLIC_URL";
  if (name === false) return;
  throw conflict(
    "service",
    `${file.placeOf(name)} does not name ${called.origin}, which this command would call`,
    "Write the service's PYLOTA_URL into the file, or leave out --env-file.",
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
