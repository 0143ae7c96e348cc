/** Calls the HTTP API for the commands, with `PYLOTA_URL` and `PYLOTA_KEY`. */
import { isFromService } from "../clients/cli/service.js";
import { SECOND_MS } from "../lib/limits.ts";
import type { Credential } from "../lib/runtime/credential.ts";
import { MAX_EXPORT_MS } from "../routes/api/export/limits.ts";
import { type Line, Refused } from "./command.ts";
import type { Connection } from "./connection.ts";
import { RateLimitWaiter } from "./rate_limit_waiter.ts";
import { abortableBody } from "../lib/http/response/abortable_body.ts";
import { announceService, supportedService } from "./service_target.ts";
import { agreedConnection } from "./target_conflict.ts";

// deno-lint-ignore no-explicit-any
export type Json = any;

const PAGE = 100;
/** Longer than a relay's turn, which reports its own overrun (`actors/outbox/relay/deadlines.ts`). */
const MAX_ANSWER_MS = 50 * SECOND_MS;

/** These take a POST, and change nothing. `doctor --deep` names its service itself. */
const READING_POSTS = ["/v1/config/diff", "/v1/platform/doctor"];

/** How OpenSSL and rustls report a peer that responds in plain text. */
const NOT_TLS = /wrong version number|packet length too long|InvalidContentType/;

export interface Api {
  /** The answer's JSON, null without a body. @param body text is sent as it is @throws Refused */
  call(method: string, path: string, body?: unknown, timeoutMs?: number): Promise<Json>;
  /** The answer's text as it came. @throws Refused */
  text(path: string): Promise<string>;
  /** A streamed response's body, as it arrives. @throws Refused, also when it breaks off */
  download(path: string, query: Record<string, string | undefined>): AsyncIterable<Uint8Array>;
  /**
   * Rows of a list, newest first. Reads pages until there are `limit`, and says so if more follow.
   * @param parse reads a page's text
   * @throws Refused
   */
  list(
    path: string,
    query: Record<string, string | undefined>,
    limit: number,
    parse?: (text: string) => Json,
  ): Promise<Json[]>;
}

/**
 * Reads the settings only with the first call. So a mistake on the command line is reported first.
 * The first request is preceded by `supportedService`, and the first that can change the service by `announceService`.
 * @param waiter waits at a 429, after which the request is sent again. Null: the caller has its own retries.
 * @param credential the key, for a command that runs long enough to see it rotated
 */
