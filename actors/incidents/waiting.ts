/** What waits for one endpoint, and how long it will take. */
import type { CatchUpRow } from "../../lib/store/rows/catch_up.ts";
import type { EndpointRow, HealthRow } from "../../lib/store/rows/endpoints.ts";
import { throttledUntil } from "../delivery/endpoints/throttle.ts";
import type { EndpointBacklog } from "../delivery/stats/backlog.ts";
import type { Bottleneck } from "../delivery/scheduling/bottleneck.ts";
import type { DeliverItem } from "../../lib/store/rows/jobs.ts";
import type { CurrentDelay } from "./delays/current_delay.ts";
import type { IncidentDeps } from "./deps.ts";

export interface CurrentBacklog extends EndpointBacklog {
  /** Whether a catch-up has begun or ended since the count, whose due times then no longer hold. */
  outdated: boolean;
}

export interface Waiting extends CurrentBacklog {
  row: EndpointRow;
  health: HealthRow | null;
  /** Whether its partner is suspended. */
  suspended: boolean;
  /** How long until nothing waits. Null: unknown. */
  etaMs: number | null;
  bottleneck: Bottleneck | null;
  delay: CurrentDelay | null;
  /** See `blockersOf`. */
  blockers: readonly DeliverItem[];
  /** When its backlog was counted. */
  countedAt: number;
}

/** A count with the catch-up as it is now. Counts are shared, so the page after a click may get one from before it. */
export function withCurrentRun(counted: EndpointBacklog, run: CatchUpRow | null): CurrentBacklog {
  const { run: seen, ...figures } = counted;
  const outdated = run === null
    ? seen?.state === "running"
    : run.state !== seen?.state || run.until !== seen.until;
  const catch_up = !outdated ? counted.catch_up : run?.state === "running" ? run.cause : null;
  return { ...figures, ...run && { run }, catch_up, outdated };
}

export type Pacing = Pick<IncidentDeps, "lanes" | "now" | "guard">;

/** How long until nothing waits for the endpoint, ms. Null: nobody can know. */
export function backlogMs(
  { lanes, now, guard }: Pacing,
  { waiting, due, catching_up, next_attempt_at }: EndpointBacklog,
  row: EndpointRow,
  health: Pick<HealthRow, "consecutive_failures"> | null,
): number | null {
  if (waiting === 0) return 0;
  const isHeld = !row.enabled || Boolean(row.paused_at) || (health?.consecutive_failures ?? 0) > 0 ||
    throttledUntil(row, now()) !== null || guard.ownFaults.of([row.id]).length > 0;
  // The others wait for a retry that may fail again, for their owner's earlier events, or for a person.
  if (isHeld || due + catching_up < waiting) return null;
  const ms = lanes.catchUpMs(row.id, waiting);
  return ms === null ? null : ms + Math.max(0, (next_attempt_at ?? 0) - now());
}

/** What limits an endpoint that has fallen behind. Null: no due delivery waits for capacity. */
export const limitedBy = ({ lanes }: Pacing, { due }: EndpointBacklog, row: EndpointRow): Bottleneck | null =>
  due > 0 && row.enabled && !row.paused_at ? lanes.bottleneck(row.id) : null;
