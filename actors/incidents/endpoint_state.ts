/** What one endpoint has delivered, what it has not, and its latest failure. */
import { notFound } from "../../lib/errors.ts";
import type { EndpointId } from "../../lib/ids.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import { catchUpKeys } from "../../lib/store/rows/catch_up.ts";
import { type EndpointStatus, endpointStatus } from "../delivery/endpoints/status.ts";
import type { EndpointSummary } from "../accounts/endpoints/summaries.ts";
import { allFail } from "../delivery/endpoints/outage.ts";
import type { Target } from "../delivery/model/target.ts";
import { type Backlog, NOTHING } from "../delivery/stats/backlog.ts";
import { recentHours } from "../delivery/stats/charts/recent_hours.ts";
import { type Hour, totalOf } from "../delivery/stats/stats.ts";
import { resultsByType, type TypeResult } from "../delivery/stats/type_results.ts";
import { blockersOf, currentDelay } from "./delays/current_delay.ts";
import type { IncidentDeps } from "./deps.ts";
import { failureOfEvent, lastFailure } from "./last_failure.ts";
import { wordsOf } from "./response_text.ts";
import { givenUpIn } from "./index/given_up.ts";
import { backlogMs, limitedBy, type Waiting, withCurrentRun } from "./waiting.ts";
import { type Change, findChanges } from "./changes/find.ts";
import { readFormerUrl } from "./changes/former_url.ts";
import { untriedText } from "./changes/show.ts";
import { scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";

export interface EndpointState extends Waiting {
  target: Target;
  status: EndpointStatus;
  /** The last 24. */
  hours: readonly Hour[];
  results: TypeResult[];
  counted: Backlog;
  /** Missed events, and those that ran out of attempts within the hours and were not resent. */
  failed: number;
  isFailedExact: boolean;
  /** Null also when nothing is wrong. */
  last: AttemptRow | null;
  /** The message in that attempt's response. May be empty. */
  message: string;
  /** The change before its failures, and the URL that it replaced. */
  change: Change | null;
  formerUrl: string | null;
  /** Such as `URL changed, not tried yet`. */
  untried: string | null;
}

export type StateDeps = Omit<IncidentDeps, "backlog"> & {
  backlog: { read(endpoint: EndpointId): Promise<Backlog> };
};

/** @param readsResponses whether the caller may see what receivers respond @throws ApiError 404 */
export async function readEndpointState(
  d: StateDeps,
  endpoint: EndpointSummary,
  readsResponses: boolean,
): Promise<EndpointState> {
  const { kv } = d, { row, health } = endpoint;
  const [hours, counted, target, run] = await Promise.all([
    recentHours(d, row.id, d.now()),
    d.backlog.read(row.id),
    d.directory.refresh().then(() => d.directory.endpoint(row.id)),
    endpoint.catchUp ?? kv.get(catchUpKeys.run(row.id)).then(({ value }) => value),
  ]);
  if (target === null) throw notFound("webhook");
  const backlog = counted.endpoints.get(row.id) ?? NOTHING,
    { status, reason } = endpointStatus(endpoint, d.now());
  const givenUp = totalOf(hours).given_up?.[row.id] ?? 0;
  const isWell = status === "healthy" && !health?.consecutive_failures && !backlog.retrying && givenUp === 0;
  const delay = currentDelay(d, counted, row, health);
  const blocker = reason === "blocked_in_order" && delay?.late?.kind === "blocked" ? delay.late.item : null;
  const [dead, last] = await Promise.all([
    givenUp > 0 ? givenUpIn(d, scopeOfEndpoint(row), [row.id]) : null,
    isWell
      ? null
      : blocker
      ? failureOfEvent(kv, row.id, blocker.event)
      : lastFailure(kv, row.id, row.enabled && !allFail(row, health) ? endpoint.degraded : null),
  ]);
  const exchange = last !== null && readsResponses ? await d.exchanges.of(row.id, last) : null;
  const change = (await findChanges(kv, [{ ...endpoint, last }])).get(row.id) ?? null;
  return {
    ...withCurrentRun(backlog, run),
    row,
    health,
    target,
    status,
    hours,
    counted,
    last,
    change,
    formerUrl: change?.kind === "url" ? await readFormerUrl(kv, row, change.own?.number) : null,
    untried: untriedText(row, health, last),
    suspended: target.suspended,
    etaMs: backlogMs(d, backlog, row, health),
    bottleneck: limitedBy(d, backlog, row),
    delay,
    blockers: blockersOf(counted, row),
    countedAt: counted.at,
    results: resultsByType(row.id, hours, counted),
    failed: backlog.missed + (dead?.events.get(row.id) ?? 0),
    isFailedExact: dead?.complete ?? true,
    message: wordsOf(exchange?.answer?.body ?? ""),
  };
}
