/** Appends an event whose payload no commit can hold. Its chunks are staged first (`payload/staging.ts`). */
import { invariant } from "../../lib/errors.ts";
import type { EventKey, Ids } from "../../lib/ids.ts";
import type { Run } from "../../lib/json/large.ts";
import { MAX_LARGE_PAYLOAD_BYTES, PIECE_MS } from "../../lib/limits.ts";
import type { CommitDeps } from "../../lib/store/commit/committer.ts";
import { eventWrites, type StoredEvent } from "../../lib/store/events/event_store.ts";
import { discardStaged, stageChunks, stagingFailed } from "../../lib/store/events/payload/staging.ts";
import type { Check, Write } from "../../lib/store/kv.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { isNumbered, type OwnerRef } from "../../lib/store/rows/owners.ts";
import type { NewEvent, Owners, Tx } from "./owner.ts";
import { aboutOf, storedEventOf } from "./stored_event.ts";

export interface StagedEvent {
  event: StoredEvent;
  /** Its rows, without the chunks. */
  writes: Write[];
  marker: Check;
}

export interface LargeEventDeps extends CommitDeps {
  ids: Ids;
  owners: Pick<Owners, "run" | "tenantOf">;
}

/**
 * Runs a command that may append the event, which it gets staged. If it does not, the chunks are deleted.
 * @throws ApiError 503, and whatever the command throws
 */
export async function runWithLargeEvent<T>(
  d: LargeEventDeps,
  owner: OwnerRef,
  given: NewEvent,
  run: Run,
  command: (tx: Tx, staged: NewEvent) => Promise<T>,
): Promise<T> {
  invariant(!isNumbered(owner), "O2 (an event that is made ahead of its turn has no number)");
  const place = { owner, tenant: await d.owners.tenantOf(owner.tenant), seq: null };
  const event = await run(
    PIECE_MS,
    () => storedEventOf(given, d.ids.ulid() as EventKey, place, MAX_LARGE_PAYLOAD_BYTES),
  );
  const rows = await run(PIECE_MS, () => eventWrites(event, aboutOf(given), "compressed"));
  const [chunkFamily] = eventKeys.eventChunk(event.key, 0);
  const isChunk = (write: Write): boolean => write.op === "set" && write.key[0] === chunkFamily;
  try {
    const marker = await stageChunks(d, event.key, rows.filter(isChunk), owner.tenant);
    const staged: StagedEvent = { event, writes: rows.filter((write) => !isChunk(write)), marker };
    return await d.owners.run(owner, async (tx) => {
      // Without this, a lost marker would fail the whole turn's commit again and again.
      if ((await d.kv.get(marker.key)).versionstamp !== marker.versionstamp) throw stagingFailed();
      return await command(tx, { ...given, staged });
    });
  } finally {
    // If the store is away, `discardAbandoned` does it later.
    await discardStaged(d, event.key).catch(() => {});
  }
}
