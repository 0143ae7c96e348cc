/** The commits of a purge: bounded in size, and each under a check of the row that holds the progress. */
import type { Timers } from "../../../lib/runtime/ports.ts";
import type { Key, KvKey } from "../../../lib/store/key.ts";
import { MAX_COMMIT_KEY_BYTES, setRow, type Write } from "../../../lib/store/kv.ts";
import { keyBytes } from "../../../lib/store/commit/measure.ts";
import type { LineDeps } from "../../delivery/order/changes.ts";

export interface PurgeDeps extends LineDeps {
  timers: Timers;
  /** The process ends. What is left stays due. */
  stopping(): boolean;
}

/** Far below a commit's limits, so that events and deliveries share the commit. */
const ROWS_PER_COMMIT = 200, KEY_BYTES_PER_COMMIT = MAX_COMMIT_KEY_BYTES / 3;
/** All purges have one queue in the committer, like a single tenant (F1). */
export const PURGE_QUEUE = "tenant deletions";

export const remove = (key: KvKey): Write => ({ op: "delete", key });

/** Splits writes into commits, in their order. */
export function* inCommits(writes: readonly Write[]): Generator<Write[]> {
  let some: Write[] = [], bytes = 0;
  for (const write of writes) {
    bytes += write.op === "enqueue" ? 0 : keyBytes(write.key);
    if (some.push(write) < ROWS_PER_COMMIT && bytes < KEY_BYTES_PER_COMMIT) continue;
    yield some;
    some = [], bytes = 0;
  }
  if (some.length > 0) yield some;
}

export class Progress<T> {
  constructor(readonly d: PurgeDeps, readonly key: Key<T>, private versionstamp: string | null) {}

  /** @param state null deletes the row. @returns false when another instance has written it. */
  async commit(writes: readonly Write[], state: T | null): Promise<boolean> {
    const { key, versionstamp } = this;
    const settled = await this.d.committer.commit({
      tenant: PURGE_QUEUE,
      checks: [{ key, versionstamp }],
      writes: [...writes, state === null ? remove(key) : setRow(key, state)],
    });
    if (settled.ok) this.versionstamp = settled.versionstamp;
    return settled.ok;
  }
}
