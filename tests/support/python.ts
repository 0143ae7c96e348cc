/** Python for tests, with the packages that they use. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { BUILD_PATIENCE_MS, type Ran, runProgram } from "./within.ts";

/** The system's own comes first, for its packages are those of apt. `PYTHON` names another one. */
export const PYTHON = Deno.env.get("PYTHON") ??
  (existsSync("/usr/bin/python3") ? "/usr/bin/python3" : "python3");
const HOW =
  "apt-get install python3-venv python3-cryptography python3-flask python3-django python3-fastapi python3-uvicorn mypy, or set PYTHON to one that has them";

/** Whether a command exists and exits with 0. For `ignore:`, which is decided before any test runs. */
export function succeeds(program: string, ...args: string[]): boolean {
  try {
    return new Deno.Command(program, { args, stdin: "null" }).outputSync().success;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}

/** Why a test that needs Python with these modules cannot run here, or null. */
export function whyNoPython(...modules: string[]): string | null {
  const look = "import sys, importlib.util as u; sys.exit(not all(map(u.find_spec, sys.argv[1:])))";
  return succeeds(PYTHON, "-c", look, ...modules)
    ? null
    : `${["Python", ...modules].join(", ")} needed: ${HOW}`;
}

/** Options of a test that needs Python with these modules. Without them it is ignored, and its name says why. */
export function needsPython(name: string, ...modules: string[]): { name: string; ignore: boolean } {
  const why = whyNoPython(...modules);
  return { name: why === null ? name : `${name} (${why})`, ignore: why !== null };
}

export const python = (args: string[], options: Parameters<typeof runProgram>[2] = {}): Promise<Ran> =>
  runProgram(PYTHON, args, { patienceMs: BUILD_PATIENCE_MS, ...options });

/** What the type checker finds in a file or package, strictly: the numbers of the lines with an error, and all that it says. */
export async function typeCheck(
  path: string,
  more: string[] = [],
): Promise<{ lines: number[]; text: string }> {
  const options = ["--strict", "--python-version", "3.11", "--no-error-summary", "--cache-dir", "/dev/null"];
  const { code, stdout, stderr } = await python(["-m", "mypy", ...options, ...more, path]);
  assert.ok(code < 2, stdout + stderr);
  const lines = [...stdout.matchAll(/^[^:]+:(\d+): error/gm)].map((match) => Number(match[1]));
  return { lines: [...new Set(lines)], text: stdout };
}
