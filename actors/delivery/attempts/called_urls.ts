/**
 * The URL that each attempt called. An attempt stores only a short hash of it, which a block of attempts holds once.
 * The URL itself is in the endpoint's row, or in a row that is written when it is replaced. A chat's URL is masked.
 *
 *   ["past_url", "whk_1", "q3Zx0a-M"]   { url: "https://old.example.com/in", since: 1790000000000, until: … }
 */
import { hash as digest } from "node:crypto";
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import { hasRequest } from "../../../lib/failures/attempt_errors.ts";
import { PAST_URL_KEPT_MS } from "../../../lib/store/ends.ts";
import { getValues, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { attemptKeys, type AttemptRow, type PastUrlRow } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

const HASH_CHARS = 8;
/** Past URLs that are searched for an attempt without a hash. */
const MAX_SEARCHED = 100;

/** The directory keeps its rows, so a hash is computed once for many attempts. */
const hashes = new WeakMap<EndpointRow, string>();

export const urlHashOf = (endpoint: EndpointRow): string =>
  hashes.getOrInsertComputed(
    endpoint,
    () => digest("sha256", maskedUrl(endpoint), "base64url").slice(0, HASH_CHARS),
  );

/** For the commit that changes an endpoint. */
export async function pastUrlWrites(kv: Kv, old: EndpointRow, row: EndpointRow): Promise<Write[]> {
  if (old.url === row.url) return [];
  const key = attemptKeys.pastUrl(old.id, urlHashOf(old)), { value: earlier } = await kv.get(key);
  const past: PastUrlRow = {
    url: maskedUrl(old),
    since: old.updated_at,
    until: row.updated_at,
    ...earlier && { first_until: earlier.first_until ?? earlier.until },
  };
  return [setRow(key, past, { expireIn: PAST_URL_KEPT_MS })];
}

const readPastUrls = (kv: Kv, { id }: EndpointRow): Promise<PastUrlRow[]> =>
  Array.fromAsync(
    kv.list({ prefix: attemptKeys.pastUrlsOf(id) }, { limit: MAX_SEARCHED }),
    ({ value }) => value,
  );

/** The earliest URL known after a time. It stands in where a format requires a URL, and the called one is unknown. */
export type FallbackUrl = (at: number) => Promise<string>;

/** Reads the past URLs once, when they are first needed. */
export function fallbackUrls(kv: Kv, endpoint: EndpointRow): FallbackUrl {
  let past: Promise<PastUrlRow[]> | undefined;
  return async (at) => {
    let earliest = { url: maskedUrl(endpoint), end: Infinity };
    if (at >= endpoint.updated_at) return earliest.url;
    for (const { url, until, first_until = until } of await (past ??= readPastUrls(kv, endpoint))) {
      const end = at < first_until ? first_until : until;
      if (at < end && end < earliest.end) earliest = { url, end };
    }
    return earliest.url;
  };
}

/** Null: there was no request, or an earlier release made the attempt or the change, and did not record the URL. */
export type CalledUrl = (attempt: AttemptRow) => string | null;

/** Reads nothing if all of the attempts went to the current URL. */
export async function readCalledUrls(
  kv: Kv,
  endpoint: EndpointRow,
  attempts: readonly AttemptRow[],
): Promise<CalledUrl> {
  const current: PastUrlRow = { url: maskedUrl(endpoint), since: endpoint.updated_at, until: Infinity };
  const byHash = new Map([[urlHashOf(endpoint), current.url]]), periods = [current];
  const others = [...new Set(attempts.flatMap(({ url_hash }) => url_hash ?? []))].filter((hash) =>
    !byHash.has(hash)
  );
  const found = await getValues(kv, others.map((hash) => attemptKeys.pastUrl(endpoint.id, hash)));
  for (const [i, past] of found.entries()) if (past !== null) byHash.set(others[i]!, past.url);
  if (
    attempts.some((row) => hasRequest(row) && row.url_hash === undefined && row.created_at < current.since)
  ) {
    periods.push(...await readPastUrls(kv, endpoint));
  }
  return (attempt) => {
    const { url_hash, created_at: at } = attempt;
    if (!hasRequest(attempt)) return null;
    if (url_hash !== undefined) return byHash.get(url_hash) ?? null;
    return periods.find(({ since, until }) => since <= at && at < until)?.url ?? null;
  };
}

/** Whether a chat's URL was replaced after the attempt. Two of them may be equal once they are masked. */
export async function wasReplacedSince(kv: Kv, endpoint: EndpointRow, attempt: AttemptRow): Promise<boolean> {
  const { value } = await kv.get(attemptKeys.pastUrl(endpoint.id, urlHashOf(endpoint)));
  return value !== null && value.until >= attempt.created_at;
}
