/** An endpoint's results by event type: counted in its hourly rows, and joined with its backlog for pages. Pure. */
import type { EndpointId } from "../../../lib/ids.ts";
import type { HourRow, TypeCounts } from "../../../lib/store/rows/console.ts";
import type { Result } from "../model/delivery.ts";
import type { Backlog } from "./backlog.ts";

/** An hour's row names so many types, and further ones up to the second figure only once they fail. */
const MAX_TYPES = 30, MAX_WITH_FAILING = 50;

export interface TypeResult {
  /** Null: all further types together. */
  type: string | null;
  /** As in the totals, an event that is delivered again counts again. */
  delivered: number;
  /** Pending or retrying now, or failed within the hours and not resent. */
  undelivered: number;
  /** Null: it had no attempt within the hours. */
  last: TypeCounts["last"] | null;
}

export function countType(
  row: HourRow,
  result: Result & { kind: "succeeded" | "failed" },
  gaveUp: boolean,
): void {
  const { item, state } = result.delivery, types = row.types ??= [], before = state?.row;
  const error = result.kind === "failed" ? result.error : null;
  const last = { at: result.at, http_status: result.httpStatus, error };
  let counts = types.find(({ type }) => type === item.type);
  if (counts === undefined) {
    const type = types.length < (error === null ? MAX_TYPES : MAX_WITH_FAILING) ? item.type : null;
    counts = types.find((one) => one.type === type);
    if (counts === undefined) types.push(counts = { type, delivered: 0, failed: 0, last });
  }
  if (last.at >= counts.last.at) counts.last = last;
  if (error === null) counts.delivered++;
  if (before?.succeeded) return;
  if (before?.status === "dead" && item.attempt === item.first) counts.failed--;
  if (gaveUp) counts.failed++;
}

/** Those with the most undelivered events first. @param hours the endpoint's hours */
export function resultsByType(
  endpoint: EndpointId,
  hours: readonly HourRow[],
  backlog: Pick<Backlog, "types">,
): TypeResult[] {
  const results = new Map<string | null, TypeResult>();
  const of = (type: string | null): TypeResult => {
    if (!results.has(type)) results.set(type, { type, delivered: 0, undelivered: 0, last: null });
    return results.get(type)!;
  };
  for (const { types = [] } of hours) {
    for (const { type, delivered, failed, last } of types) {
      add(of(type), { delivered, undelivered: failed, last });
    }
    // An event that was resent may have failed before the first hour.
    for (const { type } of types) of(type).undelivered = Math.max(0, of(type).undelivered);
  }
  for (const [type, waiting] of backlog.types?.get(endpoint) ?? []) of(type).undelivered += waiting;
  const named = [...results.values()].filter(({ type }) => type !== null)
    .sort((a, b) => b.undelivered - a.undelivered || b.delivered - a.delivered);
  for (const further of named.splice(MAX_WITH_FAILING)) add(of(null), further);
  return results.has(null) ? [...named, of(null)] : named;
}

function add(into: TypeResult, { delivered, undelivered, last }: Omit<TypeResult, "type">): void {
  into.delivered += delivered;
  into.undelivered += undelivered;
  if (last !== null && last.at >= (into.last?.at ?? 0)) into.last = last;
}
