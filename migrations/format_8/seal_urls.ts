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
import { isAboutEndpoint, sealResponse } from "../../actors/accounts/endpoints/chat/sealed_responses.ts";
import { withSealedUrl } from "../../actors/accounts/endpoints/chat/sealed_url.ts";
import { hasFlag } from "../background_flags.ts";
import type { Migration, MigrationDeps, Page } from "../runner.ts";

export const ROWS_PER_STEP = 200;
/** An endpoint's response has no more, and so many fit one commit when they are sealed. */
const MAX_CHUNKS = 6;

const FAMILIES = [
  stepOf(endpointKeys.endpoints(), endpointWrites),
  stepOf(controlKeys.idempotencies(), responseWrites),
];

export const sealUrls: Migration<{ family: number; from: KvKey | null }> = {
  name: "chat_urls",
  isNeedless: (row) => hasFlag(row, "urls_sealed"),
  async step(d, cursor) {
    const family = cursor?.family ?? 0;
    if (family === FAMILIES.length) return null;
    const { next: from, rows } = await FAMILIES[family]!(d, cursor?.from ?? null);
    return { next: { family: from === null ? family + 1 : family, from }, rows };
  },
};

/** A step that seals the page at `start`. Its cursor is where the next page starts, or null after the last. */
function stepOf<T>(
  prefix: Prefix<T>,
  writesOf: (d: MigrationDeps, row: KvEntry<T>) => Promise<Write[]>,
): (d: MigrationDeps, start: KvKey | null) => Promise<Page<KvKey | null>> {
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
    return { next: rows[ROWS_PER_STEP]?.key ?? null, rows: Math.min(rows.length, ROWS_PER_STEP) };
  };
}

async function endpointWrites(d: MigrationDeps, { key, value }: KvEntry<EndpointRow>): Promise<Write[]> {
  const sealed = await withSealedUrl(d, value);
  return sealed === value
    ? []
    : [setRow(key, sealed), setRow(endpointKeys.endpointsRevision(), d.ids.ulid())];
}

async function responseWrites(d: MigrationDeps, { key, value }: KvEntry<IdempotencyRow>): Promise<Write[]> {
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
