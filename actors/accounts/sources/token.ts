/**
 * The last segment of a source's URL: its ULID, by which one read finds it, and 128 random bits. Some providers sign
 * neither a time nor their id and type headers, so the URL is a secret too.
 *
 *   /in/01K6H0Q2V9ZC3M5N7P9R1S3T5V_4f0c9a…
 */
import { parseId, PREFIX, type SourceId } from "../../../lib/ids.ts";
import type { Random } from "../../../lib/runtime/ports.ts";
import { isSameSecret } from "../../../lib/sources/secrets.ts";
import type { PastToken, SourceRow, SourceSecrets } from "../../../lib/store/rows/sources.ts";

export const SOURCE_PATH = "/in/";
const RANDOM_BYTES = 16;

export const newToken = (id: SourceId, random: Random): string =>
  `${id.slice(PREFIX.source.length + 1)}_${random.bytes(RANDOM_BYTES).toHex()}`;

export const sourceIdOf = (token: string): SourceId | null =>
  parseId("source", `${PREFIX.source}_${token.split("_", 1)[0]}`);

/** The tokens that a source had before its current one, the newest first. Some may have expired. */
export const pastTokens = (
  row: SourceRow,
  { previous_token, older_tokens = [] }: SourceSecrets,
): PastToken[] => [
  ...previous_token === undefined
    ? []
    : [{ token: previous_token, expires_at: row.previous_url_expires_at ?? 0 }],
  ...older_tokens,
];

/** Until when a token works, Unix ms. Undefined: it is none of the source's. */
export const expiryOfToken = (token: string, row: SourceRow, secrets: SourceSecrets): number | undefined =>
  isSameSecret(token, secrets.token)
    ? Infinity
    : pastTokens(row, secrets).find((past) => isSameSecret(token, past.token))?.expires_at;
