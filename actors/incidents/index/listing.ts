/** Paged lists of troubled endpoints and of incidents. A position holds a time and a name, so no item shifts another. */
import type { EndpointId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type Listing, listSorted, resolved } from "../../../lib/store/listing.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import type { SelectedEndpoint } from "../../accounts/endpoints/status_facts.ts";
import type { EndpointStatus, StatusFacts } from "../../delivery/endpoints/status.ts";
import type { Surveyed } from "../trouble.ts";
import { readCandidates } from "./candidates.ts";

/** A survey has every endpoint with one of these. */
export const INDEXED_STATUSES: readonly EndpointStatus[] = ["failing", "degraded", "recovering", "disabled"];

/** Text that sorts by the time, then by the name. */
export const positionAt = (since: number, name: string): string =>
  `${String(Math.floor(since)).padStart(15, "0")} ${name}`;

/** The API's `failing=true`: the last attempt or transformation failed, it is degraded, or the service disabled it. */
export function hasFailures(
  { row, health, codeFails }: Pick<StatusFacts, "row" | "health" | "codeFails">,
): boolean {
  if (!row.enabled) return (row.disabled_reason ?? "manual") !== "manual";
  return row.degraded !== undefined || (health?.consecutive_failures ?? 0) > 0 || codeFails;
}

/** The current rows of these endpoints, in a survey's order. Null stands for one that was deleted since. */
export function listSurveyed(
  kv: Kv,
  scope: Scope,
  endpoints: readonly Pick<Surveyed, "row" | "since">[],
): Listing<SelectedEndpoint | null> {
  const ids = listSorted<EndpointId>(
    endpoints.map(({ since, row }) => ({ id: positionAt(since, row.id), value: row.id })),
  );
  return resolved(ids, async (batch) => {
    const found = await readCandidates(kv, scope, batch.map(({ value }) => value));
    return batch.map(({ value }) => found.find(({ row }) => row.id === value) ?? null);
  });
}
