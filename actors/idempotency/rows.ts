/**
 * Stores what a request under an `Idempotency-Key` came to, whatever its size. Results of commands are split into
 * `idem_part` rows, and a response into `idem_chunk` rows. Where one commit cannot hold them, the order makes a crash
 * harmless: first the chunks, then the key's row that points to them, and last the deletion of the parts.
 */
import { IDEMPOTENCY_TTL_MS } from "../../lib/store/ends.ts";
import type { Tx } from "../outbox/owner.ts";
import { ApiError } from "../../lib/errors.ts";
import type { Key, KvKey } from "../../lib/store/key.ts";
import { type Check, getAll, type Kv, setRow, type Write } from "../../lib/store/kv.ts";
import { storedBytes } from "../../lib/store/commit/measure.ts";
import { splitResponse } from "../../lib/store/response_chunks.ts";
import { controlKeys, type IdempotencyRow, type RequestRow } from "../../lib/store/rows/control.ts";
import { type IdempotencyDeps, isClaimRow, type RequestKey } from "./lookup.ts";

/** Of results in one row. */
export const MAX_RESULT_BYTES = 50_000;
/** With the longest keys, so many chunks and deletions together fit one commit. */
const CHUNKS_PER_COMMIT = 10, DELETES_PER_COMMIT = 150;

/** A claimed `Idempotency-Key`: where its row is, which request it is for, and the row's version. */
export interface Claimed extends RequestKey {
  location: Key<RequestRow>;
  versionstamp: string | null;
  /** Unix ms. Two minutes later another request may take the key over. */
  startedAt: number;
  /** The request's command on an owner is written, with what it came to. The row has another version then. */
  ran: { result?: unknown } | null;
  /** The keys of its `idem_part` rows, by their first place. They go when the response is stored. */
  parts: Map<number, KvKey>;
  /** One row of each commit that the response reports, by that commit's versionstamp. A failover may lose any of them. */
  commits: Map<string, KvKey>;
}

/** The key's row for a request that has no response yet. */
export const rowFor = ({ fingerprint, ttlMs }: RequestKey, now: number): IdempotencyRow => ({
  fingerprint,
  response: null,
  started_at: now,
  expires_at: now + ttlMs,
});

/** Adds a command's results to its commit. @param places of each result in the request */
export function writeParts(tx: Tx, claim: Claimed, places: number[], results: unknown[]): void {
  for (let from = 0, to = 0; from < results.length; from = to) {
    for (let bytes = 0; to < results.length; to++) {
      bytes += storedBytes(results[to]);
      if (bytes > MAX_RESULT_BYTES && to > from) break;
    }
    const key = controlKeys.idempotencyPart(...claim.id, places[from]!), { fingerprint } = claim;
    tx.set(
      key,
      { fingerprint, places: places.slice(from, to), result: results.slice(from, to) },
      IDEMPOTENCY_TTL_MS,
    );
    claim.parts.set(places[from]!, key);
    tx.onCommit((versionstamp) => claim.commits.set(versionstamp, key));
  }
}

/** The results that earlier tries of the same request wrote, in order. */
export async function readParts<T>(kv: Kv, claim: Claimed): Promise<{ places: number[]; result: T }[]> {
  const found: { places: number[]; result: T }[] = [];
  for await (
    const { key, value, versionstamp } of kv.list({ prefix: controlKeys.idempotencyParts(...claim.id) })
  ) {
    claim.parts.set(value.places[0]!, key);
    if (value.fingerprint === claim.fingerprint) {
      claim.commits.set(versionstamp, key);
      found.push({ places: value.places, result: value.result as T });
    }
  }
  return found;
}

const checksOf = ({ commits }: Claimed): Check[] =>
  [...commits.keys()].sort().map((versionstamp) => ({ key: commits.get(versionstamp)!, versionstamp }));

async function allHold(kv: Kv, checks: readonly Check[]): Promise<boolean> {
  const rows = await getAll(kv, checks.map(({ key }) => key));
  return rows.every(({ versionstamp }, i) => versionstamp === checks[i]!.versionstamp);
}

/** For a request whose response would report rows that are gone. Its repeat runs as a new request. */
export const changeLost = (): ApiError =>
  new ApiError(
    "unavailable",
    "Cannot complete the request: the store no longer has its change, as after a failover.",
    "Send the same request again, with the same Idempotency-Key.",
    undefined,
    { "retry-after": "1" },
  );

/** Whether a failover has lost a commit of the request. Its rows also change when a repeat stores the response. */
export async function hasLostCommit(kv: Kv, claim: Claimed): Promise<boolean> {
  if (await allHold(kv, checksOf(claim))) return false;
  const { value } = await kv.get(claim.location);
  return !isClaimRow(value) || value.response === null;
}

/** @returns false: another request has taken the key over, or the store lacks what the response reports (O1) */
export async function writeResponse(
  { kv, committer }: IdempotencyDeps,
  claim: Claimed,
  row: IdempotencyRow,
  status: number,
  body: string,
): Promise<boolean> {
  const { id, ran, versionstamp, parts } = claim;
  const key = claim.location, tenant = id[1];
  const options = { expireIn: row.expires_at - row.started_at };
  const { response, chunks } = splitResponse(id, status, body, options);
  const deletes = Array.from(parts.values(), (key): Write => ({ op: "delete", key }));
  // Where the command ran, whoever else responds from its result writes the same.
  const checks: Check[] = ran === null ? [{ key, versionstamp }] : [];
  if (kv.onFailover) {
    // A store that has the earlier commits now cannot lose them without the last one.
    const earlier = checksOf(claim);
    checks.push(...earlier.splice(-1));
    if (earlier.length > 0 && !await allHold(kv, earlier)) return false;
  }
  while (chunks.length > CHUNKS_PER_COMMIT) {
    const settled = await committer.commit({ tenant, checks, writes: chunks.splice(0, CHUNKS_PER_COMMIT) });
    if (!settled.ok) return false;
  }
  const writes = [
    setRow(key, { ...row, response }, options),
    ...chunks,
    ...deletes.splice(0, DELETES_PER_COMMIT),
  ];
  if (!(await committer.commit({ tenant, checks, writes })).ok) return false;
  const deleting: Promise<unknown>[] = [];
  while (deletes.length > 0) {
    deleting.push(committer.commit({ tenant, checks: [], writes: deletes.splice(0, DELETES_PER_COMMIT) }));
  }
  await Promise.allSettled(deleting); // a part that stays expires by itself
  return true;
}
