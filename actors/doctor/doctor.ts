/**
 * The doctor inside the service, for `pylota-webhooks doctor --api`. `examine` changes nothing in the store, and reads a bounded number of
 * rows (`DOCTOR_LIMITS`) beside the backlog, whose count it shares with the metrics.
 */
import type { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import type { DiskRoom } from "../../lib/runtime/ports.ts";
import type { Smtp } from "../../lib/settings/smtp.ts";
import type { OpenedStore } from "../../lib/store/open_store.ts";
import { liveHeartbeats } from "../../lib/store/versions/live_instances.ts";
import { outboxKeys } from "../../lib/store/rows/outboxes.ts";
import type { Backlog } from "../delivery/stats/backlog.ts";
import type { RangePage, RangeRequest } from "../delivery/repair/check_range.ts";
import { checkBackground } from "./background.ts";
import { checkBacklog } from "./backlog.ts";
import { type ProbeDeps, runProbe } from "./concurrency/probe.ts";
import { ProbeReceiver } from "./concurrency/receiver.ts";
import { judgeProbe, NO_PUBLIC_URL } from "./concurrency/verdict.ts";
import { droppedFindings } from "./dropped.ts";
import { checkEmail, type MailPorts } from "./email/check.ts";
import { type EndpointScanDeps, scanEndpoints } from "./endpoint_scan.ts";
import { DOCTOR_LIMITS, type Finding, SKIPPABLE, type Skippable, warning } from "./finding.ts";
import { checkNetwork, type NetworkDeps } from "./network.ts";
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

export type DoctorDeps = EndpointScanDeps & NetworkDeps & ProbeDeps & MailPorts & {
  store:
    & Pick<OpenedStore, "name" | "time" | "missingConnections" | "oldestTransactions">
    & Partial<Pick<OpenedStore, "guardedClock">>
    & {
      isFile: boolean;
      newestVersion: number;
      upgradeObstacle?(): string | null;
    };
  /** `disk.room` is null where nobody can tell. */
  storage: { disk: { room: DiskRoom | null } };
  background: Pick<BackgroundRunner, "stuck">;
  /** The id in this instance's heartbeat. */
  instance: string;
  quotaBytes: number | null;
  backlog: { read(): Promise<Backlog> };
  checkRange(request: RangeRequest): Promise<RangePage>;
  smtp: Smtp | null;
  /** The checks that would reach another host are left out. */
  deliveriesOff?: boolean;
  /** Settings that are not as in production, or are probably a mistake. */
  notes: readonly string[];
  /** The service's own URL, from its settings and never from a request. Null: they do not say. */
  origin(): string | null;
};

export class Doctor {
  readonly receiver: ProbeReceiver;
  #probing: Promise<Finding> | null = null;

  constructor(readonly d: DoctorDeps) {
    this.receiver = new ProbeReceiver(d);
  }

  /** Rejects when the store does. */
  async examine(skip: ReadonlySet<Skippable>): Promise<Finding[]> {
    const { d } = this;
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
      skip.has("concurrency") ? [] : this.#checkConcurrency(),
    ]);
    return [...findings, ...waiting.flat()];
  }

  /** One page of `pylota-webhooks doctor --deep`, which repairs the dropped deliveries that it finds. */
  async examineDeep(request: RangeRequest): Promise<{ deep: RangePage; findings: Finding[] }> {
    const deep = await this.d.checkRange(request);
    return { deep, findings: droppedFindings(deep) };
  }

  /** Concurrent callers share one probe. */
  async #checkConcurrency(): Promise<Finding> {
    const origin = this.d.origin();
    if (origin === null) return NO_PUBLIC_URL;
    return await (this.#probing ??= runProbe(origin, this.receiver, this.d)
      .then((measured) => judgeProbe(measured, origin)).finally(() => this.#probing = null));
  }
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
