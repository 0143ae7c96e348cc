/**
 * Catch-up: when an endpoint succeeds after an outage, or somebody asks for it, its waiting retries are tried now.
 * Read this first of this folder. `endpoints/outage.ts` says what an outage is, `transitions.ts` has the states, and
 * `attempts/early_retries.ts` what an early attempt means for its delivery. `change_probe.ts` and `outage_probe.ts` try single retries.
 *
 * The instance that records the success runs the catch-up. The sweep finds those that nobody runs.
 */
import { invalidState, notFound } from "../../../lib/errors.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Run, Task } from "../../../lib/runtime/background/task.ts";
import type { Write } from "../../../lib/store/kv.ts";
import type { LogContext } from "../model/log_context.ts";
import { heldBy, VERIFY_FIRST } from "../model/target.ts";
import { Feeder } from "./feeder.ts";
import { JobScanner, STUCK_AFTER_MS } from "./job_scanner.ts";
import { findPending, OutageWatch } from "./outage_watch.ts";
import { type Step, step } from "./step.ts";
import { begin } from "./transitions.ts";
import { isUnverified } from "../../../lib/store/rows/endpoints.ts";
import { stepProbe } from "./change_probe.ts";
import { type OutageProbeDeps, OutageProbes } from "./outage_probe.ts";
import { resolveFailing } from "../endpoints/resolved_incidents.ts";

export interface CatchUpsDeps extends OutageProbeDeps {
  /** @throws ApiError 409 with deliveries off */
  demandDeliveries(action: string): void;
  /** Instances that live on the store. */
  instances(): number;
  /** The receiver may be well again, so its lane sends without waiting for its pause. */
  endPause(endpoint: EndpointId): void;
  failed(what: string, error: unknown, about?: LogContext): void;
}

/** How soon to look for the results of what was fed: at first, and at the latest. */
const FIRST_LOOK_MS = 20, LAST_LOOK_MS = SECOND_MS;
/** Steps at once, of all endpoints. The others take turns, so that many catch-ups leave the store to new events (F1). */
const MAX_STEPS = 4;
const AFTER_FAULT_MS = 5 * SECOND_MS;

export class CatchUps {
  readonly outageProbes: OutageProbes;
  readonly #scanner: JobScanner;
  readonly #watch: OutageWatch;
  readonly #task: Task<EndpointId>;
  readonly #probes: Task<EndpointId>;
  /** Endpoints that may have recovered since their outages were read. */
  readonly #unchecked = new Set<EndpointId>();
  readonly #waitingForTurn: (() => void)[] = [];
  #steps = 0;
  #running = 0;

