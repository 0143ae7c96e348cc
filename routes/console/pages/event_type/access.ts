/** Which event types a visitor may change, and through which route of the API. */
import { holds, scopeOf } from "../../../../actors/accounts/model/reach.ts";
import { type ScopeName, scopeName, scopeNamed } from "../../../../lib/store/rows/tenants.ts";
import type { Place } from "../../reach.ts";
import type { ConsoleContext } from "../../table.ts";

export interface TypeRoute {
  path: string;
  params: Record<string, string>;
}

/** Null: the visitor's key cannot change the types of that scope. The caller has checked that it is in reach. */
export function typeRouteOf(
  { visitor: { key, portal } }: ConsoleContext,
  whose: ScopeName,
  name: string,
): TypeRoute | null {
  if (portal || key.level === "identity" || !holds(key, "events:write")) return null;
  if (scopeNamed(whose).level === "tenant") {
    return { path: "/v1/tenants/{tenant_id}/event-types/{name}", params: { tenant_id: whose, name } };
  }
  return whose === scopeName(scopeOf(key)) ? { path: "/v1/event-types/{name}", params: { name } } : null;
}

export const mayCreateType = (c: ConsoleContext, place: Place): boolean =>
  typeRouteOf(c, scopeName(place.scope), "") !== null;

export const typesPath = (place: Place): string => `/console/${place.path}/event-types`;
export const newTypePath = (place: Place): string => `${typesPath(place)}/new`;
export const typeActionPath = (place: Place, action: "edit" | "delete", name: string): string =>
  `${typesPath(place)}/${action}/${encodeURIComponent(name)}`;

export const audienceOf = (whose: ScopeName): string =>
  ({ platform: "for all tenants", partner: "for all tenants of the partner", tenant: "for this tenant" })[
    scopeNamed(whose).level
  ];
