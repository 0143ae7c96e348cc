/**
 * A cache of an endpoint's decrypted secrets, valid for at most 60 s: signing secrets, Ed25519 keys, static
 * headers. Concurrent attempts share one decryption. When a value cannot be decrypted, the attempt fails with
 * `secret_unavailable`.
 */
import type { Credentials } from "../../../lib/destinations/kind.ts";
import type { Auth } from "../../../lib/http/auth/credentials.ts";
import { isDenied } from "../../../lib/http/denied_headers.ts";
import { headersNotSent, isSent } from "../../../lib/http/endpoint_headers.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { makeLru } from "../../../lib/lru.ts";
import { type EndpointRow, signatureVersionsOf } from "../../../lib/store/rows/endpoints.ts";
import {
  type LegacySignature,
  type LegacySigner,
  legacySigner,
} from "../../../lib/signing/legacy_signing.ts";
import { type Signer, v1aSigner, v1Signer, v2aSigner } from "../../../lib/signing/signing.ts";
import { sealAad } from "../../../lib/runtime/seal.ts";
import { CACHE_BYTES, capacityOf, fitted, type MemoryDeps } from "../../../lib/memory.ts";
import { type ChallengeKey, v1ChallengeKey, v2aChallengeKey } from "../../../lib/signing/challenge.ts";
import { isUnexpired } from "../../../lib/runtime/cache.ts";
import { previousExpiries, previousKeys } from "./previous_keys.ts";

export const SECRET_CACHE_MS = 60 * SECOND_MS;
const MAX_CACHED = 10_000;
const SIGNER_BYTES = 500;

export interface OpenSecrets {
  /** In the header's order: `v1`, then `v1a` and `v2a` where the endpoint wants them; of each the current key, then the previous ones that have not expired. */
  signers: readonly Signer[];
  /** Each key that a receiver may respond to a challenge with. */
  challengeKeys(): ChallengeKey[];
  /** Static headers by name. */
  headers: Record<string, string> | null;
  /** Signs as an old system did. */
  legacy: LegacySigner | null;
  auth: Auth | null;
  /** Of the client certificate, as PKCS #8. */
  clientKey: Uint8Array | null;
  /** A chat's URL. Null: the row has the whole URL. */
  url: string | null;
  /** Of its `destination`. */
  credentials: Credentials | null;
}

interface Cached {
  secrets: OpenSecrets;
  until: number;
  /** Of the sealed values in its key, and of the opened ones. */
  bytes: number;
}

export interface Secrets {
  of(row: EndpointRow, now: number): Promise<OpenSecrets | null> | OpenSecrets | null;
}

/** The sealed columns of an endpoint's row: what a rotation of the master key seals again. */
export const SEALED_COLUMNS = [
  "secret_enc",
  "prev_secret_enc",
  "headers_enc",
  "v1a_enc",
  "prev_v1a_enc",
  "prev_older_enc",
  "legacy_enc",
  "auth_enc",
  "tls_enc",
  "url_enc",
  "destination_enc",
] as const;
export type SealedColumn = (typeof SEALED_COLUMNS)[number];

/** The associated data binds a sealed value to its row and column: moved to another one, it does not open. */
export const secretAad = (column: SealedColumn, endpoint: string): string =>
  sealAad("webhook_endpoints", column, endpoint);