  constructor(readonly d: CatchUpsDeps) {
    this.#task = d.background.task<EndpointId>("catch_up_endpoint", async (run, endpoint) => {
      this.#running++;
      const at = await this.#drive(run, endpoint).finally(() => this.#running--);
      if (at !== null) this.#task.wakeAfter(Math.max(0, at - d.now()), endpoint);
    }, {
      stuckAfterMs: STUCK_AFTER_MS,
      failed: (error, endpoint_id) => {
        d.failed("catch_up", error, { endpoint_id });
        this.#task.wakeAfter(AFTER_FAULT_MS, endpoint_id);
      },
    });
    const failed = (error: unknown, id: EndpointId): void => d.failed("catch_up", error, { endpoint_id: id });
    this.#probes = d.background.task<EndpointId>("catch_up_probe", async (_, endpoint) => {
      const next = await stepProbe(endpoint, d);
      if (next === "succeeded") this.resume(endpoint);
      else if (next !== "idle") this.#probes.wakeAfter(next, endpoint);
    }, { concurrency: MAX_STEPS, failed });
    this.outageProbes = new OutageProbes(d, { failed });
    this.#scanner = new JobScanner(d, () => this.#running);
    this.#watch = new OutageWatch({ ...d, recovered: (endpoint) => this.resume(endpoint) });
  }

  /**
   * "Retry now": begins a catch-up of all that waits for a retry, and returns. `extra` rows (audit) ride along.
   * @throws ApiError 404; 409 for an endpoint that gets no requests, or with deliveries off.
   */
  async retryNow(endpoint: EndpointId, extra: Write[] = []): Promise<void> {
    this.d.demandDeliveries("retry now");
    await this.d.directory.refresh();
    const target = await this.d.directory.endpoint(endpoint);
    if (target === null || target.row.deleted_at !== null) throw notFound("webhook");
    if (!target.row.enabled) {
      throw invalidState("Cannot retry now: the endpoint is disabled.", "Enable it first.");
    }
    if (heldBy(target) !== null) {
      throw target.row.paused_at
        ? invalidState(
          "Cannot retry now: the endpoint is paused.",
          isUnverified(target.row) ? VERIFY_FIRST : "Resume it first.",
        )
        : invalidState("Cannot retry now: the endpoint's partner is suspended.", "Reactivate it first.");
    }
    await begin(endpoint, "manual", this.d, { extra });
    this.d.endPause(endpoint);
    this.resume(endpoint);
  }

  /** A test delivery has succeeded, with the example of `type`. Never rejects: the test stands without its catch-up. */
  async tested(endpoint_id: EndpointId, type?: string): Promise<void> {
    this.d.endPause(endpoint_id);
    try {
      if (await begin(endpoint_id, "test", this.d, { testedType: type })) this.resume(endpoint_id);
    } catch (error) {
      this.d.failed("catch_up", error, { endpoint_id });
    }
  }

  /** This instance has recorded the beginning of an outage. */
  outageBegan(endpoint: EndpointId, lastSuccessAt: number | null): void {
    this.#watch.add(endpoint, { last_success_at: lastSuccessAt });
  }

  /** Begins the endpoint's catch-up if an outage is over, and runs the one that it has. Returns at once. */
  resume(endpoint: EndpointId): void {
    this.#unchecked.add(endpoint);
    this.#task.wake(endpoint);
  }

  /** Goes on with the probe of the endpoint's change, if it has one. Returns at once. */
  probe(endpoint: EndpointId): void {
    this.#probes.wake(endpoint);
  }

  /** Goes on with every catch-up and probe that the store holds. */
  async resumeAll(): Promise<void> {
    const { pending, probes, failing, probeTimes } = await findPending(this.d);
    for (const endpoint of pending) this.resume(endpoint);
    for (const endpoint of probes) this.probe(endpoint);
    for (const [endpoint, at] of probeTimes) if (at !== null) this.outageProbes.watch(endpoint, at, "sweep");
    this.#watch.replace(failing);
  }

  /** @returns when to go on, Unix ms. Null: not by itself. */
  async #drive(run: Run, endpoint: EndpointId): Promise<number | null> {
    const feeder = new Feeder(endpoint, this.d);
    let lookMs = FIRST_LOOK_MS, foundNothingAt: string | null = null;
    this.#unchecked.add(endpoint);
    while (!run.checkpoint()) {
      const next: Step = await this.#inTurn(async () => {
        if (run.stopping()) return { kind: "over" };
        if (this.#unchecked.delete(endpoint)) {
          await Promise.all([resolveFailing(endpoint, this.d), begin(endpoint, "success", this.d)]);
        }
        return await step(feeder, foundNothingAt, this.d);
      });
      foundNothingAt = null;
      if (next.kind === "over") return null;
      if (next.kind === "later") {
        if (feeder.isIdle && feeder.queue.length === 0 || next.at - this.d.now() > AFTER_FAULT_MS) {
          return next.at;
        }
        await run.sleep(Math.min(LAST_LOOK_MS, next.at - this.d.now())); // a short throttle costs no new scan
      } else if (next.kind === "stopped") {
        this.outageBegan(endpoint, next.lastSuccessAt);
        this.resume(endpoint); // the next success may have come already
        return null;
      } else if (next.kind === "scan") {
        feeder.queue = await this.#scanner.find(run, endpoint, next.row);
        if (feeder.queue.length === 0) foundNothingAt = next.versionstamp;
      } else if (next.kind === "waits") {
        if (next.attempted) lookMs = FIRST_LOOK_MS;
        await run.sleep(lookMs);
        lookMs = Math.min(2 * lookMs, LAST_LOOK_MS);
      } else lookMs = FIRST_LOOK_MS;
    }
    return null;
  }

  async #inTurn(work: () => Promise<Step>): Promise<Step> {
    if (this.#steps < MAX_STEPS) this.#steps++;
    else await new Promise<void>((resolve) => this.#waitingForTurn.push(resolve));
    try {
      return await work();
    } finally {
      const next = this.#waitingForTurn.shift();
      if (next === undefined) this.#steps--;
      else next();
    }
  }
}
