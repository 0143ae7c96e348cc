/**
 * Reads a `NAME_FILE` again when a server refuses the login in it, so that a rotated password needs no restart.
 *
 * Only the user and the password may change. Another database would split the service's state, and a file that is
 * half written may lack the end of its URL, such as `sslmode`.
 */
import { addressOf, splitUrls } from "../postgres/address.ts";
import type { Credential } from "../runtime/credential.ts";
import type { Log } from "../runtime/log.ts";
import type { Files } from "../store/storage.ts";
import { cleanValue } from "./clean_text.ts";
import { fileVariableOf, readSettingFile } from "./setting_files.ts";

export interface LoginFormat<T> {
  /** The values in a file's text. @throws when the text is not valid */
  parse(text: string): readonly T[];
  /** What may not change, and what may. Both are compared as JSON. */
  split(value: T): { target: unknown; login: unknown };
}

export const POSTGRES_URL: LoginFormat<string> = {
  parse: (text) => [text],
  split(url) {
    const { user, password, ...target } = addressOf(url);
    return { target, login: [user, password] };
  },
};
export const POSTGRES_URLS: LoginFormat<string> = { ...POSTGRES_URL, parse: splitUrls };
export const TOKEN: LoginFormat<string> = {
  parse: (text) => [text],
  split: (login) => ({ target: null, login }),
};

/** By the `reason` in the log. Each continues "PM_STORE_FILE was read again, and". */
const PROBLEMS = {
  login_unchanged: "still has the refused login",
  not_a_file: "is missing or is not a regular file",
  unreadable: "cannot be used",
  invalid_value: "has no valid value. It may be half written",
  other_server_or_options:
    "names another server, database or options. Only the login can change without a restart",
} as const;

type Reading<T> = { value: T } | { reason: keyof typeof PROBLEMS; words?: string };

export class LoginFiles {
  /** The service sets it once it has a log. */
  log: Pick<Log, "info" | "error"> | null = null;
  readonly #env: Readonly<Record<string, string>>;
  readonly #files: Files;

  /** @param env with its `NAME_FILE` variables */
  constructor(env: Readonly<Record<string, string>>, files: Files) {
    this.#env = env;
    this.#files = files;
  }

  /** @returns undefined when the setting did not come from a file */
  credentialOf<T>(name: string, initial: T, format: LoginFormat<T>): Credential<T> | undefined {
    const variable = fileVariableOf(name), path = cleanValue(this.#env[variable] ?? "");
    if (path === "") return undefined;
    let current = initial, problem: string | null = null;
    const reload = (used: T): boolean => {
      if (used !== current) return true;
      const reading = this.#read(name, path, current, format), before = problem;
      if ("value" in reading) {
        current = reading.value;
        problem = null;
        this.log?.info("login_reloaded", { variable });
        return true;
      }
      problem = `${variable} was read again, and ${reading.words ?? PROBLEMS[reading.reason]}.`;
      if (problem !== before) this.log?.error("login_reload_failed", { variable, reason: reading.reason });
      return false;
    };
    // A dump of the settings must not show the value, so these properties are not enumerable.
    return Object.defineProperties({ reload } as Credential<T>, {
      current: { get: () => current },
      problem: { get: () => problem },
    });
  }

  #read<T>(name: string, path: string, current: T, { parse, split }: LoginFormat<T>): Reading<T> {
    if (!this.#files.isFile(path)) return { reason: "not_a_file" }; // reading a pipe would block the event loop
    const content = readSettingFile(name, path, this.#files);
    if ("problem" in content) return { reason: "unreadable", words: `names a file that ${content.problem}` };
    const hasSame = (part: "target" | "login", value: T): boolean =>
      JSON.stringify(split(value)[part]) === JSON.stringify(split(current)[part]);
    try {
      const value = parse(content.value).find((value) => hasSame("target", value));
      if (value === undefined) return { reason: "other_server_or_options" };
      return hasSame("login", value) ? { reason: "login_unchanged" } : { value };
    } catch {
      return { reason: "invalid_value" };
    }
  }
}
