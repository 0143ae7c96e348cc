/**
 * From an event's commit to the record of its attempts, in order. Read this first.
 *
 *   owner command ─▶ outbox/turn.ts ─▶ ONE COMMIT { state + event + index + Fanout job }
 *        │ pipeline/hand_off.ts adds index and job, and passes the job on in memory (the hot hand-off);
 *        ▼ otherwise scheduling/pump/pump.ts finds the due job row
 *   pipeline/fan_out.ts  which endpoints ─▶ a delivery to each
 *                        at an ordered endpoint it waits for the one before it (order/)
 *   pipeline/deliver.ts  guard ─▶ sign ─▶ POST, in the endpoint's lane (scheduling/lanes.ts)
 *   pipeline/record.ts   ─▶ ONE COMMIT { attempts + states + health + job rows done + what goes on, or dead }
 *
 * A job row leaves the store only with its results (J2). Until then whoever finds it due does its work again (J1).
 */
import type { EndpointId, EventKey, Ids } from "../../lib/ids.ts";
import { SECOND_MS, VISIBILITY_MS } from "../../lib/limits.ts";
import type { Activity, Operation } from "../../lib/runtime/background/activity.ts";
import type { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import type { TimerId, Timers } from "../../lib/runtime/ports.ts";
import type { Combined, Committer } from "../../lib/store/commit/committer.ts";
import type { StoredEvent } from "../../lib/store/events/event_store.ts";
import type { Claim, Jobs } from "../../lib/store/jobs/jobs.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { type DeliverJob, type FanoutJob, isUrgent, type Job } from "../../lib/store/rows/jobs.ts";
import { logContextOf } from "./model/log_context.ts";
import type { FlowObserver } from "./model/observer.ts";
import { CancelledEvents } from "./pipeline/cancelled_events.ts";
import { type DeliverDeps, openDeliver, resultWithoutTurn } from "./pipeline/deliver.ts";
import { type Delivery, expired, type OpenClaim, openClaim, type Result } from "./model/delivery.ts";
import type { Target } from "./model/target.ts";
import type { Directory } from "./endpoints/directory.ts";
import { hasOutwaited } from "./endpoints/throttle.ts";
import { fanOut, type Hot, type Part } from "./pipeline/fan_out.ts";
import type { Matcher } from "./matching/matcher.ts";
import { HandOff } from "./pipeline/hand_off.ts";
import { Lanes } from "./scheduling/lanes.ts";
import { MemoryBudget } from "./scheduling/memory_budget.ts";
import { HostGate } from "./scheduling/adaptive_rate/host_gate.ts";
import { RateLimits } from "./scheduling/rate_limits/rate_limits.ts";
import { Gate } from "./order/gate.ts";
import { LinesRevision } from "./order/revision.ts";
import { releaseClaims } from "./scheduling/release_claims.ts";
import { Pump } from "./scheduling/pump/pump.ts";
import { Recorder, type RecorderDeps } from "./pipeline/record.ts";
import type { TakeRoom } from "./pipeline/job_events.ts";
import { AdmissionControl } from "./scheduling/admission_control.ts";
import { AttemptRunner } from "./pipeline/attempt_runner.ts";
import type { IncidentMonitor } from "./degradation/monitor.ts";

export interface FlowDeps extends Omit<DeliverDeps, "directory"> {
  exchanges: RecorderDeps["exchanges"] & DeliverDeps["exchanges"];
  clockDoubt: RecorderDeps["clockDoubt"];
  outages: RecorderDeps["outages"];
  endpointChanged: RecorderDeps["endpointChanged"];
  incidents: Pick<IncidentMonitor, "observe">;
  background: BackgroundRunner;
  kv: Kv;
  committer: Committer;
  jobs: Jobs;
  timers: Timers;
  ids: Ids;
  directory: Directory;
  matcher: Matcher;
  hashKey: Uint8Array;
  scheduleOf: RecorderDeps["scheduleOf"];
  nextDelayMs(endpoint: EndpointRow, k: number, retryAfterMs?: number): number | null;
  maxInFlight: number;
  maxAttempts: number | null;
  maxPerEndpoint: number;
  memoryBytes: number | null;
  /** Monotonic ms. */
  clock(): number;
  /** Instances that live on the store. */
  instances(): number;
  leads(host: string): boolean;
  checksPerCommit: number;
  recordLingerMs: number;
  /** False: commits write their Fanout job due now and the pump takes it, as on a platform that stops idle instances. */
  hotHandOff: boolean;
  learnsRates: boolean;
  observer: FlowObserver;
}

const HANDOVER_CHECK_MS = SECOND_MS / 2;
/** An urgent delivery that found no room is due again so much later at the least. */
const URGENT_AGAIN_MS = 2 * SECOND_MS;
/** A claim that is still in memory so long after it was taken has outlived its lease and any attempt (V1). */
const STUCK_AFTER_MS = 5 * VISIBILITY_MS;

export class Flow {
  readonly recorder: Recorder;
  readonly pump: Pump;
  readonly lanes: Lanes;
  readonly memory: MemoryBudget;
  readonly gate: Gate;
  readonly rateLimits: RateLimits;
  /** Resolves at the first attempt with more than the default timeout. From then on a stop needs more time. */
  readonly longTimeoutUsed: Promise<void>;
  readonly #handOff: HandOff;
  readonly #admission: AdmissionControl;
  readonly #attempts: AttemptRunner;
  readonly #activity: Activity;
  readonly #cancelled: CancelledEvents;
  #claims = new Map<OpenClaim, Operation>();
  #handover: TimerId | null = null;
  #stopping = false;
  /** Jobs whose deliveries are being made. */
  #opening = new Set<OpenClaim>();
  #emptied: (() => void) | null = null;

  constructor(readonly d: FlowDeps) {
    this.#activity = d.background.activity("deliveries", {
      stuckAfterMs: STUCK_AFTER_MS,
      detached: true, // `stop` decides how long attempts may take
      expectsWork: () => this.busy,
    });
    d.background.onStop((graceMs) => this.stop(graceMs));
    this.#cancelled = new CancelledEvents(d, (error) => d.observer.failed("withdraw", error));
    const maxAttempts = d.maxAttempts ?? 2 * d.maxInFlight;
    this.memory = new MemoryBudget(d.maxInFlight, () => this.#freed(), d, maxAttempts);
    const hosts = new HostGate({
      ...d,
      memory: this.memory,
      pass: (delivery) => this.#enterLane(delivery),
      postpone: (delivery, ms) => this.recorder.add({ kind: "later", delivery, due: d.now() + ms }),
    });
    this.lanes = new Lanes({
      ...d,
      hosts,
      maxAttempts,
      memory: this.memory,
      run: (delivery) => this.#deliver(delivery),
      record: (result) => (d.incidents.observe(result), this.recorder.add(result)),
      hasRoom: (endpoint) => this.pump.hasRoom(endpoint),
      evicted: (delivery) => this.#defer(delivery),
      rateChanged: (endpoint) => this.rateLimits.changed(endpoint),
    });
    this.rateLimits = new RateLimits({ ...d, lanes: this.lanes, poke: () => this.pump.poke() });
    this.gate = new Gate({
      memoryBytes: d.memoryBytes,
      kv: d.kv,
      memory: this.memory,
      pass: (delivery) => this.#enter(delivery),
      record: (result) => this.recorder.add(result),
      opening: () => this.#stopping ? [] : [...this.#opening],
    });
    this.#admission = new AdmissionControl(this.memory, this.lanes, d);
    this.#attempts = new AttemptRunner(d, this.lanes, this.rateLimits, this.gate);
    this.longTimeoutUsed = this.#attempts.longTimeoutUsed;
    this.#handOff = new HandOff({
      ...d,
      memory: this.memory,
      appended: (events) => d.observer.appended?.(events),
      open: (claim, hot, release) => void this.#open(claim, hot, release),
      poke: () => this.pump.pokeShards(),
    });
    this.recorder = new Recorder({
      ...d,
      lanes: this.lanes,
      gate: this.gate,
      linesRevision: new LinesRevision(d.instances),
      takesJobs: () => this.#takesJobs,
      relieved: () => this.pump.poke(),
      open: (claim) => void this.#open(claim, null, () => {}),
      noteDue: (due) => (this.pump.sawJob(), this.pump.noteDue(due)),
      stored: (endpoint) => this.#stored(endpoint),
      adopt: (claim) => this.#hold(claim),
      released: (claim) => this.#release(claim),
      recorded: (result, gaveUp) => (this.#cancelled.recorded(result), d.observer.recorded(result, gaveUp)),
      closed: d.observer.closed,
      lost: d.observer.lost,
      unrecorded: d.observer.unrecorded,
      disabled: d.observer.disabled,
      failed: d.observer.failed,
    });
    this.pump = new Pump({
      ...d,
      admit: (job) => this.recorder.congested ? "full" : this.#admission.admit(job, this.#stopping),
      admitQueued: (job) =>
        this.recorder.congested ? "full" : this.#admission.admitQueued(job, this.#stopping),
      questionPosition: (endpoint) => this.lanes.questionPosition(endpoint),
      hasMemory: (endpoint) => this.#takesJobs && this.#admission.hasMemory(endpoint),
      take: (claim, release) => void this.#open(claim, null, release),
      stored: (endpoint) => this.#stored(endpoint),
      failed: d.observer.failed,
    });
  }

  start(): void {
    this.pump.start();
    this.#armHandover();
  }

  /** The committer calls this for the events that a unit carries (system.ts joins the two), and adds what comes back to the commit. */
  combine(events: readonly StoredEvent[]): Combined {
    return this.#handOff.combine(events, this.d.hotHandOff && this.#takesJobs);
  }

  get #takesJobs(): boolean {
    return !this.#stopping && !this.recorder.congested;
  }

  /** No new claims. Attempts in flight get `graceMs`. The rest is left due. */
  async stop(graceMs: number): Promise<void> {
    this.#stopping = true;
    this.lanes.stop();
    await this.pump.stop();
    if (this.#handover !== null) this.d.timers.cancel(this.#handover);
    for (const claim of this.#claims.keys()) {
      this.gate.waitNoMore(claim);
      for (const delivery of claim.open) {
        if (!delivery.started && this.lanes.remove(delivery)) {
          this.recorder.add({ kind: "later", delivery, due: this.d.now() });
        }
      }
    }
    await this.#drained(graceMs);
    this.rateLimits.stop();
    await this.recorder.stop();
    await this.#cancelled.written();
    // What cannot be given back now is free when its claim runs out.
    await releaseClaims(this.#claims.keys(), this.d).catch((error) =>
      this.d.observer.failed("give_back", error)
    );
    for (const operation of this.#claims.values()) operation.end();
  }

  /** Whether jobs are under way here, or due rows wait for room. */
  get busy(): boolean {
    return this.#claims.size > 0 || this.memory.size > 0 || this.#admission.hasWaiting;
  }

  /** The endpoint's deliveries in this instance whose attempts have not begun. */
  unstarted(endpoint: EndpointId): Delivery[] {
    return this.#claims.keys().flatMap(({ open }) => open)
      .filter(({ started, target }) => !started && target.row.id === endpoint).toArray();
  }

  /** Ends at once what waits in the endpoint's lane and is cancelled. Other instances end theirs at its turn. */
  endCancelled(target: Target): void {
    for (const delivery of this.unstarted(target.row.id)) {
      if (!target.cancellations?.selects(delivery.item) || !this.lanes.remove(delivery)) continue;
      delivery.target = target;
      this.#enter(delivery);
    }
  }

  #hold(claim: OpenClaim): void {
    this.#claims.set(claim, this.#activity.begin());
  }

  #release(claim: OpenClaim): void {
    this.#claims.get(claim)?.end();
    this.#claims.delete(claim);
  }

  /** A claimed job becomes deliveries. Each enters its endpoint's lane, in the room that was promised to the job. */
  async #open(claimed: Claim, hot: Hot | null, releaseJob: () => void): Promise<void> {
    const claim = openClaim(claimed, this.d.now()), largeRooms: (() => void)[] = [];
    const takeRoom: TakeRoom = (whose, bytes) => {
      const room = this.memory.promiseLarge(whose, bytes);
      if (room !== null) largeRooms.push(room);
      return room !== null;
    };
    const release = (): void => {
      for (const releaseRoom of largeRooms) releaseRoom();
      releaseJob();
    };
    this.#hold(claim);
    this.#opening.add(claim);
    const parts = await this.#partsOf(claim, hot, takeRoom).catch((error) =>
      this.#threw(claim, claim.job, error)
    );
    let left = parts.length;
    if (left === 0) this.#goOn(claim, [], release);
    await Promise.all(parts.map(async (part) => {
      const deliveries = await this.#deliveriesOf(claim, part);
      this.#goOn(claim, deliveries, --left === 0 ? release : null);
    }));
  }

  async #partsOf(claim: OpenClaim, hot: Hot | null, takeRoom: TakeRoom): Promise<Part[]> {
    const { job } = claim, { observer } = this.d;
    if (job.kind === "deliver") {
      return [{
        job,
        deliveries: () => openDeliver(claim as OpenClaim<DeliverJob>, { ...this.d, takeRoom }),
      }];
    }
    return await fanOut(claim as OpenClaim<FanoutJob>, hot, {
      ...this.d,
      takeRoom,
      fanned: (event, deliveries) => {
        this.memory.fannedOut(event, deliveries);
        observer.fanned(event, claim.takenAt);
      },
      failed: (event_key, error) => observer.failed("fan_out", error, { event_key }),
    });
  }

  async #deliveriesOf(claim: OpenClaim, part: Part): Promise<Delivery[]> {
    try {
      const deliveries = await part.deliveries();
      if (deliveries.some(({ target }) => target.row.order !== undefined)) await this.gate.read(deliveries);
      return deliveries;
    } catch (error) {
      return this.#threw(claim, part.job, error);
    }
  }

  #threw(claim: OpenClaim, job: Job, error: unknown): [] {
    this.d.observer.failed("open", error, logContextOf(job));
    claim.again.push(...oneByOne(job, [...claim.again, ...claim.putOff]));
    return [];
  }

  /** @param release given with the last part of the job */
  #goOn(claim: OpenClaim, made: readonly Delivery[], release: (() => void) | null): void {
    const lost = !this.#claims.has(claim), deliveries = lost ? [] : made; // by the record of an earlier part
    if (lost) this.gate.lost(claim);
    for (const delivery of deliveries) claim.open.add(delivery);
    if (release !== null) {
      this.#opening.delete(claim);
      claim.opening = false;
      release();
    }
    for (const delivery of deliveries) {
      const { unsent } = delivery;
      if (unsent === "unwanted") this.recorder.add({ kind: "nothing", delivery });
      else if (unsent) this.recorder.add({ kind: "dead", delivery, error: unsent, at: this.d.now() });
      else if (delivery.line === undefined) this.#enter(delivery);
      else this.gate.enter(delivery);
    }
    this.gate.opened();
    if (!lost && deliveries.length === 0) this.recorder.touch(claim); // with nothing to do the row goes
    if (this.#stopping && this.#quiet) this.#emptied?.();
  }

  #enter(delivery: Delivery): void {
    const result = resultWithoutTurn(delivery, this.d.now());
    if (result !== null) return this.recorder.add(result);
    if (!this.lanes.waitsForHost(delivery)) this.#enterLane(delivery);
  }

  #enterLane(delivery: Delivery): void {
    const rate = this.lanes.see(delivery.target);
    if (rate && hasOutwaited(rate.row, delivery.item.event, this.d.horizon())) {
      return this.recorder.add(expired(delivery, this.d.now()));
    }
    // `#deliver` runs when its turn comes.
    if (this.#admission.fitsLane(delivery, rate, this.#stopping)) this.lanes.push(delivery);
    else this.#defer(delivery);
  }

  /** It waits in the store for room in its lane, and uses no attempt. */
  #defer(delivery: Delivery): void {
    if (isUrgent(delivery.item)) {
      const waitMs = Math.max(URGENT_AGAIN_MS, this.lanes.urgentOverflowMs(delivery.target.row.id));
      return this.recorder.add({ kind: "later", delivery, due: this.d.now() + waitMs });
    }
    if (this.#stopping) return this.recorder.add({ kind: "later", delivery, due: this.d.now(), early: true });
    this.recorder.add(this.lanes.deferred(delivery));
  }

  #stored(endpoint: EndpointId): void {
    this.lanes.stored(endpoint);
    this.rateLimits.deferred(endpoint);
  }

  /** One attempt, in its lane. Never rejects. Null: its claim was lost while it waited, and somebody else answers for it. */
  #deliver(delivery: Delivery): Promise<Result | null> {
    delivery.started = true;
    return delivery.claim.open.has(delivery) ? this.#attempts.run(delivery) : Promise.resolve(null);
  }

  /** Room was given back: some tenant that had none may have some now. */
  #freed(): void {
    if (this.#stopping) return this.#quiet ? this.#emptied?.() : undefined;
    if (this.#admission.resumes()) this.pump.poke();
  }

  get #quiet(): boolean {
    return this.lanes.inFlight === 0 && this.#opening.size === 0;
  }

  /** Fanout jobs whose attempts are open for 2 s give them to Deliver rows (J1). */
  #armHandover(): void {
    this.#handover = this.d.timers.after(HANDOVER_CHECK_MS, () => {
      for (const claim of this.#claims.keys()) this.recorder.handOverIfDue(claim);
      if (!this.#stopping) this.#armHandover();
    });
  }

  #drained(graceMs: number): Promise<void> {
    if (this.#quiet) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = this.d.timers.after(graceMs, resolve);
      this.#emptied = () => (this.d.timers.cancel(timer), resolve());
    });
  }
}

/**
 * A job that could not be opened: each of its items goes on alone, so that a poisoned one holds up no neighbour.
 * @param others jobs that go on with some of its events already
 */
function oneByOne({ by: _, ...job }: Job, others: readonly Job[]): Job[] {
  const throws = (job.throws ?? 0) + 1;
  const taken = new Set(others.flatMap((other) => other.kind === "fanout" ? other.events : []));
  return job.kind === "fanout"
    ? job.events.filter((event) => !taken.has(event)).map((event: EventKey) => ({
      v: 1,
      kind: "fanout",
      events: [event],
      throws,
    }))
    : job.items.map((item) => ({ ...job, items: [item], throws }));
}
