/**
 * Seals the chat URLs from before store version 8, once: first in endpoints, deleted ones too, then in the responses
 * of idempotent requests.
 */
import { change } from "../../lib/store/commit/change.ts";
import type { KvKey, Prefix } from "../../lib/store/key.ts";
import { type KvEntry, setRow, type Write } from "../../lib/store/kv.ts";
import { joinResponse, splitResponse } from "../../lib/store/response_chunks.ts";
import { controlKeys, type IdempotencyRow } from "../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { isAboutEndpoint, sealResponse } from "../../actors/accounts/endpoints/chat/sealed_responses.ts";
import { withSealedUrl } from "../../actors/accounts/endpoints/chat/sealed_url.ts";
import type { Pipeline } from "../../actors/delivery/wire_pipeline.ts";
import type { Migration } from "../runner.ts";

export const ROWS_PER_STEP = 200;
/** An endpoint's response has no more, and so many fit one commit when they are sealed. */
const MAX_CHUNKS = 6;

const FAMILIES = [
  stepOf(endpointKeys.endpoints(), endpointWrites),
  stepOf(controlKeys.idempotencies(), responseWrites),
];

export const sealUrls: Migration<{ family: number; from: KvKey | null }> = {
  doneFlag: "urls_sealed",
  cursorKey: storeKeys.urlBackfill(),
  async step(d, cursor) {
    const family = cursor?.family ?? 0;
    if (family === FAMILIES.length) return null;
    const from = await FAMILIES[family]!(d, cursor?.from ?? null);
    return { next: { family: from === null ? family + 1 : family, from }, rows: ROWS_PER_STEP };
  },
};

/** A step that seals the page at `start`. It returns where the next page starts, or null after the last. */
function stepOf<T>(
  prefix: Prefix<T>,
  writesOf: (d: Pipeline, row: KvEntry<T>) => Promise<Write[]>,
): (d: Pipeline, start: KvKey | null) => Promise<KvKey | null> {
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

async function endpointWrites(d: Pipeline, { key, value }: KvEntry<EndpointRow>): Promise<Write[]> {
  const sealed = await withSealedUrl(d, value);
  return sealed === value
    ? []
    : [setRow(key, sealed), setRow(endpointKeys.endpointsRevision(), d.ids.ulid())];
}

async function responseWrites(d: Pipeline, { key, value }: KvEntry<IdempotencyRow>): Promise<Write[]> {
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
