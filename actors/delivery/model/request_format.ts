/** The body and our own headers of a request, by the endpoint's `body` and `svix_headers`. Pure. */
import { bareBody, EVENT_TYPE_HEADER, typeSent } from "../../../lib/events/bare_body.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Exchange } from "./exchange.ts";

/** Columns of an endpoint, and of each attempt that was made under them. */
export type Format = Pick<EndpointRow, "body" | "svix_headers">;
export type Payload = Pick<StoredEvent, "type" | "body" | "raw_type">;

const SIGNED_FIELDS = ["id", "timestamp", "signature"];

/** What is sent to an endpoint without code. The event must have its payload. */
export const bodyFor = (format: Format, event: Payload): Uint8Array<ArrayBuffer> =>
  format.body === undefined ? event.body! : bareBody(event.body!, event.raw_type);

/** Adds what the format asks for to the headers of a signed request. */
export function addFormatHeaders(headers: Record<string, string>, format: Format, event: Payload): void {
  if (format.body !== undefined) {
    headers["content-type"] = event.raw_type ?? "application/json";
    headers[EVENT_TYPE_HEADER] = typeSent(event);
  }
  if (format.svix_headers) addSvixHeaders(headers);
}

/** Svix's verifiers skip a signature that is not `v1`, so the others are copied, too. */
export function addSvixHeaders(headers: Record<string, string>): void {
  for (const field of SIGNED_FIELDS) headers[`svix-${field}`] = headers[`webhook-${field}`]!;
}

/** The header names that an endpoint's settings do not send in lower case. */
export const settingSpellings = (row: EndpointRow): string[] => [
  ...row.header_spellings ?? [],
  ...row.legacy_spellings ?? [],
  ...row.auth === undefined ? [] : ["Authorization"],
];

/** The same for a past attempt. One with `url_hash` had spelled HTTP headers, even if its exchange does not say how. */
export const spellingsOfAttempt = (
  row: EndpointRow,
  attempt: AttemptRow,
  { spellings }: Exchange,
): string[] =>
  spellings ??
    (attempt.url_hash && !row.destination && row.updated_at < attempt.created_at
      ? settingSpellings(row)
      : []);

/** The columns that are set. */
export const formatOf = ({ body, svix_headers }: Format): Format => ({
  ...body && { body },
  ...svix_headers && { svix_headers },
});
