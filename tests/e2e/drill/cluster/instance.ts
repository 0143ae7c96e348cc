/** One instance of the service, over all the processes that it has during a drill. */
import type { Runtime } from "../../../support/runtime.ts";
import { eventually, pause } from "../../../support/within.ts";
import { type Env, type Process, spawn, statusOf } from "../../process/support/process.ts";
import type { Link } from "./link.ts";

/** A starved process on a busy machine takes a minute to start. */
const START_DEADLINE_MS = 240_000;
const READY_POLL_MS = 200;
/** The one exit that docs/reference/guarantees.md allows, on Deno. A supervisor restarts the process. */
const PAUSED_AT_DEADLINE = "the process was paused at a deadline";

export class Instance implements AsyncDisposable {
  /** Exits that the drill did not cause and the guarantees do not allow. */
  readonly crashes: string[] = [];
  readonly #processes: Process[] = [];
  /** Null while the drill wants the instance to be down. */
  #current: Process | null = null;

  constructor(
    readonly name: string,
    readonly runtime: Runtime,
    readonly env: Env,
    readonly links: { store: Link; outbox: Link },
  ) {}

  get url(): string {
    return `http://127.0.0.1:${this.env.PM_PORT}`;
  }

  get log(): string {
    return this.#processes.map(({ output }) => output).join("");
  }

  /** Resolves when the instance is ready. */
  async start(): Promise<void> {
    this.#spawn();
    const isReady = async () => {
      if (this.crashes.length > 0) throw new Error(`Cannot start instance ${this.name}: it has exited.`);
      return await statusOf(`${this.url}/ready`) === 200;
    };
    await eventually(
      `instance ${this.name} is ready`,
      isReady,
      START_DEADLINE_MS,
      () => pause(READY_POLL_MS),
    );
  }

  async stop(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    const process = this.#current;
    this.#current = null;
    await process?.end(signal);
  }

  /** Also reaches a process that is starting or stopping. */
  signal(signal: "SIGSTOP" | "SIGCONT"): void {
    const process = this.#processes.at(-1);
    try {
      if (process?.ended === false) process.child.kill(signal);
    } catch (error) {
      if (!/already terminated/.test((error as Error).message)) throw error;
    }
  }

  #spawn(): void {
    const process = this.#current = spawn("start", this.env, [], { runtime: this.runtime });
    this.#processes.push(process);
    void process.child.status.then(() => process.done()).then(({ code }) => {
      if (this.#current !== process) return;
      if (this.runtime === "deno" && process.output.includes(PAUSED_AT_DEADLINE)) this.#spawn();
      else this.crashes.push(`Instance ${this.name} exited with ${code}: ${process.output.slice(-500)}`);
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop("SIGKILL");
  }
}
