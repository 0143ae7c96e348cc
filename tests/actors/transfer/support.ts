/** Real services on store files in this process, the command beside them, and a proxy between them for faults. */
import { asService } from "../../support/command_line.ts";
import { type Command, Line, Refused } from "../../../cli/command.ts";
import { readLine } from "../../../cli/read_line.ts";
import { storeCommands } from "../../../cli/commands/store.ts";
import { mintKey } from "../../../lib/api_key_text.ts";
import { ApiError } from "../../../lib/errors.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { parseSettings } from "../../../lib/settings/config.ts";
import { keyBytes } from "../../../lib/store/commit/measure.ts";
import { MAX_PAGE_KEY_BYTES } from "../../../lib/store/transfer/limits.ts";
import { denoHost } from "../../../runtimes/deno/host.ts";
import { createService, type Service } from "../../../service/create_service.ts";
import { type Call, type Json, makeApi } from "../../e2e/process/support/api.ts";
import type { Env } from "../../e2e/process/support/process.ts";
import { freePort } from "../../support/free_port.ts";
import { noNames } from "../../support/no_names.ts";
import { within } from "../../support/within.ts";
import { newSecrets } from "./rows.ts";
import { sized } from "../../support/sizes.ts";

/** At the quick size, long keys fill a page with few rows. */
export const filledKey = (
  part: number,
  n: number,
): Deno.KvKey => ["app", part, n, ...sized(["k".repeat(1_000)], [])];
export const FILLED_ROWS: number = sized(200, 2_800);
export const ROWS_PER_PAGE: number = sized(Math.floor(MAX_PAGE_KEY_BYTES / keyBytes(filledKey(0, 0))), 900);

export interface Running {
  service: Service;
  file: string;
  port: number;
  /** As the command takes it. */
  url: string;
  /** With its own first key. */
  api: Call;
  /** With the transfer key. */
  transfer: Call;
  stop(): Promise<void>;
  /** Stops it, and builds it anew on the same store and port. */
  restart(): Promise<void>;
}

export interface Outcome {
  result?: Json;
  /** Message and fix. */
  error?: string;
  notices: string[];
}

export class World implements AsyncDisposable {
  readonly env: Env = newSecrets();
  readonly folder = Deno.makeTempDirSync({ prefix: "pm-transfer-" });
  readonly #ends: (() => Promise<void>)[] = [];

  path(name: string): string {
    return `${this.folder}/${name}.db`;
  }

  /** A second service of the same name is another instance on that store. */
  async start(name: string, more: Env = {}): Promise<Running> {
    const host = { ...denoHost(), resolver: noNames, threads: null }, port = freePort();
    const key = mintKey("test", realRandom).text, file = this.path(name);
    const env = {
      ...this.env,
      PM_STORE: file,
      PM_PORT: `${port}`,
      PM_FIRST_KEY: key,
      PM_LOG: "off",
      ...more,
    };
    const create = () => within("the service starts", createService(host, parseSettings(env, host)));
    const stop = () => within("the service stops", running.service.stop());
    const running: Running = {
      service: await create(),
      file,
      port,
      url: `api+http://127.0.0.1:${port}`,
      api: makeApi(port, key),
      transfer: makeApi(port, this.env.PM_TRANSFER_KEY!),
      stop,
      async restart() {
        await stop();
        running.service = await create();
      },
    };
    this.#ends.push(stop);
    return running;
  }

  /** Runs `pylota-webhooks store …`. */
  store(
    action: "copy" | "freeze" | "promote" | "thaw",
    args: string[],
    env: Env = this.env,
  ): Promise<Outcome> {
    const command = storeCommands.find(({ name }) => name === `store ${action}`)!;
    return this.run(command, args, env);
  }

  /** Runs a command in this process. */
  async run(command: Command, args: string[], env: Env): Promise<Outcome> {
    const read = readLine(command, args), outcome: Outcome = { notices: [] };
    const line = new Line(read.values, read.args, { ...denoHost(), env: () => env });
    line.answer = (value) => void (outcome.result = value);
    line.notice = (text) => void outcome.notices.push(text);
    try {
      await within(`${command.name} ends`, Promise.resolve(command.run(line)));
    } catch (error) {
      const fix = error instanceof Refused || error instanceof ApiError ? ` ${error.fix}` : "";
      outcome.error = (error as Error).message + fix;
    }
    return outcome;
  }

  copy(from: string, to: string, ...more: string[]): Promise<Outcome> {
    return this.store("copy", ["--from", from, "--to", to, ...more]);
  }

  /**
   * @param meddle gets each request's path below `/v1/store` and body. `forward` sends a body on.
   * @returns the proxy's URL, as the command takes it
   */
  proxy(
    { port }: Pick<Running, "port">,
    meddle: (path: string, body: string, forward: (body: string) => Promise<Response>) => Promise<Response>,
  ): string {
    const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
      const { pathname } = new URL(request.url), { method } = request;
      const headers = {
        authorization: request.headers.get("authorization")!,
        "content-type": "application/json",
      };
      const forward = async (body: string): Promise<Response> => {
        const response = await fetch(`http://127.0.0.1:${port}${pathname}`, {
          method,
          headers,
          body: body || null,
        });
        return new Response(await response.text(), { status: response.status });
      };
      return await meddle(pathname.replace("/v1/store", ""), await request.text(), forward)
        .then(asService, () => new Response(null, { status: 502 }));
    });
    this.#ends.push(() => within("the proxy ends", server.shutdown()));
    return `api+http://127.0.0.1:${server.addr.port}`;
  }

  /** A stopped service's store with rows of an application, which take four pages. */
  async filledFile(name: string, version = 10): Promise<string> {
    using kv = await Deno.openKv(this.path(name));
    await kv.set(["schema"], { version, job_shards: 3 });
    for (let part = 0; part < 4; part++) {
      const operation = kv.atomic();
      for (let n = 0; n < FILLED_ROWS / 4; n++) operation.set(filledKey(part, n), { text: `row ${n}` });
      await operation.commit();
    }
    return this.path(name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const end of this.#ends.reverse()) await end();
    await Deno.remove(this.folder, { recursive: true });
  }
}

/** Makes the command give up at once, as if it had been killed. */
export const interruption = (): Response =>
  Response.json({ error: { code: "invalid_state", message: "Interrupted.", fix: "" } }, { status: 409 });

/** The line with which the command names a service that it changes. */
export const named = (url: string): string => `Service: ${url.replace("api+", "")} (environment: local)`;

/** The notice about a source of version 10, such as a `filledFile`. */
export const ignoredHold = (file: string): string =>
  `${file} is held, but the earlier release that wrote it ignores that. Do not start it there.`;
