/**
 * Where a listener is in its tenant's events. The listener keeps it and sends it along, so nothing is stored here.
 *
 *   01K6…0 01K6…A 01K6…E      without the spaces: it is done with all up to the first key, and with those after it
 *
 * Events are in the order in which they were begun, and one may be committed after another that is newer. So for some
 * seconds a place names each event that it is done with, and one that comes late is still found.
 */
import { ApiError, invalidRequest } from "../../../lib/errors.ts";
import { ulidFloor, ulidTime } from "../../../lib/ids.ts";
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { parts } from "../../../lib/store/events/blocks.ts";

export interface Place {
  readonly upTo: string;
  readonly done: ReadonlySet<string>;
}

export const CURSOR_TTL_MS = 24 * HOUR_MS;
const ULID_CHARS = 26;
/** An event that is committed later than this after it began is not found. */
const LATE_MS = 20_000;
/** Where more come at once, the place forgets the oldest of them sooner. */
const MOST_NAMED = 100;
const PLACE = new RegExp(`^([0-7][0-9A-HJKMNP-TV-Z]{${ULID_CHARS - 1}}){1,${MOST_NAMED + 1}}$`);

/** Behind everything that has begun by now. */
export const placeNow = (now: number): Place => ({ upTo: ulidFloor(now), done: new Set() });

export const placeText = ({ upTo, done }: Place): string => [upTo, ...done].join("");

/** @throws ApiError 400, or 410 for a place of yesterday. */
export function parsePlace(text: string, now: number): Place {
  if (!PLACE.test(text)) {
    throw invalidRequest([{ path: "after", message: "is not an `after` of this route" }]);
  }
  const [upTo, ...done] = parts(text, ULID_CHARS);
  if (ulidTime(upTo!) < now - CURSOR_TTL_MS) {
    throw new ApiError(
      "cursor_expired",
      "Cannot resume from there: the position is over 24 hours old.",
      "Leave `after` out, to listen from now on.",
    );
  }
  if (ulidTime(upTo!) > now + 2 * MINUTE_MS) return placeNow(now - LATE_MS); // The clock was ahead.
  return { upTo: upTo!, done: new Set(done) };
}

/**
 * The next place.
 * @param passed events that the listener is now done with, too
 * @param all false: there are more behind the last of them
 */
export function advance({ upTo, done }: Place, passed: readonly string[], all: boolean, now: number): Place {
  const settled = ulidFloor(now - LATE_MS), last = passed.at(-1) ?? upTo;
  const reached = all || settled < last ? settled : last;
  const from = reached > upTo ? reached : upTo;
  const named = [...new Set([...done, ...passed])].filter((key) => key > from).sort();
  const forgotten = named.splice(0, Math.max(0, named.length - MOST_NAMED));
  return { upTo: forgotten.at(-1) ?? from, done: new Set(named) };
}
