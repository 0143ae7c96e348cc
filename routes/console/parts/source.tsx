/** What other pages show of a source. */
import { holds } from "../../../actors/accounts/reach.ts";
import type { Html, Visitor } from "../table.ts";

export const seesSources = ({ key, portal }: Visitor): boolean =>
  !portal && key.level === "platform" && holds(key, "webhooks:read");

export const sourcePath = (id: string): string => `/console/sources/${id}`;

export const sourceLink = (visitor: Visitor, { id, name }: { id: string; name: string }): Html =>
  seesSources(visitor) ? <a class="link break" href={sourcePath(id)}>{name}</a> : name;

export const SOURCE_SIGNATURE = "The handler must verify the raw body with the source's first secret.";
export const UNSIGNED_TEST = "A test has no provider signature, so a handler that checks it rejects it.";

/** Replaces the advice for statuses that would point to the endpoint's own secret. */
export function signatureHelp(attempt: { http_status: number | null; event_type?: string }): string | null {
  if (![400, 401].includes(attempt.http_status ?? 0)) return null;
  return attempt.event_type === "webhook.test" ? UNSIGNED_TEST : SOURCE_SIGNATURE;
}
