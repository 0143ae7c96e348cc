/** The request that forwards a source's event as its provider sent it, with a new signature. Pure. */
import { isFromSource } from "../../../lib/events/match.ts";
import type { SourceId } from "../../../lib/ids.ts";
import { type Original, originalBody } from "../../../lib/sources/content.ts";
import { STANDARD_HEADER } from "../../../lib/http/provider_headers.ts";
import { withBodyHash } from "../../../lib/sources/signed_text.ts";
import type { ProviderKeys } from "../../../lib/sources/provider_keys.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";

type Event = Partial<Pick<StoredEvent, "kind" | "owner" | "extras" | "raw_type" | "body">>;

export interface Forwarded {
  body: Uint8Array<ArrayBuffer>;
  /** The handler's, with a query parameter if the provider signs the body through one. */
  url: string;
  /** Names are in lower case. */
  signature: Record<string, string>;
  /** The provider's other headers. */
  headers: Record<string, string>;
  original: Original;
}

/** Undefined unless this very source verified the event. Nothing else may get the provider's signature (S2). */
export const originalOf = (event: Event, source: { id: SourceId } | undefined): Original | undefined =>
  source && isFromSource(event, source.id) ? event.extras?.original : undefined;

/** The URL as a receiver rebuilds it from the endpoint's `Host` and `X-Forwarded-Proto`. */
const asReceived = (url: string, { host, "x-forwarded-proto": proto }: Record<string, string>): string =>
  url.replace(/^(\w+):\/\/([^/?]*)/, (_, scheme, authority) => `${proto ?? scheme}://${host ?? authority}`);

/** @param at Unix ms @param to the handler's URL, which some providers sign @param own the endpoint's headers */
export function forwardedOf(
  event: Event,
  original: Original,
  keys: ProviderKeys,
  at: number,
  to: string,
  own: Record<string, string> | null = null,
): Forwarded {
  const body = originalBody(event.body!, event.raw_type, original), headers = event.extras?.headers ?? {};
  const base = keys.provider.signsSentUrl && URL.canParse(to) ? new URL(to).href : to;
  const url = original.hash_in_url ? withBodyHash(base, body) : base;
  const signature = keys.sign(original, body, at, own === null ? url : asReceived(url, own));
  return { body, url, signature, headers, original };
}

/** @param headers ours, signed under `original.id` if there is one. A header of both signatures keeps both. */
export function addProviderHeaders(
  headers: Record<string, string>,
  { signature, headers: others, original }: Forwarded,
): void {
  const ours = headers["webhook-signature"]!, theirs = signature["webhook-signature"];
  Object.assign(headers, signature);
  // The provider's other headers are added with the event's, and none of ours may replace one.
  for (const name of Object.keys(others)) if (STANDARD_HEADER.test(name)) delete headers[name.toLowerCase()];
  if (theirs && theirs !== ours) {
    headers["webhook-signature"] = `${theirs} ${ours}`;
    if ("svix-signature" in headers) headers["svix-signature"] = headers["webhook-signature"];
  }
  if (original.user_agent) headers["user-agent"] = original.user_agent;
  if (original.content_type) headers["content-type"] = original.content_type;
  else if (original.base64) headers["content-type"] = "application/octet-stream";
  if (original.content_encoding) headers["content-encoding"] = original.content_encoding;
}
