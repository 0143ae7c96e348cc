/**
 * The background check for dropped deliveries. The sweep wakes it every minute, and one instance at a time runs it.
 * A run checks the heads of ordered lines, the events behind its cursor, and events whose deliveries were still pending
 * at an earlier check. The cursor begins at the start of the replay window, and so covers what earlier releases left.
 *
 * Its work is limited to a share of time: the longer a run works, the later the next one is due.
 */
import { type EventKey, type Ids, MAX_ULID, ulidFloor, ulidTime } from "../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, REPLAY_WINDOW_MS } from "../../../lib/limits.ts";
import type { Run } from "../../../lib/runtime/background/task.ts";
import { within } from "../../../lib/store/key.ts";
import { type Check, setRow, type Write } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { repairKeys, type RepairRow } from "../../../lib/store/rows/repair.ts";
import { type CheckDeps, RepairCheck } from "./check.ts";
import { checkLineHeads } from "./line_heads.ts";
import { CheckInterrupted, Pace } from "./pace.ts";

export interface RepairerDeps extends CheckDeps {
  ids: Ids;
  /** Whether this instance has deliveries in progress. */
  isBusy(): boolean;
}

/** A run takes no more events once it has used its share of this time, so that the next sweep can go on. */
const RUN_BUDGET_MS = 0.8 * MINUTE_MS;
/** A run checks so many events even on a slow store. */
const MIN_EVENTS = 1_000;
/** The time between runs once the cursor has caught up, and between checks of the lines. */
const INTERVAL_MS = 5 * MINUTE_MS;
const MAX_PAUSE_MS = HOUR_MS;
/** If a run outlasts its lease, another instance repeats its reads. The fence still prevents a second job. */
const LEASE_MS = 2 * MINUTE_MS;
/** The cursor stays this far behind, because an event may be committed later than its key says. */
const CURSOR_LAG_MS = 2 * MINUTE_MS;
/** A pending delivery is checked again when its age has doubled, or after this long. */
const MAX_RECHECK_MS = 6 * HOUR_MS;
const KEYS_PER_RECHECK = 500, RECHECKS_PER_RUN = 100;
/** A gap in a line waits at most this long for the cursor. */
const MAX_GAP_WAIT_MS = DAY_MS;

export class Repairer {
  /** The stored `due` as last seen. Until then a wake costs no read. */
  #due = 0;
  #hurries = false;

  constructor(readonly d: RepairerDeps) {}

  /** Jobs were lost or moved. The next run is due at once, and checks all pending deliveries that it has time for. */
  hurry(): void {
    this.#hurries = true;
  }