export function openApi(
  line: Line,
  waiter: RateLimitWaiter | null = new RateLimitWaiter((text) => line.notice(text)),
  credential?: Credential<string>,
): Api {
  /** A command that polls says each once. */
  const warned = new Set<string>();
  let connection: Connection | undefined;

  async function send(method: string, path: string, body?: unknown, limitMs = Infinity): Promise<string> {
    const timeoutMs = Math.min(limitMs, MAX_ANSWER_MS);
    return await request(
      { method, path, body, timeoutMs },
      (response) => response.text(),
    );
  }

  /** @param read takes a successful response */
  async function request<T>(
    sent: { method: string; path: string; body?: unknown; timeoutMs: number },
    read: (response: Response) => Promise<T> | T,
    waitedMs = 0,
  ): Promise<T> {
    const { method, path, body } = sent;
    if (method !== "GET" && !READING_POSTS.includes(path) && !line.has("dry-run")) {
      await announceService(line);
    }
    await supportedService(line);
    connection ??= agreedConnection(line);
    const { origin, prefix } = connection;
    const key = credential?.current ?? connection.key;
    const headers: Record<string, string> = { authorization: `Bearer ${key}` };
    if (body !== undefined) headers["content-type"] = "application/json";
    let response: Response, text: string;
    try {
      response = await fetch(prefix + path, {
        method,
        headers,
        body: body === undefined ? null : typeof body === "string" ? body : JSON.stringify(body),
        signal: AbortSignal.timeout(sent.timeoutMs),
        redirect: "error",
      });
      if (response.ok && isFromService(response)) return await read(response);
      text = response.ok ? "" : await response.text();
    } catch (error) {
      if (NOT_TLS.test(whyFetchFailed(error))) {
        const fix = "If it serves plain HTTP, begin PYLOTA_URL with http://.";
        throw new Refused("unreachable", `Cannot reach ${origin}: it does not speak TLS.`, fix);
      }
      throw new Refused(
        "unreachable",
        `Cannot reach ${origin}: ${whyFetchFailed(error).replaceAll(prefix, origin)}.`, // the URL may hold a password
        "Start the service, or set PYLOTA_URL to its URL.",
      );
    }
    if (response.status === 401 && credential?.reload(key)) return await request(sent, read, waitedMs);
    let refused = refusal(response, text, origin, "the URL in PYLOTA_URL");
    if (refused.code === "unauthenticated") {
      refused = new Refused(
        refused.code,
        refused.message,
        `Set PYLOTA_KEY to a valid key of ${origin}.`,
        refused.details,
      );
    }
    refused.status = response.status;
    if (response.status !== 429 || waiter === null) throw refused;
    return await request(
      sent,
      read,
      await waiter.wait(
        refused,
        response.headers.get("retry-after"),
        waitedMs,
        response.headers.get("date") ?? "",
      ),
    );
  }

  const call = async (method: string, path: string, body?: unknown, timeoutMs?: number) => {
    const text = await send(method, path, body, timeoutMs);
    return text === "" ? null : JSON.parse(text);
  };

  return {
    call,
    text: (path) => send("GET", path),
    async *download(path, query) {
      const sent = {
        method: "GET",
        path: `${path}?${searchOf(query)}`,
        timeoutMs: MAX_EXPORT_MS + MAX_ANSWER_MS,
      };
      const body = await request(sent, (response) => abortableBody(response)!);
      try {
        yield* body;
      } catch (error) {
        const message = `Cannot finish the export: the download broke off (${whyFetchFailed(error)}).`;
        throw new Refused("export_incomplete", message, "The output lacks rows. Export again.");
      }
    },
    async list(path, query, limit, parse = JSON.parse) {
      const rows: Json[] = [];
      for (let cursor: string | null = null; rows.length < limit;) {
        const asked = searchOf({ limit: String(Math.min(PAGE, limit - rows.length)), ...query });
        if (cursor !== null) asked.set("cursor", cursor);
        const page = parse(await send("GET", `${path}?${asked}`));
        for (const { path, message } of page.warnings ?? []) {
          if (!warned.has(path)) line.notice(`warning: ${path}: ${message}`);
          warned.add(path);
        }
        rows.push(...page.data);
        cursor = page.next_cursor;
        if (cursor === null) return rows;
      }
      line.notice(`Only the newest ${limit} are shown. Use --limit for more.`);
      return rows;
    },
  };
}

/** For a request that only adds a hint, and that the key may refuse. */
export function nullIfRefused(error: unknown): null {
  if (error instanceof Refused) return null;
  throw error;
}

/** A query string of the values that are given. */
export const searchOf = (query: Record<string, string | undefined>): URLSearchParams =>
  new URLSearchParams(
    Object.entries(query).filter((entry): entry is [string, string] => entry[1] !== undefined),
  );

/**
 * The error of a response that has failed, or that is not the service's.
 * @param source where the URL was given
 */
export function refusal(response: Response, text: string, origin: string, source = "the URL"): Refused {
  const error = isFromService(response) ? errorIn(text) : undefined;
  if (error === undefined) {
    return new Refused(
      "unexpected_answer",
      `Cannot use the response of ${origin}: it has status ${response.status}, and is not the service's.`,
      `Check ${source}.`,
    );
  }
  const { code, message, fix, details } = error;
  const errors = (details?.errors ?? []) as { path: string; message: string }[];
  const more = errors.slice(1).map((error) => ` ${error.path}: ${error.message}.`).join("");
  return new Refused(code, message + more, fix, details);
}

function errorIn(text: string): Json {
  try {
    return JSON.parse(text).error;
  } catch {
    return undefined;
  }
}

/** An argument as one segment of a path. @throws Refused for an empty text or dots, with which a URL leads elsewhere */
export function segment(text: string): string {
  if (!/^\.{0,2}$/.test(text)) return encodeURIComponent(text);
  throw new Refused(
    "invalid_request",
    `Cannot call the service: "${text}" is not an id.`,
    "Give the id itself.",
  );
}
/** Unix ms as the API takes times. */
export const isoOf = (ms: number | undefined): string | undefined =>
  ms === undefined ? undefined : new Date(ms).toISOString();

/** `fetch` may say no more than "fetch failed". The reason is then its cause, or the first of several. */
export function whyFetchFailed(error: unknown): string {
  const { message, cause } = error as Error;
  const reason: unknown = cause instanceof AggregateError ? cause.errors[0] : cause;
  return reason instanceof Error && reason.message !== "" ? reason.message : message;
}
