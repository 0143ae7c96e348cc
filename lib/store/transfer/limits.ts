/** How large a page of a transfer is. A page is one request and one commit. */
import { invariant } from "../../errors.ts";
import { MAX_BODY_BYTES } from "../../limits.ts";
import {
  MAX_COMMIT_BYTES,
  MAX_COMMIT_KEY_BYTES,
  MAX_KEY_BYTES,
  MAX_MUTATIONS_PER_COMMIT,
  MAX_VALUE_BYTES,
} from "../kv.ts";

export const MAX_PAGE_ROWS = 900;
/** Both as stored and on the wire. A page's first row may be larger. */
export const MAX_PAGE_BYTES = 524_288;
export const MAX_PAGE_KEY_BYTES = 64_000;
/** Rows that are read at once. They may all be as large as a value can be. */
export const ROWS_PER_READ = 100;
/** A packed key: JSON takes six characters for a control character. */
export const MAX_CURSOR_CHARS = 16 * MAX_KEY_BYTES;

invariant(
  MAX_PAGE_ROWS < MAX_MUTATIONS_PER_COMMIT && MAX_PAGE_BYTES + MAX_VALUE_BYTES < MAX_COMMIT_BYTES &&
    MAX_PAGE_KEY_BYTES + MAX_KEY_BYTES < MAX_COMMIT_KEY_BYTES,
  "a page and the import's progress are one commit",
);
invariant(MAX_PAGE_BYTES + 4 * MAX_CURSOR_CHARS < MAX_BODY_BYTES, "a page is one request body");
