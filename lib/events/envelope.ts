/**
 * The event envelope: made once, as the bytes that every attempt signs and sends (O3).
 *
 *   {"id":"evt_01K6…","type":"order.paid","api_version":"2026-10-01","occurred_at":"2026-10-02T08:15:02.417Z",
 *    "tenant_id":"ten_01K6…","identity_id":null,"owner":"order-1001","sequence":7,"data":{"amount":42.50}}
 */
import { createHmac } from "node:crypto";
import { type ApiError, invalidRequest } from "../errors.ts";
import { type EndpointId, type EventId, PREFIX, ulidFrom } from "../ids.ts";
import { JsonText } from "../json/json.ts";
import { MAX_ENVELOPE_BYTES } from "../limits.ts";

export const API_VERSION = "2026-10-01";

/** What stands before an envelope's data. */
export interface EnvelopeHead {
  id: string;
  type: string;
  /** Unix ms. */
  occurredAt: number;
  tenant: string | null;
  identity: string | null;
  /** Whose events `sequence` counts. It is null in the envelope if `sequence` is. */
  owner?: string | undefined;
  /** Null for events without an owner. */
  sequence: number | null;
  /** A test event says so under its signature. */
  test?: true | undefined;
}

export interface EnvelopeParts extends EnvelopeHead {
  /**
   * A JSON value, with `JSON.rawJSON` numbers if need be, or a `JsonText` that goes out as the producer wrote
   * it.
   */
  data: unknown;
}

const encoder = new TextEncoder();
/** Ids, type names and dates hold nothing that JSON escapes: quoting them is enough. */
const quoted = (safe: string | null) => safe === null ? "null" : `"${safe}"`;

// Making a date text is slow, so the text of the latest second is kept: "2026-01-02T03:04:05."
let secondMs = NaN;
let secondText = "";

/** RFC 3339 UTC with milliseconds. */
export function rfc3339(ms: number): string {
  const fraction = ms - secondMs;
  if (Number.isInteger(ms) && fraction >= 0 && fraction < 1_000) {
    return `${secondText}${String(fraction).padStart(3, "0")}Z`;
  }
  const date = new Date(ms), text = date.toISOString();
  secondMs = date.getTime() - date.getUTCMilliseconds();
  secondText = text.slice(0, -"000Z".length);
  return text;
}

const opening = (e: EnvelopeHead): string =>
  `{"id":"${e.id}","type":"${e.type}","api_version":"${API_VERSION}","occurred_at":"${
    rfc3339(e.occurredAt)
  }","tenant_id":${quoted(e.tenant)},"identity_id":${quoted(e.identity)}`;

/** An envelope's text up to the value of `data`. Only that value and a closing brace follow. */
export const envelopeHead = (e: EnvelopeHead): string =>
  `${opening(e)},"owner":${
    e.sequence === null ? null : JSON.stringify(e.owner ?? null)
  },"sequence":${e.sequence}${e.test ? ',"test":true' : ""},"data":`;

/**
 * Every head that an event was signed with, the one in use last. A stored row names its head by its place here
 * (`lib/store/events/event_row.ts`). So add a head at the end, and never change what an earlier one writes (O3).
 */
export const ENVELOPE_HEADS: readonly ((e: EnvelopeHead) => string)[] = [
  (e) => `${opening(e)},"sequence":${e.sequence},"data":`,
  envelopeHead,
];

/** The `data` of `EnvelopeParts` as it goes out. */
export const dataText = (data: unknown): string =>
  data instanceof JsonText ? data.text : JSON.stringify(data);

/**
 * The envelope's bytes, with the fields in the order shown above and no white space between them.
 * @throws ApiError 400 at path `data` when the envelope is over `maxBytes`.
 */
export function buildEnvelope(
  e: EnvelopeParts,
  maxBytes: number = MAX_ENVELOPE_BYTES,
): Uint8Array<ArrayBuffer> {
  const bytes = encoder.encode(`${envelopeHead(e)}${dataText(e.data)}}`);
  if (bytes.length > maxBytes) throw tooLarge(bytes.length);
  return bytes;
}

/** @param path the field that has brought the event over its limit */
export function tooLarge(length: number, path: string = "data"): ApiError {
  return invalidRequest(
    [{
      path,
      message: `makes an event of ${length} bytes; at most ${MAX_ENVELOPE_BYTES} are allowed`,
    }],
    "Send a smaller event: put the content elsewhere and refer to it.",
  );
}

/** The attempt that an event about an endpoint follows from. */
export interface Trigger {
  webhook: EndpointId;
  event: EventId;
  attempt: number;
  /** Unix ms. */
  createdAt: number;
}

/**
 * The id of a `webhook.disabled`, or another event about an endpoint. It follows from the attempt that caused
 * it, so a record that runs twice writes the same event. It is a ULID of that attempt's time and of 10 bytes of
 * HMAC-SHA256(`PM_HASH_KEY`, "{type}:{webhook}:{event}:{attempt}").
 */
export function endpointEventId(hashKey: Uint8Array, type: string, cause: Trigger): EventId {
  const { webhook, event, attempt, createdAt } = cause;
  const mac = createHmac("sha256", hashKey).update(`${type}:${webhook}:${event}:${attempt}`);
  return `${PREFIX.event}_${ulidFrom(createdAt, mac.digest())}` as EventId;
}
