/**
 * The ports: clock, timers, randomness, ids, DNS and dialling, with the real ones that web standards give.
 * Only this file, the hosts in `runtimes/` and tests touch the clock, randomness, timers or the network.
 */
import type { AttemptCause } from "../failures/attempt_causes.ts";
import type { AttemptError } from "../failures/attempt_errors.ts";
import { type Ids, makeIds } from "../ids.ts";
import type { CpuGuard } from "./cpu_guard.ts";

export type TimerId = ReturnType<typeof setTimeout>;

export interface Timers {
  after(ms: number, run: () => void): TimerId;
  cancel(id: TimerId): void;
}

export interface Random {
  bytes(length: number): Uint8Array<ArrayBuffer>;
  /** Uniform in [0, 1). */
  unit(): number;
}

/** Answers of one look-up. Both empty: the name does not exist, or has no such records. */
export interface Addresses {
  a: string[];
  aaaa: string[];
  /** Present when one family was not waited for: all addresses, once its query has ended. Never rejects. */
  complete?: Promise<Addresses>;
}

export interface Resolver {
  /**
   * Rejects with a `DnsFailure` when the name's own servers fail, or our resolver does. A name that does not exist, or
   * has no address, is two empty lists.
   */
  resolve(host: string): Promise<Addresses>;
  /** The same with the machine's search domains. It is only for names that the operator listed. */
  search?(host: string): Promise<Addresses>;
  /** Connecting to the name's addresses has failed, so a cached answer may be out of date. */
  forget?(host: string): void;
  /** Why the machine's configuration names no server, or null. Lookups may work all the same, by a default. */
  configFault?(): string | null;
}

/** An endpoint's own TLS settings, as PEM. */
export interface TlsIdentity {
  /** Differs whenever the endpoint or one of the other fields does. Connections are shared only under one id. */
  id: string;
  /** The client certificate with its chain, and its key: both or neither. */
  certificate?: string;
  key?: string;
  /** The authorities to trust instead of the platform's. */
  ca?: string;
  /** The platform's authorities are trusted as well as `ca`. */
  withPlatformCa?: boolean;
}

/** One POST to one judged address. */
export interface DialRequest {
  url: URL;
  /** The judged address, where the socket must go (D3). */
  address: string;
  headers: Record<string, string>;
  /** The `Host` header of an internal target. TLS and the pool go by `url`. `fetch` has no internal targets. */
  host?: string | undefined;
  /** Default: POST. */
  method?: "POST" | "PUT" | undefined;
  /** How lower-case names of `headers` are written, such as `X-Shop-Token`. The last spelling of a name counts. */
  spellings?: readonly string[] | undefined;
  body: Uint8Array;
  /** Milliseconds left of the attempt's deadline. */
  timeoutMs: number;
  tls?: TlsIdentity | undefined;
  /** A 2xx also tells its headers and steps. Any other result tells them anyway. */
  inspect?: boolean | undefined;
  /** The response will be stored, so the result waits for the body of a 2xx as for that of a failure. */
  keepsSuccess?: boolean | undefined;
  /** Asked when the connection is ready, before the first byte of the request. False: nothing is sent, and it fails. */
  mayWrite?: (() => boolean) | undefined;
  /** The connection bypasses the egress proxy, and is shared only with other direct requests. */
  direct?: boolean | undefined;
  /** Another address is still being dialled for the same attempt. */
  isHedge?: boolean | undefined;
  /** A test or a token request, which is not repeated at once. It avoids connections that a NAT may have forgotten. */
  needsLiveConnection?: boolean | undefined;
  /**
   * By default the dialer repeats a request that loses a reused connection. `reported`: it fails as `stale_connection`, and the
   * caller decides. `never`: the request gets a new connection.
   */
  reuse?: "reported" | "never" | undefined;
  /** The body of a 2xx is needed: the result waits for its end, for this many bytes of it, or for the deadline. */
  maxBodyBytes?: number | undefined;
}

/** How long the steps of a request took, ms. Null: there was none, or it did not end. */
export interface Steps {
  /** Null on a connection that was open already, as is `tls_ms`. */
  connect_ms: number | null;
  tls_ms: number | null;
  /** From the request to the head of its answer. */
  first_byte_ms: number | null;
}

export type DialResult =
  & (
    | {
      kind: "response";
      status: number;
      retryAfter: string | null;
      body: AnswerBody;
      headers?: Record<string, string>;
    }
    | { kind: "failed"; error: AttemptError; detail: string; cause?: AttemptCause }
  )
  & { steps?: Steps };
