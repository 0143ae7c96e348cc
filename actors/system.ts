/**
 * The running system without its HTTP side. `createService`, the simulator, the bench and the tests all build it here, each from its own ports.
 * Nothing in it reaches for the clock, the network or a file.
 */
import type { TenantId } from "../lib/ids.ts";
import { isMemoryTight } from "../lib/memory.ts";
import { BodyMemory } from "../lib/runtime/fair/body_memory.ts";
import type { Committer } from "../lib/store/commit/committer.ts";
import type { StoredEvent } from "../lib/store/events/event_store.ts";
import type { Hold } from "../lib/store/live/hold.ts";
import { wireAccounts } from "./accounts/wire.ts";
import { type EmailDeps, wireAlertSender } from "./alerts/wire.ts";
import { type Chores, registerChores } from "./chores.ts";
import { type Core, wireCore } from "./core/wire.ts";
import { TASKS_WITHOUT_DELIVERIES } from "./delivery/deliveries_off.ts";
import { roomOf } from "./delivery/pipeline/hand_off.ts";
import { wireOperations } from "./delivery/wire_operations.ts";
import { type Pipeline, type PipelineDeps, wirePipeline } from "./delivery/wire_pipeline.ts";
import { MissingFormRecorder } from "./ingest/missing_forms/recorder.ts";
import { RejectionRecorder } from "./ingest/rejections/recorder.ts";
import { SourceActivityRecorder } from "./ingest/source_activity/recorder.ts";
import { wireMail } from "./mail/wire.ts";
import type { Storage } from "./outbox/storage/storage.ts";
import { wireOutbox } from "./outbox/wire.ts";
import { catalogue } from "./owner_kinds.ts";
import { wireSearch } from "./search/wire.ts";

export interface SystemDeps extends PipelineDeps {
  /** Absent: no e-mail alerts are sent. */
  email?: EmailDeps | undefined;
}

export type System = ReturnType<typeof makeSystem>;

/** Joins the areas. Each gets what was built before it, and reaches a later one only through the hooks given here. */
export function makeSystem(deps: SystemDeps) {
  const core: Core = wireCore(deps, {
    combine: (events) => pipeline.flow.combine(events as StoredEvent[]),
    roomOf: (event) => roomOf(event as StoredEvent),
    tasksWithoutDeliveries: TASKS_WITHOUT_DELIVERIES,
    failed: deps.observer?.failed ?? (() => {}),
  });
  const outbox = wireOutbox(core, catalogue, () => pipeline.directory), { owners, storage } = outbox;
  const { mail, notifier } = wireMail(core, deps.observer);
  const pipeline: Pipeline = wirePipeline(core, deps, {
    tenantOf: owners.tenantOf,
    appended: (events) => storage.appended(events),
    fanned(event) {
      indexer.see(event);
      missingForms.see(event);
      if (core.notifications) notifier.take(event);
    },
    noticesWritten: () => alerts?.wake(),
    freed: () => chores.resume(),
    deliveredLate: (endpoint) => operations.delays.progressed(endpoint),
    outages: {
      outageBegan: (endpoint, lastSuccessAt) => delivery.catchUps.outageBegan(endpoint, lastSuccessAt),
      streakEnded: (endpoint) => delivery.catchUps.resume(endpoint),
      mayNeedProbe: (endpoint) => delivery.catchUps.outageProbes.watch(endpoint),
    },
  });
  const missingForms: MissingFormRecorder = new MissingFormRecorder({
    ...core,
    directory: pipeline.directory,
  });
  const alerts = deps.email === undefined ? null : wireAlertSender(pipeline, deps.email);
  const operations = wireOperations(pipeline), delivery = operations.members;
  const { search, indexer } = wireSearch(pipeline);
  const chores = registerChores({ ...pipeline, owners, storage, notifier, indexer }, operations);
  const accounts = wireAccounts(pipeline, owners, () => rejections.flush());
  const rejections: RejectionRecorder = new RejectionRecorder({
    ...core,
    owners,
    tenantNames: accounts.tenantNames,
    duplicatesWritten: (tenant) => pipeline.listeners.wake(tenant),
  });
  return {
    ...membersOf(core),
    ...outbox,
    ...delivery,
    ...accounts,
    /** Begins the reads that an event of this tenant will need, from its type to its endpoints. */
    prefetchTenant(tenant: TenantId): void {
      outbox.eventTypes.prefetch(tenant);
      if (core.deliveries && core.hotHandOff) pipeline.directory.prefetch(tenant);
    },
    /** Records the events that were not accepted. */
    rejections,
    /** Counts what each source accepts and refuses. */
    sourceActivity: new SourceActivityRecorder({ ...core, sources: accounts.sources }),
    /** Whether the platform has an identity or a domain, or ever had one. */
    mail,
    /** Finds events by an id or by text. */
    search,
    /** Null: the service sends no e-mail alerts. */
    alerts,
    /** To be called every minute. Never rejects. */
    sweep(): Promise<void> {
      alerts?.wake();
      return chores.sweep();
    },
    ...lifeCycleOf(pipeline, storage, chores),
  };
}

/** What commands on tenants, endpoints and keys need of the core: pass them the system itself. */
const membersOf = (core: Core) => ({
  kv: core.kv,
  /** Which forms of rows may be written. Undefined where no other release can run on the store. */
  schema: core.schema,
  committer: core.watched as Committer,
  versionList: core.versionList,
  jobs: core.jobs,
  now: core.now,
  signingTime: core.signingTime,
  clockOffsetMs: core.clockOffsetMs,
  horizon: core.horizon,
  guardedClock: core.guardedClock,
  /** Null: the store is the live one. */
  hold: (): Hold | null => core.liveState?.hold ?? null,
  ids: core.ids,
  random: core.random,
  sealer: core.sealer,
  /** Runs endpoints' own code. */
  sandbox: core.sandbox,
  pacer: core.pacer,
  /** Wakes background tasks ahead of their schedule, and tells how they are doing. */
  background: core.background,
  /** See `PipelineSettings`. */
  memoryBytes: core.memoryBytes,
  /** Null: memory is ample, and no body waits for room. */
  bodyMemory: isMemoryTight(core) ? new BodyMemory(core) : null,
});

function lifeCycleOf(pipeline: Pipeline, storage: Storage, chores: Chores) {
  const { committer, background, heartbeat, flow } = pipeline;
  return {
    /** @param goOn with what the last process left, at once. False where each start is followed by a sweep. */
    async start(goOn = true): Promise<void> {
      await storage.disk.start();
      await heartbeat.start();
      if (pipeline.deliveries) flow.start();
      if (goOn) chores.resume();
    },
    /** When this instance last came across a job or a parked delivery, Unix ms. */
    sawWorkAt: (): number => Math.max(chores.sawParkedAt(), flow.pump.sawJobAt),
    /** Resolves when no background work can go on without a timer or another system, and all of it is committed. */
    async idle(): Promise<void> {
      await committer.idle(); // A commit may hand deliveries to the pipeline.
      await background.idle();
      await committer.idle();
    },
    /** No new claims, attempts in flight finish within `graceMs`, the rest is left due. */
    async stop(graceMs: number): Promise<void> {
      await background.stop(graceMs);
      await pipeline.incidents.flush();
      await pipeline.notices.flush().catch((error) => pipeline.observer.failed("publish_notices", error));
      await committer.idle();
      await heartbeat.stop();
    },
  };
}
