/**
 * What each commit with events gets beside them: their index, and Fanout job rows. Events of tenants that have room go on in memory, and
 * their row is written claimed. Those of each other tenant get a row that is due now, for the pump, so that nobody else's wait with them (F1).
 */
import { isServiceEvent } from "../../../lib/events/match.ts";
import type { Room as CommitRoom } from "../../../lib/store/commit/commit_batch.ts";
import type { Combined } from "../../../lib/store/commit/committer.ts";
import { indexRoom, indexWrites } from "../../../lib/store/events/event_index.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Claim, Jobs } from "../../../lib/store/jobs/jobs.ts";
import type { Peeked } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import type { FanoutJob } from "../../../lib/store/rows/jobs.ts";
import type { Directory } from "../endpoints/directory.ts";
import { MIXED_SHARE, shareKeyOfEvent } from "../model/share_key.ts";
import type { Hot } from "./fan_out.ts";
import type { MemoryBudget } from "../scheduling/memory_budget.ts";

export interface HandOffDeps {
  jobs: Jobs;
  now(): number;
  guardedClock?: { rewound: boolean } | undefined;
  directory: Directory;
  memory: MemoryBudget;
  /** `Heartbeat.life` */
  life(): number;
  /** A commit with these events is durable. */
  appended(events: readonly StoredEvent[]): void;
  /** The job's events go on in memory. `release` gives back the room that was promised to them. */
  open(claim: Claim<FanoutJob>, hot: Hot, release: () => void): void;
  /** Rows due now were written. */
  poke(): void;
}

/** An event's key in a Fanout job, as the committer counts it. */
const FANOUT_KEY_BYTES = 60;
/** Tenants of a commit whose events get a row of their own. Those of any more share one. */
const MAX_OWN_ROWS = 8;

/** What `combine` may add to a commit for one event. */
export function roomOf(event: StoredEvent): CommitRoom {
  const room = indexRoom(event);
  room.bytes += FANOUT_KEY_BYTES;
  return room;
}

type JobPart = Required<Pick<Combined, "writes" | "settled">>;

export class HandOff {
  constructor(readonly d: HandOffDeps) {}

  /** @param mayBeHot false: every event waits for the pump. */
  combine(events: readonly StoredEvent[], mayBeHot: boolean): Combined {
    const hot: StoredEvent[] = [], left = new Map<string, StoredEvent[]>();
    for (const event of events) {
      const whose = shareKeyOfEvent(event);
      if (mayBeHot && this.d.memory.has(whose)) hot.push(event);
      else {
        const row = left.has(whose) || left.size < MAX_OWN_ROWS ? whose : MIXED_SHARE;
        left.getOrInsert(row, []).push(event);
      }
    }
    const parts = [...left].map(([whose, events]) => this.#leave(whose, events));
    if (hot.length > 0) parts.push(this.#goOn(hot));
    const settled = (versionstamp: string | null, peeked: Peeked) => {
      if (versionstamp !== null) this.d.appended(events);
      for (const part of parts) part.settled(versionstamp, peeked);
    };
    const peek = hot.length > 0 ? endpointKeys.endpointsRevision() : undefined;
    return { writes: [...indexWrites(events), ...parts.flatMap((part) => part.writes)], peek, settled };
  }

  /** They go on in memory once the commit is made. */
  #goOn(events: readonly StoredEvent[]): JobPart {
    const written = this.d.jobs.writeClaimed(untouched(events, this.d)), life = this.d.life();
    const release = this.d.memory.promiseEvents(events);
    const { directory } = this.d, { generation } = directory, refresh = directory.refreshWithCommit();
    const settled = (versionstamp: string | null, peeked: Peeked) => {
      if (versionstamp === null) {
        release();
        return written.undo();
      }
      const { key, due } = written.row;
      const claim = { key, versionstamp, until: due, life, job: written.row.job as FanoutJob };
      // The service's own events share a commit with the change that they announce, and are matched by its result.
      const refreshed = events.some(isServiceEvent) ? directory.refresh() : refresh(peeked);
      this.d.open(claim, { events, generation, refreshed }, release);
    };
    return { writes: written.writes, settled };
  }

  /** They wait in the store. */
  #leave(whose: string, events: readonly StoredEvent[]): JobPart {
    const job = whose === MIXED_SHARE ? untouched(events, this.d) : { ...untouched(events, this.d), whose };
    const written = this.d.jobs.write(job, this.d.now());
    const settled = (versionstamp: string | null) => versionstamp === null ? written.undo() : this.d.poke();
    return { writes: written.writes, settled };
  }
}

const untouched = (events: readonly StoredEvent[], d: HandOffDeps): FanoutJob => ({
  v: 1,
  kind: "fanout",
  events: events.map((event) => event.key),
  untouched: true,
  ...d.guardedClock?.rewound && { rewound: true },
});
