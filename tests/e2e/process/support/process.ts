/**
 * The service and its tools as real processes. On Deno they are started with the command of their task in deno.json,
 * so that its permissions are tested, too; with `TEST_RUNTIME=node` they are Node's bundle (`launch.ts`).
 * Every process is ended by its id, and none outlives its test.
 */
import assert from "node:assert/strict";
import { ended, eventually, type Ran } from "../../../support/within.ts";
import { freePort } from "../../../support/free_port.ts";
import { mintKey } from "../../../../lib/api_key_text.ts";
import { realRandom } from "../../../../lib/runtime/ports.ts";
import { ROOT } from "../../../support/runtime.ts";
import { commandOf, type Launch, type Task } from "./launch.ts";

export { commandOf, type Launch, TEST_RUNTIME, wordsOf } from "./launch.ts";

/**
 * A platform key of every service that `startService` starts outside production, as its `PM_FIRST_KEY`. It saves the
 * process of `platformKey`.
 */
export const FIRST_KEY: string = mintKey("test", realRandom).text;

export type Env = Record<string, string>;

export class Process implements AsyncDisposable {
  /** All it has written so far, both streams. */
  output = "";
  readonly #stdout: Promise<string>;
  readonly #stderr: Promise<string>;
  readonly #status: Promise<Deno.CommandStatus>;
  #ended = false;

  constructor(readonly child: Deno.ChildProcess) {
    this.#stdout = this.#collect(child.stdout);
    this.#stderr = this.#collect(child.stderr);
    this.#status = child.status.then((status) => (this.#ended = true, status));
  }

  get ended(): boolean {
    return this.#ended;
  }

  async #collect(stream: ReadableStream<Uint8Array>): Promise<string> {
    const decoder = new TextDecoder();
    let text = "";
    for await (const bytes of stream) {
      const part = decoder.decode(bytes, { stream: true });
      text += part;
      this.output += part;
    }
    return text;
  }

  /** Waits until it has written that. An answer of the process may arrive before a line that it wrote earlier. */
  async says(words: RegExp): Promise<void> {
    await eventually(`the process says ${words}`, () => words.test(this.output)).catch((error) => {
      throw new Error(`${error.message}\n${this.output}`);
    });
  }

  /** Waits for the end it comes to by itself. */
  async done(what = "the process ends"): Promise<Ran> {
    const all = Promise.all([this.#status, this.#stdout, this.#stderr]);
    const [{ code }, stdout, stderr] = await ended(what, this.child, all).catch((error) => {
      throw new Error(`${error.message}\n${this.output}`);
    });
    return { code, stdout, stderr };
  }

  /** Sends a signal and waits for the end. */
  async end(signal: Deno.Signal): Promise<Ran> {
    try {
      if (!this.#ended) this.child.kill(signal);
    } catch (error) {
      // It may have ended just now, before its status was read.
      if (!/already terminated/.test((error as Error).message)) throw error;
    }
    return await this.done(`the process ends after ${signal}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end("SIGKILL");
  }
}

/** Starts a task with an environment of its own. */
export const spawn = (task: Task, env: Env, args: readonly string[] = [], launch: Launch = {}): Process =>
  new Process(spawnUnread([...commandOf(task, launch), ...args], env, launch.root));

/** Starts Deno in a project's folder. */
export const spawnDeno = (args: readonly string[], env: Env, root = ROOT): Process =>
  new Process(spawnUnread([Deno.execPath(), ...args], env, root));

/** Starts a program whose output nobody reads. Of this process's environment it gets what finds programs and caches. */
export function spawnUnread([program, ...args]: readonly string[], env: Env, root = ROOT): Deno.ChildProcess {
  const inherited: Env = {};
  for (const name of ["PATH", "HOME", "DENO_DIR", "NODE_COMPILE_CACHE", "TMPDIR"]) {
    const value = Deno.env.get(name);
    if (value !== undefined) inherited[name] = value;
  }
  const command = new Deno.Command(program!, {
    args,
    cwd: root,
    clearEnv: true,
    env: {
      ...inherited,
      NO_COLOR: "1",
      DENO_NO_UPDATE_CHECK: "1",
      PYLOTA_INVOCATION: "pylota-webhooks",
      ...env,
    },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  });
  return command.spawn();
}

/** Runs a task to its end. */
export async function run(
  task: Task,
  env: Env,
  args: readonly string[] = [],
  launch: Launch = {},
): Promise<Ran> {
  await using process = spawn(task, env, args, launch);
  return await process.done(`${task} ${args.join(" ")} ends`);
}

/** The service, once `/ready` answers 200. `env` names `PM_PORT`. */
export async function startService(env: Env, launch: Launch = {}): Promise<Process> {
  const withKey = env.PM_ENV === "production" ? env : { PM_FIRST_KEY: FIRST_KEY, ...env };
  const process = spawn("start", withKey, [], launch);
  try {
    await eventually("the service is ready", async () => {
      assert.ok(!process.ended, `the service ended:\n${process.output}`);
      return await statusOf(`http://127.0.0.1:${env.PM_PORT}/ready`) === 200;
    });
  } catch (error) {
    await process.end("SIGKILL");
    throw new Error(`${(error as Error).message}\n${process.output}`);
  }
  return process;
}

/** The port that a service logs when it has started. */
export async function portOf(service: Process): Promise<string> {
  const started = /"event":"started".*"port":(\d+).*\n/;
  await service.says(started);
  return started.exec(service.output)![1]!;
}

/** The status of a GET, or null when nobody answers. */
export async function statusOf(url: string): Promise<number | null> {
  try {
    const response = await fetch(url);
    await response.body?.cancel();
    return response.status;
  } catch {
    return null;
  }
}

/** A folder that is gone afterwards, and the environment of a service that keeps its store there. */
export interface Place extends AsyncDisposable {
  folder: string;
  env: Env;
}

export async function makePlace(more: Env = {}): Promise<Place> {
  const folder = await Deno.makeTempDir({ prefix: "pm-e2e-" });
  return {
    folder,
    env: { PM_PORT: String(freePort()), PM_STORE: `${folder}/pm.db`, PM_LOG: "warn", ...more },
    [Symbol.asyncDispose]: () => Deno.remove(folder, { recursive: true }),
  };
}

/** A platform key, made by the `pylota-webhooks` command, which also creates the store. Most tests take `FIRST_KEY`. */
export async function platformKey(env: Env, launch: Launch = {}): Promise<string> {
  const { code, stdout, stderr } = await run("pylota-webhooks", env, [
    "keys",
    "create",
    "--level",
    "platform",
    "--json",
  ], launch);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout).secret;
}
