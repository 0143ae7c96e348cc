/**
 * Adds the history from before store format 8 to the failure index, once. Every failure has a delivery state row, so the
 * backfill reads those rows and not the attempts.
 */
import type { EndpointId, EventKey } from "../../lib/ids.ts";
import { after } from "../../lib/store/key.ts";
import { getAll, type KvEntryMaybe } from "../../lib/store/kv.ts";
import { attemptKeys, type DeliveryState } from "../../lib/store/rows/attempts.ts";
import { failureWrites, indexKeysOf, stageWrites } from "../../actors/delivery/attempts/failure_index.ts";
import { hasFlag } from "../background_flags.ts";
import type { Migration, MigrationDeps } from "../runner.ts";

/** The last delivery that is indexed. */
interface Cursor {
  endpoint: EndpointId;
  event: EventKey;
}

export const STATES_PER_STEP = 50;
const WRITES_PER_COMMIT = 200;

export const indexFailures: Migration<Cursor> = {
  name: "failure_index",
  isNeedless: (row) => hasFlag(row, "failures_indexed"),
  async step(d, cursor) {
    const start = cursor && after(attemptKeys.deliveryState(cursor.endpoint, cursor.event));
    const range = { prefix: attemptKeys.deliveryStates(), ...start && { start } };
    const states = await Array.fromAsync(d.kv.list(range, { limit: STATES_PER_STEP }));
    if (states.length === 0) return null;
    await Promise.all(states.map((state) => indexDelivery(d, state)));
    const attempts = states.flatMap(({ value }) => value.ids);
    return { next: deliveryOf(states.at(-1)!), rows: states.length + attempts.length };
  },
};

const deliveryOf = ({ key }: KvEntryMaybe<DeliveryState>): Cursor => ({
  endpoint: key[1] as EndpointId,
  event: key[2] as EventKey,
});

/** Each commit checks the state row, so a delivery that has succeeded or was deleted meanwhile gets no stale entry. */
async function indexDelivery(d: MigrationDeps, entry: KvEntryMaybe<DeliveryState>): Promise<void> {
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
