/** A committer that writes nothing. With it, a change runs all its checks and returns the row that it would store. */
import type { Write } from "../kv.ts";
import type { Committer, Settled, Unit } from "./committer.ts";

export class DryRunCommitter implements Committer {
  /** What would have been written. */
  readonly writes: Write[] = [];

  async commit(unit: Unit): Promise<Settled> {
    this.writes.push(...unit.writes);
    return { ok: true, versionstamp: "" };
  }

  async idle(): Promise<void> {}
}
