/** The checks of `pylota-webhooks doctor --api`, in their order. */
import { liveHeartbeats } from "../../lib/store/versions/live_instances.ts";
import { outboxKeys } from "../../lib/store/rows/outboxes.ts";
import { checkBackground } from "./background.ts";
import { checkBacklog } from "./backlog.ts";
import type { DoctorDeps } from "./doctor.ts";
import { checkEmail } from "./email/check.ts";
import { scanEndpoints } from "./endpoint_scan.ts";
import { DOCTOR_LIMITS, type Finding, SKIPPABLE, type Skippable, warning } from "./finding.ts";
import { checkNetwork } from "./network.ts";
import { checkOutboxes, checkReportedVersions } from "./outboxes.ts";
import { checkQuotas, checkRetention, checkRoom } from "./storage.ts";
import {
  checkConnections,
  checkDeadLetters,
  checkJobs,
  checkSchema,
  checkTables,
  storeOpens,
} from "./store.ts";
import { checkDegraded } from "./degraded.ts";
import { checkClock } from "./clock.ts";
import { checkLosses } from "./damage.ts";
import { checkVacuum } from "./vacuum.ts";

/** Rejects when the store does. */
export async function examine(
  d: DoctorDeps,
  skip: ReadonlySet<Skippable>,
  checkConcurrency: () => Promise<Finding>,
): Promise<Finding[]> {
  if (d.deliveriesOff) skip = new Set(SKIPPABLE);
  const findings = [
    ...d.notes.map((note) => warning("configuration", note, "Change it, unless it is intended.")),
    ...await checkStore(d),
    ...await scanEndpoints(d, !skip.has("endpoints")),
    ...await checkNetwork(d, !skip.has("dns")),
  ];
  // Both mostly wait. The probe comes after the scans, which would distort its durations.
  const waiting = await Promise.all([
    skip.has("smtp") ? [] : checkEmail(d, d, d.kv, d.now()),
    skip.has("concurrency") ? [] : checkConcurrency(),
  ]);
  return [...findings, ...waiting.flat()];
}

async function checkStore(d: DoctorDeps): Promise<Finding[]> {
  const { kv, now, timers, store } = d, { room } = d.storage.disk;
  const heartbeats = await liveHeartbeats(kv, now), instances = Math.max(1, heartbeats.length);
  const quotaBounds = { tenants: DOCTOR_LIMITS.tenants, rows: DOCTOR_LIMITS.indexRowsPerTenant, timers };
  return [
    storeOpens(store.name, instances),
    await checkSchema(kv, store.newestVersion),
    ...checkTables(store),
    ...checkConnections(store),
    ...await checkVacuum(store),
    ...await checkClock(kv, now, store),
    ...await checkJobs(kv, instances, now),
    ...checkBackground(heartbeats, { instance: d.instance, stuck: d.background.stuck() }),
    ...await checkDeadLetters(kv),
    ...await checkLosses(kv, now()),
    ...await checkDegraded(kv),
    ...await checkBacklog(kv, await d.backlog.read()),
    ...await checkFirstOutboxes(d),
    ...room === null ? [] : [checkRoom(room, store.isFile)],
    await checkQuotas(kv, d.quotaBytes, quotaBounds),
    await checkRetention(kv, now()),
  ];
}

async function checkFirstOutboxes({ kv, now }: DoctorDeps): Promise<Finding[]> {
  const { outboxes: limit } = DOCTOR_LIMITS, fix = "GET /v1/outboxes and the console have the details.";
  const stored = await Array.fromAsync(kv.list({ prefix: outboxKeys.outboxes() }, { limit: limit + 1 }));
  // The message of a refusal may quote its event, so only the code is reported.
  const rows = stored.slice(0, limit).map(({ value: row }) => {
    const events = row.refused.events.map((event) => ({ ...event, message: event.code, fix }));
    return { ...row, refused: { ...row.refused, events } };
  });
  return [
    ...checkOutboxes(rows, now()),
    ...checkReportedVersions(rows),
    ...stored.length > limit ? [warning("outboxes", `only the first ${limit} were checked`, fix)] : [],
  ];
}
