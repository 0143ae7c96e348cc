/**
 * Deno Deploy on this machine, as far as an application sees it: HTTP and cron over the platform's sockets,
 * its store by the platform's variables. No instance runs until a request or a run of the cron needs one. It
 * is ended 5 s after its last answer, by SIGINT and 5 s later by SIGKILL.
 *
 * Read off Deno's source (`ext/http`, `ext/cron`, `ext/kv`) and the platform's documentation.
 */
import type { Env } from "../../e2e/process/support/process.ts";
import type { KvConnect } from "../kv_connect/server.ts";
import { within } from "../within.ts";
import { Instance, STOP_MS } from "./instance.ts";

/** The shortest time that Deno Deploy leaves an instance after its last answer. */
export const IDLE_MS = 5_000;

export interface PlatformOptions {
  store: KvConnect;
  /** The application's settings. */
  env: Env;
  /** How long an instance has after its last answer, 5 s unless told. */
  idleMs?: number;
  /** From SIGINT to SIGKILL. */
  stopMs?: number;
}

export class Platform implements AsyncDisposable {
  /** All that were started, the latest last. */
  readonly instances: Instance[] = [];
  /** Of the instances that start from now on. */
  idleMs: number;
  readonly stopMs: number;
  /** The one that takes requests. */
  #current: Instance | null = null;
  readonly #folder = Deno.makeTempDirSync({ prefix: "pm-platform-" });
  readonly #front = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    try {
      return await this.#instance().request(request);
    } catch (error) {
      return new Response(`The instance gave no response: ${error}`, { status: 502 });
    }
  });

  constructor(readonly options: PlatformOptions) {
    this.idleMs = options.idleMs ?? IDLE_MS;
    this.stopMs = options.stopMs ?? STOP_MS;
  }

  /** Where the application answers on 127.0.0.1. */
  get port(): number {
    return this.#front.addr.port;
  }

  /** An instance takes requests, or would. */
  get awake(): boolean {
    return this.#current !== null;
  }

  /** What all instances wrote. */
  get output(): string {
    return this.instances.map(({ process }) => process.output).join("");
  }

  /** Runs the cron, as the platform does every minute. Whether that went well. */
  cron(): Promise<boolean> {
    return this.#instance().cron();
  }

  /** The instance ends without a warning. */
  async kill(): Promise<void> {
    await this.#current?.process.end("SIGKILL");
  }

  async stop(): Promise<void> {
    await Promise.all(this.instances.map(({ process }) => process.end("SIGKILL")));
    await within("the platform ends", this.#front.shutdown());
    await Deno.remove(this.#folder, { recursive: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #instance(): Instance {
    if (this.#current !== null) return this.#current;
    const { store, env } = this.options;
    const { PM_STORE, ...token } = store.env;
    const instance: Instance = new Instance(
      `${this.#folder}/${this.instances.length}`,
      { DENO_KV_DEFAULT_PATH: PM_STORE!, ...token, ...env },
      this.idleMs,
      this.stopMs,
      () => this.#current === instance && (this.#current = null),
    );
    this.instances.push(instance);
    return this.#current = instance;
  }
}
