// @ts-self-types="./service.d.ts"
/**
 * Calls the API: attempts with time-outs, until one is answered. Each call may be made again without harm. All
 * attempts of a POST or a DELETE share an `Idempotency-Key`, so the service acts on it once.
 */
import { parametersOf, pathOf, queryOf, refuseAmbiguousId, withTextIds } from "./internal/arguments.js";
import { jsonOf } from "./internal/json.js";
import { readFetch, readKey, readLimits, readUrl } from "./internal/options.js";
import { uuidV7 } from "./internal/uuid.js";
import { logEventWarnings, warnOnce } from "./internal/warnings.js";

const FIRST_WAIT_MS = 500;
const LONGEST_WAIT_MS = 8_000;
/** A longer timer would fire at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;
/** A proxy may have added its own value to the header. */
const REQUEST_ID = /\breq_/;
const AGENT = "pylota-js/0.0.0-release";

export class PylotaError extends Error {
  name = "PylotaError";
  constructor(
    { code, message, fix, status = null, requestId = null, details = {}, retryable, retryAfter = null },
    cause,
  ) {
    super(`${message} ${fix}`, { cause });
    Object.assign(this, { code, fix, status, requestId, details, retryable, retryAfter });
  }
}

export class Service {
  #base;
  #key;
  #options;

  constructor(key, options) {
    this.#key = readKey(key);
    this.#base = readUrl(options.url);
    this.#options = { ...readLimits(options), fetch: readFetch(options.fetch) };
  }

  /** The constructor does not check this: `next build` loads a module without the variables of its run time. */
  assertConfigured() {
    if (this.#key === "") {
      throw new TypeError(
        "Cannot call the service without an API key (pmk_…). Is its environment variable set?",
      );
    }
    if (this.#base === "") {
      throw new TypeError('Cannot call the service without its URL: new Pylota(key, { url: "https://…" }).');
    }
  }

  get totalMs() {
    return this.#options.totalMs;
  }

  /**
   * A POST that `isIdempotent` by its body gets no key, which the service would have to store.
   * @returns the answer's JSON, or undefined if it has none
   */
  call = async (method, path, request) => {
    this.assertConfigured();
    const { query, body, idempotencyKey = null, isIdempotent = false } = request ?? {};
    const { timeoutMs, totalMs, retries } = this.#options;
    const target = this.#base + pathOf(path) + queryOf(query);
    // Made once, so that a value which no header can have is refused before any attempt.
    const headers = new Headers({ "authorization": `Bearer ${this.#key}`, "user-agent": AGENT });
    const init = { method, headers, redirect: "manual" };
    if (body !== undefined) {
      headers.set("content-type", "application/json");
      init.body = typeof body === "string" ? body : jsonOf(withTextIds(body));
    }
    // The response to a repeated key would lack the link's url, and a link that nobody received does no harm.
    if (
      (method === "POST" || method === "DELETE") && !isIdempotent &&
      (idempotencyKey !== null || path.at(-1) !== "portal-links")
    ) {
      refuseAmbiguousId("idempotencyKey", idempotencyKey);
      headers.set("idempotency-key", idempotencyKey ?? uuidV7());
    }
    const end = performance.now() + totalMs;
    for (let attempt = 0;; attempt++) {
      try {
        const result = await this.#attempt(target, init, Math.min(timeoutMs, end - performance.now()));
        if (method === "POST" && ["events", "batch"].includes(path.at(-1))) logEventWarnings(result);
        if (result?.secret_replayed === false) reportMissingSecret(result, attempt);
        return result;
      } catch (error) {
        // An attempt whose answer was lost has deleted it.
        if (method === "DELETE" && attempt > 0 && error.status === 404 && error.requestId) return undefined;
        // A test delivery can outlast `timeoutMs`. Asking for its result uses no retry.
        const polls = retries > 0 && error.code === "request_in_progress" &&
          ["test", "verify"].includes(path.at(-1));
        const wait = Math.max(backoff(polls ? 0 : attempt), (error.retryAfter ?? 0) * 1000);
        if (!error.retryable || (attempt >= retries && !polls) || performance.now() + wait >= end) {
          throw error;
        }
        await new Promise((resume) => setTimeout(resume, wait));
      }
    }
  };

