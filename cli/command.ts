/**
 * What a command is, how it reads its options, and how it answers. Help and completion are made from the same
 * description.
 */
import { realNow } from "../lib/runtime/ports.ts";
import { parseTime, throughDay, TIME_RULE } from "../lib/time_input.ts";
import { type IdKind, parseId } from "../lib/ids.ts";
import { type FieldError, invariant } from "../lib/errors.ts";
import { onOneLine, visible } from "../clients/cli/text.js";
import type { ProcessHost } from "../service/host.ts";
import type { Assignments } from "./env_file.ts";
import { type Environment, lazyEnvironment, type VariableSources, variableSources } from "./env_sources.ts";
import { withInvocation } from "./invocation.ts";

/** The command line is wrong: exit code 2. */
export class CommandLineError extends Error {
  /** @param help what to show below the message, where the line names no command */
  constructor(message: string, readonly help?: string) {
    super(message);
  }
}

/** The command was refused or failed, and the message says what to do: exit code 1. */
export class Refused extends Error {
  /** The HTTP status, if a response is the cause. */
  status?: number;

  constructor(readonly code: string, message: string, readonly fix: string, readonly details?: unknown) {
    super(message);
  }
}

/** An option. `value` names what it takes. Without `value` it is a switch. One like `A,B` is a list. */
export interface Option {
  value?: string;
  about: string;
  /** May be given several times. */
  many?: boolean;
  /** All values it may have, for the check and for completion. */
  choices?: readonly string[];
}

export interface Command {
  /** What people type: `keys create`. */
  name: string;
  /** One line. */
  summary: string;
  /** A paragraph that the command's own help shows below the summary. */
  note?: string;
  /**
   * `service`: runs until a signal, and ends the process itself. `offline`: works on the store's file. `api`: calls
   * the API. `outbox`: works in an application's database. `local`: none of these.
   */
  kind: "service" | "offline" | "api" | "outbox" | "local";
  /** Names of its arguments. One like `[DATA]` is optional. A last one like `QUERY...` takes all further words too. */
  args?: readonly string[];
  options: Readonly<Record<string, Option>>;
  examples: readonly string[];
  /** Returns the exit code. Nothing means 0. */
  run(line: Line): Promise<number | void> | number | void;
}

/** What help and completion show of a command. */
export type Description = Omit<Command, "run">;

const COMMON: Record<string, Option> = {
  json: { about: "print JSON on standard output" },
  "env-file": { value: "FILE", about: "read variables from a file", many: true },
  yes: { about: "confirm without a question; a script needs it to destroy or break something" },
  help: { about: "show this" },
};

export const optionsOf = (command: Description): Record<string, Option> => ({
  ...command.options,
  ...COMMON,
});

export interface LineContext {
  /** The lines of `--env-file`. */
  assignments?: Assignments | undefined;
  /** Asks the person at the terminal a yes-or-no question. Undefined in a script. */
  ask?: ((question: string) => Promise<boolean>) | undefined;
  /** What the user types to start the command. Default: its name. */
  invocation?: string | undefined;
}

/** A command line that was read: options by name, arguments in order. */
export class Line {
  #hasNotedEndDate = false;
  readonly #remarks = new Set<string>();
  /** Remarks that wait for the next output, or become a part of the JSON error. */
  readonly heldRemarks: string[] = [];

  #env: Record<string, string> | undefined;

  constructor(
    readonly values: Readonly<Record<string, string | boolean | (string | boolean)[] | undefined>>,
    readonly args: readonly string[],
    readonly environment: Environment | ProcessHost,
    readonly context: LineContext = {},
  ) {}

  /** The commands of `CLIENT_MODULES` (`commands/load.ts`) have none. */
  get host(): ProcessHost {
    invariant("process" in this.environment, "a command that uses the host is not in CLIENT_MODULES");
    return this.environment;
  }

  /**
   * The variables of the environment and of `--env-file`. A `NAME_FILE` is read when `NAME` is first asked for, which
   * may throw `ConfigError`. So a command needs no access to the files of secrets that it does not use. Likewise
   * reading a variable throws the `EnvFileError` of its line. Read variables by name: a copy lacks those of both kinds.
   */
  get env(): Readonly<Record<string, string>> {
    const warn = (text: string): void => this.remark(`warning: ${text}`);
    return this.#env ??= lazyEnvironment(this.environment, this.context.assignments ?? {}, warn);
  }

  get sources(): VariableSources {
    return variableSources(this.environment, this.context.assignments ?? {});
  }

  get json(): boolean {
    return this.has("json");
  }

  has(name: string): boolean {
    return this.values[name] === true;
  }

  text(name: string): string | undefined {
    const value = this.values[name];
    return typeof value === "string" ? value : undefined;
  }

