/**
 * Seals the chat URLs from before store version 8, once: first in endpoints, deleted ones too, then in the responses
 * of idempotent requests. A stored cursor lets any instance resume it.
 */
import type { Ids } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import type { Run } from "../../../../lib/runtime/background/task.ts";
import { change } from "../../../../lib/store/commit/change.ts";
import type { Committer } from "../../../../lib/store/commit/committer.ts";
import { FORMAT_8 } from "../../../../lib/store/versions/formats.ts";
import type { KvKey, Prefix } from "../../../../lib/store/key.ts";
import { type Kv, type KvEntry, setRow, type Write } from "../../../../lib/store/kv.ts";
import { joinResponse, splitResponse } from "../../../../lib/store/response_chunks.ts";
import { controlKeys, type IdempotencyRow } from "../../../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import type { Schema } from "../../../../lib/store/versions/schema.ts";
import { isAboutEndpoint, type ResponseSealDeps, sealResponse } from "./sealed_responses.ts";
import { type UrlSealDeps, withSealedUrl } from "./sealed_url.ts";

export interface UrlBackfillDeps extends UrlSealDeps, ResponseSealDeps {
  kv: Kv;
  committer: Committer;
  schema: Schema | undefined;
  ids: Ids;
  now(): number;
  /** Monotonic ms. */
  clock(): number;
}

export const ROWS_PER_STEP = 200;
/** A step is followed by a rest so many times as long (F1). */
const REST_FACTOR = 4, MAX_REST_MS = 5 * SECOND_MS;
/** An endpoint's response has no more, and so many fit one commit when they are sealed. */
const MAX_CHUNKS = 6;

const FAMILIES = [
  stepOf(endpointKeys.endpoints(), endpointWrites),
  stepOf(controlKeys.idempotencies(), responseWrites),
];

export async function sealOldUrls(d: UrlBackfillDeps, run: Pick<Run, "checkpoint" | "sleep">): Promise<void> {
  const { kv, committer, schema } = d, key = storeKeys.urlBackfill();
  if (schema === undefined || schema.versionEverywhere < FORMAT_8) return;
  while (!schema.urlsSealed && !run.checkpoint()) {
    const began = d.clock(),
      cursor = await kv.get(key),
      { family, from } = cursor.value ?? { family: 0, from: null };
    if (family === FAMILIES.length) {
      await schema.noteUrlsSealed();
      if (schema.urlsSealed) await committer.commit({ checks: [], writes: [{ op: "delete", key }] });
      return;
    }
    const next = await FAMILIES[family]!(d, from);
    const writes = [setRow(key, { family: next === null ? family + 1 : family, from: next })];
    // The check fails if another instance made the same step. That one goes on alone.
    if (!(await committer.commit({ checks: [cursor], writes })).ok) return;
    if (next !== null) await run.sleep(Math.min(REST_FACTOR * (d.clock() - began), MAX_REST_MS));
  }
}

/** A step that seals the page at `start`. It returns where the next page starts, or null after the last. */
function stepOf<T>(
  prefix: Prefix<T>,
  writesOf: (d: UrlBackfillDeps, row: KvEntry<T>) => Promise<Write[]>,
): (d: UrlBackfillDeps, start: KvKey | null) => Promise<KvKey | null> {
  return async (d, start) => {
    const rows = await Array.fromAsync(
      d.kv.list<T>(start ? { prefix, start } : { prefix }, { limit: ROWS_PER_STEP + 1 }),
    );
    for (const row of rows.slice(0, ROWS_PER_STEP)) {
      let tries = 0;
      await change(d.committer, "chat URLs", async () => {
        const found = tries++ === 0 ? row : await d.kv.get(row.key);
        const writes = found.versionstamp === null ? [] : await writesOf(d, found);
        return { unit: writes.length === 0 ? null : { checks: [found], writes }, result: undefined };
      });
    }
    return rows[ROWS_PER_STEP]?.key ?? null;
  };
}

async function endpointWrites(d: UrlBackfillDeps, { key, value }: KvEntry<EndpointRow>): Promise<Write[]> {
  const sealed = await withSealedUrl(d, value);
  return sealed === value
    ? []
    : [setRow(key, sealed), setRow(endpointKeys.endpointsRevision(), d.ids.ulid())];
}

async function responseWrites(d: UrlBackfillDeps, { key, value }: KvEntry<IdempotencyRow>): Promise<Write[]> {
  if (!value.response || (value.response.chunks ?? 0) > MAX_CHUNKS) return [];
  const id = key.slice(1) as [string, string, string], body = await joinResponse(d.kv, id, value.response);
  if (body === null || !isAboutEndpoint(body)) return [];
  const options = { expireIn: Math.max(1, value.expires_at - d.now()) };
  const { response, chunks } = splitResponse(
    id,
    value.response.status,
    await sealResponse(d, id, body),
    options,
  );
  return [setRow(key, { ...value, response }, options), ...chunks];
}
