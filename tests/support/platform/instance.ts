/** One instance of the application, as the platform starts, uses and ends it. */
import assert from "node:assert/strict";
import { type Env, type Process, spawnDeno } from "../../e2e/process/support/process.ts";
import { eventually } from "../within.ts";
import { CronSocket } from "./cron_socket.ts";

/** What the platform gives an instance that is told to end. */
export const STOP_MS = 5_000;

export class Instance {
  /** Requests and cron runs that are not over. */
  #busy = 0;
  #idle: ReturnType<typeof setTimeout> | undefined;
  readonly #cron: CronSocket;
  readonly #client: Deno.HttpClient;
  readonly #started: Promise<unknown>;
  readonly process: Process;

  /**
   * @param place where its sockets lie; free names begin with it
   * @param idleMs how long after its last answer it is ended
   * @param leave it takes no more work from now on
   */
  constructor(
    place: string,
    env: Env,
    readonly idleMs: number,
    readonly stopMs: number,
    readonly leave: () => void,
  ) {
    const http = `${place}.http`;
    this.#cron = new CronSocket(`${place}.cron`);
    this.#client = Deno.createHttpClient({ proxy: { transport: "unix", path: http } });
    this.process = spawnDeno(["run", "--allow-all", "main.ts"], {
      DENO_DEPLOY: "true",
      DENO_DEPLOYMENT_ID: "of-the-tests",
      DENO_SERVE_ADDRESS: `unix:${http}`,
      DENO_UNSTABLE_CRON_SOCK: `unix:${place}.cron`,
      ...env,
    });
    void this.process.child.status.then(() => {
      clearTimeout(this.#idle);
      this.leave();
      this.#cron.close();
      this.#client.close();
    });
    this.#started = eventually("the instance listens", async () => {
      assert.ok(!this.process.ended, `the instance ended:\n${this.process.output}`);
      return await Deno.connect({ transport: "unix", path: http }).then(
        (conn) => (conn.close(), true),
        () => false,
      );
    });
  }

  request(request: Request): Promise<Response> {
    return this.#work(async () => {
      const { url, method, headers } = request;
      const body = request.body === null ? null : await request.bytes();
      const response = await fetch(url, { method, headers, body, redirect: "manual", client: this.#client });
      const passedOn = new Response(await response.bytes(), response);
      for (const name of ["content-encoding", "content-length"]) passedOn.headers.delete(name); // fetch has decoded it
      return passedOn;
    });
  }

  /** Runs the cron. Whether that went well. */
  cron(): Promise<boolean> {
    return this.#work(() => this.#cron.run());
  }

  /** Ends it as the platform does: SIGINT, and SIGKILL `stopMs` later. */
  async stop(): Promise<void> {
    this.leave();
    const late = setTimeout(() => void this.process.end("SIGKILL"), this.stopMs);
    await this.process.end("SIGINT").finally(() => clearTimeout(late));
  }

  async #work<T>(work: () => Promise<T>): Promise<T> {
    this.#busy++;
    clearTimeout(this.#idle);
    try {
      await this.#started;
      return await work();
    } finally {
      if (--this.#busy === 0 && !this.process.ended) {
        this.#idle = setTimeout(() => void this.stop(), this.idleMs);
      }
    }
  }
}
