/** Confirmation of a risky step. A person at a terminal is asked, a script is stopped, and `--yes` is the answer of both. */
import process from "node:process";
import { isatty } from "node:tty";
import { onOneLine } from "../clients/cli/text.js";
import { type Line, type LineContext, Refused } from "./command.ts";

/** Undefined in a script. */
export const terminalPrompt = (): LineContext["ask"] => isatty(0) && isatty(2) ? askOnTerminal : undefined;

async function askOnTerminal(question: string): Promise<boolean> {
  const { createInterface } = await import("node:readline");
  process.stderr.write(`${onOneLine(question)} [y/N] `);
  // A secret or a file that was typed on the terminal has ended the input.
  if (process.stdin.readableEnded) return false;
  const lines = createInterface({ input: process.stdin, terminal: false });
  try {
    for await (const typed of lines) return /^y(es)?$/i.test(typed.trim());
    return false;
  } finally {
    lines.close();
  }
}

/**
 * Returns only with `--yes`, or when the person at the terminal agrees.
 * @param risk whole sentences
 * @throws Refused
 */
export async function confirm(line: Line, risk: string): Promise<void> {
  if (line.has("yes")) return;
  const { ask } = line.context;
  if (ask === undefined) {
    throw new Refused(
      "not_confirmed",
      `Cannot continue without confirmation. ${risk}`,
      "Nothing was changed. If this is what you want, add --yes.",
    );
  }
  if (await ask(`${risk} Continue?`)) return;
  throw new Refused("not_confirmed", "Nothing was changed.", "To continue, type y or add --yes.");
}
