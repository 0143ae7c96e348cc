/**
 * A store that is reached by its URL, as on Deno Deploy or with `denokv`: the real protocol on 127.0.0.1, with
 * latency, faults and a count of what it is asked for.
 *
 * Deno reads `DENO_KV_ACCESS_TOKEN` when it opens a URL. It is set for this process here. Another process gets
 * it with `env`.
 */
import { Buffer } from "node:buffer";
import { Rng } from "../../sim/rng.ts";
import { pause, within } from "../within.ts";
import { type Engine, Refused } from "./engine.ts";
import { type Conditions, FAIR, type Fault, strike } from "./faults.ts";
import { type Call, family, Ledger } from "./ledger.ts";
import { MemoryEngine } from "./memory_engine.ts";
import { DELETE, parseRead, parseWrite, sizesOfRead, wasWritten } from "./messages.ts";
import { officialEngine } from "./official_engine.ts";

/** The same for every server, for test files share the environment of their process. */
const TOKEN = "token-of-the-tests";
const DAY_MS = 86_400_000;

export interface KvConnectOptions {
  /** `memory` unless told. `official` is the engine of `denokv`. */
  engine?: "memory" | "official";
  /** Where the official engine keeps its rows; in memory unless told. */
  file?: string;
  port?: number;
  /** The token that is valid now. */
  token?(): string;
  /** Answers before the store does; null passes the request on. */
  before?(request: Request): Promise<Response | null>;
}

export class KvConnect implements AsyncDisposable {
  readonly conditions: Conditions = { ...FAIR };
  /** Since the start or the last `reset()`. */
  ledger = new Ledger();
  /** The store acts on a call once this resolves. */
  gate: ((call: Call) => Promise<void>) | null = null;
  readonly url: string;
  /** For a process that opens the store. */
  readonly env: Record<string, string>;
  readonly #server: Deno.HttpServer<Deno.NetAddr>;
  readonly #token: () => string;
  readonly #stopped = Promise.withResolvers<void>();
  /** Chooses which calls a fault hits. */
  readonly #rng = new Rng(1);

  constructor(readonly engine: Engine, { port = 0, before, token = () => TOKEN }: KvConnectOptions) {
    this.#token = token;
    this.#server = Deno.serve(
      { hostname: "127.0.0.1", port, onListen() {} },
      async (request) => await before?.(request) ?? await this.#answer(request),
    );
    this.url = `http://127.0.0.1:${this.#server.addr.port}`;
    this.env = { PM_STORE: this.url, DENO_KV_ACCESS_TOKEN: token() };
  }

  /** Starts the counts and the trace anew, and answers with the old ones. */
  reset(): Ledger {
    const { ledger } = this;
    this.ledger = new Ledger();
    return ledger;
  }

  async stop(): Promise<void> {
    this.#stopped.resolve();
    await within("the store ends", this.#server.shutdown());
    this.engine.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #answer(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url);
    if (this.conditions.down) {
      this.ledger.calls.faults++;
      return new Response("The store is away.", { status: 503 });
    }
    if (request.headers.get("authorization") !== `Bearer ${this.#token()}`) {
      return new Response("Invalid access token.", { status: 401 });
    }
    if (pathname === "/") return this.#metadata();
    const call = { "/v2/snapshot_read": "read", "/v2/atomic_write": "write" }[pathname];
    if (call !== "read" && call !== "write") return new Response("Not found.", { status: 404 });
    const body = await request.arrayBuffer().catch(() => null);
    if (body === null) return new Response("The caller is gone.", { status: 400 });
    return await this.#call(call, Buffer.from(body));
  }

  /** What a client asks for first: where the database is, and how to speak to it. */
  #metadata(): Response {
    return Response.json({
      version: 3,
      databaseId: "00000000-0000-0000-0000-000000000000",
      token: this.#token(),
      expiresAt: new Date(Date.now() + DAY_MS).toISOString(),
      endpoints: [{ url: "/v2", consistency: "strong" }],
    });
  }

  async #call(call: "read" | "write", body: Buffer): Promise<Response> {
    const { ledger } = this, traced: Call = { from: performance.now(), to: Infinity, call, keys: [] };
    ledger.calls[call]++;
    ledger.trace.push(traced);
    await this.#pass();
    const answer = await this.#fault(traced, "before", ledger) ??
      await this.#act(traced, body, ledger);
    await this.#pass();
    const lost = await this.#fault(traced, "after", ledger);
    traced.to = performance.now();
    return lost ?? answer;
  }

  async #act(traced: Call, body: Buffer, ledger: Ledger): Promise<Response> {
    try {
      if (traced.call === "read") {
        const ranges = parseRead(body);
        traced.keys = ranges.map(({ start, limit }) =>
          `read ${family(start)}${limit > 1 ? ` ${limit}` : ""}`
        );
        await this.gate?.(traced);
        const answer = await this.engine.read(ranges, body);
        ledger.read(ranges, sizesOfRead(answer));
        return new Response(answer);
      }
      const write = parseWrite(body);
      traced.keys = [
        ...write.checks.map(({ key }) => `check ${family(key)}`),
        ...write.mutations.map(({ key, type }) => `${type === DELETE ? "delete" : "set"} ${family(key)}`),
      ];
      await this.gate?.(traced);
      const answer = await this.engine.write(write, body);
      if (wasWritten(answer)) ledger.written(write);
      else {
        ledger.calls.conflicts++;
        traced.failed = "check";
      }
      return new Response(answer);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      ledger.calls.refused++;
      traced.failed = "refused";
      return new Response(error.message, { status: 400 });
    }
  }

  /** Half the latency. */
  async #pass(): Promise<void> {
    const { latencyMs } = this.conditions;
    if (latencyMs > 0) await pause(latencyMs / 2);
  }

  async #fault(traced: Call, when: Fault["when"], ledger: Ledger): Promise<Response | null> {
    const instead = strike(this.conditions, traced.call, when, this.#rng);
    if (instead === null) return null;
    ledger.calls.faults++;
    traced.failed = "fault";
    if (instead !== "never") return new Response("A fault of the test.", { status: instead });
    await this.#stopped.promise;
    // No 5xx: the client would call a store that is gone for ever.
    return new Response("The store has ended.", { status: 400 });
  }
}

export function startKvConnect(options: KvConnectOptions = {}): KvConnect {
  Deno.env.set("DENO_KV_ACCESS_TOKEN", TOKEN);
  const engine = options.engine === "official" ? officialEngine(options.file ?? null) : new MemoryEngine();
  return new KvConnect(engine, options);
}
