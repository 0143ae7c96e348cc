/** The request that forwards a source's event as its provider sent it, with a new signature. Pure. */
import { isFromSource } from "../../../lib/events/match.ts";
import type { SourceId } from "../../../lib/ids.ts";
import { type Original, originalBody } from "../../../lib/sources/content.ts";
import type { ProviderKeys } from "../../../lib/sources/provider_keys.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";

type Event = Partial<Pick<StoredEvent, "kind" | "owner" | "extras" | "raw_type" | "body">>;

export interface Forwarded {
  body: Uint8Array<ArrayBuffer>;
  /** Names are in lower case. */
  signature: Record<string, string>;
  original: Original;
}

/** Undefined unless this very source verified the event. Nothing else may get the provider's signature (S2). */
export const originalOf = (event: Event, source: { id: SourceId } | undefined): Original | undefined =>
  source && isFromSource(event, source.id) ? event.extras?.original : undefined;

/** @param at Unix ms */
export function forwardedOf(event: Event, original: Original, keys: ProviderKeys, at: number): Forwarded {
  const body = originalBody(event.body!, event.raw_type, original);
  return { body, signature: keys.sign(original, body, at), original };
}

/** @param headers ours, signed under `original.id` if there is one. A header of both signatures keeps both. */
export function addProviderHeaders(
  headers: Record<string, string>,
  { signature, original }: Forwarded,
): void {
  const ours = headers["webhook-signature"]!, theirs = signature["webhook-signature"];
  Object.assign(headers, signature);
  if (theirs && theirs !== ours) {
    headers["webhook-signature"] = headers["svix-signature"] = `${theirs} ${ours}`;
  }
  if (original.user_agent) headers["user-agent"] = original.user_agent;
  if (original.content_type) headers["content-type"] = original.content_type;
  else if (original.base64) headers["content-type"] = "application/octet-stream";
  if (original.content_encoding) headers["content-encoding"] = original.content_encoding;
}
