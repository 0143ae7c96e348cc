/** Builds what every area of the system works with: the settings, the ports, the store's writers and the background runner. */
import { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import { Pacer } from "../../lib/runtime/fair/pacer.ts";
import type { Ports, Sandbox } from "../../lib/runtime/ports.ts";
import type { Sealer } from "../../lib/runtime/seal.ts";
import { PIPELINE_DEFAULTS, type PipelineSettings } from "../../lib/settings/pipeline.ts";
import { type CommitterOptions, makeCommitter } from "../../lib/store/commit/committer.ts";
import { makeJobs } from "../../lib/store/jobs/jobs.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { Schema } from "../../lib/store/versions/schema.ts";
import { watchWrites } from "../../lib/store/watched_committer.ts";
import type { GuardedClock } from "../../lib/store/clock/guarded_clock.ts";
import type { LiveState } from "../../lib/store/live/live_state.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import { VersionList } from "../../lib/store/events/version_list.ts";
import { versionKeys } from "../../lib/store/rows/payload_versions.ts";

export interface CoreDeps extends Pick<CommitterOptions, "commitFailed"> {
  kv: Kv;
  /** Absent where no other release can run on the store, as in the simulator and the bench. */
  schema?: Schema | undefined;
  /** The clock behind `ports.now`. Absent where that is never wrong, as in the bench. */
  guardedClock?: GuardedClock | undefined;
  /** Absent where the store is never restored, as in the bench. */
  liveState?: LiveState | undefined;
  ports: Ports;
  sealer: Pick<Sealer, "seal" | "open">;
  /** The key of deterministic ids. */
  hashKey: Uint8Array;
  /** What differs from the defaults. */
  settings?: Partial<PipelineSettings>;
}

interface CoreHooks extends Pick<CommitterOptions, "combine" | "roomOf"> {
  /** The only background tasks that run while deliveries are off. */
  tasksWithoutDeliveries: ReadonlySet<string>;
  /** Reports a fault of ours, by the name of the stage. */
  failed(what: string, error: unknown): void;
}

export type Core = ReturnType<typeof wireCore>;

/** Receivers reject a signature whose time is 5 minutes off. */
const MAX_SIGNING_OFFSET_MS = 4 * MINUTE_MS;
const NO_SANDBOX: Sandbox = { run: async () => ({ kind: "busy" }) };

export function wireCore(
  { kv, schema, sealer, hashKey, commitFailed, guardedClock, liveState, ...deps }: CoreDeps,
  hooks: CoreHooks,
) {
  const { now, signingTime = now, clock, timers, ids, random, cpu, disk, sandbox = NO_SANDBOX } = deps.ports;
  const settings: PipelineSettings = { ...PIPELINE_DEFAULTS, ...deps.settings };
  const { combine, roomOf, failed } = hooks;
  const only = settings.deliveries ? undefined : hooks.tasksWithoutDeliveries;
  const { commitsInFlight: maxInFlight, checksPerCommit: maxChecks, jobShards: shards, doorbell } = settings;
  const committer = makeCommitter(kv, { maxInFlight, maxChecks, combine, roomOf, commitFailed });
  const clockOffsetMs = (): number => signingTime() - now();
  const watched = watchWrites(committer), versionList = new VersionList({ kv, now });
  watched.onWrite(versionKeys.payloadVersions(), () => versionList.clear());
  return {
    ...settings,
    kv,
    schema,
    sealer,
    hashKey,
    now,
    guardedClock,
    liveState,
    /** The time for deletions and for all else that cannot be undone (K1), Unix ms. */
    horizon: guardedClock?.horizon ?? now,
    /** Null: nothing suggests that the time of an attempt or of its signature is wrong. */
    clockDoubt: (): { confirmed: number } | null =>
      guardedClock?.isInDoubt || Math.abs(clockOffsetMs()) > MAX_SIGNING_OFFSET_MS
        ? { confirmed: guardedClock?.confirmed() ?? now() }
        : null,
    clockOffsetMs,
    signingTime,
    clock,
    isClockStill: cpu.isClockStill,
    timers,
    ids,
    random,
    disk,
    sandbox,
    failed,
    committer,
    /** For changes of tenants, partners and endpoints, which caches must hear of. Events and attempts bypass it. */
    watched,
    versionList,
    jobs: makeJobs({ now, ulid: ids.ulid, instance: ids.ulid(), shards, doorbell }),
    background: new BackgroundRunner({ only, timers, clock, isClockStill: cpu.isClockStill, failed }),
    pacer: new Pacer(timers, clock),
  };
}
