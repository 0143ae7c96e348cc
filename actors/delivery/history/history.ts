/** What routes ask about the past of a tenant's deliveries, and the erasure of one event's content. */
import { type EndpointId, type EventKey, type Ids, type TenantId, ulidTime } from "../../../lib/ids.ts";
import type { Committer } from "../../../lib/store/committer.ts";
import { erasePayload } from "../../../lib/store/events/erase_payload.ts";
import { readRows, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import { CHANNELS_VERSION, requireVersion, type StoreFormat } from "../../../lib/store/formats.ts";
import type { Write } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { scopeNamed, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { Exchanges } from "../attempts/exchange_store.ts";
import type { Directory } from "../endpoints/directory.ts";
import { announceErasure } from "../matching/erased_events.ts";
import type { Target } from "../model/target.ts";
import type { Backlog } from "../operator/backlog.ts";
import { AttemptCounter, type AttemptCounts } from "./attempt_counter.ts";
import { inBatches } from "./list_attempts.ts";
import { readOpenDeliveries } from "./open_deliveries.ts";
import { isInWindow } from "./page.ts";
import { type ProgressDeps, ProgressReader } from "./progress.ts";

export interface HistoryDeps extends ProgressDeps {
  committer: Committer;
  schema: StoreFormat;
  ids: Ids;
  directory: Directory;
  exchanges: Pick<Exchanges, "eraseOfEvent">;
  backlog: { read(): Promise<Backlog> };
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

  /**
   * Where too many job rows wait to look through, the rest of the endpoint's backlog counts as `waiting`, if its oldest
   * event is before the window's end. An event whose first attempt began within the last two seconds is not counted.
   * @throws ApiError 503 as `AttemptCounter` does
   */
  async counts(endpoint: EndpointId, window: { since: number; until: number }): Promise<EndpointCounts> {
    const counts = { ...await this.#counter.count(endpoint, window), waiting: 0, retrying: 0 };
    const target = await this.d.directory.endpoint(endpoint);
    if (target === null) return counts;
    const open = await readOpenDeliveries(this.d.kv, [target]), items = open.byEndpoint.get(endpoint)!;
    for (const { event, attempt } of items.values()) {
      if (!isInWindow(ulidTime(event), window)) continue;
      if (attempt === 1) counts.waiting++;
      else if (target.row.enabled) counts.retrying++;
    }
    const backlog = open.complete ? undefined : (await this.d.backlog.read()).endpoints.get(endpoint);
    if (backlog !== undefined && (backlog.oldest_waiting_at ?? Infinity) < window.until) {
      counts.waiting += Math.max(0, backlog.waiting - items.size);
    }
    return counts;
  }

  /**
   * Erases an application's event: its payload, what code made of it, and the responses that were kept with it, which
   * may repeat it. No attempt begins afterwards. Safe to repeat.
   * @param extra rows (audit) for the commit that erases the payload
   * @throws ApiError 409 while a release runs that would still send the payload from its memory (U1)
   */
  async erase(event: StoredEvent & { tenant: TenantId }, extra: Write[] = []): Promise<void> {
    const { d } = this;
    requireVersion(d.schema, CHANNELS_VERSION, "the erasure of a payload");
    await erasePayload(d, event.tenant, event.key, async () => {
      const { checks, writes } = await announceErasure(d, event.key);
      return { checks, writes: [...writes, ...extra] };
    });
    d.directory.invalidate();
    await this.eraseResponses(event.key);
  }

  /** At every endpoint that may have received the event, deleted ones included. Call it once the payload is erased. */
  async eraseResponses(key: EventKey): Promise<void> {
    const { kv, directory, exchanges } = this.d, event = (await readRows(kv, [key])).get(key);
    if (event === undefined) return;
    // The live ones first, so that one that is deleted meanwhile is in either list.
    const endpoints = (await directory.candidates(event)).map(({ row }) => row.id);
    const scopes = ["platform" as const, event.partner, event.tenant].filter((name) => name !== null);
    for (const scope of scopes.map(scopeNamed)) {
      for await (const deleted of kv.list({ prefix: endpointKeys.deletedEndpoints(scope) })) {
        if (deleted.value >= event.at) endpoints.push(deleted.key.at(-1) as EndpointId);
      }
    }
    await inBatches(endpoints, (endpoint) => exchanges.eraseOfEvent(endpoint, key));
  }

  async #targetsOf({ id, partner_id }: TenantRef): Promise<Target[]> {
    await this.d.directory.refresh();
    const anyEvent = { type: "", tenant: id, partner: partner_id, identity: null, about: null };
    return (await this.d.directory.candidates(anyEvent)).filter(({ row }) => row.tenant_id === id);
  }
}
