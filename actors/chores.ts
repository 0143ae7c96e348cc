/**
 * The periodic tasks of the system, and when each is woken. They run on the background runner, side by side, so one
 * that fails or hangs holds up no other. Code that leaves work for a chore also wakes it at once, by its name.
 */
import { ApiError } from "../lib/errors.ts";
import type { Task, TaskOptions, Work } from "../lib/runtime/background/task.ts";
import { discardAbandoned } from "../lib/store/events/payload/staging.ts";
import { pacedScan } from "../lib/store/paced_scan.ts";
import { purgeTenants } from "./accounts/deletion/purge.ts";
import { isTimeForOldRows, registerRetention } from "./delivery/retention/task.ts";
import { endDeleted } from "./delivery/scheduling/make_due.ts";
import { restoreWakeups } from "./delivery/scheduling/pump/lost_wakeups.ts";
import { sweep } from "./delivery/scheduling/sweep.ts";
import type { Operations } from "./delivery/wire_operations.ts";
import type { Pipeline } from "./delivery/wire_pipeline.ts";
import type { Notifier } from "./mail/notifier/notifier.ts";
import type { Owners } from "./outbox/owner.ts";
import type { Storage } from "./outbox/storage/storage.ts";
import { OWNER_KINDS } from "./owner_kinds.ts";
import type { Indexer } from "./search/index/indexer.ts";
import { registerClockTask } from "./clock/task.ts";
import { REPAIR_TASK, repairIndex } from "./incidents/index/repair.ts";

export interface ChoresDeps extends Pipeline {
  owners: Owners;
  storage: Storage;
  notifier: Notifier;
  indexer: Indexer;
}

export interface Chores {
  /** Resumes the work that an earlier process or a dead instance left in the store. */
  resume(): void;
  /** To be called every minute. Resolves when the maintenance tasks have run; resumable work may take longer. */
  sweep(): Promise<void>;
  /** When a sweep last found a parked delivery, Unix ms. */
  sawParkedAt(): number;
}

export function registerChores(
  d: ChoresDeps,
  { members, tender, repairer, cancellations }: Operations,
): Chores {
  const { background, flow: { pump } } = d, { recoveries, erasures, catchUps } = members;
  let isWarm = false, sawParkedAt = -Infinity;

  function register(chores: Record<string, Work<void>>, options: TaskOptions<void> = {}): Task[] {
    return Object.entries(chores).map(([name, work]) =>
      background.task(name, work, {
        ...options,
        failed(error) {
          // A chore met an owner of a deleted tenant. The deletion removes the row that led there.
          if (!(error instanceof ApiError && error.code === "tenant_not_found")) {
            d.observer.failed(name, error);
          }
        },
      })
    );
  }

  const ofOwners = Object.values(OWNER_KINDS).flatMap((kind) => Object.entries(kind.chores))
    .map(([name, chore]): [string, Work<void>] => [name, (run) => chore({ ...d, stopping: run.checkpoint })]);
  // Without deliveries, a restored copy loses no data until somebody repeats an erasure or a deletion on it.
  const mayDelete = (task: string): boolean => d.deliveries || background.wasRequested(task);
  const resumable = register({
    ...Object.fromEntries(ofOwners),
    search_index: (run) => d.indexer.run(run.checkpoint),
    lines: (run) => tender.run(run.checkpoint),
    recoveries: () => recoveries.goOn(),
    payload_erasures: async (run) => mayDelete("payload_erasures") && await erasures.resume(run.checkpoint),
    tenant_deletions: async (run) =>
      mayDelete("tenant_deletions") && await purgeTenants({ ...d, stopping: run.checkpoint }),
  });
  // These only move waiting deliveries. The sweep wakes them if there are any, which spares an idle store two reads.
  const ofWaiting = register({
    deleted: (run) => endDeleted(d, run.checkpoint),
    catch_up: () => catchUps.resumeAll(),
  });
  const cancelled = register({ cancellations: (run) => cancellations.run(run) }, { detached: true });
  const incidents = register({ open_incidents: () => d.incidents.sweep() }, { detached: true });
  const troubles = register({
    [REPAIR_TASK]: (run) => repairIndex({ ...d, ...members, kv: pacedScan(d) }, run),
  }, { detached: true });
  const staged = register({ staged_chunks: () => discardAbandoned(d) }, { detached: true });
  let failovers = 0;
  const wakeups = register({
    async wakeups(run) {
      const handled = failovers;
      await restoreWakeups(
        { ...d, kv: pacedScan(d) },
        handled > 0 ? Infinity : d.now(),
        run.checkpoint,
      );
      failovers -= handled;
    },
  });
  d.kv.onFailover?.(() => (failovers++, void wakeAll(wakeups)));
  // Only the sweep wakes this, so that it does not slow down a start.
  const repair = register(repairer === null ? {} : { repair: (run) => repairer.run(run) });
  // A stop does not wait for these. The next process's sweep does the rest.
  const maintenance = register({
    sweep: (run) =>
      sweep({
        ...d,
        recover: () => d.heartbeat.glance(),
        glance: () => pump.glance(),
        progress: run.progress,
        sawParked() {
          sawParkedAt = d.now();
          background.wake("deleted");
        },
      }),
    schema: async () => await d.schema?.raise(),
    notifications: () => d.notifier.sweep(),
    storage: () => d.storage.catchUp(),
  }, { detached: true });
  const retention = registerRetention({ ...d, passEnded });
  const wakeClock = registerClockTask(d, async () => {
    await d.notifier.sweep(true);
    repairer?.hurry();
    wakeAll([...resumable, ...ofWaiting]);
  });

  function passEnded(): void {
    d.indexer.wantMaintenance();
    background.wake("search_index");
  }

  return {
    resume() {
      isWarm = true;
      wakeClock(true);
      wakeAll([...resumable, ...ofWaiting, ...incidents]);
    },
    async sweep() {
      wakeAll(resumable);
      // A platform that starts an instance for each sweep bills every read, also that of the repair's due time.
      if (isWarm || isTimeForOldRows(d.now())) wakeAll(repair);
      const checksWakeups = (isWarm || d.kv.onFailover !== undefined) && isTimeForOldRows(d.now());
      wakeClock(checksWakeups);
      if (failovers > 0 || checksWakeups) wakeAll(wakeups);
      if (isTimeForOldRows(d.now())) wakeAll(staged);
      if (d.incidents.hasOpen || isTimeForOldRows(d.now())) wakeAll(incidents);
      if (cancellations.hasWork) wakeAll(cancelled);
      const isNew = !isWarm;
      pump.whenJobsExist(() => {
        wakeAll(ofWaiting);
        if (isTimeForOldRows(d.now())) wakeAll([...troubles, ...cancelled]);
        // A new instance does not know whether the last one left old rows. On a store in use that is worth a read.
        if (isNew) retention.wake(true);
      });
      await Promise.all([wakeAll(maintenance), retention.wake(isTimeForOldRows(d.now()))]);
      isWarm = true;
    },
    sawParkedAt: () => sawParkedAt,
  };
}

const wakeAll = (tasks: readonly Task[]): Promise<unknown> => Promise.all(tasks.map((task) => task.wake()));
