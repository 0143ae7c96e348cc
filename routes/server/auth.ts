/**
 * Who calls: finds the key row for `Authorization: Bearer pmk_…`.
 *
 * Unknown, wrong and malformed keys get the same bytes, but for the request id. For each of them a hash is
 * computed and compared in constant time. Failures are limited per client address.
 */
import { hash } from "node:crypto";
import { basePermission } from "../../actors/accounts/model/permissions.ts";
import { ApiError } from "../../lib/errors.ts";
import { keyMatches, parseKey } from "../../lib/api_key_text.ts";
import { networkOf } from "../../lib/listen/client.ts";
import type { KeyRow, Permission } from "../../lib/store/rows/control.ts";
import { isListenToken, keyOfListenToken } from "../../actors/accounts/sessions/listen_tokens.ts";
import type { TokenDeps } from "../../actors/accounts/sessions/sessions.ts";
import { holds } from "../../actors/accounts/model/reach.ts";
import type { HeaderReader } from "../../lib/listen/plain_messages.ts";
import type { Uses } from "./table.ts";

export const bearerOf = (headers: HeaderReader): string =>
  /^bearer +(\S+) *$/i.exec(headers.get("authorization") ?? "")?.[1] ?? "";

/** Counts failures, by client. The server's rate limiter is one. */
interface Guesses {
  take(bucket: "failed_auth", client: string): unknown;
  spent(bucket: "failed_auth", client: string): boolean;
}

type AuthDeps = Uses<"now" | "keyCache" | "pepper">;

/**
 * The calling key's row.
 * @param client the client's address. It is only a key in the limiter's map.
 * @throws ApiError 401 `unauthenticated`, `key_revoked` or `key_expired`; 429 after too many
 *   failures from one address
 */
export async function authenticate(
  headers: HeaderReader,
  client: string,
  deps: AuthDeps,
  limiter: Guesses,
): Promise<KeyRow> {
  const sent = bearerOf(headers);
  const parsed = parseKey(sent);
  if (parsed !== null && !deps.keyCache.knows(parsed.lookup)) slowGuesses(client, limiter);
  const row = parsed === null ? null : await deps.keyCache.get(parsed.lookup);
  if (!isKeyOf(row, sent, deps.pepper)) throw unknownCaller(client, limiter);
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

/** The same for an API that also takes tokens to listen with. A token acts as a key of its tenant that reads events. */
export function callerOf(
  headers: HeaderReader,
  client: string,
  deps: TokenDeps & AuthDeps,
  limiter: Guesses,
): Promise<KeyRow> {
  const token = bearerOf(headers);
  return isListenToken(token)
    ? listenerOf(token, client, deps, limiter)
    : authenticate(headers, client, deps, limiter);
}

async function listenerOf(token: string, client: string, deps: TokenDeps, limiter: Guesses): Promise<KeyRow> {
  slowGuesses(client, limiter);
  const key = await keyOfListenToken(deps, token);
  if (key === null) throw unknownCaller(client, limiter);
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

/** @throws ApiError 403 `permission_denied`. `details.required` is the base permission, which programs compare. */
export function demand(key: KeyRow, permission: Permission): void {
  if (holds(key, permission)) return;
  const required = basePermission(permission);
  throw new ApiError(
    "permission_denied",
    `Cannot do this with this key: it lacks ${required}.`,
    `Use a key that has the permission${required === permission ? "" : `, or the narrower ${permission}`}.`,
    { required },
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
