/**
 * Who calls: finds the key row for `Authorization: Bearer pmk_…`.
 *
 * Unknown, wrong and malformed keys get the same bytes, but for the request id. For each of them a hash is
 * computed and compared in constant time. Failures are limited per client address.
 */
import { hash } from "node:crypto";
import { ApiError } from "../../lib/errors.ts";
import { keyMatches, parseKey } from "../../lib/api_key_text.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { networkOf } from "../../lib/listen/client.ts";
import { makeLru } from "../../lib/lru.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { controlKeys, type KeyRow, type Permission } from "../../lib/store/rows/control.ts";
import { isListenToken, keyOfListenToken } from "../../actors/accounts/portal/listen_tokens.ts";
import { holds } from "../../actors/accounts/reach.ts";
import type { HeaderReader } from "../../lib/listen/plain_messages.ts";
import { fitted, type MemoryDeps } from "../../lib/memory.ts";

/** How long a change by another isolate (a revoked key) may go unnoticed. */
export const KEY_CACHE_MS = 5 * SECOND_MS;
const MAX_CACHED_KEYS = 10_000;

/**
 * Key rows by their look-up part, kept for a few seconds. A write in this isolate removes its key at once.
 */
export interface KeyCache {
  get(lookup: string): Promise<KeyRow | null>;
  /** Whether a key was used here lately. */
  knows(lookup: string): boolean;
  forget(lookup: string): void;
  /** Is told of each key that a request has presented correctly. */
  matched?: ((row: KeyRow) => void) | undefined;
}

export interface KeyCacheDeps extends MemoryDeps, Pick<KeyCache, "matched"> {
  kv: Kv;
  now(): number;
  /** A key that the store may not have yet. Its row is made when somebody first presents it. */
  first?: { lookup: string; make(): Promise<KeyRow> } | null;
}

export function makeKeyCache(deps: KeyCacheDeps): KeyCache {
  const rows = makeLru<string, { row: KeyRow; until: number }>(fitted(MAX_CACHED_KEYS, deps));
  /** Reads under way, for all who want the key meanwhile. */
  const loads = new Map<string, Promise<KeyRow | null>>();
  // A read under way while its key is written must not put the old row back.
  let writes = 0;

  async function load(lookup: string): Promise<KeyRow | null> {
    const seen = writes;
    let { value } = await deps.kv.get(controlKeys.apiKey(lookup));
    if (value === null && lookup === deps.first?.lookup) value = await deps.first.make();
    if (value === null) return null; // not kept: guesses would push real keys out
    if (seen === writes) {
      rows.set(lookup, { row: value, until: deps.now() + KEY_CACHE_MS });
    }
    return value;
  }

  return {
    async get(lookup) {
      const hit = rows.get(lookup);
      if (hit !== undefined && isFresh(hit.until - deps.now())) return hit.row;
      const underWay = loads.get(lookup);
      if (underWay !== undefined) return await underWay;
      const loading = load(lookup);
      loads.set(lookup, loading);
      try {
        return await loading;
      } finally {
        if (loads.get(lookup) === loading) loads.delete(lookup);
      }
    },
    matched: deps.matched,
    knows: (lookup) => rows.has(lookup),
    forget(lookup) {
      writes++;
      rows.delete(lookup);
      loads.delete(lookup);
    },
  };
}

/**
 * If more time is left than a row is ever kept, the clock went back. A key revoked elsewhere would then stay good for as long, so the row is
 * read again.
 */
const isFresh = (leftMs: number): boolean => leftMs > 0 && leftMs <= KEY_CACHE_MS;

export const bearerOf = (headers: HeaderReader): string =>
  /^bearer +(\S+) *$/i.exec(headers.get("authorization") ?? "")?.[1] ?? "";

/** Counts failures, by client. The server's rate limiter is one. */
interface Guesses {
  take(bucket: "failed_auth", client: string): unknown;
  spent(bucket: "failed_auth", client: string): boolean;
}