export type DialResponse = Extract<DialResult, { kind: "response" }>;

/**
 * At most 4 KB of an answer's body. A 2xx is settled by its status line, so its body may still be on the way. Then
 * it is a promise, which takes a second at most and never rejects.
 */
export type AnswerBody = Uint8Array | Promise<Uint8Array>;

/** Never rejects: every failure of the other side is a result. */
export interface Dialer {
  dial(request: DialRequest): Promise<DialResult>;
  /** It obeys `mayWrite`, so one request may be dialled at several addresses at once. */
  asksBeforeWriting?: boolean;
  /** The platform resolves the name and refuses private addresses, so `address` is the URL's host, and nothing is looked up. */
  resolvesNames?: boolean;
  /**
   * Makes a TLS handshake with this address and sends nothing. True when TLS itself fails: not when the address is out of reach, and not for a
   * certificate of a private authority. Absent where the platform makes the connections.
   */
  tlsFails?(url: URL, address: string): Promise<boolean>;
  /** Why it cannot use a `TlsIdentity`, for people. Absent: it can. */
  whyNoIdentity?: string;
  close(): Promise<void>;
}

/** The disk that a store's file lies on. Bytes. */
export interface DiskRoom {
  /** What may still be written, free pages of the store's own file included. */
  free: number;
  size: number;
}

/** One run of an endpoint's own code. */
export interface CodeOrder {
  code: string;
  /** The envelope. Null: the code is only loaded. */
  event: string | null;
  /** Of the body. */
  maxBytes: number;
  /** The code has failed once. Now `10.0` reads as `10`, as in any JavaScript. */
  fallback?: boolean;
  /** The code is not run. `rest` describes the fields that its text returns. */
  outline?: boolean;
  /** The endpoint has `body: "data"`, so the event as a body means its data. */
  bare?: boolean;
  /** Whether to return what the code writes to `console`. */
  logs?: boolean;
}

/**
 * A field of what code returns: its name, its type, and its value if that is a string, else whether it is truthy.
 * The type is `copied` for a field that came along from the event. In an outline it is `spread` for all fields of an
 * object, and `unknown` where only a run can tell.
 */
export type ResultField = [name: string, type: string, value: string | boolean];

export type CodeResult =
  /** All as JSON; `body` is empty when there is none. `rest` describes the other fields of what the code returned. */
  | { kind: "made"; headers: string; body: string; rest?: string; logs?: string[] }
  /** By its own fault. */
  | { kind: "failed"; error: string; logs?: string[] }
  /** It is no built-in template, and the sandbox runs only those. */
  | { kind: "refused" }
  /** It did not get its time, or the fault is ours (D4). */
  | { kind: "busy" };

/** Never rejects. */
export interface Sandbox {
  /** @param whose a tenant @param line what takes turns among the tenant's own */
  run(order: CodeOrder, whose: string, line: string): Promise<CodeResult>;
  /** Why it runs only the built-in templates, for people. Absent: it runs any code. */
  whyNoOwnCode?: string;
}

export interface Ports {
  /** The wall clock, Unix ms. It may jump. All instances of a store go by the same. */
  now(): number;
  /** This machine's own, by which requests are signed. Absent: it is the same. */
  signingTime?(): number;
  /** Monotonic ms, for durations that must not change when the wall clock jumps. */
  clock(): number;
  timers: Timers;
  random: Random;
  ids: Ids;
  cpu: CpuGuard;
  resolver: Resolver;
  dialer: Dialer;
  /** Absent where no endpoint has code. */
  sandbox?: Sandbox | undefined;
  /** Absent where the store is no file, and where the process may not ask. */
  disk?: () => Promise<DiskRoom>;
}

export const realTimers: Timers = {
  after: (ms, run) => setTimeout(run, ms > 0 ? ms : 0), // Node warns of a negative delay
  cancel: (id) => clearTimeout(id),
};

export const realRandom: Random = {
  bytes: (length) => crypto.getRandomValues(new Uint8Array(length)),
  unit: () => Math.random(),
};

export const realNow = (): number => Date.now();
export const realClock = (): number => performance.now();

export const realIds = (now = realNow, maxAheadMs?: number): Ids => makeIds(now, secureUnit, maxAheadMs);

/**
 * Random numbers are drawn a page at a time. A ULID takes sixteen, and a call of the platform for each would
 * show.
 */
const page = new Uint32Array(256);
let left = 0;

function secureUnit(): number {
  if (left === 0) left = crypto.getRandomValues(page).length;
  return page[--left]! / 2 ** 32;
}
