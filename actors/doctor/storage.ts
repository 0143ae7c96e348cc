/** Checks of free space: in the store and in the tenants' quotas, and whether retention keeps up. */
import { HOUR_MS } from "../../lib/limits.ts";
import type { DiskRoom, Timers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { currentTotal } from "../../lib/store/events/usage.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { retentionLagMs } from "../../lib/store/rows/retention.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { tenantKeys } from "../../lib/store/rows/tenants.ts";
import { byteSize } from "../../lib/text/text.ts";
import { DISK_WARNING_SHARE, QUOTA_WARNING_SHARE } from "../outbox/storage/limits.ts";
import { type Finding, ok, warning } from "./finding.ts";
import { countTypes } from "../event_types/type_usage.ts";

/** So many tenants are named. */
const NAMED = 5;
const TENANTS_PER_TURN = 20;
const RETENTION_WARNING_MS = 6 * HOUR_MS;

/** @param isFile false: the limit is the store's own, and cannot be raised */
export function checkRoom({ free, size }: DiskRoom, isFile: boolean): Finding {
  const check = isFile ? "disk" : "room", found = `${byteSize(free)} of ${byteSize(size)} are free`;
  return free > DISK_WARNING_SHARE * size ? ok(check, found) : warning(
    check,
    found,
    `${isFile ? "Enlarge it, or shorten" : "Shorten"} retention.events_days of the largest tenants. ` +
      "Under a tenth, a tenant that stores more than is left is refused.",
  );
}

export async function checkRetention(kv: Kv, now: number): Promise<Finding> {
  const { value: row } = await kv.get(storeKeys.retention()), lagMs = retentionLagMs(row, now);
  if (lagMs <= RETENTION_WARNING_MS) return ok("retention", "it keeps up");
  const late = (row?.backlog ?? []).filter(({ since }) => now - since > RETENTION_WARNING_MS).sort((a, b) =>
    a.since - b.since
  );
  const named = [...new Set(late.map(({ tenant, endpoint }) => tenant ?? endpoint ?? "the platform"))].slice(
    0,
    NAMED,
  );
  return warning(
    "retention",
    `it is ${Math.floor(lagMs / HOUR_MS)} hours behind${named.length > 0 ? `, for ${named.join(", ")}` : ""}`,
    "After a stop or a shortened retention period it catches up by itself. If retention_lag_ms does not fall, " +
      "see docs/operate/backups.md, When retention falls behind.",
  );
}

/** For a caller that shares its event loop with deliveries. */
export interface QuotaBounds {
  tenants: number;
  /** Index rows that are read of each tenant. */
  rows: number;
  timers: Timers;
}

/** Which tenants are near their quota. @param quotaBytes the setting's */
export async function checkQuotas(kv: Kv, quotaBytes: number | null, bounds?: QuotaBounds): Promise<Finding> {
  let largest = 0, isExact = true, tenants = 0, scope = "";
  const full: string[] = [];
  for await (const { value: tenant } of kv.list({ prefix: tenantKeys.tenants() })) {
    if (tenants === bounds?.tenants) {
      scope = `; only the first ${tenants.toLocaleString("en")} tenants were checked`;
      break;
    }
    if (++tenants % TENANTS_PER_TURN === 0 && bounds) await pause(0, bounds.timers);
    const quota = tenant.policy.storage_quota_bytes ?? quotaBytes;
    // The stored figure is minutes behind, and absent for a new tenant.
    const { value: usage } = await kv.get(tenantKeys.usage(tenant.id));
    const { bytes: counted, complete } = await currentTotal(kv, tenant.id, usage, bounds?.rows);
    const bytes = counted +
      (usage?.types ? 0 : await countTypes({ kv, timers: bounds?.timers }, tenant.id) ?? 0);
    isExact &&= complete;
    largest = Math.max(largest, bytes);
    if (quota && bytes >= QUOTA_WARNING_SHARE * quota) {
      full.push(`${tenant.id} (${byteSize(bytes)} of ${byteSize(quota)})`);
    }
  }
  if (full.length === 0) {
    const size = `${isExact ? "" : "at least "}${byteSize(largest)}`;
    return ok("quotas", `the largest tenant stores ${size}${scope}`);
  }
  const more = full.length > NAMED ? ` and ${full.length - NAMED} more` : "";
  return warning(
    "quotas",
    `nearly full: ${full.slice(0, NAMED).join(", ")}${more}${scope}`,
    "Raise policy.storage_quota_bytes, or shorten policy.retention.events_days: PATCH /v1/tenants/{id}.",
  );
}
