/**
 * The delivery client: one POST to one judged address. In: a `DialRequest`. Out: a `DialResult`, never a rejection. Keeps D3: the socket
 * goes to the address it was given.
 *
 * - A request that loses its connection fails, unless it may have crossed the close of an idle one (`dialer_connection.ts`).
 *   A delivery then ends as `STALE_CONNECTION`, because its repeat has to be logged and counted (C3).
 * - Silence on a connection that had been idle may be a NAT's doing or the receiver's. The request keeps its whole deadline, so a
 *   slow receiver gets no duplicate. It then ends as `STALE_CONNECTION`, too, and a new connection decides.
 * - The status line decides, and settles a 2xx at once. Its body is read on beside, for a second and 4 KB at most, so
 *   that the connection can be used again. The text of any other answer is for people: it is read as far before it is settled.
 *   If a body drips, breaks off or runs on, the status stands and the connection is dropped.
 * - A `ResponseReader` also reads untidy responses, and cuts off those that do not end (L1).
 */
import type { Connection, Exchange } from "./dialer_connection.ts";
import {
  BODY_READ_MS,
  failure,
  fromError,
  headersToKeep,
  MAX_DRAINING_PER_ADDRESS,
  MAX_RESPONSE_BYTES,
  type Progress,
  withProgress,
} from "../../../lib/http/dial_result.ts";
import type { AttemptCause } from "../../../lib/failures/attempt_causes.ts";
import type { Field } from "../../../lib/http/response/lenient_head.ts";
import { requestHead, spelledHeaders } from "../../../lib/http/request_head.ts";
import { ResponseReader, type ResponseSink } from "../../../lib/http/response/response_reader.ts";
import { tlsFails } from "./dialer_connect.ts";
import { type Deadlined, Deadlines } from "../../../lib/runtime/deadlines.ts";
import { Shares } from "../../../lib/runtime/fair/shares.ts";
import { CONNECT_BACKLOG, STALE_CONNECTION } from "../../../lib/http/outcome.ts";
import { type AddressPool, TRUSTED_IDLE_MS } from "./address_pool.ts";
import { partsOf, type PoolOptions, Pools } from "./pools.ts";
import type { AnswerBody, Dialer, DialRequest, DialResult, Steps } from "../../../lib/runtime/ports.ts";

/** The real `Dialer`. `close()` ends what is in flight as `shutdown`, which is charged to nobody (D4). */
export function makeDialer(options: PoolOptions): Dialer {
  const pools = new Pools(options);
  const deadlines = new Deadlines(options.timers, options.clock);
  const drains = new Shares(MAX_DRAINING_PER_ADDRESS);
  let closed = false;
  return {
    dial(request) {
      if (closed) return Promise.resolve(failure("connect", "shutdown"));
      if (request.timeoutMs <= 0) return Promise.resolve(failure("timeout", "deadline"));
      const now = options.clock();
      const pool = pools.get(request.url, request.address, now, request.tls, request.direct);
      if (!pool) return Promise.resolve(failure("ssrf_blocked", "ssrf_blocked"));
      const head = requestHead(
        request.host === undefined ? partsOf(request.url) : { ...partsOf(request.url), host: request.host },
        spelledHeaders(request),
        request.body.length,
        request.method,
      );
      if (head === null) return Promise.resolve(failure("connect", "UND_ERR_INVALID_ARG"));
      const connection = pool.take(
        request.reuse === "never" ? 0 : request.needsLiveConnection ? TRUSTED_IDLE_MS : Infinity,
      );
      if (connection === null || request.isHedge && !pool.budget.markExtra(connection)) {
        if (connection !== null) pool.release(connection, 0);
        return Promise.resolve(failure("connect", CONNECT_BACKLOG));
      }
      return new Promise((settle) => {
        const attempt = new Attempt(settle, deadlines, now, request, head, { pool, connection }, drains);
        deadlines.add(attempt);
        connection.send(attempt);
      });
    },
    asksBeforeWriting: true,
    tlsFails: (url, address) => tlsFails(url, address, options),
    async close() {
      closed = true;
      for (const open of deadlines.open) (open as Attempt).end(failure("connect", "shutdown"));
      deadlines.close();
      await pools.destroy();
    },
  };
}

/** One request, from its connection to its result. */
class Attempt implements Deadlined, Exchange, ResponseSink {
  readonly pool: AddressPool;
  readonly connection: Connection;
  readonly #settle: (result: DialResult) => void;
  /** Set while the body of a settled 2xx is on its way. */
  #drained: ((body: Uint8Array) => void) | null = null;
  #over = false;
  /** Null until the request is written. */
  #reader: ResponseReader | null = null;
  /** Whether a body that does not come with its head gets only `BODY_READ_MS`. */
  #mayCutBody = false;
  #status = 0;
  #retryAfter: string | null = null;
  #headers: Record<string, string> | null = null;
  /** When the answer began, on the deadlines' clock. Only known when it is told. */
  #answeredAt = NaN;
  #body: Uint8Array = NOTHING;
  #size = 0;
  #maxSize = MAX_RESPONSE_BYTES;
  deadline: number;

