/** Follows a guide as a person does: terminals, and a service that runs in one of them. */
import assert from "node:assert/strict";
import { envWithoutSettings } from "../../../tools/test/environment.ts";
import { type Place, Process } from "../../e2e/process/support/process.ts";
import { cloneInto } from "../../support/clone.ts";
import { freePort } from "../../support/free_port.ts";
import { eventually, type Ran } from "../../support/within.ts";

/** A deadline for a start that first downloads Deno and every dependency. */
const COLD_START_MS = 300_000;

/**
 * Starts a shell line in its own folder, without the settings of this environment. It leads a process group,
 * as in a terminal: npx starts deno through other processes, which do not hand signals on.
 */
export function shell(line: string, cwd: string, env: Record<string, string>): Process {
  const { DENO_DIR: _, ...inherited } = envWithoutSettings();
  const command = new Deno.Command("setsid", {
    args: ["sh", "-c", `exec ${line}`],
    cwd,
    clearEnv: true,
    env: { ...inherited, NO_COLOR: "1", ...env },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  });
  return new Process(command.spawn());
}

/** Ends a process as Ctrl-C in a terminal does: the whole group gets the signal. */
export async function end(group: Process, signal: Deno.Signal): Promise<Ran> {
  try {
    Deno.kill(-group.child.pid, signal);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error; // all of it has ended
  }
  return await group.done(`the group ends after ${signal}`).finally(() => {
    try {
      Deno.kill(-group.child.pid, "SIGKILL");
    } catch {
      // all of it has ended
    }
  });
}

/** A service that was started in a clone of the project. */
export interface Running extends AsyncDisposable {
  url: string;
  /** What `deno task dev` prints for people who start. */
  greeting: string;
  /** All that its terminal shows by now. */
  output(): string;
}

/**
 * Clones the project, with what has changed here since the last commit, and starts it there with a guide's line.
 * What the line fetches goes to a cache of its own.
 */
export async function startClone({ folder }: Place, line: string): Promise<Running> {
  const cwd = `${folder}/clone`;
  await cloneInto(cwd);
  const port = String(freePort());
  const env = { PM_PORT: port, PM_LOG: "warn", DENO_DIR: `${folder}/deno` };
  const greetingOf = ({ output }: Process) =>
    /^Pylota webhooks is ready[^]*Sign in to the console/m.exec(output)?.[0];
  const service = shell(line, cwd, env);
  const stop = async () => void await end(service, "SIGINT");
  try {
    const greeting = await eventually("it greets", () => {
      assert.ok(!service.ended, service.output);
      return greetingOf(service);
    }, COLD_START_MS);
    const url = `http://127.0.0.1:${port}`;
    return {
      url,
      greeting,
      output: () => service.output,
      [Symbol.asyncDispose]: stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
