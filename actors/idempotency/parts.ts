/**
 * How far a request came that holds a key's lease. Each commit on an owner also writes what its command came to: on
 * the key's row, or for a request of several commands in a row of its own:
 *
 *   ["idem_part", "key_1", "platform", "my-key", 0]   { fingerprint: "…", places: [0, 1, 4], result: […] }
 *
 * When the process or the store fails in between, a repeat finds these rows and goes on with the other events.
 */
import { ApiError } from "../../lib/errors.ts";
import { IDEMPOTENCY_TTL_MS } from "../../lib/store/ends.ts";
import { IDEMPOTENCY_RUNNING_MS } from "../../lib/store/rows/control.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import type { Owners, Tx } from "../outbox/owner.ts";
import { storedBytes } from "../../lib/store/commit/measure.ts";
import { markerOf } from "./change_marker.ts";
import { inProgress } from "./claims.ts";
import { type IdempotencyDeps, isClaimRow } from "./lookup.ts";
import { type Claimed, MAX_RESULT_BYTES, readParts, rowFor, writeParts } from "./rows.ts";

export class Parts {
  constructor(readonly claim: Claimed, readonly d: IdempotencyDeps) {}

  /** What an earlier try of the same request wrote. */
  earlier<T>(): Promise<{ places: number[]; result: T }[]> {
    return readParts<T>(this.d.kv, this.claim);
  }

  /**
   * Runs a command on an owner, as `Owners.run`. Refusals are not recorded: a repeat tries those events again.
   * @param command returns a result for each event
   * @param places of its events in the request
   */
  run<T>(owner: OwnerRef, command: (tx: Tx) => Promise<T[]>, places: number[]): Promise<T[]> {
    let runs = 0;
    return this.d.owners.run(owner, async (tx) => {
      await holdKey(tx, this.claim, runs++ > 0);
      const results = await command(tx),
        isKept = (_: unknown, i: number) => !(results[i] instanceof ApiError);
      writeParts(tx, this.claim, places.filter(isKept), results.filter(isKept));
      return results;
    });
  }
}

/**
 * The owners for a request under a key. The commit of its first command also writes what the command came to on
 * the key's row. If that was done before, the command does not run again.
 */
export function ownersUnder(claim: Claimed, { owners, now }: IdempotencyDeps): Owners {
  let commands = 0;
  return {
    ...owners,
    async run<T>(owner: OwnerRef, command: (tx: Tx) => Promise<T> | T): Promise<T> {
      if (commands++ > 0) return await owners.run(owner, command);
      if (claim.ran !== null) return claim.ran.result as T;
      let runs = 0;
      const run = (mayUseParts: boolean): Promise<{ result: T; kept: boolean }> =>
        owners.run(owner, async (tx) => {
          await holdKey(tx, claim, runs++ > 0);
          const result = await command(tx);
          const key = claim.location, row = rowFor(claim, now());
          if (storedBytes(result) <= MAX_RESULT_BYTES) {
            tx.set(key, { ...row, ran: { result } }, IDEMPOTENCY_TTL_MS);
          } else if (mayUseParts && Array.isArray(result)) {
            writeParts(tx, claim, [...result.keys()], result);
            tx.set(key, { ...row, ran_items: result.length }, IDEMPOTENCY_TTL_MS);
          } else {
            const marker = markerOf(claim, { action: "events.appended", subject: owner.tenant, at: tx.now });
            tx.set(marker.key, marker.value, IDEMPOTENCY_TTL_MS);
            return { result, kept: false };
          }
          tx.onCommit((versionstamp) => claim.commits.set(versionstamp, key));
          return { result, kept: true };
        });
      const ran = await run(true).catch((error) => {
        const tooLarge = error instanceof ApiError && error.code === "payload_too_large";
        if (!tooLarge || claim.parts.size === 0) throw error;
        // The command may fit its commit without its result.
        claim.parts.clear();
        return run(false);
      }).catch((error) => {
        // Ingestion tries again with the tenant that has the name by now. That command must hold the key, too.
        if (error instanceof ApiError && error.code === "tenant_not_found") commands--;
        throw error;
      });
      if (ran.kept) claim.ran = ran;
      return ran.result;
    },
  };
}

/**
 * The command's commit fails once another request has the key.
 * @param again it failed before
 * @throws ApiError 409 when another request has it by now. That one may even be in the same turn, whose commit checks
 *   the key once.
 */
async function holdKey(tx: Tx, claim: Claimed, again: boolean): Promise<void> {
  const key = claim.location;
  if (again || tx.now >= claim.startedAt + IDEMPOTENCY_RUNNING_MS) {
    const row = await tx.get(key);
    if (!isClaimRow(row) || row.started_at !== claim.startedAt || row.response !== null) throw inProgress();
  }
  tx.check({ key, versionstamp: claim.versionstamp });
}
