/**
 * A copy of the project, in which tests run with one file changed. Each copy runs one test command at a time.
 * Ctrl-C ends what runs, and removes the copies.
 */
import { cp } from "node:fs/promises";
import { envWithoutSettings } from "./test/environment.ts";
import { isLocalState } from "./test/project_files.ts";

/** What is not copied. The history is linked: some tests run earlier releases. */
const LEFT_OUT = new Set([".git", "node_modules"]);

export interface Change {
  file: string;
  text: string;
}

export interface Ended {
  result: "passed" | "failed" | "timed out";
  output: string;
}

const POLL_MS = 50;

export interface Watchdog {
  /** Polled every `POLL_MS` while the tests run. True ends them as timed out. */
  hangs(pid: number): boolean;
}

export class Copy {
  static readonly #all = new Set<Copy>();
  /** The process group of the tests that run. */
  #running: number | null = null;

  private constructor(readonly root: string) {}

  static async of(tree: string): Promise<Copy> {
    const made = new Copy(await Deno.makeTempDir({ prefix: "copy-" }));
    if (this.#all.size === 0) Deno.addSignalListener("SIGINT", this.#interrupted);
    this.#all.add(made);
    for await (const { name } of Deno.readDir(tree)) {
      if (LEFT_OUT.has(name) || isLocalState(name)) continue;
      await cp(`${tree}/${name}`, `${made.root}/${name}`, { recursive: true, dereference: true });
    }
    await Deno.symlink(`${tree}/.git`, `${made.root}/.git`);
    return made;
  }

  /** Runs `deno test` with these arguments. With null nothing is changed. */
  async test(
    args: readonly string[],
    change: Change | null,
    limitMs: number,
    watchdog?: Watchdog,
  ): Promise<Ended> {
    const path = `${this.root}/${change?.file}`;
    const original = change && await Deno.readTextFile(path);
    if (change) await Deno.writeTextFile(path, change.text);
    const tests = new Deno.Command(Deno.execPath(), {
      args: ["test", "--allow-all", "--no-check", "--quiet", ...args],
      cwd: this.root,
      clearEnv: true,
      env: { ...envWithoutSettings(), FUZZ_SEED: "1", NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1" },
      stdout: "piped",
      stderr: "piped",
      detached: true, // a group of its own, with the processes that tests start
    }).spawn();
    this.#running = tests.pid;
    let late = false;
    const deadline = performance.now() + limitMs;
    const timer = setInterval(() => {
      if (performance.now() < deadline && !watchdog?.hangs(tests.pid)) return;
      late = true;
      this.#kill();
    }, POLL_MS);
    try {
      const texts = Promise.all([tests.stdout, tests.stderr].map((pipe) => new Response(pipe).text()));
      const { success } = await tests.status;
      this.#kill(); // a test that failed may leave processes
      return { result: late ? "timed out" : success ? "passed" : "failed", output: (await texts).join("") };
    } finally {
      clearInterval(timer);
      if (change) await Deno.writeTextFile(path, original!);
    }
  }

  async remove(): Promise<void> {
    Copy.#all.delete(this);
    if (Copy.#all.size === 0) Deno.removeSignalListener("SIGINT", Copy.#interrupted);
    await Deno.remove(this.root, { recursive: true });
  }

  #kill(): void {
    const group = this.#running;
    this.#running = null;
    try {
      if (group !== null) Deno.kill(-group, "SIGKILL");
    } catch (error) {
      if (!(error instanceof Deno.errors.NotFound)) throw error;
    }
  }

  static readonly #interrupted = () => {
    for (const one of Copy.#all) {
      one.#kill();
      Deno.removeSync(one.root, { recursive: true });
    }
    Deno.exit(130);
  };
}