  constructor(
    settle: (result: DialResult) => void,
    readonly deadlines: Deadlines,
    readonly began: number,
    readonly request: DialRequest,
    readonly head: string,
    { pool, connection }: { pool: AddressPool; connection: Connection },
    /** Places for answers that are read on after they were settled, by address. */
    readonly drains: Shares,
  ) {
    this.#settle = settle;
    this.deadline = began + request.timeoutMs;
    this.pool = pool;
    this.connection = connection;
  }

  get url(): string {
    return this.request.url.href;
  }

  get body(): Uint8Array {
    return this.request.body;
  }

  begin(): ResponseReader | null {
    if (this.request.mayWrite?.() === false) this.end(failure("connect", "not_needed"));
    return this.#over ? null : this.#reader = new ResponseReader(this, this.request.maxBodyBytes);
  }

  takeHead(status: number, decode: () => readonly Field[]): void {
    this.#status = status;
    if (status >= 300 || this.request.inspect === true) {
      const fields = decode();
      this.#answeredAt = this.deadlines.clock();
      this.#headers = headersToKeep(fields);
      if (status === 429 || status === 503) this.#retryAfter = header(fields, "retry-after");
    }
    const { maxBodyBytes } = this.request;
    if (maxBodyBytes === undefined || status >= 300) this.#mayCutBody = true;
    else this.#maxSize = maxBodyBytes;
  }

  /** The rest of the answer is still on its way. Mostly there is none. */
  waits(): void {
    if (!this.#mayCutBody) return;
    this.#mayCutBody = false;
    this.deadline = Math.min(this.deadline, this.deadlines.clock() + BODY_READ_MS);
    this.deadlines.add(this);
    if (this.#status >= 300 || this.request.keepsSuccess) return;
    if (!this.drains.has(this.pool.address) || !this.pool.budget.markExtra(this.connection)) {
      return this.end();
    }
    this.drains.take(this.pool.address, 1);
    this.#settled(new Promise((drained) => this.#drained = drained));
  }

  takeBody(chunk: Uint8Array): void {
    if (this.#over) return;
    const room = this.#maxSize - this.#size;
    this.#keep(chunk.subarray(0, room));
    if (chunk.length > room) this.end();
  }

  complete(keepAliveMs: number): void {
    this.end(null, keepAliveMs);
  }

  stop(fault: AttemptCause): void {
    this.end(failure("connect", fault, fault));
  }

  fail(error: unknown): void {
    this.#reader?.finish();
    this.end(fromError(error));
  }

  mayRepeat(): boolean {
    if (this.request.reuse !== undefined) this.end(failure("connect", STALE_CONNECTION, STALE_CONNECTION));
    return !this.#over;
  }

  expire(): void {
    const idleMs = this.connection.idleMsBeforeSilence;
    if (idleMs > TRUSTED_IDLE_MS) {
      this.pool.noteLoss(idleMs);
      this.end(failure("timeout", STALE_CONNECTION, STALE_CONNECTION));
    } else this.end(failure("timeout", this.#progress() === "idle" ? CONNECT_BACKLOG : "deadline"));
  }

  /**
   * Ends once. Without `keepAliveMs` the connection goes with it, also one not yet made.
   * @param failed the result if there was no status. One that there was stands.
   */
  end(failed: DialResult | null = null, keepAliveMs = 0): void {
    if (this.#over) return;
    this.#over = true;
    this.deadlines.delete(this);
    this.pool.state = this.#status > 0 ? "responding" : "failing";
    this.pool.release(this.connection, keepAliveMs);
    const body = this.#size === this.#body.length ? this.#body : this.#body.subarray(0, this.#size);
    if (this.#drained !== null) {
      this.drains.take(this.pool.address, -1);
      this.#drained(body);
    } else if (this.#status > 0) this.#settled(body);
    else this.#settle({ ...withProgress(failed!, this.#progress(), this.request), steps: this.#steps() });
  }

  #progress(): Progress {
    if (this.#reader !== null) return "sent";
    const { begun, tcp, ready } = this.connection.opened;
    if (Number.isNaN(begun) || !Number.isNaN(ready)) return "idle";
    return Number.isNaN(tcp) ? "connecting" : "handshake";
  }

  #settled(body: AnswerBody): void {
    const answer = { kind: "response" as const, status: this.#status, retryAfter: this.#retryAfter, body };
    this.#settle(
      this.#headers === null ? answer : { ...answer, headers: this.#headers, steps: this.#steps() },
    );
  }

  #steps(): Steps {
    const { begun, tcp, ready } = this.connection.opened;
    return {
      connect_ms: between(begun, tcp),
      tls_ms: this.pool.url.protocol === "https:" ? between(tcp, ready) : null,
      first_byte_ms: between(Number.isNaN(ready) ? this.began : ready, this.#answeredAt),
    };
  }

  /** Copies: a view would keep all that was read with it in memory. */
  #keep(chunk: Uint8Array): void {
    const size = this.#size + chunk.length;
    if (size > this.#body.length) {
      const body = new Uint8Array(this.#size === 0 ? size : this.#maxSize);
      body.set(this.#body);
      this.#body = body;
    }
    this.#body.set(chunk, this.#size);
    this.#size = size;
  }
}

const NOTHING = new Uint8Array(0);

const between = (from: number, to: number): number | null =>
  Number.isNaN(to - from) ? null : Math.max(0, Math.round(to - from));

/** The first header of that name. */
const header = (fields: readonly Field[], wanted: string): string | null =>
  fields.find(([name]) => name === wanted)?.[1] ?? null;
