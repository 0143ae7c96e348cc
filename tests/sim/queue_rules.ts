/** The layout of the endpoints' queues, and J4: an endpoint with a queued job has a wake-up. */
import { type Job, jobKeys } from "../../lib/store/rows/jobs.ts";
import { type Rollback, saveEntries, together } from "./checkpoint.ts";
import { type Facts, FAMILY } from "./facts.ts";
import type { Landed } from "./store.ts";

const WAKEUP = jobKeys.wakeups()[0];

export class QueueRules {
  /** Rows by endpoint. */
  readonly #jobs = new Map<string, number>();
  readonly #wakeups = new Map<string, number>();
  /** After a failover a wake-up may be missing for a while. `final.ts` still demands that every job ends. */
  #hasLostCommits = false;

  constructor(readonly facts: Facts) {}

  checkpoint(): Rollback {
    return together(saveEntries(this.#jobs, this.#wakeups), () => void (this.#hasLostCommits = true));
  }

  landed(changes: Landed["changes"]): void {
    const touched = new Set<string>();
    for (const { key, before, after } of changes) {
      const isQueued = key[0] === FAMILY.job && typeof key[1] === "string";
      if (!isQueued && key[0] !== WAKEUP) continue;
      const endpoint = isQueued ? (key[1] as string).split("/")[0]! : key[2] as string;
      const counts = isQueued ? this.#jobs : this.#wakeups, job = after as Job | null;
      counts.set(endpoint, (counts.get(endpoint) ?? 0) + Number(after !== null) - Number(before !== null));
      touched.add(endpoint);
      if (!isQueued || job === null) continue;
      if (job.kind !== "deliver" || job.endpoint !== endpoint || job.by !== undefined) {
        this.facts.violated("J4", `${key.join(" ")} is no unclaimed job of its endpoint`);
      }
    }
    for (const endpoint of this.#hasLostCommits ? [] : touched) {
      if (this.#jobs.get(endpoint) && !this.#wakeups.get(endpoint)) {
        this.facts.violated("J4", `${endpoint} has queued jobs and no wake-up`);
      }
    }
  }
}
