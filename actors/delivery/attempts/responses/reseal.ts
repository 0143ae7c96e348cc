/**
 * The stored responses' part of a master key rotation: exchanges, and the request ids in attempt rows. A run that
 * follows an interrupted one skips what has the new key. A value whose key is already gone stays as it is.
 */
import type { AttemptId, EndpointId, ExchangeId } from "../../../../lib/ids.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import { CONFLICT, retryOnConflict } from "../../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../../lib/store/commit/committer.ts";
import { endOf } from "../../../../lib/store/ends.ts";
import type { Key, Prefix } from "../../../../lib/store/key.ts";
import {
  getAll,
  type Kv,
  type KvEntry,
  type KvEntryMaybe,
  setRow,
  type Write,
} from "../../../../lib/store/kv.ts";
import { attemptKeys, type AttemptRow, type ExchangeRow } from "../../../../lib/store/rows/attempts.ts";
import { failureKeys } from "../../../../lib/store/rows/failures.ts";
import { aadOf, idsAadOf, openSealed } from "./sealing.ts";

type ResealDeps = CommitDeps & { sealer: Sealer };
/** Null: the row needs no change. */
type Rewrite<T> = (d: ResealDeps, key: Key<T>, row: T) => Promise<Write | null>;

const PAGE = 500;

/** @returns how many exchanges were sealed again. `progress` gets that number after each page that added to it. */
export async function resealResponses(d: ResealDeps, progress: (count: number) => void): Promise<number> {
  let count = 0;
  for await (const page of pagesOf(d.kv, attemptKeys.exchanges())) {
    const more = await rewriteAll(d, page, resealExchange);
    if (more > 0) progress(count += more);
  }
  for await (const page of pagesOf(d.kv, failureKeys.failures())) {
    const keys = page.map(({ key }) => attemptKeys.attempt(key[1] as EndpointId, key[3] as AttemptId));
    await rewriteAll(d, await getAll(d.kv, keys), resealRequestIds);
  }
  return count;
}

const resealExchange: Rewrite<ExchangeRow> = async (d, key, value) => {
  const sealed = await reseal(d.sealer, value.sealed, aadOf(key[1] as EndpointId, key[2] as ExchangeId));
  if (sealed === null) return null;
  const expireIn = Math.max(1, await endOf({ key, value }, d.kv, d.now()) - d.now());
  return setRow(key, { ...value, sealed }, { expireIn });
};

const resealRequestIds: Rewrite<AttemptRow> = async (d, key, row) => {
  const { exchange, event } = row;
  if (exchange?.request_ids === undefined) return null;
  const request_ids = await reseal(d.sealer, exchange.request_ids, idsAadOf(key[1] as EndpointId, event));
  return request_ids === null ? null : setRow(key, { ...row, exchange: { ...exchange, request_ids } });
};

async function reseal(sealer: Sealer, sealed: string, aad: string): Promise<string | null> {
  const plain = sealer.isCurrent(sealed) ? null : await openSealed(sealer, sealed, aad);
  return plain && await sealer.seal(plain, aad);
}

/** Each row is checked, so that a response which is erased meanwhile does not come back. */
async function rewriteAll<T>(
  d: ResealDeps,
  entries: KvEntryMaybe<T>[],
  rewrite: Rewrite<T>,
): Promise<number> {
  const changed = await Promise.all(entries.map((entry) =>
    retryOnConflict(async () => {
      const key = entry.key as Key<T>,
        write = entry.value === null ? null : await rewrite(d, key, entry.value);
      if (write === null) return false;
      if ((await d.committer.commit({ checks: [entry], writes: [write] })).ok) return true;
      entry = await d.kv.get(key);
      return CONFLICT;
    })
  ));
  return changed.filter(Boolean).length;
}

async function* pagesOf<T>(kv: Kv, prefix: Prefix<T>): AsyncGenerator<KvEntry<T>[]> {
  const page: KvEntry<T>[] = [];
  for await (const entry of kv.list({ prefix }, { batchSize: PAGE })) {
    if (page.push(entry) === PAGE) yield page.splice(0);
  }
  yield page;
}
