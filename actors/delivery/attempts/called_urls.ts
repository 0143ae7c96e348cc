/**
 * The URL that each attempt called. An attempt stores only a short hash of it, which a block of attempts holds once.
 * The URL itself is in the endpoint's row, or in a row that is written when it is replaced. A chat's URL is masked.
 *
 *   ["past_url", "whk_1", "q3Zx0a-M"]   { url: "https://old.example.com/in", since: 1790000000000, until: … }
 */
import { createHash } from "node:crypto";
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

export function urlHashOf(endpoint: EndpointRow): string {
  let hash = hashes.get(endpoint);
  if (hash === undefined) {
    hash = createHash("sha256").update(maskedUrl(endpoint)).digest("base64url").slice(0, HASH_CHARS);
    hashes.set(endpoint, hash);
  }
  return hash;
}

/** For the commit that changes an endpoint. */
export function pastUrlWrites(old: EndpointRow, row: EndpointRow): Write[] {
  if (old.url === row.url) return [];
  const past = { url: maskedUrl(old), since: old.updated_at, until: row.updated_at };
  return [setRow(attemptKeys.pastUrl(old.id, urlHashOf(old)), past, { expireIn: PAST_URL_KEPT_MS })];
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
    const rows = kv.list({ prefix: attemptKeys.pastUrlsOf(endpoint.id) }, { limit: MAX_SEARCHED });
    for await (const { value } of rows) periods.push(value);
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
