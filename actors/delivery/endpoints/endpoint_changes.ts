/**
 * The changes to endpoints in one record commit: disabling them, and notices about them. The event and the
 * endpoint's row share the commit, under a check of that row, so each notice is written exactly once.
 */
import type { DisabledReason } from "../../../lib/failures/disabled_reasons.ts";
import { endpointEventId } from "../../../lib/events/envelope.ts";
import type { EndpointId, Ids, TenantId } from "../../../lib/ids.ts";
import { ENDPOINT_EVENTS } from "../../../lib/events/match.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type Check, type Kv, type KvEntryMaybe, setRow, type Write } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { changesOf } from "../../audit/changes.ts";
import { auditWrites } from "../../audit/write.ts";
import { platformEvent, platformEventWrites } from "../../outbox/platform/platform_event.ts";
import type { Target } from "../model/target.ts";
import { mayAlert, withAlertNotice } from "./alert_notices.ts";
import { endpointData, noticesOf } from "./notices.ts";
import {
  hasSubscriber,
  lastAttemptOf,
  type OptInDeps,
  readMessageIds,
  svixIdsIfUsed,
  svixIdsOf,
  tenantOfEndpoint,
} from "./svix_events.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export interface EndpointChangesDeps extends OptInDeps {
  kv: Kv;
  now(): number;
  ids: Ids;
  hashKey: Uint8Array;
}

/** An attempt that disables its endpoint, or that others are to be told of. */
export interface Cause {
  target: Target;
  attempt: AttemptRow;
  /** The endpoint's after the attempt. */
  health: HealthRow;
  /** Why the endpoint is to be disabled; null: it stays. */
  reason: DisabledReason | null;
}

export type Attempted = Pick<Cause, "target" | "attempt">;

/** Other reads wait behind those of so many endpoints (F1). */
const ENDPOINTS_AT_ONCE = 20;

export class EndpointChanges {
  readonly disabled: { endpoint: EndpointId; reason: DisabledReason }[] = [];
  /** The commit also writes their index and Fanout job. */
  readonly events: StoredEvent[] = [];
  /** The rows as they were found, and as they are to be. */
  #found = new Map<EndpointId, KvEntryMaybe<EndpointRow>>();
  #changed = new Map<EndpointId, EndpointRow>();
  #tenants = new Map<TenantId | null, Promise<TenantRow | null>>();
  /** Alert notices and audit rows. */
  #otherWrites: Write[] = [];

  /** @param spare checks left for endpoints; one for each 410, each request to disable and each death is counted already. */
  constructor(readonly d: EndpointChangesDeps, private spare: number) {}

  get changed(): Iterable<EndpointId> {
    return this.#changed.keys();
  }

  /** Endpoints are read side by side, because all other results wait meanwhile. Each endpoint's causes keep their order. */
  async addAll(causes: readonly Cause[]): Promise<void> {
    const groups = [...Map.groupBy(causes, ({ target }) => target.row.id).values()];
    while (groups.length > 0) {
      // An endpoint takes at most one of the spare checks.
      const size = this.spare > 0 ? Math.min(this.spare, ENDPOINTS_AT_ONCE) : ENDPOINTS_AT_ONCE;
      await Promise.all(
        groups.splice(0, size).map(async (group) => {
          for (const cause of group) await this.#add(cause);
        }),
      );
    }
  }

