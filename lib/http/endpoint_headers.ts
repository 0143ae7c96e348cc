/**
 * Static headers of an endpoint: an `Authorization` that the receiver asks for, or a tenant's routing header.
 * This file says which may be set. Pure.
 *
 * No header may frame the request, name another host, pass for a signature, for a proxy's word or carry
 * cookies (`lib/http/denied_headers.ts`). All of them together stay small. Names are kept in lower case. Values are secrets.
 */
import type { FieldError } from "../errors.ts";
import { isDenied, isRouting } from "./denied_headers.ts";

export const MAX_ENDPOINT_HEADERS = 20;
export const MAX_HEADER_NAME_CHARS = 64;

export interface HeaderLimits {
  valueChars: number;
  /** Names and values together. */
  totalChars: number;
}
/** Of an endpoint's own headers. A value may be a long token, such as a JWT. */
const STATIC_LIMITS: HeaderLimits = { valueChars: 4_096, totalChars: 8_192 };
/** Of a transformation's headers, which are stored for each event. */
export const OUTPUT_LIMITS: HeaderLimits = { valueChars: 1_024, totalChars: 4_096 };

export const RESERVED_FAULT = "is reserved for the delivery itself and for proxies";

export interface ValueRule {
  pattern: RegExp;
  message: string;
}

export type EndpointHeaders = Record<string, string>;

/** Narrower than a token of RFC 9110, which would let `__proto__` and any punctuation through. */
const NAME = /^[a-z][a-z0-9_.-]*$/;
/**
 * Visible ASCII with spaces inside. A line break would start another header. A tab, or a space at the
 * edge, may change on the way.
 */
const HTTP_VALUES: ValueRule = {
  pattern: /^[\x21-\x7e]([\x20-\x7e]*[\x21-\x7e])?$/,
  message: "must be visible ASCII without a line break or a space at its edge",
};

/**
 * What is wrong with the headers, by field (`headers.x-name`). Empty when they may be
 * set. Never repeats a value.
 * @param values another rule, where the values do not travel as HTTP headers
 * @param allowsRouting the caller decides about `Host` and `X-Forwarded-Proto`
 */
export function checkHeaders(
  headers: EndpointHeaders,
  values = HTTP_VALUES,
  limits = STATIC_LIMITS,
  allowsRouting: boolean = false,
): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  let chars = 0;
  const entries = Object.entries(headers);
  if (entries.length > MAX_ENDPOINT_HEADERS) {
    errors.push({ path: "headers", message: `must be at most ${MAX_ENDPOINT_HEADERS}` });
  }
  for (const [given, value] of entries.slice(0, MAX_ENDPOINT_HEADERS + 1)) {
    const name = given.toLowerCase();
    const message = (allowsRouting && isRouting(name) ? null : nameFault(name)) ??
      fault(name, value, seen, limits) ?? (values.pattern.test(value) ? null : values.message);
    if (message !== null) {
      errors.push({ path: `headers.${given.slice(0, MAX_HEADER_NAME_CHARS)}`, message });
    }
    seen.add(name);
    chars += name.length + value.length;
  }
  if (chars > limits.totalChars) {
    errors.push({ path: "headers", message: `must be at most ${limits.totalChars} characters in all` });
  }
  return errors;
}

/** Why no endpoint may have a header of this name; null when it may. In lower case. */
export function nameFault(name: string): string | null {
  if (name.length > MAX_HEADER_NAME_CHARS) return `its name is over ${MAX_HEADER_NAME_CHARS} characters`;
  if (!NAME.test(name)) return "its name must be letters, digits, dots, - and _, and start with a letter";
  return isDenied(name) ? RESERVED_FAULT : null;
}

function fault(name: string, value: string, seen: ReadonlySet<string>, limits: HeaderLimits): string | null {
  if (seen.has(name)) return "is given twice";
  return value.length > limits.valueChars ? `is over ${limits.valueChars} characters` : null;
}

/** Lower-case names in order, which is how they are sealed and shown. */
export function normalHeaders(headers: EndpointHeaders): EndpointHeaders {
  const entries = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value] as const);
  return Object.fromEntries(entries.sort(([a], [b]) => a < b ? -1 : 1));
}

/** The names that are not in lower case. They are stored beside the lower-case ones. */
export const spellingsOf = (names: readonly string[]): string[] =>
  names.filter((name) => name !== name.toLowerCase());

/** A stored, lower-case name as it was given: `X-Region` for `x-region`. */
export const spelledName = (row: { header_spellings?: string[] | undefined }, name: string): string =>
  row.header_spellings?.find((spelling) => spelling.toLowerCase() === name) ?? name;

/** The columns of an endpoint that set headers. */
interface HeaderSources {
  header_names?: string[] | undefined;
  routing_headers?: true | undefined;
  legacy_signature?: { header: string; timestamp_header: string | null } | undefined;
  auth?: unknown;
}

export const legacyNames = ({ legacy_signature: legacy }: HeaderSources): string[] =>
  [legacy?.header, legacy?.timestamp_header].flatMap((name) => name ?? []);

/** The lower-case names that an endpoint's settings send. They replace a transformation's headers of those names. */
export const settingNames = (
  row: HeaderSources,
): string[] => [...row.header_names ?? [], ...legacyNames(row), ...row.auth ? ["authorization"] : []];

/** Whether a stored header is sent. */
export const isSent = (row: HeaderSources, name: string): boolean =>
  !isDenied(name) || row.routing_headers === true && isRouting(name);

/** What is shown of the headers that are sent: `{ "authorization": "***" }` */
export const maskedHeaders = (row: HeaderSources): EndpointHeaders =>
  Object.fromEntries(
    (row.header_names ?? []).filter((name) => isSent(row, name)).map((name) => [name, "***"]),
  );

/** Stored names that are denied today. They stay stored, and are not sent. */
export const headersNotSent = (row: HeaderSources): string[] =>
  (row.header_names ?? []).filter((name) => !isSent(row, name));
