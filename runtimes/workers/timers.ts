/**
 * An object's timers. Most are deadlines that never fire, several for each delivery. The platform's timers are costly,
 * and an object may have only 10,000, so those share one.
 */
import { SECOND_MS } from "../../lib/limits.ts";
import { type Deadlined, Deadlines } from "../../lib/runtime/deadlines.ts";
import type { TimerId, Timers } from "../../lib/runtime/ports.ts";

const SHARED_FROM_MS = SECOND_MS;

/** For one object: a timer belongs to the object that set it. With none pending, the platform has none either. */
export function objectTimers(platform: Timers, clock: () => number): Timers {
  const deadlines = new Deadlines(platform, clock), pending = new Set<unknown>();
  const forget = (item: Deadlined): void => {
    deadlines.delete(item);
    if (pending.size === 0) deadlines.close();
  };
  return {
    after(ms, run) {
      if (!(ms >= SHARED_FROM_MS)) return platform.after(ms, run);
      const item = new Deadline(clock() + ms, () => pending.delete(item) && run());
      pending.add(item);
      deadlines.add(item);
      return item as unknown as TimerId;
    },
    cancel(id: unknown) {
      if (!(id instanceof Deadline)) platform.cancel(id as TimerId);
      else if (pending.delete(id)) forget(id);
    },
  };
}

class Deadline implements Deadlined {
  constructor(readonly deadline: number, readonly expire: () => void) {}
}
