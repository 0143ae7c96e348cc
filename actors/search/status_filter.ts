/** A search's filter by delivery status. Its candidates come from the failure index of the endpoints in the scope. */
import type { EventKey } from "../../lib/ids.ts";
import type { Range } from "../../lib/store/events/blocks.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import { tenantOf } from "../accounts/tenants/tenancy.ts";
import { candidatesAcrossTenants, type WideScope } from "../delivery/history/failures/across_tenants.ts";
import { candidateEvents, type UndeliveredDeps } from "../delivery/history/failures/undelivered_events.ts";
import type { ProgressReader } from "../delivery/history/progress.ts";
import { type DeliveryStatus, overallStatus } from "../delivery/history/status.ts";
import type { STATUS_FILTERS } from "../../lib/events/statuses.ts";
import { type Candidate, eventsOfScope } from "./candidates.ts";
import { deliveriesOf, type EndpointDelivery, isVisible, type StatusDeps } from "./delivery_status.ts";
import type { Strategy } from "./search_run.ts";

export type StatusFilter = typeof STATUS_FILTERS[number];

function statusesOf(filter: StatusFilter): DeliveryStatus[] {
  if (filter === "undelivered") return ["failed", "missed", "retrying", "waiting"];
  return filter === "failed_or_missed" ? ["failed", "missed"] : [filter];
}

/** The events of the scope that may pass the filter, newest first. */
export async function* eventsWithStatus(
  d: StatusDeps & UndeliveredDeps,
  { key, scope }: { key: KeyRow; scope: Scope },
  filter: StatusFilter,
  range: Range,
): AsyncGenerator<Candidate> {
  const { kv, directory } = d, statuses = statusesOf(filter);
  await directory.refresh();
  if (scope.level !== "tenant") {
    return yield* candidatesAcrossTenants(d, wideScope(d, key, scope), statuses, range);
  }
  const partner = (await tenantOf(kv, scope.tenant))?.partner_id ?? null;
  const targets = (await directory.candidates({ tenant: scope.tenant, partner })).filter(({ row }) =>
    isVisible(key, row)
  );
  yield* candidateEvents(d, targets, statuses, (part) => eventsOfScope(kv, scope, part), {
    ...range,
    reverse: true,
  });
}

const wideScope = ({ kv, directory }: StatusDeps, key: KeyRow, scope: Scope): WideScope => ({
  async targetOf(endpoint) {
    const target = await directory.endpoint(endpoint);
    if (target === null || target.row.deleted_at !== null || !isVisible(key, target.row)) return null;
    const isPlatforms = target.partner === null && target.row.tenant_id === null;
    return scope.level !== "partner" || target.partner === scope.partner || isPlatforms ? target : null;
  },
  eventsOf(target) {
    const tenant = target?.row.tenant_id;
    return (range) => eventsOfScope(kv, tenant ? { level: "tenant", tenant } : scope, range);
  },
});

/**
 * Narrows a strategy to the events whose status, as the key sees it, passes the filter.
 * @param judged receives the deliveries of each hit. A second read might find another status than the filter did.
 */
export function withStatus(
  d: StatusDeps,
  key: KeyRow,
  filter: StatusFilter,
  strategy: Strategy,
  judged: Map<EventKey, EndpointDelivery[]>,
): Strategy {
  const wanted = new Set<string>(statusesOf(filter)), readers = new Map<string, ProgressReader>();
  let deliveries = new Map<EventKey, EndpointDelivery[]>();
  return {
    ...strategy,
    async prepare(rows) {
      await strategy.prepare?.(rows);
      deliveries = await deliveriesOf(d, key, Array.from(rows, ([key, row]) => ({ key, row })), readers);
    },
    async judge(event, row, pause) {
      if (!wanted.has(overallStatus(deliveries.get(event)!))) return undefined;
      const match = await strategy.judge(event, row, pause);
      if (match !== undefined) judged.set(event, deliveries.get(event)!);
      return match;
    },
  };
}
