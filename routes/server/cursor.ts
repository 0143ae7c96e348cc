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
import type { Bounds, Listed, Listing } from "../../lib/store/listing.ts";
import type { Uses } from "./table.ts";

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
}

/** Marks the payload as encrypted. */
const ENCRYPTED = "e";
const CURSOR = new RegExp(String.raw`^c_${ENCRYPTED}([\w-]+)\.([\w-]+)$`);

export const cursorScopeOf = ({ services, operation, key }: PageContext): CursorScope => ({
  hashKey: services.config.hashKey,
  operation,
  keyId: key.id,
});

/** `c_eJ8rK2x…XQ.pT3f…`: base64url of the encrypted `[expiry, position]`, a dot, base64url of the MAC. */
export function makeCursor(after: string, now: number, scope: CursorScope): string {
  const plain = Buffer.from(JSON.stringify([now + CURSOR_TTL_MS, after])).toString("base64url");
  const mac = macOf(plain, scope), payload = ENCRYPTED + applyCipher(plain, mac, scope);
  return `c_${payload}.${mac.toString("base64url")}`;
}

/** The position in a cursor. Throws `cursor_expired` (410) or `invalid_request` (400, path `cursor`). */
export function openCursor(cursor: string, now: number, scope: CursorScope): string {
  const [, payload = "", mac = ""] = CURSOR.exec(cursor) ?? [];
  const given = Buffer.from(mac, "base64url");
  if (given.length !== MAC_BYTES || !isCanonical(payload) || !isCanonical(mac)) throw badCursor();
  const plain = applyCipher(payload, given, scope);
  if (!timingSafeEqual(given, macOf(plain, scope))) throw badCursor();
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

function macOf(payload: string, scope: CursorScope): Buffer {
  const bound = JSON.stringify(["encrypted cursor", scope.keyId, scope.operation, payload]);
  return createHmac("sha256", scope.hashKey).update(bound).digest().subarray(0, MAC_BYTES);
}

const badCursor = () =>
  invalidRequest([{ path: "cursor", message: "is not a cursor of this list, its filters and this key" }]);

export type PageDeps = Uses<"now" | "config">;

/** What `page` needs of a handler's context. */
export interface PageContext {
  query: { limit: number; cursor?: string | undefined };
  operation: string;
  key: { id: string };
  services: PageDeps;
}

type Show<T> = (rows: Listed<T>[]) => Promise<(unknown | null)[]> | (unknown | null)[];

export interface PageSource<T> extends Bounds {
  list: Listing<T>;
  /** Turns one batch of rows into what is shown, in the same order. Null leaves a row out. Default: their values. */
  show?: Show<T>;
  /** The fewest rows that `show` gets at once, for rows that are large once they are shown. */
  minBatch?: number;
}

/** A `show` for items that are shown one by one. A missing item is left out. */
export const each = <T>(show: (value: T, id: string) => unknown): Show<T | null> => (rows) =>
  rows.map(({ id, value }) => value === null ? null : show(value, id));

/** One page, newest first. */
export async function page<T>(
  ctx: PageContext,
  source: PageSource<T>,
): Promise<{ data: unknown[]; next_cursor: string | null }> {
  const { now } = ctx.services, scope = cursorScopeOf(ctx);
  const limit = ctx.query.limit;
  let before = ctx.query.cursor === undefined ? source.to : openCursor(ctx.query.cursor, now(), scope);
  const data: unknown[] = [];
  let shownLast = before;
  const read = source.list({ from: source.from, to: before });
  for (let scanned = 0;;) {
    // Reads one more than is wanted: there is a next cursor only when something follows.
    const { rows, more } = await read(Math.max(limit + 1 - data.length, source.minBatch ?? MIN_BATCH));
    const shown = await source.show?.(rows) ?? rows.map(({ value }) => value);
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
