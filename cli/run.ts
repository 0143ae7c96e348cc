/**
 * The command `pylota-webhooks` runs the service and operates it, on any runtime with Node's modules.
 *
 *   pylota-webhooks serve --env-file .env
 *   pylota-webhooks keys create --level platform      on the store itself, with or without a running service
 *   pylota-webhooks events trace evt_01K6…            over the API (PYLOTA_URL, PYLOTA_KEY)
 *
 * Each command is a `Command` in `commands/`; help and completion follow from it. Exit codes: 0 done, 1 refused
 * or failed, 2 the command line is wrong. Errors go to standard error, with `--json` as JSON.
 */
import { visible } from "../clients/cli/text.js";
import { ApiError, OperatorError } from "../lib/errors.ts";
import { RELEASE } from "../lib/release.ts";
import { refuseMisspeltNames } from "../lib/settings/variable_names.ts";
import type { ProcessHost } from "../service/host.ts";
import { type Command, CommandLineError, Line, type LineContext, Refused } from "./command.ts";
import { readLine } from "./read_line.ts";
import { loadCommand } from "./commands/load.ts";
import { readEnvFiles, takeEnvFiles, type Variables } from "./env_file.ts";
import { withInvocation } from "./invocation.ts";
import { PROGRAM } from "./names.ts";
import type { Environment } from "./env_sources.ts";

/** What the command needs of the runtime that started it. */
export interface Runtime extends Omit<LineContext, "assignments"> {
  /** `Node 26.15.1` */
  version: string;
  /** @param variables of `--env-file`. Each counts unless the environment sets it. */
  environment(variables: Variables): Environment;
  /** Takes the place of `environment` for a command that needs more. */
  host(variables: Variables, command: Command): ProcessHost | Promise<ProcessHost>;
  end(code: number): void;
}

/** Runs a command line, and ends the process unless it started the service. */
export async function runCommand(typed: readonly string[], runtime: Runtime): Promise<void> {
  const { paths, rest } = takeEnvFiles(typed);
  const args = rest[0] === "help" ? [...rest.slice(1), "--help"] : rest;
  if (["--version", "-v", "-V", "version"].includes(args[0] ?? "")) {
    console.log(
      args.includes("--json") ? JSON.stringify({ version: RELEASE, runtime: runtime.version }) : RELEASE,
    );
    return runtime.end(0);
  }
  const { command, needsHost } = await loadCommand(args) ?? {};
  const { invocation } = runtime;
  let line: Line | undefined;
  try {
    if (command === undefined) {
      const { withoutCommand } = await import("./without_command.ts");
      console.log(withInvocation(await withoutCommand(args, complain), invocation));
      return runtime.end(0);
    }
    const { values, args: positionals } = readLine(
      command,
      args.slice(command.name.split(" ").length),
    );
    if (values.help === true) {
      console.log(withInvocation(await helpOf(command), invocation));
      return runtime.end(0);
    }
    const warnings: string[] = [];
    const { variables, assignments } = readEnvFiles(paths, (text) => warnings.push(text));
    const context = {
      ask: runtime.ask,
      invocation,
      assignments,
    };
    const host = needsHost ? await runtime.host(variables, command) : runtime.environment(variables);
    line = new Line(values, positionals, host, context);
    for (const warning of warnings) line.remark(`warning: ${warning}`);
    // The service and the doctor report these with all other faults.
    if (command.kind !== "service" && command.name !== "doctor") {
      refuseMisspeltNames(line.env);
    }
    const code = await command.run(line);
    line.flushRemarks();
    if (command.kind !== "service") runtime.end(code ?? 0);
  } catch (error) {
    const explained = needsHost ? (await import("../lib/store/faults/store_fault.ts")).inWords(error) : error;
    runtime.end(await refuse(explained, command, args.includes("--json"), invocation, line?.heldRemarks));
  }
}

const helpOf = async (command: Command): Promise<string> => (await import("./help.ts")).help(command);

/** Prints what is wrong and what to do. Returns the exit code. */
async function refuse(
  error: unknown,
  command: Command | undefined,
  json: boolean,
  invocation: string | undefined,
  notices: readonly string[] = [],
): Promise<number> {
  const report = (text: string): void => complain(json ? text : withInvocation(text, invocation));
  const shown = (code: string, message: string, fix: string | null): string =>
    JSON.stringify({ error: { code, message, fix }, ...notices.length > 0 && { notices } });
  if (error instanceof CommandLineError) {
    const more = command === undefined
      ? error.help ?? `${PROGRAM} --help lists all commands`
      : await helpOf(command);
    report(json ? shown("command_line", error.message, null) : `${PROGRAM}: ${error.message}\n\n${more}`);
    return 2;
  }
  if (error instanceof ApiError || error instanceof Refused) {
    const gap = error.message.includes("\n") ? "\n" : " ";
    report(
      json ? shown(error.code, error.message, error.fix) : `${PROGRAM}: ${error.message}${gap}${error.fix}`,
    );
    return 1;
  }
  if (error instanceof OperatorError) {
    const { name, message } = error;
    report(json ? shown(name, message, null) : `${PROGRAM}: ${message}`);
    return 1;
  }
  throw error;
}

const complain = (text: string): void => console.error(visible(text));