/** @param notSent told of each stored header that is left out, once for an endpoint's set of headers */
export function makeSecrets(
  open: (sealed: string, aad: string) => Promise<Uint8Array>,
  unavailable: (endpoint: string) => void,
  notSent: (endpoint: string, header: string) => void = () => {},
  memory: MemoryDeps = {},
): Secrets {
  const reported = makeLru<string, true>(fitted(MAX_CACHED, memory));
  const cache = makeLru<string, Cached>(
    ...capacityOf<Cached>(memory, MAX_CACHED, CACHE_BYTES.secrets, ({ bytes }) => bytes),
  );
  const loading = new Map<string, Promise<OpenSecrets | null>>();

  function of(row: EndpointRow, now: number) {
    const expiries = previousExpiries(row, now);
    // Keyed by the sealed values: a rotation is seen with the row that carries it.
    let name = `${row.id} ${row.secret_enc}`;
    if (expiries.length > 0) name += ` ${row.prev_secret_enc} ${expiries}`;
    if (row.headers_enc !== undefined) name += ` ${row.headers_enc}`;
    if (row.v1a_enc !== undefined) name += ` ${row.v1a_enc} ${row.ed25519_versions}`;
    if (row.legacy_enc !== undefined) name += ` ${row.legacy_enc}`;
    if (row.auth_enc !== undefined) name += ` ${row.auth_enc}`;
    if (row.tls !== undefined) name += ` ${row.tls.revision}`;
    if (row.url_enc !== undefined) name += ` ${row.url_enc}`;
    if (row.destination_enc !== undefined) name += ` ${row.destination_enc}`;
    const hit = cache.get(name);
    // Not too old. Nor from the future, as it looks when the clock went back.
    if (hit !== undefined && isUnexpired(hit.until, now, SECRET_CACHE_MS)) return hit.secrets;
    // A failure is not shared: it may be transient, and would cost each attempt one of its tries (D4).
    const shared = loading.get(name)?.then((secrets) => secrets ?? load(row, name, now));
    if (shared !== undefined) return shared;
    const own = load(row, name, now).finally(() => loading.delete(name));
    loading.set(name, own);
    return own;
  }

  async function load(
    row: EndpointRow,
    name: string,
    now: number,
  ): Promise<OpenSecrets | null> {
    const opened = (column: SealedColumn) => {
      const sealed = row[column];
      return sealed ? open(sealed, secretAad(column, row.id)) : null;
    };
    try {
      const [current, previous, headers, legacy, auth, clientKey, url, credentials, pair] = await Promise
        .all([
          open(row.secret_enc, secretAad("secret_enc", row.id)),
          previousKeys(row, now, (column) => opened(column)!),
          opened("headers_enc"),
          opened("legacy_enc"),
          opened("auth_enc"),
          opened("tls_enc"),
          opened("url_enc"),
          opened("destination_enc"),
          opened("v1a_enc"),
        ]);
      const secrets: OpenSecrets = {
        ...signingWith(
          row,
          [current, ...previous.map(({ secret }) => secret)],
          pair === null ? [] : [pair, ...previous.flatMap(({ ed25519 }) => ed25519 ? [ed25519] : [])],
        ),
        headers: headers === null ? null : headersToSend(row, headers),
        legacy: legacy === null ? null : legacyOf(legacy),
        auth: auth === null ? null : parsed(auth),
        clientKey,
        url: url && new TextDecoder().decode(url),
        credentials: credentials && parsed(credentials),
      };
      cache.set(name, {
        secrets,
        until: now + SECRET_CACHE_MS,
        bytes: SIGNER_BYTES + 2 * name.length + (clientKey?.length ?? 0),
      });
      reportNotSent(row);
      return secrets;
    } catch {
      unavailable(row.id);
      return null;
    }
  }

  function reportNotSent(row: EndpointRow): void {
    const names = headersNotSent(row), key = `${row.id} ${names}`;
    if (names.length === 0 || reported.get(key)) return;
    reported.set(key, true);
    for (const name of names) notSent(row.id, name);
  }

  return { of };
}

/** @param pairs Ed25519 keys: 32 bytes of seed, then the public key */
function signingWith(
  row: EndpointRow,
  secrets: Uint8Array[],
  pairs: Uint8Array[],
): Pick<OpenSecrets, "signers" | "challengeKeys"> {
  const { id } = row, versions = signatureVersionsOf(row);
  const v1a = versions.includes("v1a") ? pairs : [], v2a = versions.includes("v2a") ? pairs : [];
  return {
    signers: [...secrets.map(v1Signer), ...v1a.map(v1aSigner), ...v2a.map((key) => v2aSigner(key, id))],
    challengeKeys:
      () => [...secrets.map(v1ChallengeKey), ...v2a.map((key) => v2aChallengeKey(key.subarray(32), id))],
  };
}

const parsed = (opened: Uint8Array) => JSON.parse(new TextDecoder().decode(opened));

function legacyOf(opened: Uint8Array): LegacySigner | null {
  const signature: LegacySignature = parsed(opened);
  return isDenied(signature.header) ? null : legacySigner(signature);
}

/** Some names were allowed when an endpoint was stored, and are not any more. Those headers stay here. */
function headersToSend(row: EndpointRow, opened: Uint8Array): Record<string, string> {
  const stored: Record<string, string> = parsed(opened);
  return Object.fromEntries(Object.entries(stored).filter(([name]) => isSent(row, name)));
}
