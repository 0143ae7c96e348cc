/** The schemas of free text in a request. */
import * as z from "zod";

/** Text that a person wrote. It is not trimmed. Control characters are refused. */
export const text = (max: number): z.ZodString =>
  z.string().min(1).max(max).regex(/^[^\p{Cc}]*$/u, "must not contain control characters");

/** Like `text`, with tabs and line breaks. */
export const multilineText = (max: number): z.ZodString =>
  z.string().min(1).max(max).regex(/^[\P{Cc}\t\n\r]*$/u, "must not contain control characters");