  /** A list: one page when awaited, every item when iterated over. */
  list = (path, query) => {
    const parameters = parametersOf(query);
    const page = (cursor) => this.call("GET", path, { query: { ...parameters, cursor } });
    return {
      then: (done, failed) => page(parameters.cursor).then(done, failed),
      async *[Symbol.asyncIterator]() {
        let cursor = parameters.cursor;
        do {
          const { data, next_cursor } = await page(cursor);
          yield* data;
          cursor = next_cursor;
        } while (cursor !== null);
      },
    };
  };

  async #attempt(target, init, timeoutMs) {
    const { fetch } = this.#options;
    // Not `AbortSignal.timeout`: its timer cannot be cleared, and a pending one keeps a Durable Object awake.
    const timeout = new AbortController();
    const abort = () => timeout.abort(new DOMException("The request timed out.", "TimeoutError"));
    const timer = setTimeout(abort, Math.min(Math.max(1, timeoutMs), LONGEST_TIMER_MS));
    let answer, text;
    try {
      answer = await fetch(target, { ...init, signal: timeout.signal });
      text = await answer.text();
    } catch (error) {
      throw new PylotaError({
        code: "unreachable",
        message: `Cannot reach ${this.#base}: ${reasonOf(error, timeoutMs)}.`,
        fix: "Check the url, and that the service runs.",
        retryable: true,
      }, error);
    } finally {
      clearTimeout(timer);
    }
    const json = parsed(text);
    // A load balancer's default backend may respond 200 to everything, but it gives no request id of the service.
    const isOurs = REQUEST_ID.test(answer.headers.get("request-id") ?? "");
    if (isOurs && answer.status >= 200 && answer.status < 300 && (text === "" || json !== undefined)) {
      return json;
    }
    throw this.#refusal(answer, json?.error, text);
  }

  #refusal({ status, headers }, error, text) {
    const shared = {
      status,
      // An attempt whose answer was lost may still run. Its answer is kept for the next one.
      retryable: status === 408 || status === 429 || status >= 500 || error?.code === "request_in_progress",
      retryAfter: secondsOf(headers.get("retry-after") ?? ""),
    };
    if (typeof error?.code === "string") {
      const { code, message, fix, request_id: requestId, details } = error;
      return new PylotaError({ ...shared, code, message, fix, requestId, details });
    }
    const location = headers.get("location");
    return new PylotaError({
      ...shared,
      code: "unexpected_answer",
      message: `Cannot use the response of ${this.#base}: status ${status}, and not in the API's format.`,
      fix: text.trim() === "error code: 1042"
        ? "This is Cloudflare's error 1042. Check the url. To call a Worker of the same zone, pass a service binding as " +
          "fetch, or set the compatibility flag global_fetch_strictly_public."
        : location === null
        ? "Check the url, and that any proxy in front of the service passes on the header Request-Id."
        : `It leads to ${location}: use that as the url.`,
    });
  }
}

/**
 * The service shows a secret only in the first response to an idempotency key.
 * @param {object} result
 * @param {number} attempt 0: the caller has repeated the key, and so had the first response
 */
function reportMissingSecret(result, attempt) {
  const fix = "Rotate the secret, or create another link.";
  if (attempt === 0) {
    return warnOnce(
      `The result of a repeated request lacks its secret or url, which only the first had. ${fix}`,
    );
  }
  throw new PylotaError({
    code: "secret_lost",
    message: "Cannot return the secret or url: the request took effect, but its first response was lost.",
    fix: `${fix} The error's details.result has the other fields.`,
    details: { result },
    retryable: false,
  });
}

/** `Retry-After` has seconds, or from a proxy a date. */
function secondsOf(retryAfter) {
  if (/^\d+$/.test(retryAfter)) return Number(retryAfter);
  const ms = retryAfter.endsWith(" GMT") ? Date.parse(retryAfter) - Date.now() : NaN;
  return ms > 0 ? Math.ceil(ms / 1000) : null;
}

function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Twice as long each time, and a random part of it, so that many clients do not come back at once. */
function backoff(attempt) {
  const longest = Math.min(FIRST_WAIT_MS * 2 ** attempt, LONGEST_WAIT_MS);
  return longest * (0.5 + Math.random() / 2);
}

/** `fetch` hides the reason in a cause. */
const reasonOf = (error, timeoutMs) =>
  error.name === "TimeoutError"
    ? `no response within ${Math.round(timeoutMs / 100) / 10} s`
    : error.cause?.message || error.cause?.code || error.message;
