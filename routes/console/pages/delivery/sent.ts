/** What an attempt sent and got back, as far as the visitor may see it. */
import { Buffer } from "node:buffer";
import { holds, readsAnswers } from "../../../../actors/accounts/model/reach.ts";
import { readCalledUrls } from "../../../../actors/delivery/attempts/called_urls.ts";
import { headersOfAttempt } from "../../../../actors/delivery/attempts/responses/exchange_store.ts";
import type { Exchange } from "../../../../actors/delivery/model/exchange.ts";
import { addSvixHeaders, spellingsOfAttempt } from "../../../../actors/delivery/model/request_format.ts";
import { JSON_TYPE } from "../../../../actors/delivery/transform/body.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { bareBody } from "../../../../lib/events/bare_body.ts";
import { showTransformed } from "../../../api/transformations.ts";
import type { ConsoleContext } from "../../table.ts";
import type { AttemptProps } from "./exchange.tsx";
import type { MissingResponse } from "../../../../actors/delivery/attempts/responses/missing.ts";
import { inVersion, rankAt, VERSION_HEADER } from "../../../../lib/events/payload_versions.ts";
import { eventNamed } from "../../../api/events/event_named.ts";
import { readSentEvent } from "../../../api/endpoints/sent_event.ts";
import { originalOf } from "../../../../actors/delivery/model/forwarded_request.ts";
import { originalBody } from "../../../../lib/sources/content.ts";

export interface SentRequest {
  /** Null: the endpoint has changed since, and the attempt did not keep its URL. */
  url: string | null;
  headers: Record<string, string>;
  /** The names that were not sent in lower case. */
  spellings: string[];
  /** Null: it is erased, or out of the visitor's reach. */
  body: string | null;
  isBase64?: boolean;
  /** Of the transformation that created the body. */
  version?: number;
  payloadVersion: string | undefined;
  exchange: Exchange | null;
  /** Null: `exchange` has a response. */
  missing: MissingResponse | null;
}

/** Every request has these. Without an exchange no more is known. */
const STANDARD_HEADERS = {
  "content-type": JSON_TYPE,
  "webhook-id": "",
  "webhook-timestamp": "",
  "webhook-signature": "***",
};

export async function readSent(p: AttemptProps): Promise<SentRequest> {
  const { c, endpoint: { row }, attempt } = p;
  const [content, kept] = await Promise.all([contentOf(p), c.services.exchanges.of(row.id, attempt)]);
  // A response may repeat the event, so it is hidden whenever the event is.
  const exchange = content.body !== null && readsAnswers(c.visitor.key) ? kept : null;
  const event = content.body === null
    ? null
    : await readSentEvent(c.services, row, attempt, c.visitor.key, content.headers);
  const headers: Record<string, string> = {
    ...event?.headers,
    ...content.headers,
    ...exchange?.request.headers ?? headersOfAttempt(STANDARD_HEADERS, attempt),
    ...content.headers?.["content-type"] && { "content-type": content.headers["content-type"] },
  };
  if (event?.providerId) addSvixHeaders(Object.assign(headers, { "webhook-id": event.providerId }));
  // A customer knows the application, and not the service that sends for it.
  if (c.visitor.portal) delete headers["user-agent"];
  const url = exchange?.url ?? (await readCalledUrls(c.services.kv, row, [attempt]))(attempt);
  const spellings = [
    ...event?.spellings ?? [],
    ...content.header_spellings ?? [],
    ...exchange ? spellingsOfAttempt(row, attempt, exchange) : [],
  ];
  const isHidden = !p.delivery.row.erased && (content.body === null || !readsAnswers(c.visitor.key));
  const missing = exchange?.answer
    ? null
    : await c.services.exchanges.whyMissing(row.id, attempt, isHidden ? "hidden" : exchange);
  return {
    ...content,
    url,
    headers,
    spellings,
    exchange,
    missing,
    payloadVersion: event?.version ?? headers[VERSION_HEADER],
  };
}

/** The envelope, the data alone, or the transformation's output. */
async function contentOf(
  { c, endpoint: { row }, delivery, attempt }: AttemptProps,
): Promise<Pick<SentRequest, "body"> & Partial<SentRequest> & { header_spellings?: string[] }> {
  if (row.transformation !== undefined && !readsAnswers(c.visitor.key)) return { body: null };
  const output = await showTransformed(c.services.kv, row, attempt, c.visitor.key);
  if (output !== null) return { ...output, headers: { "content-type": JSON_TYPE, ...output.headers } };
  const envelope = await envelopeOf(c, delivery.id, (at) => rankAt(row, at)), rawType = delivery.row.raw_type;
  if (envelope === null || attempt.body === undefined) return { body: envelope };
  const found = row.source && await eventNamed(c.services.kv, delivery.id, c.visitor.key);
  const original = found && originalOf(found.event, row.source), bytes = new TextEncoder().encode(envelope);
  const body = original ? originalBody(bytes, rawType, original) : bareBody(bytes, rawType);
  const type = original?.content_type ?? (original?.base64 ? "application/octet-stream" : rawType);
  const isBase64 = original?.base64 ?? body.includes(0); // neither a page nor a shell's argument holds NUL
  const headers: Record<string, string> = { "content-type": type ?? JSON_TYPE };
  if (original?.content_encoding) headers["content-encoding"] = original.content_encoding;
  return { body: Buffer.from(body).toString(isBase64 ? "base64" : "utf8"), isBase64, headers };
}

/**
 * Null when it is erased, or out of the visitor's reach.
 * @param rankOf the rank of the payload version, from the event's time
 */
export async function envelopeOf(
  c: ConsoleContext,
  id: string,
  rankOf: (at: number) => number = () => Infinity,
): Promise<string | null> {
  if (!holds(c.visitor.key, "events:read")) return null;
  try {
    const { event } = await eventNamed(c.services.kv, id, c.visitor.key),
      { body } = inVersion(event, rankOf(event.at));
    return body && new TextDecoder().decode(body);
  } catch (error) {
    if (error instanceof ApiError && error.status < 429) return null;
    throw error;
  }
}
