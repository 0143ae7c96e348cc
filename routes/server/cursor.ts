/**
 * Pages of lists, newest first by ULID keys.
 *
 * A cursor is good for 24 hours. It carries a MAC under `PM_HASH_KEY` and is bound to the operation,
 * its filters and the calling key. It names the last row shown, so rows that come or go between
 * pages never shift the others. It is encrypted, because a scan may stop at a row that the key may not read.
 */
import { Buffer } from "node:buffer";
import { createCipheriv, createHmac, timingSafeEqual } from "node:crypto";
import { CURSOR_TTL_MS } from "../../actors/delivery/listeners/place.ts";
import { ApiError, invalidRequest } from "../../lib/errors.ts";
import type { Key, Prefix } from "../../lib/store/key.ts";
import type { Kv, KvListSelector } from "../../lib/store/kv.ts";
import { allowsVersion, type StoreFormat } from "../../lib/store/versions/formats.ts";

/**
 * Rows one request looks at while its filters refuse them. A page may then be short
 * and still have a next one.
 */
const MAX_SCANNED = 2_000;
const MIN_BATCH = 50;
const MAC_BYTES = 16;

/** What a cursor is bound to. */
export interface CursorScope {
  hashKey: Uint8Array;
  /** Method, path and filters. */
  operation: string;
  keyId: string;
  format?: StoreFormat;
}

/** From this store version on, every running release opens an encrypted cursor. */
const ENCRYPTED_VERSION = 8;
/** Marks an encrypted payload. A plain one is a JSON array, whose base64url begins with `W`. */
const ENCRYPTED = "e";
const CURSOR = new RegExp(String.raw`^c_(${ENCRYPTED})?([\w-]+)\.([\w-]+)$`);

export const cursorScopeOf = ({ services, operation, key }: PageContext): CursorScope => ({
  hashKey: services.config.hashKey,
  operation,
  keyId: key.id,
  format: services.schema,
});

/** `c_eJ8rK2x…XQ.pT3f…`: base64url of the encrypted `[expiry, position]`, a dot, base64url of the MAC. */
export function makeCursor(after: string, now: number, scope: CursorScope): string {
  const plain = Buffer.from(JSON.stringify([now + CURSOR_TTL_MS, after])).toString("base64url");
  const isEncrypted = allowsVersion(scope.format, ENCRYPTED_VERSION), mac = macOf(plain, scope, isEncrypted);
  const payload = isEncrypted ? ENCRYPTED + applyCipher(plain, mac, scope) : plain;
  return `c_${payload}.${mac.toString("base64url")}`;
}

/** The position in a cursor. Throws `cursor_expired` (410) or `invalid_request` (400, path `cursor`). */
export function openCursor(cursor: string, now: number, scope: CursorScope): string {
  const [, isEncrypted, payload = "", mac = ""] = CURSOR.exec(cursor) ?? [];
  const given = Buffer.from(mac, "base64url");
  if (given.length !== MAC_BYTES || !isCanonical(payload) || !isCanonical(mac)) throw badCursor();
  const plain = isEncrypted ? applyCipher(payload, given, scope) : payload;
  if (!timingSafeEqual(given, macOf(plain, scope, isEncrypted !== undefined))) throw badCursor();
  const [expires, after] = JSON.parse(Buffer.from(plain, "base64url").toString()) as [number, string];
  if (expires <= now) {
    throw new ApiError(
      "cursor_expired",
      "Cannot continue this list: its cursor is over 24 hours old.",
      "Start from the first page.",
    );
  }
  return after;
}

/** Base64url has spare bits, and only one spelling is accepted. */
const isCanonical = (text: string): boolean => Buffer.from(text, "base64url").toString("base64url") === text;

/** Encrypts or decrypts base64url text: AES-CTR with the plaintext's MAC as its IV (the SIV construction). */
function applyCipher(text: string, mac: Buffer, { hashKey }: CursorScope): string {
  const key = createHmac("sha256", hashKey).update('["cursor key"]').digest();
  const cipher = createCipheriv("aes-256-ctr", key, mac);
  return Buffer.concat([cipher.update(Buffer.from(text, "base64url")), cipher.final()]).toString("base64url");
}

function macOf(payload: string, scope: CursorScope, isEncrypted: boolean): Buffer {
  const bound = JSON.stringify([
    isEncrypted ? "encrypted cursor" : "cursor",
    scope.keyId,
    scope.operation,
    payload,
  ]);
  return createHmac("sha256", scope.hashKey).update(bound).digest().subarray(0, MAC_BYTES);
}