export interface AuthDeps {
  now(): number;
  keyCache: KeyCache;
  keyPepper: Uint8Array<ArrayBuffer>;
  limiter: Guesses;
}

/**
 * The calling key's row.
 * @param client the client's address. It is only a key in the limiter's map.
 * @throws ApiError 401 `unauthenticated`, `key_revoked` or `key_expired`; 429 after too many
 *   failures from one address
 */
export async function authenticate(headers: HeaderReader, client: string, deps: AuthDeps): Promise<KeyRow> {
  const sent = bearerOf(headers);
  const parsed = parseKey(sent);
  if (parsed !== null && !deps.keyCache.knows(parsed.lookup)) slowGuesses(client, deps.limiter);
  const row = parsed === null ? null : await deps.keyCache.get(parsed.lookup);
  if (!isKeyOf(row, sent, deps.keyPepper)) throw unknownCaller(client, deps.limiter);
  deps.keyCache.matched?.(row);
  checkUsable(row, deps.now());
  return row;
}

/** The SHA-256 of the key that a cached row has matched. It costs a fraction of an HMAC, and goes with the row. */
const MATCHED = new WeakMap<KeyRow, string>();

function isKeyOf(row: KeyRow | null, sent: string, pepper: Uint8Array): row is KeyRow {
  const digest = hash("sha256", sent, "base64");
  if (row !== null && MATCHED.get(row) === digest) return true;
  if (!keyMatches(sent, row?.hash ?? null, pepper) || row === null) return false;
  MATCHED.set(row, digest);
  return true;
}

/** @throws ApiError 401 `key_revoked` or `key_expired` */
export function checkUsable(row: KeyRow, now: number): void {
  if (row.revoked_at !== null) throw refusedKey("key_revoked", "it was revoked");
  if (row.expires_at !== null && row.expires_at <= now) {
    throw refusedKey("key_expired", "it has expired");
  }
}

interface CallerDeps extends AuthDeps {
  kv: Kv;
}

/** The same for an API that also takes tokens to listen with. A token acts as a key of its tenant that reads events. */
export function callerOf(headers: HeaderReader, client: string, deps: CallerDeps): Promise<KeyRow> {
  const token = bearerOf(headers);
  return isListenToken(token) ? listenerOf(token, client, deps) : authenticate(headers, client, deps);
}

async function listenerOf(token: string, client: string, deps: CallerDeps): Promise<KeyRow> {
  slowGuesses(client, deps.limiter);
  const key = await keyOfListenToken({ ...deps, pepper: deps.keyPepper }, token);
  if (key === null) throw unknownCaller(client, deps.limiter);
  return key;
}

/** Only failures count, so a valid key behind the same address still works. */
export function unknownCaller(client: string, limiter: Guesses): ApiError {
  limiter.take("failed_auth", networkOf(client));
  return unauthenticated();
}

/**
 * Before the store is asked for a secret that is unknown here. An address with too many failures may still send a
 * good one, so it is asked for as many again, and no more.
 * @throws ApiError 429
 */
export function slowGuesses(client: string, limiter: Guesses): void {
  const from = networkOf(client);
  if (limiter.spent("failed_auth", from)) limiter.take("failed_auth", `${from} again`);
}

/** @throws ApiError 403 `permission_denied` with `details.required`. */
export function demand(key: KeyRow, permission: Permission): void {
  if (holds(key, permission)) return;
  throw new ApiError(
    "permission_denied",
    `Cannot do this with this key: it lacks ${permission}.`,
    "Use a key that has the permission.",
    { required: permission },
  );
}

const challenge = { "www-authenticate": "Bearer" };

const unauthenticated = () =>
  new ApiError(
    "unauthenticated",
    "Cannot authenticate the request: there is no valid API key.",
    "Send a valid key in the header Authorization: Bearer.",
    undefined,
    challenge,
  );

const refusedKey = (code: "key_revoked" | "key_expired", why: string) =>
  new ApiError(code, `Cannot use this key: ${why}.`, "Use another key.", undefined, challenge);
