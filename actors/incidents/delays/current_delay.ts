/** An endpoint's delay as readers see it: the stored cause, which its status has, with the figures of the latest count. */
import type { DelayCause } from "../../../lib/store/rows/delays.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { type DeliverItem, isRetry } from "../../../lib/store/rows/jobs.ts";
import { findLateness, type Lateness, waitFactsOf } from "../../delivery/delays/lateness.ts";
import type { Backlog } from "../../delivery/stats/backlog.ts";
import type { IncidentDeps } from "../deps.ts";

export interface CurrentDelay {
  cause: Exclude<DelayCause, "outage">;
  /** Null: no event is late any more, and the delay is about to end. */
  late: Lateness | null;
}

/** Null: no event is late. A count may find late events a moment before the monitor has stored their delay. */
export function currentDelay(
  d: Pick<IncidentDeps, "lanes" | "guard">,
  counted: Backlog,
  row: EndpointRow,
  health: HealthRow | null,
): CurrentDelay | null {
  if (!row.enabled || row.paused_at || row.deleted_at !== null) return null;
  const late = findLateness(
    waitFactsOf({ lanes: d.lanes, ownFaults: d.guard.ownFaults }, counted, row, health),
  );
  const stored = row.delayed?.cause,
    cause = stored === "outage" ? late?.cause ?? "retrying" : stored ?? late?.cause;
  return cause === undefined ? null : { cause, late };
}

/** The failed events that others wait for, or that have stopped their owners. */
export const blockersOf = ({ lines }: Backlog, { id }: EndpointRow): DeliverItem[] =>
  (lines.get(id)?.heads ?? []).flatMap(({ item, stopped }) => stopped || isRetry(item) ? [item] : []);
