/**
 * Reads the fenced code blocks of Markdown files. Words behind a block's language say what becomes of it:
 *
 * - `run`: `code_blocks_system_test.ts` runs it.
 * - `in tests/docs/start_system_test.ts`: that test runs it.
 * - `cannot run: it needs …`: nothing runs it, and that is why.
 *
 * Blocks of `json` and `text` are no code and need no words. A word behind `json` names the file that it is.
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { isNotInstalled, runProgram } from "../../support/within.ts";

export const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

export interface Block {
  /** `docs/operate/backups.md:42`: where its fence opens. */
  at: string;
  /** `ts`, `sh`, … */
  language: string;
  /** The words behind the language. */
  mark: string;
  code: string;
}

/** Every fenced block of a file of the project. Throws on one without a language. */
export async function blocksOf(path: string): Promise<Block[]> {
  const lines = (await Deno.readTextFile(ROOT + path)).split("\n");
  const blocks: Block[] = [];
  for (let i = 0; i < lines.length; i++) {
    const fence = /^```(\S*)\s*(.*)$/.exec(lines[i]!);
    if (fence === null) continue;
    const at = `${path}:${i + 1}`;
    const end = lines.indexOf("```", i + 1);
    assert.ok(end > 0, `${at} is never closed`);
    assert.ok(fence[1], `${at} names no language`);
    blocks.push({
      at,
      language: fence[1],
      mark: fence[2]!,
      code: lines.slice(i + 1, end).join("\n") + "\n",
    });
    i = end;
  }
  return blocks;
}

export interface Ran {
  code: number;
  stdout: string;
  /** Both streams. */
  text: string;
}

/** Runs a program to its end; null when this machine does not have it. */
export async function program(
  name: string,
  args: string[],
  options: { cwd?: string; env?: Record<string, string>; stdin?: string; patienceMs?: number } = {},
): Promise<Ran | null> {
  try {
    const env = { NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1", ...options.env };
    const { code, stdout, stderr } = await runProgram(name, args, { cwd: ROOT, ...options, env });
    return { code, stdout, text: stdout + stderr };
  } catch (error) {
    if (isNotInstalled(error)) return null;
    throw error;
  }
}

/** The calls that end every deployment guide. They need `URL`, `KEY` and `RECEIVER`. */
export async function firstDelivery(): Promise<string> {
  return (await blocksOf("docs/operate/deploy.md")).find(({ code }) => code.includes("POST /v1/events"))!
    .code;
}
