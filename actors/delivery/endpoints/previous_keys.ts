/**
 * The keys that rotations have replaced. Each signs until its own expiry. The newest has the columns `prev_secret_enc`
 * and `prev_v1a_enc`, and the older ones share `prev_older_enc`:
 *
 *   [{"secret":"BASE64","ed25519":"BASE64"}, {"secret":"BASE64"}]
 */
import { Buffer } from "node:buffer";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

export interface PreviousKey {
  secret: Uint8Array;
  /** 32 bytes of seed, then the public key. */
  ed25519?: Uint8Array | undefined;
  /** Unix ms. */
  expiresAt: number;
}

type Column = "prev_secret_enc" | "prev_v1a_enc" | "prev_older_enc";

/** When each previous secret that still signs will stop, newest secret first. Unix ms. */
export const previousExpiries = (row: EndpointRow, now: number): number[] =>
  row.prev_secret_enc === null
    ? []
    : [row.prev_secret_expires_at ?? 0, ...row.prev_older_expire_at ?? []].filter((at) => at > now);

/** Those that still sign, newest first. @param open decrypts a column of the row */
export async function previousKeys(
  row: EndpointRow,
  now: number,
  open: (column: Column) => Promise<Uint8Array>,
): Promise<PreviousKey[]> {
  if (previousExpiries(row, now).length === 0) return [];
  const newest: PreviousKey = {
    secret: await open("prev_secret_enc"),
    ed25519: row.prev_v1a_enc === undefined ? undefined : await open("prev_v1a_enc"),
    expiresAt: row.prev_secret_expires_at!,
  };
  const stored: { secret: string; ed25519?: string }[] = row.prev_older_enc === undefined
    ? []
    : JSON.parse(new TextDecoder().decode(await open("prev_older_enc")));
  const older = stored.map(({ secret, ed25519 }, i): PreviousKey => ({
    secret: Buffer.from(secret, "base64"),
    ed25519: ed25519 === undefined ? undefined : Buffer.from(ed25519, "base64"),
    expiresAt: row.prev_older_expire_at![i]!,
  }));
  return [newest, ...older].filter(({ expiresAt }) => expiresAt > now);
}

/** The row with these previous keys instead of its own. @param seal encrypts for a column of the row */
export async function withPreviousKeys(
  row: EndpointRow,
  [newest, ...older]: readonly PreviousKey[],
  seal: (plain: Uint8Array<ArrayBuffer>, column: Column) => Promise<string>,
): Promise<EndpointRow> {
  const { prev_v1a_enc: _, prev_older_enc: __, prev_older_expire_at: ___, ...bare } = row;
  if (newest === undefined) return { ...bare, prev_secret_enc: null, prev_secret_expires_at: null };
  const base64 = (bytes?: Uint8Array): string | undefined => bytes && Buffer.from(bytes).toString("base64");
  const stored = older.map(({ secret, ed25519 }) => ({ secret: base64(secret), ed25519: base64(ed25519) }));
  return {
    ...bare,
    prev_secret_enc: await seal(new Uint8Array(newest.secret), "prev_secret_enc"),
    prev_secret_expires_at: newest.expiresAt,
    ...newest.ed25519 && { prev_v1a_enc: await seal(new Uint8Array(newest.ed25519), "prev_v1a_enc") },
    ...older.length > 0 && {
      prev_older_enc: await seal(new TextEncoder().encode(JSON.stringify(stored)), "prev_older_enc"),
      prev_older_expire_at: older.map(({ expiresAt }) => expiresAt),
    },
  };
}
