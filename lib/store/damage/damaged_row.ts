/** How drivers and readers speak of a row that cannot be read. */
import { ApiError, OperatorError } from "../../errors.ts";
import type { KvKey } from "../key.ts";

/** What a driver returns in place of a value that it cannot decode, so that the other rows of the read arrive. */
export class Undecodable {
  /** @param bytes null where the store does not give them out */
  constructor(readonly bytes: Uint8Array | null) {}
}

/** Runs a driver's decoder. */
export function decodeOrMark<Stored>(
  decode: (stored: Stored) => unknown,
  stored: Stored,
  bytes: Uint8Array | null,
): unknown {
  try {
    return decode(stored);
  } catch {
    return new Undecodable(bytes && new Uint8Array(bytes));
  }
}

/** Deno KV does not tell the version of a row that it cannot decode. */
export const UNKNOWN_VERSION = "";

/** `["job","whk_1",1790000060000,"01K6…"]` */
export const keyText = (key: KvKey): string =>
  JSON.stringify(
    key,
    (_, part) => typeof part === "bigint" || part instanceof Uint8Array ? String(part) : part,
  );

export const SALVAGE_ADVICE =
  "Restore a backup, or stop the service and save what is readable: pylota-webhooks store copy --salvage --to NEW_STORE";

export class DamagedRowError extends OperatorError {
  override name = "DamagedRowError";
  /** @param isPage a page of the file is damaged, and `key` is only the family that was read */
  constructor(readonly key: KvKey, readonly isPage: boolean = false) {
    const what = isPage ? "its file has a damaged page" : `the row ${keyText(key)} is damaged`;
    super(`Cannot read the store: ${what}. ${SALVAGE_ADVICE}`);
  }
}

/** What a caller of the API is told. The row's key may be another tenant's. */
export const damagedRow = (): ApiError =>
  new ApiError(
    "internal_error",
    "Cannot do this: a row that it needs is damaged in the store.",
    "The service's operator finds the row with: pylota-webhooks dlq list",
  );

/** SQLite's words for a damaged page. */
export const isDamagedPage = (error: unknown): boolean =>
  error instanceof Error && error.message.includes("database disk image is malformed");

/** For the `catch` of one step among many. The row has been reported, and the other steps go on (K3). */
export function skipDamaged(error: unknown): undefined {
  if (error instanceof DamagedRowError) return undefined;
  throw error;
}
