/**
 * Reads first attempts that began over 3 s after their event, and share rows. `late_writes.ts` writes them.
 *
 *   ["attempt", "whk_1", "dlv_01K6H0Q2VA3B…+"]   '{"events":"01K6G…01K6G…","ends":"A3B…C7D…",…}'   a block: `ends` are of the attempts' ids
 *   ["attempt", "whk_1", "dlv_01K6G0Q2VE5F…-"]   '{"of":"E5F…G9H…","at":"01K6H…01K6H…"}'           pointers: which attempt is whose
 */
import { type AttemptId, type EventKey, PREFIX, ulidTime } from "../../../lib/ids.ts";
import type {
  AttemptBlock,
  AttemptPointers,
  AttemptRow,
  StoredAttempt,
} from "../../../lib/store/rows/attempts.ts";
import { BUCKET_CHARS, parts, TAIL_CHARS } from "../../../lib/store/events/blocks.ts";
import { attemptAt } from "./attempt_row.ts";

const DELIVERY = `${PREFIX.delivery}_`;
const ULID_CHARS = BUCKET_CHARS + TAIL_CHARS;

/** The attempts of a block with `ends`. */
export function lateAttempts(position: string, block: AttemptBlock): AttemptRow[] {
  const bucket = position.slice(0, DELIVERY.length + BUCKET_CHARS), ends = parts(block.ends!, TAIL_CHARS);
  return parts(block.events, ULID_CHARS).map((event, i) => {
    const id = bucket + ends[i]! as AttemptId;
    return attemptAt(block, i, event as EventKey, id, ulidTime(id));
  });
}

/** Which attempts are whose, as pointers tell it. None for any other row. */
export function pointersOf(position: string, value: StoredAttempt): Pick<AttemptRow, "event" | "id">[] {
  if (!position.endsWith("-")) return [];
  const { of, at } = JSON.parse(value as string) as AttemptPointers, ids = parts(at, ULID_CHARS);
  const bucket = position.slice(DELIVERY.length, DELIVERY.length + BUCKET_CHARS);
  return parts(of, TAIL_CHARS).map((tail, i) => ({
    event: bucket + tail as EventKey,
    id: DELIVERY + ids[i]! as AttemptId,
  }));
}
