/**
 * The scope that an operator has chosen: all tenants, a partner or one tenant. Opening a dashboard chooses its scope, and a
 * cookie keeps the choice. No other page narrows the scope, so the navigation never hides incidents unasked. A page outside
 * the chosen scope widens it to all that the key reaches.
 */
import { ApiError } from "../../../lib/errors.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { reachesTenants } from "../frame/nav.ts";
import { homeOf, type Place, placeOf } from "../reach.ts";
import type { ConsoleContext } from "../table.ts";

type ScopeContext = Pick<ConsoleContext, "cookies" | "visitor">;

/** The path of the scope in which a page of `place` is shown. */
function scopePath({ cookies, visitor }: ScopeContext, place: Place | undefined): string {
  const chosen = cookies.tokens.get("scope");
  if (chosen === undefined || !reachesTenants(visitor)) return homeOf(visitor.key);
  const isInside = place === undefined || chosen === place.path || chosen === place.tenant?.partner_id;
  return isInside ? chosen : homeOf(visitor.key);
}

/** The list that a page of `place` leads back to. */
export const listInScope = (c: ScopeContext, place: Place, list: "endpoints" | "events"): string =>
  `/console/${scopePath(c, place)}/${list}`;

/** @param place of the page. Undefined for a page that is the same in every scope. */
export async function readScope(
  c: ScopeContext & Pick<ConsoleContext, "services">,
  place: Place | undefined,
): Promise<Place> {
  const path = scopePath(c, place), reach = { kv: c.services.kv, key: c.visitor.key };
  if (path === place?.path) return place;
  try {
    return await placeOf(reach, path);
  } catch (thrown) {
    // The chosen tenant was deleted, or the cookie is from a session with another key.
    if (thrown instanceof ApiError && thrown.status === 404) return await placeOf(reach, homeOf(reach.key));
    throw thrown;
  }
}

/** Only a navigation counts, because the live updates of a dashboard in another tab choose nothing. */
export function rememberScope({ cookies, visitor }: ScopeContext, scope: Place, { headers }: Request): void {
  if (!reachesTenants(visitor) || headers.get("sec-fetch-dest") === "empty") return;
  const chosen = scope.path === homeOf(visitor.key) ? undefined : scope.path;
  if (chosen !== cookies.tokens.get("scope")) cookies.set("scope", chosen ?? "", chosen ? DAY_MS : 0);
}
