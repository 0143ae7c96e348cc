/**
 * What an endpoint keeps sealed besides its secret: static headers, the Ed25519 key, and the
 * signature of an old system. Each function returns the row with its new columns. An absent column means
 * "none", so a row that uses none of them stays as it was.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { isRouting } from "../../../lib/http/denied_headers.ts";
import { type EndpointHeaders, normalHeaders, spellingsOf } from "../../../lib/http/endpoint_headers.ts";
import type { LegacySignature } from "../../../lib/signing/legacy_signing.ts";
import { type SignatureVersion, v1aKeyPair } from "../../../lib/signing/signing.ts";
import type { Random } from "../../../lib/runtime/ports.ts";
import type { Sealer } from "../../../lib/runtime/seal.ts";
import { previousKeys, withPreviousKeys } from "../../delivery/endpoints/previous_keys.ts";
import { type SealedColumn, secretAad } from "../../delivery/endpoints/secrets.ts";

/** Signatures an endpoint asks for; `v1` is always among them. */
export type SignatureVersions = readonly SignatureVersion[];

interface SealDeps {
  random: Random;
  sealer: Pick<Sealer, "seal" | "open">;
}

const SEED_BYTES = 32;

/** Decrypts a column that the row has. */
export const opener = (d: SealDeps, row: EndpointRow) => (column: SealedColumn): Promise<Uint8Array> =>
  d.sealer.open(row[column]!, secretAad(column, row.id));

/** Encrypts a value for a column of the row. */
export const sealer =
  (d: SealDeps, row: EndpointRow) =>
  (plain: Uint8Array<ArrayBuffer>, column: SealedColumn): Promise<string> =>
    d.sealer.seal(plain, secretAad(column, row.id));

/** The row with these headers instead of its own. Null or an empty object removes them. */
export async function withHeaders(
  d: SealDeps,
  row: EndpointRow,
  headers: EndpointHeaders | null,
): Promise<EndpointRow> {
  const { headers_enc: _, header_names: __, header_spellings: ___, routing_headers: ____, ...bare } = row;
  const normal = normalHeaders(headers ?? {});
  const names = Object.keys(normal);
  if (names.length === 0) return bare;
  const plain = new TextEncoder().encode(JSON.stringify(normal));
  const spellings = spellingsOf(Object.keys(headers ?? {}));
  return {
    ...bare,
    headers_enc: await d.sealer.seal(plain, secretAad("headers_enc", row.id)),
    header_names: names,
    ...names.some(isRouting) && { routing_headers: true },
    ...spellings.length > 0 && { header_spellings: spellings },
  };
}

/** The row with this signature of an old system instead of its own. Null removes it. */
export async function withLegacy(
  d: SealDeps,
  row: EndpointRow,
  given: LegacySignature | null,
): Promise<EndpointRow> {
  const { legacy_enc: _, legacy_signature: __, legacy_spellings: ___, ...bare } = row;
  if (given === null) return bare;
  const { secret, ...format } = {
    ...given,
    header: given.header.toLowerCase(),
    timestamp_header: given.timestamp_header?.toLowerCase() ?? null,
  };
  const plain = new TextEncoder().encode(JSON.stringify({ ...format, secret }));
  const spellings = spellingsOf([given.header, given.timestamp_header ?? ""]);
  return {
    ...bare,
    legacy_enc: await d.sealer.seal(plain, secretAad("legacy_enc", row.id)),
    legacy_signature: format,
    ...spellings.length > 0 && { legacy_spellings: spellings },
  };
}

/**
 * The row with these signature versions. With `v1a` or `v2a` an existing key stays. Without both
 * the key is gone for good.
 */
export async function withVersions(
  d: SealDeps,
  row: EndpointRow,
  versions: SignatureVersions,
): Promise<EndpointRow> {
  const { ed25519_versions: _, ...keyed } = row,
    { v1a_enc, v1a_public: __, prev_v1a_enc: ___, ...bare } = keyed;
  const ed25519_versions = versions.filter((version) => version !== "v1").sort();
  if (ed25519_versions.length === 0) {
    if (v1a_enc === undefined || row.prev_older_enc === undefined) return bare;
    const previous = await previousKeys(row, row.updated_at, opener(d, row));
    return await withPreviousKeys(bare, previous.map(({ ed25519: _, ...key }) => key), sealer(d, row));
  }
  const signing = v1a_enc === undefined ? { ...bare, ...await newKey(d, row.id) } : keyed;
  if (!versions.includes("v2a")) return signing;
  return { ...signing, ed25519_versions };
}

export async function newKey(d: SealDeps, id: EndpointId): Promise<{ v1a_enc: string; v1a_public: string }> {
  const { key, publicKey } = v1aKeyPair(d.random.bytes(SEED_BYTES));
  return { v1a_enc: await d.sealer.seal(key, secretAad("v1a_enc", id)), v1a_public: publicKey };
}
