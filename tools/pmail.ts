/**
 * `pmail`: operates the service from the command line.
 *
 *   deno task pmail keys create --level platform      on the store itself, with or without a running service
 *   deno task pmail events trace evt_01K6…            over the API (PM_URL, PM_API_KEY)
 *
 * Each command is a `Command` in `pmail/`; help and completion follow from it. Exit codes: 0 done, 1 refused
 * or failed, 2 the command line is wrong. Errors go to standard error, with `--json` as JSON.
 */
import { ApiError, OperatorError } from "../lib/errors.ts";
import { nearest } from "../lib/nearest.ts";
import { inWords } from "../lib/store/store_fault.ts";
import { endProcess } from "../runtimes/deno/process.ts";
import { type Command, CommandLineError, readLine, Refused } from "../cli/command.ts";
import { backupCommands } from "../cli/backup.ts";
import { completionCommand } from "../cli/completion.ts";
import { doctorCommand } from "../cli/doctor.ts";
import { eventCommands } from "../cli/events.ts";
import { help, overview } from "../cli/help.ts";
import { keyCommands } from "../cli/keys.ts";
import { listenCommand } from "../cli/listen.ts";
import { outboxCommands } from "../cli/outbox.ts";
import { relayCommand } from "../cli/relay.ts";
import { secretCommands } from "../cli/secrets.ts";
import { storeCommand } from "../cli/store.ts";
import { typeCommands } from "../cli/types.ts";
import { verifyCommand } from "../cli/verify.ts";
import { visible } from "../clients/cli/text.js";
import { webhookCommands } from "../cli/webhooks.ts";

const COMMANDS: readonly Command[] = [
  ...keyCommands,
  ...webhookCommands,
  ...eventCommands,
  ...typeCommands,
  ...outboxCommands,
  relayCommand,
  ...secretCommands,
  ...backupCommands,
  storeCommand,
  doctorCommand,
  listenCommand,
  verifyCommand,
  completionCommand(() => COMMANDS),
];

async function run(args: readonly string[]): Promise<number> {
  if (args[0] === "help") args = [...args.slice(1), "--help"];
  const command = COMMANDS.find(({ name }) => name.split(" ").every((word, i) => args[i] === word));
  try {
    if (command === undefined) {
      if (args.length === 0 || args.includes("--help")) {
        console.log(
          overview(
            COMMANDS.filter(({ name }) => args[0]?.startsWith("-") !== false || name.startsWith(args[0])),
          ),
        );
        return 0;
      }
      throw new CommandLineError(unknownCommand(args));
    }
    const line = readLine(command, args.slice(command.name.split(" ").length));
    if (line.has("help")) {
      console.log(help(command));
      return 0;
    }
    return await command.run(line) ?? 0;
  } catch (error) {
    return refuse(inWords(error), command, args.includes("--json"));
  }
}

function unknownCommand(args: readonly string[]): string {
  const typed = args.filter((word) => !word.startsWith("-")).slice(0, 2).join(" ");
  const near = nearest(typed, COMMANDS.map(({ name }) => name));
  return `there is no command "${typed}"${near === null ? "" : `; the nearest is "${near}"`}`;
}

/** Prints what is wrong and what to do. Returns the exit code. */
function refuse(error: unknown, command: Command | undefined, json: boolean): number {
  if (error instanceof CommandLineError) {
    const more = command === undefined ? "pmail --help lists all commands" : help(command);
    complain(json ? shown("command_line", error.message, null) : `pmail: ${error.message}\n\n${more}`);
    return 2;
  }
  if (error instanceof ApiError || error instanceof Refused) {
    const gap = error.message.includes("\n") ? "\n" : " ";
    complain(
      json ? shown(error.code, error.message, error.fix) : `pmail: ${error.message}${gap}${error.fix}`,
    );
    return 1;
  }
  if (error instanceof OperatorError) {
    const { name, message } = error;
    complain(json ? shown(name, message, null) : `pmail: ${message}`);
    return 1;
  }
  throw error;
}

const complain = (text: string): void => console.error(visible(text));

const shown = (code: string, message: string, fix: string | null): string =>
  JSON.stringify({ error: { code, message, fix } });

endProcess(await run(Deno.args));
