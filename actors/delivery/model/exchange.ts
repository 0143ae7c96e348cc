/** An exchange is the request sent to an endpoint and its response. Similar responses are grouped. Pure. */
import { createHmac } from "node:crypto";
import type { AttemptError } from "../../../lib/failures/attempt_errors.ts";
import type { Seen, Sent } from "../../../lib/http/guard/guarded_http.ts";
import { type AttemptId, type EventKey, type ExchangeId, ulidTime } from "../../../lib/ids.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import type { AttemptRow, FailedAddress, Timing } from "../../../lib/store/rows/attempts.ts";
import type { AnswerSeen, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { cleanText } from "../../../lib/text/text.ts";
import { MASK } from "../../../lib/http/auth/credentials.ts";
import { spelledHeaders } from "../../../lib/http/request_head.ts";

export interface Exchange {
  /** The URL that was dialled. */
  url: string;
  /** `***` stands for a value that is not kept: of the endpoint's own headers, and the signature. */
  request: { headers: Record<string, string> };
  /** The names that the endpoint's settings did not send in lower case. Absent: none, or they were not stored. */
  spellings?: string[];
  /** Null: there was none. `body` is the first 2 KB, as text. It is a stranger's. Where it repeats a secret of the request, that is `***`, too. */
  answer: { status: number; headers: Record<string, string>; body: string } | null;
  /** There was no OAuth2 token: `answer`, `timing` and `address` are of the request to this URL. */
  token_url?: string;
  /** The response was erased on request, and `answer` is null. */
  erased?: true;
  timing: Timing;
  /** The address that was dialled. Null: none. */
  address: string | null;
  /** The other addresses that were dialled, in vain. Absent: none. */
  failed_addresses?: FailedAddress[] | undefined;
  /** How many attempts got this response since the endpoint's last success, and the first of them (Unix ms). Null: not counted. */
  same: { count: number; since: number } | null;
  /**
   * The response was stored with another attempt, which got the same status and body. `answer.headers` then holds only
   * this attempt's request ids, and a redirect's `location`. `attempt` null: the other one is not known.
   */
  shared?: { attempt: AttemptId | null };
}

/** What is stored of one. */
export type Kept = Omit<Exchange, "same" | "shared">;

/** What is stored of a response's body. */
export const KEPT_BODY_BYTES = 2_048;
/** An answer that goes on is kept anew after this time, for it leaves with the event that it was given to. */
const RENEWED_AFTER_MS = HOUR_MS;
/** Receivers that fail in more ways by turns have answers kept more than once. */
const MAX_ANSWERS = 4;
const PRINT_CHARS = 16;

export const exchangeId = (event: EventKey, attempt: number): ExchangeId =>
  `${event}.${attempt}` as ExchangeId;

/** The row of a delivery's latest failure past the response budget. No attempt has the number 0. */
export const latestFailureId = (event: EventKey): ExchangeId => exchangeId(event, 0);

/** The row that an attempt's exchange was written to. Undefined: none. */
export const exchangeIdOf = ({ exchange, event, status }: AttemptRow): ExchangeId | undefined =>
  exchange?.over_budget && status !== "succeeded" ? latestFailureId(event) : exchange?.id;

/** @param own the endpoint's own headers and the signature of an old system: their values are not kept */
export async function keptOf(
  url: string,
  headers: Record<string, string>,
  own: Record<string, string> | null,
  { outcome, responseBody, tokenRequest }: Sent,
  seen: Seen,
): Promise<Kept> {
  const shown: Record<string, string> = { ...headers, "webhook-signature": MASK };
  if ("svix-signature" in shown) shown["svix-signature"] = MASK;
  for (const name of Object.keys(own ?? {})) shown[name] = MASK;
  const status = tokenRequest?.status ?? (outcome.kind === "ours" ? null : outcome.httpStatus);
  const secrets = [headers["webhook-signature"]!, ...Object.values(own ?? {})].flatMap(secretsIn);
  const answer = status === null || seen.headers === null ? null : {
    status,
    headers: Object.fromEntries(
      Object.entries(seen.headers).map(([name, value]) => [name, without(secrets, value)]),
    ),
    body: textOf(await responseBody, secrets),
  };
  return {
    url,
    request: { headers: shown },
    answer,
    timing: seen.timing,
    ...addressesOf(seen.address, seen.failedAddresses),
    ...tokenRequest && { token_url: tokenRequest.url },
  };
}

/** The addresses of one attempt. Without failed ones there is no such field, so that rows stay as small as they were. */
export const addressesOf = (
  address: string | null,
  failed_addresses: FailedAddress[] | undefined,
): Pick<Exchange, "address" | "failed_addresses"> =>
  failed_addresses ? { address, failed_addresses } : { address };

/** Bytes that are no text become `\ufffd`. A letter that is cut at the end is left out. */
const textOf = (body: Uint8Array = new Uint8Array(), secrets: readonly string[]): string => {
  const text = new TextDecoder().decode(body.subarray(0, KEPT_BODY_BYTES), { stream: true });
  return cleanText(without(secrets, text));
};

/**
 * A header's value may have a scheme before its secret: `Bearer eyJhb…`, `t=1790000060,v1=5257a8…`. Short words are none, and stand in
 * many answers. Whole words come first.
 */
export const secretsIn = (value: string): string[] => {
  const words = value.split(" ");
  return [...words, ...words.flatMap((word) => word.split(/[,=]/))]
    .filter((word) => word.length >= SECRET_CHARS);
};
const SECRET_CHARS = 8;

/** Error pages of many frameworks repeat the request's headers. The end of a text may have the beginning of a secret. */
export function without(secrets: readonly string[], text: string): string {
  for (const secret of secrets) {
    text = text.replaceAll(secret, MASK);
    const begun = text.lastIndexOf(secret.slice(0, SECRET_CHARS));
    if (begun >= 0 && secret.startsWith(text.slice(begun))) text = text.slice(0, begun) + MASK;
  }
  return text;
}

/** Request headers that each attempt shows from its own row (`headersOfAttempt`). */
const PER_ATTEMPT = /^(?:webhook-(?:id|timestamp|event-type)|svix-(?:id|timestamp|signature))$/;

/**
 * Equal for answers that are alike: by URL, request headers, error, status, body and where a redirect leads.
 * Keyed, so that it tells nothing.
 */
export function printOf(
  hashKey: Uint8Array,
  { url, request, spellings, answer, token_url }: Kept,
  error: AttemptError | null,
): string {
  const sent = Object.entries(spelledHeaders({ ...request, spellings })).filter(([name]) =>
    !PER_ATTEMPT.test(name)
  );
  const alike = [url, token_url, sent, error, answer?.status, answer?.headers["location"], answer?.body];
  return createHmac("sha256", hashKey).update(JSON.stringify(alike)).digest("base64url").slice(
    0,
    PRINT_CHARS,
  );
}

/**
 * Counts an answer among the endpoint's last ones, and puts it first. Null: it is a new one, and there is no room for it.
 * @param id what it is stored under if it is new @param at when the attempt began, Unix ms
 */
export function countAnswer(
  { answers = [], failing_since }: HealthRow,
  { print, id, at }: { print: string; id: ExchangeId; at: number },
  hasRoom: () => boolean,
): [AnswerSeen, ...AnswerSeen[]] | null {
  const known = answers.find((one) => one.print === print);
  const isKept = known !== undefined && ulidTime(id) - ulidTime(known.exchange) < RENEWED_AFTER_MS;
  if (!isKept && !hasRoom()) return null;
  const others = answers.filter((one) => one !== known).slice(0, MAX_ANSWERS - 1);
  // One from before the last success counts anew.
  const goesOn = known !== undefined && failing_since !== null && known.since >= failing_since;
  const { count, since } = goesOn ? known : { count: 0, since: at };
  return [{ exchange: isKept ? known.exchange : id, print, count: count + 1, since }, ...others];
}

/** No response has this print, so no attempt shares a row that a later failure replaces. */
const UNSHARED = "";

/** Puts a failure past the budget first among the endpoint's last answers, so that its incident can quote it. */
export const withLatestFailure = (
  { answers = [] }: HealthRow,
  { event, created_at }: AttemptRow,
): AnswerSeen[] => [
  { exchange: latestFailureId(event), print: UNSHARED, count: 1, since: created_at },
  ...answers.filter(({ print }) => print !== UNSHARED).slice(0, MAX_ANSWERS - 1),
];
