/**
 * How far a request came that makes events in several commits, under an `Idempotency-Key`. Each commit also writes
 * what its events came to:
 *
 *   ["idem_part", "key_1", "platform", "my-key", 0]   { fingerprint: "…", places: [0, 1, 4], result: […] }
 *
 * When the process or the store fails in between, a repeat finds these rows and goes on with the other events.
 */
import { controlKeys, type IdempotencyPart } from "../../lib/store/rows/control.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import { IDEMPOTENCY_TTL_MS } from "../../lib/limits.ts";
import type { Tx } from "../../actors/outbox/owner.ts";
import { type Claimed, holdKey } from "./idempotency.ts";
import type { Services } from "./services.ts";

export class Parts {
  constructor(readonly claim: Claimed, readonly d: Pick<Services, "kv" | "owners">) {}

  /** What an earlier try of the same request wrote. */
  async earlier<T>(): Promise<{ places: number[]; result: T }[]> {
    const found: { places: number[]; result: T }[] = [], { id, fingerprint, parts } = this.claim;
    for await (
      const { key, value } of this.d.kv.list({ prefix: controlKeys.idempotencyParts(...id) })
    ) {
      parts.add(key);
      if (value.fingerprint === fingerprint) found.push({ places: value.places, result: value.result as T });
    }
    return found;
  }

  /** Runs a command on an owner, as `Owners.run`. @param places of its events in the request */
  run<T>(owner: OwnerRef, command: (tx: Tx) => Promise<T>, places: number[]): Promise<T> {
    const { id, fingerprint, parts } = this.claim, key = controlKeys.idempotencyPart(...id, places[0]!);
    let runs = 0;
    return this.d.owners.run(owner, async (tx) => {
      await holdKey(tx, this.claim, runs++ > 0);
      const result = await command(tx);
      tx.set(key, { fingerprint, places, result } satisfies IdempotencyPart, IDEMPOTENCY_TTL_MS);
      parts.add(key);
      return result;
    });
  }
}
