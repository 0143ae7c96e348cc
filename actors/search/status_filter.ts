/** A search's filter by delivery status. Its candidates come from the failure index of the endpoints in the scope. */
import type { EventKey } from "../../lib/ids.ts";
import { MAX_ENDPOINTS_PER_TENANT } from "../../lib/limits.ts";
import type { Range } from "../../lib/store/events/blocks.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import { tenantOf } from "../accounts/tenants/tenancy.ts";
import { candidateEvents, type UndeliveredDeps } from "../delivery/history/failures/undelivered_events.ts";
import { inBatches } from "../delivery/history/list_attempts.ts";
import type { DeliveryStatus, ProgressReader } from "../delivery/history/progress.ts";
import type { Target } from "../delivery/model/target.ts";
import { type Candidate, eventsOfScope } from "./candidates.ts";
import {
  deliveriesOf,
  DELIVERY_STATUSES,
  isVisible,
  overallStatus,
  type StatusDeps,
} from "./delivery_status.ts";
import type { Strategy } from "./search_run.ts";

export const STATUS_FILTERS = ["undelivered", ...DELIVERY_STATUSES] as const;
export type StatusFilter = typeof STATUS_FILTERS[number];

const statusesOf = (filter: StatusFilter): DeliveryStatus[] =>
  filter === "undelivered" ? ["failed", "missed", "retrying", "waiting"] : [filter];

/** The events of the scope that may pass the filter, newest first. */
export async function* eventsWithStatus(
  d: StatusDeps & UndeliveredDeps,
  { key, scope }: { key: KeyRow; scope: Scope },
  filter: StatusFilter,
  range: Range,
): AsyncGenerator<Candidate> {
  const all = (range: Range): AsyncGenerator<Candidate> => eventsOfScope(d.kv, scope, range);
  const targets = (await targetsOf(d, scope))?.filter(({ row }) => isVisible(key, row));
  yield* targets
    ? candidateEvents(d, targets, statusesOf(filter), all, { ...range, reverse: true })
    : all(range);
}

/** The endpoints that may receive the scope's events. Null: there are too many to read an index of each. */
async function targetsOf({ kv, directory }: StatusDeps, scope: Scope): Promise<Target[] | null> {
  await directory.refresh();
  if (scope.level === "tenant") {
    const partner = (await tenantOf(kv, scope.tenant))?.partner_id ?? null;
    return await directory.candidates({ tenant: scope.tenant, partner });
  }
  const rows = kv.list({ prefix: endpointKeys.endpoints() }, { limit: MAX_ENDPOINTS_PER_TENANT + 1 });
  const ids = await Array.fromAsync(rows, ({ value }) => value.id);
  if (ids.length > MAX_ENDPOINTS_PER_TENANT) return null;
  const targets = (await inBatches(ids, (id) => directory.endpoint(id))).flatMap((target) => target ?? []);
  return targets.filter(({ row, partner }) =>
    row.deleted_at === null &&
    (scope.level === "platform" || partner === scope.partner || partner === null && row.tenant_id === null)
  );
}

/** Narrows a strategy to the events whose status, as the key sees it, passes the filter. */
export function withStatus(d: StatusDeps, key: KeyRow, filter: StatusFilter, strategy: Strategy): Strategy {
  const wanted = new Set<string>(statusesOf(filter)), readers = new Map<string, ProgressReader>();
  let passed = new Set<EventKey>();
  return {
    ...strategy,
    async prepare(rows) {
      await strategy.prepare?.(rows);
      const events = Array.from(rows, ([key, row]) => ({ key, row }));
      const deliveries = await deliveriesOf(d, key, events, readers);
      passed = new Set(rows.keys().filter((event) => wanted.has(overallStatus(deliveries.get(event)!))));
    },
    judge: (event, row, pause) => passed.has(event) ? strategy.judge(event, row, pause) : undefined,
  };
}
