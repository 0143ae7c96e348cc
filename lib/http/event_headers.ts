/** The headers of one event: which a producer may give, and which of them an endpoint gets. Pure. */
import type { FieldError } from "../errors.ts";
import { canonicalName, deniedPattern } from "./denied_headers.ts";
import { checkHeaders } from "./endpoint_headers.ts";

/** Names as the producer spelled them. */
export type EventHeaders = Record<string, string>;

/** An endpoint may set these, but an event may not: credentials, and instructions to AWS. */
const RESERVED = /^(authorization$|accept$|x-amz-|webhook-|svix-)/;

/** The rules and limits of an endpoint's headers apply too. No error repeats a value. */
export function checkEventHeaders(headers: EventHeaders): FieldError[] {
  // Zod does not check the value under this name, which is refused in any case.
  const errors = checkHeaders(Object.hasOwn(headers, "__proto__") ? { ["__proto__"]: "" } : headers);
  if (errors.length > 0) return errors;
  return Object.keys(headers).filter((name) => RESERVED.test(canonicalName(name))).map((name) => ({
    path: `headers.${name}`,
    message: "is reserved for the delivery itself and for the endpoint's settings",
  }));
}

/** The headers that would replace none of these. */
export function withoutNames(headers: EventHeaders, taken: readonly string[]): EventHeaders {
  const names = new Set(taken.map(canonicalName));
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !names.has(canonicalName(name))));
}

/** Matches the lower-case names that no event may have. `deno task clients` copies it into the clients. */
export const reservedPattern = (): string => `${RESERVED.source.replaceAll("-", "[-_.]")}|${deniedPattern()}`;
