/**
 * The doctor inside the service, for `pylota-webhooks doctor --api`. `examine` changes nothing in the store, and reads a bounded number of
 * rows (`DOCTOR_LIMITS`) beside the backlog, whose count it shares with the metrics.
 */
import type { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import type { DiskRoom } from "../../lib/runtime/ports.ts";
import type { Smtp } from "../../lib/settings/smtp.ts";
import type { OpenedStore } from "../../lib/store/open_store.ts";
import type { Backlog } from "../delivery/stats/backlog.ts";
import type { RangePage, RangeRequest } from "../delivery/repair/check_range.ts";
import { type ProbeDeps, runProbe } from "./concurrency/probe.ts";
import { ProbeReceiver } from "./concurrency/receiver.ts";
import { judgeProbe, NO_PUBLIC_URL } from "./concurrency/verdict.ts";
import { droppedFindings } from "./dropped.ts";
import type { MailPorts } from "./email/check.ts";
import type { EndpointScanDeps } from "./endpoint_scan.ts";
import type { Finding, Skippable } from "./finding.ts";
import type { NetworkDeps } from "./network.ts";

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
    // Most services never run the checks, so a start does not load them.
    const { examine } = await import("./examination.ts");
    return await examine(this.d, skip, () => this.#checkConcurrency());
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
