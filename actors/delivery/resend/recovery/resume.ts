/**
 * An ordered endpoint that the service has disabled resumes with what it missed. The commit that enables it also starts
 * a recovery and holds its lines, so no new event overtakes the missed ones (Q1).
 */
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import type { Write } from "../../../../lib/store/kv.ts";
import { orderOf } from "../../../../lib/store/orders.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { KEPT_MS } from "../limits.ts";
import { newRecovery, type NewRecoveryDeps, recoveryWrites } from "./row.ts";

/** A fan-out that still saw the endpoint disabled has recorded its result after this time. */
export const RESUME_AFTER_MS = SECOND_MS;
/** An event from before the first failure may have been fanned out only after the endpoint was disabled. */
const FAN_OUT_LAG_MS = 10 * MINUTE_MS;

/** Somebody may disable it once more, which only changes the reason that it shows. */
const wasDisabledByService = (row: EndpointRow): boolean =>
  row.failed_since !== undefined || (row.disabled_reason ?? "manual") !== "manual";

export const resumesWhenEnabled = (row: EndpointRow): boolean =>
  wasDisabledByService(row) && orderOf(row) !== null;

/** @returns the changed row with the hold, and the recovery's rows. They are unchanged and empty if nothing resumes. */
export function withResume(
  d: NewRecoveryDeps,
  old: EndpointRow,
  changed: EndpointRow,
): { row: EndpointRow; writes: Write[] } {
  if (changed.disabled_reason === old.disabled_reason || !wasDisabledByService(old)) {
    return { row: changed, writes: [] };
  }
  const { failed_since = 0, ...row } = changed;
  if (!row.enabled) return { row: { ...row, failed_since }, writes: [] };
  if (orderOf(old) === null || orderOf(row) === null) return { row, writes: [] };
  const recovery = newRecovery(d, row.id, {
    what: ["missed", "dead", "failing"],
    since: Math.max(0, failed_since - FAN_OUT_LAG_MS),
    until: d.now() + RESUME_AFTER_MS,
    by_attempts: true,
    resend: true,
  });
  recovery.pages = { written: 0, read: 0 };
  const holds = { ...row.holds, [recovery.id]: d.now() + KEPT_MS };
  return { row: { ...row, holds }, writes: recoveryWrites(recovery) };
}
