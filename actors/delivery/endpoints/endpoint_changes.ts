/**
 * The changes to endpoints in one record commit: disabling them, and notices about them. The event and the
 * endpoint's row share the commit, under a check of that row, so each notice is written exactly once.
 */
import type { DisabledReason } from "../../../lib/failures/disabled_reasons.ts";
import { endpointEventId } from "../../../lib/events/envelope.ts";
import type { EndpointId, Ids } from "../../../lib/ids.ts";
import { ENDPOINT_EVENTS } from "../../../lib/events/match.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type Check, type Kv, type KvEntryMaybe, setRow, type Write } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { changesOf } from "../../audit/changes.ts";
import { auditWrites } from "../../audit/write.ts";
import { platformEvent, platformEventWrites } from "../../outbox/platform/platform_event.ts";
import type { Target } from "../model/target.ts";
import { mayAlert, withAlertNotice } from "./alert_notices.ts";
import { endpointData, noticesOf } from "./notices.ts";

export interface EndpointChangesDeps {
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

export class EndpointChanges {
  readonly disabled: { endpoint: EndpointId; reason: DisabledReason }[] = [];
  /** The commit also writes their index and Fanout job. */
  readonly events: StoredEvent[] = [];
  /** The rows as they were found, and as they are to be. */
  #found = new Map<EndpointId, KvEntryMaybe<EndpointRow>>();
  #changed = new Map<EndpointId, EndpointRow>();
  /** Alert notices and audit rows. */
  #otherWrites: Write[] = [];

  /** @param spare checks left for endpoints; one for each 410, each request to disable and each death is counted already. */
  constructor(readonly d: EndpointChangesDeps, private spare: number) {}

  get hasChanges(): boolean {
    return this.#changed.size > 0;
  }

  /** Does nothing if others were faster, or if no check is left. The endpoint's next attempt does it then. */
  async add(cause: Cause): Promise<void> {
    const { target, attempt, health, reason } = cause, { id } = target.row;
    const counted = reason === "gone" || reason === "requested" || attempt.status === "dead" ||
      this.#changed.has(id);
    if (!counted && this.spare <= 0) return;
    const found = this.#found.get(id) ?? await this.d.kv.get(endpointKeys.endpoint(id));
    this.#found.set(id, found);
    const row = this.#changed.get(id) ?? found.value;
    if (row === null || !row.enabled || row.deleted_at !== null) return;
    const now = this.d.now();
    let after = row;
    if (reason !== null) {
      after = { ...row, enabled: false, disabled_reason: reason, updated_at: now };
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
      this.#tell(cause, "webhook.disabled", { webhook_id: id, reason });
      if (!ENDPOINT_EVENTS.has(attempt.event_type)) {
        this.#tell(cause, "endpoint.disabled", { ...endpointData(row), reason });
      }
    } else {
      const news = noticesOf(row, health, attempt, now);
      if (news.length > 0) after = { ...row, told: news.at(-1)!.told };
      else if (!mayAlert(row, cause, now)) return;
      for (const { type, data } of news) {
        if (type !== null) this.#tell(cause, type, { ...endpointData(row), ...data });
      }
    }
    const alert = await withAlertNotice(this.d, row, after, cause);
    if (alert.row === row) return;
    this.#changed.set(id, alert.row);
    this.#otherWrites.push(...alert.writes);
    if (!counted) this.spare--;
  }

  #tell({ target: { row, partner }, attempt }: Cause, type: string, data: unknown): void {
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
    if (writes.length > 0) {
      writes.push(setRow(endpointKeys.endpointsRevision(), this.d.ids.ulid()));
    }
    for (const event of this.events) writes.push(...platformEventWrites(event));
    return { checks, writes: [...writes, ...this.#otherWrites] };
  }
}