  /** Does nothing if others were faster, or if no check is left. The endpoint's next attempt does it then. */
  async #add(cause: Cause): Promise<void> {
    const { target, attempt, health, reason } = cause, { id } = target.row;
    const counted = reason === "gone" || reason === "requested" || attempt.status === "dead" ||
      this.#changed.has(id);
    if (!counted && this.spare <= 0) return;
    const found = this.#found.get(id) ?? await this.d.kv.get(endpointKeys.endpoint(id)).catch(skipDamaged);
    if (found === undefined) return;
    this.#found.set(id, found);
    const row = this.#changed.get(id) ?? found.value;
    if (row === null || !row.enabled || row.deleted_at !== null) return;
    const now = this.d.now();
    let after = row;
    if (reason !== null) {
      after = {
        ...row,
        enabled: false,
        disabled_reason: reason,
        failed_since: health.failing_since ?? now,
        updated_at: now,
      };
      this.disabled.push({ endpoint: id, reason });
      this.#otherWrites.push(...auditWrites(this.d, {
        action: "webhook.disabled",
        by: "service",
        tenant: row.tenant_id,
        partner: target.partner,
        subject: id,
        changes: changesOf({ enabled: true }, { enabled: false, disabled_reason: reason }, [
          "disabled_reason",
        ]),
      }));
      const ids = svixIdsIfUsed(await this.#tenantOf(row), row);
      this.#tell(cause, "webhook.disabled", { webhook_id: id, reason, ...ids });
      if (!ENDPOINT_EVENTS.has(attempt.event_type)) {
        const { event_id, event_type } = attempt;
        this.#tell(cause, "endpoint.disabled", {
          ...endpointData(row),
          reason,
          event_id,
          event_type,
          ...ids,
        });
      }
    } else {
      const news = noticesOf(row, health, attempt, now);
      if (news.length > 0) after = { ...row, told: news.at(-1)!.told };
      else if (!mayAlert(row, cause, now)) return;
      for (const { type, data } of news) {
        if (type === null) continue;
        const ids = svixIdsIfUsed(await this.#tenantOf(row), row);
        const [message] = ids && type === "endpoint.deliveries_dead"
          ? await readMessageIds(this.d.kv, [attempt])
          : [];
        this.#tell(cause, type, { ...endpointData(row), ...data, ...ids, ...message });
      }
    }
    const alert = await withAlertNotice(this.d, row, after, cause);
    if (alert.row === row) return;
    this.#changed.set(id, alert.row);
    this.#otherWrites.push(...alert.writes);
    if (!counted) this.spare--;
  }

  /** Reports each delivery whose last attempt has failed. The event shares that attempt's commit, and so is written once (D1). */
  async addExhausted(deliveries: readonly Attempted[]): Promise<void> {
    const type = "svix.message.attempt.exhausted", wanted: Attempted[] = [];
    for (const one of deliveries) {
      if (await hasSubscriber(this.d, type, one.target.row, one.target.partner)) wanted.push(one);
    }
    const messages = await readMessageIds(this.d.kv, wanted.map(({ attempt }) => attempt));
    for (const [i, one] of wanted.entries()) {
      const { row } = one.target,
        tenant = await this.#tenantOf(row),
        lastAttempt = lastAttemptOf(one.attempt);
      if (tenant === null) continue;
      this.#tell(one, type, { ...endpointData(row), ...svixIdsOf(tenant, row), ...messages[i], lastAttempt });
    }
  }

  #tenantOf(row: EndpointRow): Promise<TenantRow | null> {
    return this.#tenants.getOrInsertComputed(row.tenant_id, () => tenantOfEndpoint(this.d.kv, row));
  }

  #tell({ target: { row, partner }, attempt }: Attempted, type: string, data: unknown): void {
    const id = endpointEventId(this.d.hashKey, type, {
      webhook: row.id,
      event: attempt.event_id,
      attempt: attempt.attempt,
      createdAt: attempt.created_at,
    });
    this.events.push(platformEvent(id, { type, tenant: row.tenant_id, partner, about: row.id, data }));
  }

  /** What the commit has to check and write. */
  end(): { checks: Check[]; writes: Write[] } {
    const checks: Check[] = [], writes: Write[] = [];
    for (const [id, value] of this.#changed) {
      const { key, versionstamp } = this.#found.get(id)!;
      checks.push({ key, versionstamp });
      writes.push(setRow(key, value));
    }
    // Notices are published after the commit (`notice_publisher.ts`).
    if (this.disabled.length > 0) {
      writes.push(setRow(endpointKeys.endpointsRevision(), this.d.ids.ulid()));
    }
    for (const event of this.events) writes.push(...platformEventWrites(event));
    return { checks, writes: [...writes, ...this.#otherWrites] };
  }
}
