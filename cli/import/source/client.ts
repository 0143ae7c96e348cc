/** GET requests to a Svix server, with bounded retries. No message repeats the token or a response's text. */
import { parseRetryAfter } from "../../../lib/http/retry_after.ts";
import { withDigits } from "../../../lib/json/json.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { realNow, realTimers, type Timers } from "../../../lib/runtime/ports.ts";
import { cleanValue } from "../../../lib/settings/clean_text.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { claimedOrganization, tokenDigestOf } from "../../../lib/svix/tokens.ts";
import { type Json, whyFetchFailed } from "../../api.ts";
import { CommandLineError, Refused } from "../../command.ts";

const TIMEOUT_MS = 30 * SECOND_MS;
/** After a 5xx, a timeout or a lost connection. */
const MAX_TRIES = 4;
/** A 429 only asks for patience, so it gets more. */
const MAX_THROTTLED_TRIES = 8;
/** After so many requests in a row have used up their tries, the server is down, and nothing more is asked. */
const MAX_FAILURES_IN_A_ROW = 5;
const MAX_RETRY_AFTER_MS = 120 * SECOND_MS;

export interface SvixResponse {
  status: number;
  /** Undefined if it is not JSON. */
  body: Json;
  text: string;
}

export const isAbsent = ({ status }: SvixResponse): boolean => [204, 404, 405, 501].includes(status);

/** A 404 with an error object is about one row alone. */
export const deniesRoute = ({ status, body }: SvixResponse): boolean =>
  status === 404 ? body === undefined : status === 405 || status === 501;

export interface SvixClientOptions {
  notice(text: string): void;
  timers?: Timers;
  timeoutMs?: number;
}

/** The server's URL without `/api/v1` and without a slash at the end. @throws CommandLineError */
export function serverUrlOf(text: string): string {
  const url = URL.parse(text.trim());
  if (url === null || !/^https?:$/.test(url.protocol)) {
    throw new CommandLineError("--url must begin with https:// or http://");
  }
  if (url.username || url.password || url.search || url.hash) {
    throw new CommandLineError("--url must have no user name, password, query or fragment");
  }
  return url.origin + url.pathname.replace(/\/+$/, "").replace(/\/api\/v1$/, "");
}

export class SvixClient {
  readonly origin: string;
  /** Undefined unless the token is an organization's HS256 token. */
  readonly organization: { id: string; tokenDigest: string } | undefined;
  readonly #authorization: string;
  #hasSaidWaiting = false;
  #failuresInARow = 0;

  /** @param serverUrl from `serverUrlOf` @throws CommandLineError for a token that no header can carry */
  constructor(readonly serverUrl: string, token: string, readonly options: SvixClientOptions) {
    // `svix-server jwt generate` prints the second prefix.
    const bare = cleanValue(token).replace(/^(Bearer|Token \(Bearer\):) +/i, "");
    // The error of `fetch` would quote it.
    if (!/^[!-~]+$/.test(bare)) {
      throw new CommandLineError("the token must be one word of visible ASCII, with no other line");
    }
    this.origin = new URL(serverUrl).origin;
    const id = claimedOrganization(bare);
    this.organization = id === null ? undefined : { id, tokenDigest: tokenDigestOf(bare) };
    this.#authorization = `Bearer ${bare}`;
  }

  /**
   * A response that no retry would change: 2xx, 4xx or 501.
   * @param path below `/api/v1`, or a whole path of the ingest API
   * @param exact numbers keep their digits
   * @throws Refused `svix_unavailable`, `svix_down`, `svix_redirect`
   */
  async get(path: string, exact = false): Promise<SvixResponse> {
    for (let tries = 1;; tries++) {
      const result = await this.#send(path, exact);
      if (!("cause" in result)) {
        this.#failuresInARow = 0;
        return result;
      }
      const waitMs = Math.max(SECOND_MS, result.retryAfterMs ?? SECOND_MS * 2 ** (tries - 1));
      if (tries >= (result.isThrottled ? MAX_THROTTLED_TRIES : MAX_TRIES) || waitMs > MAX_RETRY_AFTER_MS) {
        throw new Refused(
          ++this.#failuresInARow >= MAX_FAILURES_IN_A_ROW ? "svix_down" : "svix_unavailable",
          `Cannot read from Svix at ${this.origin}: ${result.cause}.`,
          "Check --url and that Svix is running, then run the import again.",
        );
      }
      if (!this.#hasSaidWaiting) this.options.notice(`Svix: ${result.cause}. Waiting, then trying again.`);
      this.#hasSaidWaiting = true;
      await pause(waitMs, this.options.timers ?? realTimers);
    }
  }

  /** The error for a response that the caller cannot use. */
  unexpected({ status }: SvixResponse, what: string): Refused {
    if (status === 401) {
      return new Refused(
        "svix_token",
        `Cannot read ${what} from ${this.origin}: Svix does not accept the token (401).`,
        "Give a token of this server. On Svix's cloud, the URL must be that of the token's region.",
      );
    }
    if (status === 403) {
      return new Refused(
        "svix_permission",
        `Cannot read ${what} from ${this.origin}: the token may not (403).`,
        "Give the token of the organization or environment, not that of one application.",
      );
    }
    return new Refused(
      "svix_response",
      `Cannot read ${what} from ${this.origin}: the response (${status}) is not one of Svix's API.`,
      "Set --url to the API's URL, as in your SDK's serverUrl, not to a dashboard or a sign-in page.",
    );
  }

  async #send(
    path: string,
    exact: boolean,
  ): Promise<SvixResponse | { cause: string; isThrottled?: boolean; retryAfterMs?: number | null }> {
    const { timeoutMs = TIMEOUT_MS } = this.options, signal = AbortSignal.timeout(timeoutMs);
    let response: Response, text: string;
    try {
      response = await fetch(`${this.serverUrl}${path.startsWith("/ingest/") ? "" : "/api/v1"}${path}`, {
        headers: { authorization: this.#authorization, accept: "application/json" },
        redirect: "manual",
        signal,
      });
      text = await response.text();
    } catch (error) {
      return { cause: signal.aborted ? `no response in ${timeoutMs / SECOND_MS} s` : whyFetchFailed(error) };
    }
    const { status, headers } = response;
    if (status >= 300 && status < 400) {
      throw new Refused(
        "svix_redirect",
        `Cannot read from Svix at ${this.origin}: it redirects (${status}), and the token is sent nowhere else.`,
        "Set --url to the API's final URL. Check https:// against http://.",
      );
    }
    if (status === 429 || status === 408 || status >= 500 && status !== 501) {
      const retryAfterMs = parseRetryAfter(headers.get("retry-after"), realNow(), headers.get("date") ?? "");
      return { cause: `status ${status}`, isThrottled: status === 429, retryAfterMs };
    }
    try {
      return { status, text, body: exact ? withDigits(text) : JSON.parse(text) };
    } catch {
      return { status, text, body: undefined };
    }
  }
}
