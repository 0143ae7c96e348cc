/**
 * Our ids in the form that Svix's API specifies: its prefix and 27 letters or digits. A ULID has 26, so a zero leads.
 *
 *   ten_01K6…  ⇄  app_001K6…
 */
export type SvixPrefix = "app" | "ep" | "msg" | "atmpt" | "qtask";

const ULID_CHARS = 26;
const PADDED_ULID = /^0[0-7][0-9A-HJKMNP-TV-Z]{25}$/;

/** @param id one of ours, or a bare ULID */
export const svixIdOf = (prefix: SvixPrefix, id: string): string => `${prefix}_0${id.slice(-ULID_CHARS)}`;

/** The ULID in an id that `svixIdOf` returned. Null for any other text. */
export function ulidOfSvixId(prefix: SvixPrefix, text: string): string | null {
  if (!text.startsWith(`${prefix}_`)) return null;
  const padded = text.slice(prefix.length + 1);
  return PADDED_ULID.test(padded) ? padded.slice(1) : null;
}
