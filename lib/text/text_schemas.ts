/** The schemas of free text in a request. */
import * as z from "zod";

// These patterns are published in OpenAPI, where readers in other languages do not know `\p{Cc}`.
// deno-lint-ignore no-control-regex
export const ONE_LINE = /^[^\x00-\x1f\x7f-\x9f]*$/;
// deno-lint-ignore no-control-regex
const LINES = /^[^\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f]*$/;

/** Text that a person wrote. It is not trimmed. Control characters are refused. */
export const text = (max: number): z.ZodString =>
  z.string().min(1).max(max).regex(ONE_LINE, "must not contain control characters");

/** Like `text`, with tabs and line breaks. */
export const multilineText = (max: number): z.ZodString =>
  z.string().min(1).max(max).regex(LINES, "must not contain control characters");
