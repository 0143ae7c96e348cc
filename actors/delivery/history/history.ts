/** What routes ask about the past of a tenant's deliveries. */
import { type EndpointId, ulidTime } from "../../../lib/ids.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { Directory } from "../endpoints/directory.ts";
import type { Target } from "../model/target.ts";
import type { Backlog } from "../stats/backlog.ts";
import { AttemptCounter, type AttemptCounts } from "./attempt_counter.ts";
import { readOpenDeliveries } from "./open_deliveries.ts";
import { isInWindow } from "./page.ts";
import { ProgressReader } from "./progress.ts";
import type { DeliveryStatus } from "./status.ts";
import { candidateEvents, type UndeliveredDeps } from "./failures/undelivered_events.ts";
import { eventsOfTenant, type TenantEvents } from "./list_events.ts";
import { type DeliveryHistory, readDelivery } from "./read_delivery.ts";

export interface HistoryDeps extends UndeliveredDeps {
  directory: Directory;
  backlog: { read(endpoint: EndpointId): Promise<Backlog> };
}

/** The attempts of a window by their outcome, and its events that are `waiting` or `retrying` (progress.ts). */
export type EndpointCounts = AttemptCounts & { waiting: number; retrying: number };

type TenantRef = Pick<TenantRow, "id" | "partner_id">;

export class History {
  readonly #counter: AttemptCounter;

  constructor(readonly d: HistoryDeps) {
    this.#counter = new AttemptCounter(d);
  }

  /** The tenant's own endpoints, oldest first, without deleted ones. */
  async endpointsOf(tenant: TenantRef): Promise<EndpointRow[]> {
    return (await this.#targetsOf(tenant)).map(({ row }) => row);
  }

  /** For one request. It knows these endpoints only. */
  async progressAt(tenant: TenantRef, endpoints: readonly EndpointRow[]): Promise<ProgressReader> {
    const ids = new Set(endpoints.map(({ id }) => id));
    return new ProgressReader(this.d, (await this.#targetsOf(tenant)).filter(({ row }) => ids.has(row.id)));
  }

  /** One event at an endpoint, also at a deleted one. Null: there is no such delivery. */
  async delivery(endpoint: EndpointId, eventId: string): Promise<DeliveryHistory | null> {
    await this.d.directory.refresh();
    const target = await this.d.directory.endpoint(endpoint);
    return target && await readDelivery(this.d, target, eventId);
  }

  /** The tenant's events that may have one of the statuses at its endpoint. */
  async candidatesAt(
    tenant: TenantRef,
    endpoint: EndpointId,
    statuses: readonly DeliveryStatus[],
  ): Promise<TenantEvents> {
    const targets = (await this.#targetsOf(tenant)).filter(({ row }) => row.id === endpoint);
    return (range) => candidateEvents(this.d, targets, statuses, eventsOfTenant(this.d.kv, tenant.id), range);
  }

  /**
   * Where too many job rows wait to look through, the rest of the endpoint's backlog counts as `waiting`, if its oldest
   * event is before the window's end. An event whose first attempt began within the last two seconds is not counted.
   * @throws ApiError 503 as `AttemptCounter` does
   */
  async counts(endpoint: EndpointId, window: { since: number; until: number }): Promise<EndpointCounts> {
    const counts = { ...await this.#counter.count(endpoint, window), waiting: 0, retrying: 0 };
    const target = await this.d.directory.endpoint(endpoint);
    if (target === null) return counts;
    const open = await readOpenDeliveries(this.d, [target], false), items = open.byEndpoint.get(endpoint)!;
    for (const { event, attempt } of items.values()) {
      if (!isInWindow(ulidTime(event), window)) continue;
      if (attempt === 1) counts.waiting++;
      else if (target.row.enabled) counts.retrying++;
    }
    const backlog = open.complete ? undefined : (await this.d.backlog.read(endpoint)).endpoints.get(endpoint);
    if (backlog !== undefined && (backlog.oldest_waiting_at ?? Infinity) < window.until) {
      counts.waiting += Math.max(0, backlog.waiting - items.size);
    }
    return counts;
  }

  async #targetsOf({ id, partner_id }: TenantRef): Promise<Target[]> {
    await this.d.directory.refresh();
    const anyEvent = { type: "", tenant: id, partner: partner_id, identity: null, about: null };
    return (await this.d.directory.candidates(anyEvent)).filter(({ row }) => row.tenant_id === id);
  }
}
