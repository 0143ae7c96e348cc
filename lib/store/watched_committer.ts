/** A committer that reports durable writes by key family, so that an isolate drops at once what it caches of those rows. */
import type { Committer } from "./commit/committer.ts";
import type { KvKey } from "./key.ts";
import type { Write } from "./kv.ts";

type Listener = (write: Exclude<Write, { op: "enqueue" }>) => void;

export interface WatchedCommitter extends Committer {
  /** Calls `listener` for each durable write whose key has the same first part as `family`. */
  onWrite(family: KvKey, listener: Listener): void;
}

export function watchWrites(committer: Committer): WatchedCommitter {
  const listeners = new Map<unknown, Listener[]>();
  return {
    idle: committer.idle,
    onWrite: ([family], listener) => void listeners.set(family, [...listeners.get(family) ?? [], listener]),
    async commit(unit) {
      const settled = await committer.commit(unit);
      if (!settled.ok) return settled;
      for (const write of unit.writes) {
        if (write.op !== "enqueue") listeners.get(write.key[0])?.forEach((listener) => listener(write));
      }
      return settled;
    },
  };
}
