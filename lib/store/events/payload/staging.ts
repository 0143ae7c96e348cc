/**
 * Stages the chunk rows of a payload that no commit can hold. They are written ahead of their event, under a marker:
 *
 *   commit 1       ["ev_staged", "01K6…E"] = 88,   ["ev_chunk", "01K6…E", 0…9]
 *   commits 2…9    further chunks, each under a check of the marker
 *   the event's    ["ev", "01K6…E"], its index and its job. It checks the marker, and deletes it
 *
 * No reader finds a chunk without its event's row, so the event exists only with that last commit (O1). Whoever deletes
 * the marker otherwise deletes the chunks in the same commit, and the checks keep any more from following.
 */
import { ApiError, invariant } from "../../../errors.ts";
import { type EventKey, ulidFloor, ulidTime } from "../../../ids.ts";
import { COMMIT_SLACK_MS, MINUTE_MS } from "../../../limits.ts";
import type { CommitDeps, Unit } from "../../commit/committer.ts";
import { type Check, MAX_CHUNK_BYTES, MAX_COMMIT_BYTES, setRow, type Write } from "../../kv.ts";
import { eventKeys } from "../../rows/events.ts";

const CHUNKS_PER_COMMIT = 10;
invariant(CHUNKS_PER_COMMIT * MAX_CHUNK_BYTES < MAX_COMMIT_BYTES, "O1 (staged chunks fit their commit)");
/** Listeners and indexes expect an event's commit soon after the time in its key. */
const STAGING_MS = COMMIT_SLACK_MS;
/** By then its writer has given up or died. */
const ABANDONED_AFTER_MS = 2 * MINUTE_MS;

export const stagingFailed = (): ApiError =>
  new ApiError(
    "unavailable",
    "Cannot store the large event: the store has taken too long.",
    "Send the request again.",
    undefined,
    { "retry-after": "5" },
  );

/**
 * @param chunks the writes of all chunk rows of the event
 * @returns the check of the marker, for the event's commit
 * @throws ApiError 503
 */
export async function stageChunks(
  d: CommitDeps,
  event: EventKey,
  chunks: readonly Write[],
  tenant: Unit["tenant"],
): Promise<Check> {
  const marker: Check = { key: eventKeys.eventStaged(event), versionstamp: null };
  for (let at = 0; at < chunks.length; at += CHUNKS_PER_COMMIT) {
    const writes = chunks.slice(at, at + CHUNKS_PER_COMMIT);
    if (at === 0) writes.push(setRow(eventKeys.eventStaged(event), chunks.length));
    const settled = await d.committer.commit({ checks: [{ ...marker }], writes, tenant });
    if (!settled.ok || d.now() - ulidTime(event) > STAGING_MS) throw stagingFailed();
    marker.versionstamp ??= settled.versionstamp;
  }
  return marker;
}

/** Deletes an event's staged chunks. It does nothing if the event was committed, even at the same time. */
export async function discardStaged(d: CommitDeps, event: EventKey): Promise<void> {
  const { key, value: chunks, versionstamp } = await d.kv.get(eventKeys.eventStaged(event));
  if (chunks === null) return;
  const keys = [key, ...Array.from({ length: chunks }, (_, i) => eventKeys.eventChunk(event, i))];
  await d.committer.commit({
    checks: [{ key, versionstamp }],
    writes: keys.map((key) => ({ op: "delete", key })),
  });
}

/** Deletes what a crash has left. */
export async function discardAbandoned(d: CommitDeps): Promise<void> {
  const end = eventKeys.eventStaged(ulidFloor(d.now() - ABANDONED_AFTER_MS) as EventKey);
  for await (const { key } of d.kv.list({ prefix: eventKeys.eventsStaged(), end })) {
    await discardStaged(d, key[1] as EventKey);
  }
}
