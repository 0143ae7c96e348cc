/** Counts the losses of one record commit: deliveries that end without an attempt, by nobody's choice (K2). */
import { type EventKey, parseId, ulidTime } from "../../../lib/ids.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { type Loss, LOSSES_KEPT_MS, lossKeys } from "../../../lib/store/rows/losses.ts";
import { deletionKeys } from "../../../lib/store/rows/tenants.ts";
import type { OpenClaim, Result } from "../model/delivery.ts";

/** The events of a job that were not found, without those that the deletion of a tenant may have removed. */
export async function missingEvents(
  wanted: readonly EventKey[],
  found: ReadonlyMap<EventKey, unknown>,
  d: { kv: Kv; now(): number },
): Promise<EventKey[]> {
  const missing = wanted.filter((key) => !found.has(key));
  if (missing.length === 0) return missing;
  const { done } = await d.kv.list({ prefix: deletionKeys.purges() }, { limit: 1 }).next();
  // A missing event does not say whose it was. Retention removes none that is younger than a day.
  return done ? missing : missing.filter((key) => d.now() - ulidTime(key) > DAY_MS);
}

export class RecordLosses {
  readonly all: Loss[] = [];

  addEnded({ delivery: { claim, item, target }, error, isExpired }: Result & { kind: "dead" }): void {
    if (claim.job.kind === "deliver" && claim.job.cancelled) return;
    const isMissing = error === "event_unavailable" && claim.missing?.includes(item.event);
    const reason = isExpired
      ? "expired"
      : isMissing
      ? "event_missing"
      : error === "filter_too_costly"
      ? error
      : null;
    if (reason === null) return;
    this.#add({
      reason,
      count: 1,
      endpoint: target.row.id,
      tenant: target.row.tenant_id,
      partner: target.partner,
    });
  }

  /** The claim's row is deleted in this commit. */
  addUnrouted({ job, missing }: OpenClaim): void {
    if (job.kind !== "fanout" || !missing?.length) return;
    const [tenant, partner] = [parseId("tenant", job.whose), parseId("partner", job.whose)];
    this.#add({ reason: "event_missing", count: missing.length, endpoint: null, tenant, partner });
  }

  writes(ulid: () => string): Write[] {
    return this.all.length === 0
      ? []
      : [setRow(lossKeys.loss(ulid()), this.all, { expireIn: LOSSES_KEPT_MS })];
  }

  #add(loss: Loss): void {
    const same = this.all.find(({ reason, endpoint, tenant }) =>
      reason === loss.reason && endpoint === loss.endpoint && tenant === loss.tenant
    );
    if (same === undefined) this.all.push(loss);
    else same.count += loss.count;
  }
}
