/** Finds a Deno for the package: the one on the PATH if it will do, else the pinned official npm package. */
import { spawnSync } from "node:child_process";
import { delimiter, dirname } from "node:path";
import process from "node:process";
import { OperatorError } from "../../lib/errors.ts";
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";

/** The version that the project is tested on. */
export const PINNED_DENO = "2.9.6";

const ANSWER_MS = 30 * SECOND_MS, DOWNLOAD_MS = 10 * MINUTE_MS;
/** A `deno` on the PATH may be a script that passes no signal on. So it is asked for the executable itself. */
const QUESTION = "console.log(JSON.stringify({ path: Deno.execPath(), version: Deno.version.deno }))";
const RUN_STDIN = ["run", "--no-config", "--no-prompt", "-"];

export interface FoundDeno {
  path: string;
  version: string;
}

export class NoDenoError extends OperatorError {
  override name = "NoDenoError";
}

/** @throws NoDenoError */
export function findDeno(env: NodeJS.ProcessEnv): FoundDeno & { from: string } {
  const onPath = ask("deno", RUN_STDIN, env, ANSWER_MS);
  if ("path" in onPath && isSupported(onPath.version)) return { ...onPath, from: "the PATH" };
  // A service manager's PATH may lack the folder of this Node and its npx.
  const PATH = [env.PATH, dirname(process.execPath)].filter(Boolean).join(delimiter);
  const npx = ["--yes", "--prefer-offline", `--package=deno@${PINNED_DENO}`, "--", "deno", ...RUN_STDIN];
  const fromNpm = ask("npx", npx, { ...env, PATH }, DOWNLOAD_MS);
  if ("path" in fromNpm) return { ...fromNpm, from: "npm" };
  const found = "path" in onPath ? `the Deno on the PATH is ${onPath.version}` : "no Deno is on the PATH";
  throw new NoDenoError(
    `Cannot start: Node ${process.versions.node} is too old, ${found}, and npx did not get ` +
      `deno@${PINNED_DENO} (${fromNpm.fault}). Install Node 26 or later, or Deno ${PINNED_DENO}.`,
  );
}

/** The pinned major version, from the pinned minor version on. */
function isSupported(version: string): boolean {
  const [major, minor = 0] = version.split(".").map(Number);
  const [pinnedMajor, pinnedMinor = 0] = PINNED_DENO.split(".").map(Number);
  return major === pinnedMajor && minor >= pinnedMinor;
}

function ask(
  command: string,
  args: string[],
  env: NodeJS.ProcessEnv,
  timeout: number,
): FoundDeno | { fault: string } {
  const { error, stdout, stderr } = spawnSync(command, args, {
    env: { ...env, OTEL_DENO: "false" },
    input: QUESTION,
    encoding: "utf8",
    timeout,
    shell: process.platform === "win32", // npx is a batch file there; the arguments are constants
  });
  const answer = /^\{"path":.*\}$/m.exec(stdout ?? "");
  if (answer !== null) return JSON.parse(answer[0]);
  return { fault: (stderr ?? "").trim().split("\n", 2).join(" ") || error?.message || "it said nothing" };
}
