/**
 * The chore that completes stored cancellations. It ends what has come to wait since, such as the retry of a request that was
 * in flight. Then it removes each cancellation that selects no delivery of any row. Age alone removes none, because a store
 * may stand still for any time.
 */
import { type EndpointId, ulidTime } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS, VISIBILITY_MS } from "../../../lib/limits.ts";
import type { Run } from "../../../lib/runtime/background/task.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";
import { pastEndpoint } from "../../../lib/store/jobs/pending_jobs.ts";
import { type Bound, within } from "../../../lib/store/key.ts";
import { cancellationKeys, type CancellationRow } from "../../../lib/store/rows/cancellations.ts";
import { holderFamilies } from "../history/open_deliveries.ts";
import { Cancellations } from "../model/cancellations.ts";
import type { Target } from "../model/target.ts";
import { type CancelDeps, cancelWaiting } from "./cancel.ts";
import { removeCancellations } from "./stored.ts";

/** By then every claim from before a cancellation has ended (J3). */
export const SETTLED_AFTER_MS: number = VISIBILITY_MS + 5 * SECOND_MS;
/** A dead letter may need a cancellation for long, and each look reads the endpoint's backlog. */
const LOOK_AGAIN_MS = 10 * MINUTE_MS;
/** The pause before each scan. A scan is no snapshot, so one alone may miss a job that moves. */
const PAUSES_MS = [0, 170, 430];
const PAGE = 200;

export class CancellationCleaner {
  /** Whether this instance knows of stored cancellations. */
  hasWork = false;
  /** For the endpoints of which a look has left some: the last settled one then, and when to look again. */
  #postponed = new Map<EndpointId, { last: number; until: number }>();

  constructor(readonly d: CancelDeps) {}

  async run(run: Run): Promise<void> {
    const { kv } = this.d, prefix = cancellationKeys.all(), seen = new Set<EndpointId>();
    this.hasWork = false;
    for (let start: Bound<CancellationRow> = within(prefix, ""); !run.checkpoint();) {
      const [first] = await Array.fromAsync(kv.list({ prefix, start }, { limit: 1 }));
      if (first === undefined) break;
      const endpoint = first.key[1] as EndpointId;
      this.hasWork = true;
      seen.add(endpoint);
      await this.#clean(endpoint, run).catch(skipDamaged);
      start = pastEndpoint(prefix, endpoint);
    }
    this.#postponed = new Map(this.#postponed.entries().filter(([endpoint]) => seen.has(endpoint)));
  }

  async #clean(endpoint: EndpointId, run: Run): Promise<void> {
    const { d } = this, stored = d.kv.list({ prefix: cancellationKeys.cancellationsOf(endpoint) });
    const all = new Cancellations(await Array.fromAsync(stored, ({ value }) => value), d.now);
    await d.directory.refresh();
    const target = await d.directory.endpoint(endpoint);
    if (target === null || target.row.deleted_at !== null) {
      return await removeCancellations(endpoint, all.rows.map(({ number }) => number), d);
    }
    const settled = all.rows.filter((row) =>
      d.now() - ulidTime(row.made) >= SETTLED_AFTER_MS || all.isAhead(row)
    );
    const last = settled.at(-1)?.number, postponed = this.#postponed.get(endpoint);
    if (last === undefined || postponed?.last === last && postponed.until > d.clock()) return;
    await cancelWaiting(endpoint, (item) => all.selects(item), d);
    const unused = new Set(settled.map(({ number }) => number));
    for (const pauseMs of PAUSES_MS) {
      if (pauseMs > 0 && unused.size > 0) await run.sleep(pauseMs);
      if (!await this.#leaveOutNeeded(unused, all, target, run)) return;
    }
    await removeCancellations(endpoint, [...unused], d);
    this.#postponed.set(endpoint, { last, until: d.clock() + LOOK_AGAIN_MS });
  }

  /** @returns false: the service stops */
  async #leaveOutNeeded(unused: Set<number>, all: Cancellations, target: Target, run: Run): Promise<boolean> {
    for (const family of unused.size === 0 ? [] : holderFamilies(this.d, [target], PAGE)) {
      for await (const job of family) {
        await run.pace(1);
        if (run.checkpoint()) return false;
        const deliveries = job?.kind === "fanout"
          ? job.events.map((event) => ({ event }))
          : job?.endpoint === target.row.id
          ? job.items
          : [];
        for (const delivery of deliveries) {
          // A marked job keeps its cancellation too: an item that goes on alone loses the mark.
          for (const { number } of all.selecting(delivery)) unused.delete(number);
        }
        if (unused.size === 0) return true;
      }
    }
    return !run.checkpoint();
  }
}
