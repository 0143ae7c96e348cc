/**
 * The service and its tools as real processes. They are started with the command of their task in deno.json,
 * so that its permissions are tested, too. Every process is ended by its id, and none outlives its test.
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import config from "../../../deno.json" with { type: "json" };
import { ended, eventually, type Ran } from "../../support/within.ts";
import { freePort } from "../../support/free_port.ts";
import { mintKey } from "../../../lib/api_key_text.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

/**
 * A platform key of every service that `startService` starts outside production, as its `PM_FIRST_KEY`. It saves the
 * process of `platformKey`.
 */
export const FIRST_KEY: string = mintKey("test", realRandom).text;

export type Env = Record<string, string>;

/** The arguments that a task starts Deno with, quotes resolved. */
export function wordsOf(task: keyof typeof config.tasks, root = ROOT): string[] {
  const { tasks }: typeof config = root === ROOT
    ? config
    : JSON.parse(Deno.readTextFileSync(`${root}deno.json`));
  const words = [...tasks[task].matchAll(/'([^']*)'|(\S+)/g)].map((word) => word[1] ?? word[2]!);
  assert.equal(words[0], "deno", `the task ${task} starts deno`);
  return words.slice(1);
}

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
    if (!this.#ended) this.child.kill(signal);
    return await this.done(`the process ends after ${signal}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end("SIGKILL");
  }
}

/**
 * Starts a task with an environment of its own.
 * @param root the project's folder, when it is another one than this
 */
export const spawn = (
  task: keyof typeof config.tasks,
  env: Env,
  args: readonly string[] = [],
  root = ROOT,
): Process => spawnDeno([...wordsOf(task, root), ...args], env, root);

/** Starts Deno in a project's folder. */
export const spawnDeno = (args: readonly string[], env: Env, root = ROOT): Process =>
  new Process(spawnUnread(args, env, root));

/** The same, and nobody reads what it writes. Of this process's environment it gets what finds programs and caches. */
export function spawnUnread(args: readonly string[], env: Env, root = ROOT): Deno.ChildProcess {
  const inherited: Env = {};
  for (const name of ["PATH", "HOME", "DENO_DIR", "TMPDIR"]) {
    const value = Deno.env.get(name);
    if (value !== undefined) inherited[name] = value;
  }
  const command = new Deno.Command(Deno.execPath(), {
    args: [...args],
    cwd: root,
    clearEnv: true,
    env: { ...inherited, NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1", ...env },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  });
  return command.spawn();
}

/** Runs a task to its end. */
export async function run(
  task: keyof typeof config.tasks,
  env: Env,
  args: readonly string[] = [],
): Promise<Ran> {
  await using process = spawn(task, env, args);
  return await process.done(`${task} ${args.join(" ")} ends`);
}

/** The service, once `/ready` answers 200. `env` names `PM_PORT`. */
export async function startService(env: Env, root = ROOT): Promise<Process> {
  const withKey = env.PM_ENV === "production" ? env : { PM_FIRST_KEY: FIRST_KEY, ...env };
  const process = spawn("start", withKey, [], root);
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

/** A platform key, made by the `pmail` command, which also creates the store. Most tests take `FIRST_KEY`. */
export async function platformKey(env: Env): Promise<string> {
  const { code, stdout, stderr } = await run("pmail", env, [
    "keys",
    "create",
    "--level",
    "platform",
    "--json",
  ]);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout).secret;
}
