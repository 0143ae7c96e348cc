/** An attempt in a terminal: its result, its URL and its response, or why there is none. */
import { onOneLine } from "../../../clients/cli/text.js";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { Api, Json } from "../../api.ts";
import { Refused } from "../../command.ts";

/** Another instance may still be storing the response. */
const PENDING_TRIES = 5, PENDING_PAUSE_MS = 200;

/** Adds `response`, `response_missing` and `token_request` to an attempt of a trace. */
export async function addResponse(api: Api, attempt: Json): Promise<void> {
  const path = `/v1/webhooks/${attempt.webhook_id}/deliveries/${attempt.id}`;
  try {
    for (let tries = 1;; tries++) {
      const { response, response_missing, token_request } = await api.call("GET", path);
      Object.assign(attempt, { response, response_missing, token_request });
      if (response_missing?.reason !== "pending" || tries === PENDING_TRIES) return;
      await pause(PENDING_PAUSE_MS, realTimers);
    }
  } catch (error) {
    // A key may read a trace without `webhooks:read`.
    if (!(error instanceof Refused)) throw error;
    const message = `The response could not be read. ${error.message}`;
    Object.assign(attempt, {
      response: null,
      response_missing: { reason: error.code, message, stored: null },
    });
  }
}

export function attemptLines(attempt: Json): string[] {
  const { status, error, cause, http_status, url, duration_ms, early } = attempt;
  const head = `  #${attempt.attempt} ${attempt.created_at}`;
  if (status === "skipped") return [`${head} skipped by the code: nothing was sent`];
  const what = cause ? `${error} (${cause})` : error ?? http_status;
  const hasRequest = Boolean(url) || http_status !== null;
  return [
    `${head} ${status}: ${what}, ${duration_ms} ms${early ? ", early" : ""}`,
    ...[...hasRequest ? [resultLine(http_status, url)] : [], ...responseLines(attempt)].map((text) =>
      `     ${text}`
    ),
  ];
}

/** `HTTP 422 from https://…` */
export const resultLine = (status: number | null, url: string | null | undefined): string =>
  `${status === null ? "no response" : `HTTP ${status}`}${url ? ` from ${onOneLine(url)}` : ""}`;

function responseLines(
  { http_status, response, response_missing: missing, token_request: token }: Json,
): string[] {
  if (token) return [`token request: ${resultLine(token.status, token.url)}`, ...quoted(token.body)];
  if (response) return response.body === "" ? ["The response has no body."] : quoted(response.body);
  if (response === undefined || http_status === null) return [];
  return [missing.message + (missing.stored ? ` See attempt #${missing.stored.attempt}.` : "")];
}

/** The bar keeps a receiver's line from passing for one of ours. `Line.answer` escapes its control characters. */
const quoted = (body: string): string[] => body === "" ? [] : body.split("\n").map((text) => `| ${text}`);
