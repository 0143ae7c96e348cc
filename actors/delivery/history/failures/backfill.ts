/**
 * Adds the history from before store format 8 to the failure index, once. Every failure has a delivery state row, so the
 * backfill reads those rows and not the attempts. A stored cursor lets any instance resume it.
 */
import type { EndpointId, EventKey } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import type { Run } from "../../../../lib/runtime/background/task.ts";
import type { Committer } from "../../../../lib/store/commit/committer.ts";
import { FORMAT_8 } from "../../../../lib/store/versions/formats.ts";
import { after } from "../../../../lib/store/key.ts";
import { getAll, type Kv, type KvEntryMaybe, setRow } from "../../../../lib/store/kv.ts";
import { attemptKeys, type DeliveryState } from "../../../../lib/store/rows/attempts.ts";
import { type BackfillCursor, failureKeys } from "../../../../lib/store/rows/failures.ts";
import type { Schema } from "../../../../lib/store/versions/schema.ts";
import { failureWrites, indexKeysOf, stageWrites } from "../../attempts/failure_index.ts";

export interface BackfillDeps {
  kv: Kv;
  committer: Committer;
  schema: Schema | undefined;
  /** Monotonic ms. */
  clock(): number;
}

export const STATES_PER_STEP = 50;
const WRITES_PER_COMMIT = 200;
/** A step is followed by a rest so many times as long, which leaves the store to deliveries (F1). */
const REST_FACTOR = 4, MAX_REST_MS = 5 * SECOND_MS;

export async function backfillFailures(
  d: BackfillDeps,
  run: Pick<Run, "checkpoint" | "sleep">,
): Promise<void> {
  const { kv, committer, schema } = d, key = failureKeys.backfill(), prefix = attemptKeys.deliveryStates();
  if (schema === undefined || schema.versionEverywhere < FORMAT_8) return;
  while (!schema.failuresIndexed && !run.checkpoint()) {
    const began = d.clock(), { value: cursor, versionstamp } = await kv.get(key);
    const start = cursor && after(attemptKeys.deliveryState(cursor.endpoint, cursor.event));
    const states = await Array.fromAsync(
      kv.list(start ? { prefix, start } : { prefix }, { limit: STATES_PER_STEP }),
    );
    if (states.length === 0) {
      await schema.noteFailuresIndexed();
      if (schema.failuresIndexed) await committer.commit({ checks: [], writes: [{ op: "delete", key }] });
      return;
    }
    await Promise.all(states.map((state) => indexDelivery(d, state)));
    const writes = [setRow(key, deliveryOf(states.at(-1)!))];
    // The check fails if another instance made the same step. That one goes on alone.
    if (!(await committer.commit({ checks: [{ key, versionstamp }], writes })).ok) return;
    await run.sleep(Math.min(REST_FACTOR * (d.clock() - began), MAX_REST_MS));
  }
}

const deliveryOf = ({ key }: KvEntryMaybe<DeliveryState>): BackfillCursor => ({
  endpoint: key[1] as EndpointId,
  event: key[2] as EventKey,
});

/** Each commit checks the state row, so a delivery that has succeeded or was deleted meanwhile gets no stale entry. */
async function indexDelivery(d: BackfillDeps, entry: KvEntryMaybe<DeliveryState>): Promise<void> {
  const { key, value: state, versionstamp } = entry, { endpoint, event } = deliveryOf(entry);
  if (state === null || indexKeysOf(endpoint, event, state).length === 0) return;
  const attempts = await getAll(d.kv, state.ids.map((id) => attemptKeys.attempt(endpoint, id)));
  const writes = [
    ...stageWrites(endpoint, event, null, state),
    ...attempts.flatMap(({ value }) => value === null ? [] : failureWrites(endpoint, value)),
  ];
  while (writes.length > 0) {
    const { ok } = await d.committer.commit({
      checks: [{ key, versionstamp }],
      writes: writes.splice(0, WRITES_PER_COMMIT),
    });
    if (!ok) return await indexDelivery(d, await d.kv.get(attemptKeys.deliveryState(endpoint, event)));
  }
}
