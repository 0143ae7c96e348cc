/**
 * Finds out whether the store commits events. A heartbeat cannot tell: it replaces one small row, which still works on
 * a full disk. Events cannot tell either, because a load balancer sends none to an instance that is not ready.
 *
 * - healthy: the probe writes nothing. A failed commit may concern one tenant's rows only, so a probe checks it.
 * - failing: the store is full, or has refused a probe. Probes are repeated until one is committed.
 */
import { MINUTE_MS, SECOND_MS } from "../../limits.ts";
import type { BackgroundRunner } from "../../runtime/background/runner.ts";
import type { Task } from "../../runtime/background/task.ts";
import type { Log } from "../../runtime/log.ts";
import type { Random } from "../../runtime/ports.ts";
import type { Key } from "../key.ts";
import type { Kv } from "../kv.ts";
import { storeKeys } from "../rows/store.ts";
import { type StoreFault, storeFault } from "./store_fault.ts";
import { isDamagedPage } from "../damage/damaged_row.ts";
import { eventKeys } from "../rows/events.ts";
import { type EventKey, MAX_ULID } from "../../ids.ts";

const REPEAT_MS = 3 * SECOND_MS;
/** A row that keeps failing in a healthy store causes one probe in this time. */
const FALSE_ALARM_PAUSE_MS = MINUTE_MS;
/** These faults stop the heartbeat too, and a probe would only wait behind it. */
const NOT_PROBED: readonly (StoreFault | null)[] = [null, "locked", "unanswered"];

const faultOf = (error: unknown): StoreFault | null => isDamagedPage(error) ? "broken" : storeFault(error);
/** No event has this key. Its deletion reads the page of a file to which new events are added. */
const LAST_EVENT = eventKeys.event(MAX_ULID as EventKey);

type ProbeRow = readonly [key: Key<Uint8Array>, bytes: number];
const rowsOf = (count: number, row: (i: number) => ProbeRow): ProbeRow[] =>
  Array.from({ length: count }, (_, i) => row(i));

/** PostgreSQL keeps small events, large payloads and the queue in separate files. Each of them must have room. */
const PROBE_ROWS: readonly ProbeRow[] = [
  ...rowsOf(64, (i) => [storeKeys.historyProbe(i), i < 2 ? 60_000 : 1_500]),
  ...rowsOf(32, (i) => [storeKeys.queueProbe(i), 1_500]),
];

export interface WriteProbeDeps {
  /** The probe bypasses the committer, so that its failure takes no other change with it. */
  kv: Pick<Kv, "atomic">;
  background: BackgroundRunner;
  random: Pick<Random, "bytes">;
  /** Monotonic ms. */
  clock(): number;
  log: Pick<Log, "info" | "error">;
}

export class WriteProbe {
  #fault: StoreFault | null = null;
  #pausedUntil: number = -Infinity;
  readonly #task: Task;

  constructor(readonly d: WriteProbeDeps) {
    this.#task = d.background.task("write_probe", () => this.#probe(), { detached: true });
  }

  /** Why the store commits no events, or null. */
  get fault(): StoreFault | null {
    return this.#fault;
  }

  commitFailed(error: unknown): void {
    const fault = faultOf(error);
    if (NOT_PROBED.includes(fault)) return;
    if (fault === "full") this.#record(fault);
    else if (this.#fault === null) this.#task.wakeAfter(Math.max(0, this.#pausedUntil - this.d.clock()));
  }

  async #probe(): Promise<void> {
    const { kv, random, clock } = this.d;
    if (this.#fault === null) this.#pausedUntil = clock() + FALSE_ALARM_PAUSE_MS;
    try {
      // The bytes are random, because a file system may compress them.
      await PROBE_ROWS.reduce((commit, [key, bytes]) => commit.set(key, random.bytes(bytes)), kv.atomic())
        .commit();
      await PROBE_ROWS.reduce((commit, [key]) => commit.delete(key), kv.atomic()).commit();
      await kv.atomic().delete(LAST_EVENT).commit();
      this.#record(null);
    } catch (error) {
      this.#record(faultOf(error) ?? this.#fault);
      if (faultOf(error) === null) throw error;
    }
  }

  #record(fault: StoreFault | null): void {
    if (fault !== null) this.#task.wakeAfter(REPEAT_MS);
    if (fault === this.#fault) return;
    this.#fault = fault;
    this.#pausedUntil = -Infinity;
    if (fault === null) this.d.log.info("store_writable");
    else this.d.log.error("store_unwritable", { error: `store_${fault}` });
  }
}
