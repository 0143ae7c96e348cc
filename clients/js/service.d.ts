/** The service refused a request, or could not be reached. The message has the fix, too. */
export class PylotaError extends Error {
  /** For programs: `invalid_request`, `tenant_not_found`, `rate_limited`, `unreachable`. */
  readonly code: string;
  /** The way out. */
  readonly fix: string;
  /** The HTTP status. Null without an answer. */
  readonly status: number | null;
  /** Names the request in the service's log. */
  readonly requestId: string | null;
  /** Such as `{ errors: [{ path, message }] }`. */
  readonly details: Readonly<Record<string, unknown>>;
  /** The same request may succeed later. */
  readonly retryable: boolean;
  /** Seconds to wait, if the service said so. */
  readonly retryAfter: number | null;
}

export interface Options {
  /** Where the service is: `https://hooks.example.com`. */
  url: string | undefined;
  /** How long one attempt may take. Default: 30 s. */
  timeoutMs?: number;
  /** How long a call may take with all its attempts. Default: 60 s. */
  totalMs?: number;
  /** How often a call is made again that got no answer, or 408, 429 or 5xx. Default: 4. */
  retries?: number;
  /** Instead of the platform's `fetch`: a function, or a service binding of Cloudflare Workers. */
  fetch?: typeof globalThis.fetch | { fetch(url: string, init: RequestInit): Promise<Response> };
}

/** An integer is sent as text. */
export type Id = string | number | bigint;

export interface CallOptions {
  /**
   * The service acts once on all requests with the same key. The attempts of one call share a key already. Give
   * one if a whole call may be made again, as after a crash.
   */
  idempotencyKey?: string;
}

export interface Page<Item> {
  data: Item[];
  /** Gives the next page as `cursor`. Null: this is the last one. */
  next_cursor: string | null;
}

/** A list. `await` gives one page, `for await` every item of all pages. */
export interface Pages<Item> extends PromiseLike<Page<Item>>, AsyncIterable<Item> {}
