/** Asks the real Deno KV (`oracle_process.ts`): in this process on Deno, and in a child process on Node. */
import assert from "node:assert/strict";
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { createInterface } from "node:readline";
import { importOnDeno, ROOT, RUNTIME } from "../../../support/runtime.ts";
import { within } from "../../../support/within.ts";
import type { Questions } from "./oracle_process.ts";
import { fromLine, toLine } from "./oracle_wire.ts";

const PROGRAM = "tests/lib/store/conformance/oracle_process.ts";

let oracle: { child: ChildProcessWithoutNullStreams; lines: AsyncIterator<string> } | null = null;

/** One question at a time. */
export async function askDenoKv<Name extends keyof Questions>(
  name: Name,
  ...args: Parameters<Questions[Name]>
): Promise<Awaited<ReturnType<Questions[Name]>>> {
  // deno-lint-ignore no-explicit-any
  if (RUNTIME === "deno") return await (await importOnDeno<any>(PROGRAM)).QUESTIONS[name](...args);
  oracle ??= start();
  oracle.child.stdin.write(toLine([name, args]) + "\n");
  const line = await within(`Deno KV responds to ${name}`, oracle.lines.next());
  assert.ok(!line.done, "the Deno process is alive");
  return fromLine(line.value);
}

function start() {
  const args = ["run", "--quiet", "--allow-all", PROGRAM];
  const child = spawn(process.env.TEST_DENO ?? "deno", args, { cwd: ROOT });
  child.stderr.pipe(process.stderr);
  return { child, lines: createInterface(child.stdout)[Symbol.asyncIterator]() };
}

export async function stopOracle(): Promise<void> {
  const child = oracle?.child;
  oracle = null;
  if (child === undefined || child.exitCode !== null) return;
  child.kill("SIGKILL");
  await within("the Deno process ends", once(child, "close"));
}