  async run(run: Run): Promise<void> {
    const { kv, now, isBusy } = this.d, began = now(), hurries = this.#hurries;
    if (!hurries && !isDue(this.#due, began)) return;
    const { key, value: stored, versionstamp } = await kv.get(repairKeys.progress());
    if (stored !== null && !isDue(this.#due = stored.due, began) && !hurries) return;
    if (stored === null && (await kv.list({ prefix: eventKeys.events() }, { limit: 1 }).next()).done) {
      this.#due = began + INTERVAL_MS; // An unused store gets no row, so that it still counts as empty.
      return;
    }
    const row = stored ?? { cursor: "", due: 0, lines_due: 0 };
    if (!await this.#save({ ...row, due: began + LEASE_MS }, [{ key, versionstamp }])) return;
    this.#hurries = false;
    try {
      await this.#check(row, new Pace(run, isBusy), hurries);
    } catch (error) {
      if (!(error instanceof CheckInterrupted)) throw error;
      await this.#save(row);
    }
  }

  /** Whether the check may still queue an event that occurred before this one. */
  async mayRepairBefore(event: EventKey): Promise<boolean> {
    const cursor = (await this.d.kv.get(repairKeys.progress())).value?.cursor ?? "";
    return cursor === "" || cursor < event && this.d.now() - ulidTime(event) < MAX_GAP_WAIT_MS;
  }

  async #check(row: RepairRow, pace: Pace, hurries: boolean): Promise<void> {
    const { d } = this, began = d.now();
    const dueAfter = (ms: number): number => began + Math.min(MAX_PAUSE_MS, Math.ceil(ms));
    const check = new RepairCheck(d, pace),
      rechecked = await this.#addRechecks(check, hurries ? Number.MAX_SAFE_INTEGER : began + 1);
    const windowStart = ulidFloor(d.horizon() - REPLAY_WINDOW_MS),
      settledEnd = ulidFloor(began - CURSOR_LAG_MS);
    // The first run after an upgrade also checks the newest events, though its cursor stops before them.
    // A lost job may also hold events that were accepted while the clock was ahead.
    const to = hurries ? MAX_ULID : row.cursor === "" ? ulidFloor(began + 1) : settledEnd,
      minEvents = check.report.events + MIN_EVENTS;
    const reached = await check.addRange(
      row.cursor > windowStart ? row.cursor : windowStart,
      to,
      () => pace.spentMs >= RUN_BUDGET_MS && check.report.events >= minEvents,
    );
    await check.settle();

    const heads = new RepairCheck(d, pace);
    let { lines_due } = row;
    if (isDue(lines_due, began)) {
      const before = pace.spentMs;
      await checkLineHeads(heads, "all");
      lines_due = dueAfter(Math.max(INTERVAL_MS, 4 * (pace.spentMs - before))); // a quarter of the work at most
    }
    const uncertain = check.report.uncertain + heads.report.uncertain;
    if (uncertain > 0) d.observer.repairUncertain?.(uncertain);

    const cursor = reached < settledEnd ? reached : settledEnd;
    await this.#scheduleRechecks([...check.pending].filter((key) => key < cursor).sort());
    const isBehind = reached !== to || rechecked.hasMore;
    const due = dueAfter(Math.max(pace.spentMs, isBehind ? 0 : INTERVAL_MS));
    // The lease is not checked, or else runs that all outlast it would never move the cursor.
    await this.#save({ cursor, due, lines_due }, [], rechecked.deletions);
  }

  /** Rechecks get half of a run at most. */
  async #addRechecks(check: RepairCheck, until: number): Promise<{ deletions: Write[]; hasMore: boolean }> {
    const prefix = repairKeys.rechecks(),
      oldest = this.d.horizon() - REPLAY_WINDOW_MS,
      deletions: Write[] = [];
    for await (
      const { key, value } of this.d.kv.list({ prefix, end: within(prefix, until) }, { batchSize: 10 })
    ) {
      await check.addEvents(value.filter((event) => ulidTime(event) >= oldest));
      deletions.push({ op: "delete", key });
      if (check.isFull || check.pace.spentMs >= RUN_BUDGET_MS / 2 || deletions.length === RECHECKS_PER_RUN) {
        return { deletions, hasMore: true };
      }
    }
    return { deletions, hasMore: false };
  }

  /** @param events oldest first */
  async #scheduleRechecks(events: readonly EventKey[]): Promise<void> {
    const now = this.d.now();
    const delayOf = (event: EventKey): number =>
      Math.min(MAX_RECHECK_MS, 2 ** Math.floor(Math.log2(Math.max(1, now - ulidTime(event)))));
    for (const [delay, group] of Map.groupBy(events, delayOf)) {
      while (group.length > 0) {
        const key = repairKeys.recheck(now + delay, this.d.ids.ulid());
        await this.d.committer.commit({
          checks: [],
          writes: [setRow(key, group.splice(0, KEYS_PER_RECHECK))],
        });
      }
    }
  }

  async #save(row: RepairRow, checks: Check[] = [], more: Write[] = []): Promise<boolean> {
    const { ok } = await this.d.committer.commit({
      checks,
      writes: [setRow(repairKeys.progress(), row), ...more],
    });
    if (ok) this.#due = row.due;
    return ok;
  }
}

/** A time that is further away than any pause was written before the clock went back. */
const isDue = (due: number, now: number): boolean => due <= now || due > now + 2 * MAX_PAUSE_MS;