const badCursor = () =>
  invalidRequest([{ path: "cursor", message: "is not a cursor of this list, its filters and this key" }]);

/** What `page` needs of a handler's context. */
export interface PageContext {
  query: { limit: number; cursor?: string | undefined };
  operation: string;
  key: { id: string };
  services: { kv: Kv; now(): number; config: { hashKey: Uint8Array }; schema?: StoreFormat };
}

interface Listed<T> {
  id: string;
  value: T;
}

export type PageSource<T> = Bounds & (RowSource<T> | ScanSource<T>) & {
  /** Turns one batch of rows into what is shown, in the same order. Null leaves a row out. */
  show: (rows: Listed<T>[]) => Promise<(unknown | null)[]> | (unknown | null)[];
  /** The fewest rows that `show` gets at once, for rows that are large once they are shown. */
  minBatch?: number;
};

/** A list whose items are the rows under one prefix. */
interface RowSource<T> {
  prefix: Prefix<T>;
  /** The key of the row at a position. A position is the last part of such a key. */
  at: (position: string) => Key<T>;
}

/** A list whose items share rows. A generator takes them out. */
interface ScanSource<T> {
  /** Yields the items, newest first. It reads no further than it is asked. */
  scan: (bounds: Bounds) => AsyncGenerator<Listed<T>>;
}

/** Positions: `from` inclusive, `to` exclusive. */
interface Bounds {
  from?: string | undefined;
  to?: string | undefined;
}

/** One page, newest first. */
export async function page<T>(
  ctx: PageContext,
  source: PageSource<T>,
): Promise<{ data: unknown[]; next_cursor: string | null }> {
  const { kv, now } = ctx.services, scope = cursorScopeOf(ctx);
  const limit = ctx.query.limit;
  let before = ctx.query.cursor === undefined ? source.to : openCursor(ctx.query.cursor, now(), scope);
  const data: unknown[] = [];
  let shownLast = before;
  const read = "scan" in source ? scanReader(source, before) : rowReader<T>(kv, source);
  for (let scanned = 0;;) {
    // Reads one more than is wanted: there is a next cursor only when something follows.
    const { rows, more } = await read(
      before,
      Math.max(limit + 1 - data.length, source.minBatch ?? MIN_BATCH),
    );
    const shown = await source.show(rows);
    for (let i = 0; i < rows.length; i++) {
      before = rows[i]!.id;
      if (shown[i] !== null) {
        if (data.length === limit) return { data, next_cursor: makeCursor(shownLast!, now(), scope) };
        data.push(shown[i]);
        shownLast = before;
      }
      const last = i === rows.length - 1 && !more;
      if (++scanned === MAX_SCANNED && !last) return { data, next_cursor: makeCursor(before, now(), scope) };
    }
    if (!more) return { data, next_cursor: null };
  }
}

/** Up to `wanted` rows older than `before`, and whether more follow. */
type Read<T> = (before: string | undefined, wanted: number) => Promise<{ rows: Listed<T>[]; more: boolean }>;

function rowReader<T>(kv: Kv, { prefix, at, from }: RowSource<T> & Bounds): Read<T> {
  return async (before, wanted) => {
    if (from !== undefined && before !== undefined && from >= before) return { rows: [], more: false };
    const start = from === undefined ? null : at(from), end = before === undefined ? null : at(before);
    const selector: KvListSelector<T> = start !== null && end !== null
      ? { start, end }
      : start !== null
      ? { prefix, start }
      : end !== null
      ? { prefix, end }
      : { prefix };
    const rows: Listed<T>[] = [];
    const options = { reverse: true, limit: wanted + 1, batchSize: wanted + 1 };
    for await (const entry of kv.list(selector, options)) {
      rows.push({ id: String(entry.key.at(-1)), value: entry.value });
    }
    return { rows: rows.slice(0, wanted), more: rows.length > wanted };
  };
}

/** One scan serves the whole page: each read goes on where the last one ended. */
function scanReader<T>({ scan, from }: ScanSource<T> & Bounds, to: string | undefined): Read<T> {
  const rest = scan({ from, to });
  let ahead: Listed<T>[] = [];
  return async (_, wanted) => {
    const rows = ahead;
    while (rows.length <= wanted) {
      const { done, value } = await rest.next();
      if (done) break;
      rows.push(value);
    }
    ahead = rows.splice(wanted);
    return { rows, more: ahead.length > 0 };
  };
}
