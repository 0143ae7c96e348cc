/**
 * Warns of entries in an endpoint's `events` that match no known type and are almost one. They are accepted, because
 * a tenant may register them later, or they are registered on first use.
 */
import type { FieldError } from "../../../lib/errors.ts";
import { PIECE_MS } from "../../../lib/limits.ts";
import { type Budget, untimed } from "../../../lib/runtime/budget.ts";
import type { Log } from "../../../lib/runtime/log.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { typeSeen } from "../../event_types/seen_types.ts";
import { searchTypes } from "./check_selection.ts";
import type { TypeDeps } from "./check_subscriptions.ts";
import { isTypoOf, nearestPattern } from "./nearest_pattern.ts";

const MAX_EDITS = 2;
/** Unknown entries times known types that one request compares: 200 entries against 500 types (L1). */
const MAX_COMPARISONS = 100_000;

/** Never fails: the endpoint is saved already, and its response may hold a secret that is shown once. */
export async function typeWarnings(
  d: TypeDeps & { log: Log },
  endpoint: EndpointRow,
  budget: Budget,
): Promise<FieldError[]> {
  const { events } = endpoint, scope = scopeOfEndpoint(endpoint), warnings: FieldError[] = [];
  if (events[0] === "*") return [];
  try {
    const { unknown, known } = await searchTypes(d, scope, events, untimed(budget)), types = [...known];
    for (const name of unknown.slice(0, Math.ceil(MAX_COMPARISONS / types.length))) {
      const near = await budget.run(PIECE_MS, () => nearestPattern(name, types));
      // The known names may be some seconds old.
      if (!isTypoOf(name, near, MAX_EDITS) || await typeSeen(d.kv, scope, name) !== null) continue;
      warnings.push({
        path: `events.${events.indexOf(name)}`,
        message: `"${name}" matches no known event type; the nearest is "${near}"`,
      });
    }
  } catch (error) {
    d.log.warn("event_types_not_reviewed", { endpoint_id: endpoint.id, error: (error as Error).name });
  }
  return warnings;
}