  need(name: string): string {
    const value = this.text(name);
    if (value === undefined) throw new CommandLineError(`--${name} is needed`);
    return value;
  }

  all(name: string): string[] {
    return (this.values[name] as string[] | undefined) ?? [];
  }

  /** A list separated by commas. Undefined when it is not given. */
  list(name: string): string[] | undefined {
    const text = this.text(name);
    return text === "" ? [] : text?.split(",").map((item) => item.trim());
  }

  id<K extends IdKind>(name: string, kind: K) {
    const value = this.text(name);
    return value === undefined ? undefined : idOf(kind, `--${name}`, value);
  }

  whole(name: string, min: number, max: number): number | undefined {
    const value = this.text(name);
    if (value === undefined) return undefined;
    const number = /^\d{1,9}$/.test(value) ? Number(value) : NaN;
    if (!(number >= min && number <= max)) {
      throw new CommandLineError(`--${name} must be a whole number from ${min} to ${max}`);
    }
    return number;
  }

  /** A time (local if it has no zone), a date, or an age such as `15m`, `2h`, `7d`. Unix ms. The same date as `--since` and `--until` is that day. */
  time(name: string): number | undefined {
    const value = this.text(name);
    if (value === undefined) return undefined;
    const [, count, unit] = /^(\d{1,6})([smhd])$/.exec(value) ?? [];
    if (unit) return realNow() - Number(count) * { s: 1e3, m: 6e4, h: 36e5, d: 864e5 }[unit]!;
    const isEndDate = name === "until" && throughDay(value) !== value;
    const isOneDay = isEndDate && value === this.values.since;
    // Scripts export day by day, from one date to the next, so another date stays the range's excluded end.
    if (isEndDate && !isOneDay && !this.#hasNotedEndDate) {
      this.#hasNotedEndDate = true;
      this.notice(`--until ${value} ends before that day. To include it, write --until ${throughDay(value)}`);
    }
    const time = parseTime(isOneDay ? throughDay(value) : value, "local");
    if ("ms" in time) return time.ms;
    const problem = time.problem === TIME_RULE
      ? "must be a time such as 2026-10-09T12:00:00Z, or 2h"
      : time.problem;
    throw new CommandLineError(`--${name} ${problem}`);
  }

  /**
   * Prints the value as JSON on one line with `--json`, else the text, in which commands are named as the user types them.
   * @param isVerbatim the text becomes a file, so it must be the same however the command was started
   */
  answer(value: unknown, text: string, { isVerbatim = false }: { isVerbatim?: boolean } = {}): void {
    this.flushRemarks();
    const shown = isVerbatim ? text : withInvocation(text, this.context.invocation);
    console.log(visible(this.json ? JSON.stringify(value) : shown));
  }

  /** Tells the user something beside the result, on standard error. With `--json` it is a line of JSON. */
  notice(text: string): void {
    this.flushRemarks();
    console.error(
      this.json
        ? visible(JSON.stringify({ notice: text }))
        : onOneLine(withInvocation(text, this.context.invocation)),
    );
  }

  /**
   * A notice that is printed once, and that may precede an error. A script with `--json` parses standard error as one
   * JSON error, so there the remark is held back.
   */
  remark(text: string): void {
    if (this.#remarks.has(text)) return;
    this.#remarks.add(text);
    if (this.json && this.context.ask === undefined) this.heldRemarks.push(text);
    else this.notice(text);
  }

  flushRemarks(): void {
    for (const text of this.heldRemarks.splice(0)) this.notice(text);
  }

  /** Prints warnings on standard error. With `--json` the caller puts them into its result instead. */
  warn(warnings: readonly FieldError[] = []): void {
    if (this.json) return;
    for (const [message, same] of Map.groupBy(warnings, ({ message }) => message)) {
      const others = same.slice(1).map(({ path }) => path).join(", ");
      this.notice(`warning: ${same[0]!.path} ${message}${others === "" ? "" : `; likewise ${others}`}`);
    }
  }
}

export function idOf<K extends IdKind>(kind: K, name: string, value: string) {
  const id = parseId(kind, value);
  if (id === null) throw new CommandLineError(`${name} must be the id of a ${kind}`);
  return id;
}

/** Columns side by side, as wide as their widest cell. */
export function table(rows: readonly (readonly unknown[])[], head: readonly string[]): string {
  if (rows.length === 0) return "none";
  const cells = [
    head,
    ...rows.map((row) =>
      row.map((cell) => cell === null || cell === undefined ? "-" : onOneLine(String(cell)))
    ),
  ];
  const widths = head.map((_, i) => cells.reduce((width, row) => Math.max(width, row[i]!.length), 0));
  return cells.map((row) => row.map((cell, i) => cell.padEnd(widths[i]!)).join("  ").trimEnd()).join("\n");
}
