/**
 * Which headers of a provider's request are stored with its event and forwarded. It is an allow-list of names and
 * prefixes, because a private handler may believe a header such as `X-Forwarded-User`. Pure.
 */
import { canonicalName } from "./denied_headers.ts";
import { checkEventHeaders } from "./event_headers.ts";
import { forwardable } from "../sources/identify.ts";
import { type Provider, signatureHeadersOf } from "../sources/provider.ts";
import type { HeaderOf } from "../sources/signature_scheme.ts";

/** The names of Standard Webhooks and Svix. No other event may have them, but a provider's request does. */
export const STANDARD_HEADER = /^(webhook|svix)-/i;
/** We sign each attempt with these. */
const SIGNATURE = /^(webhook|svix)-(id|timestamp|signature)$/;
const CREDENTIAL =
  /(^|-)((?<!(idempotency|page)-)token|secret|password|credentials?|auth|authorization|(api|access|private)-?key|jwt|cookie)(-|$)/;
export const isCredentialName = (name: string): boolean => CREDENTIAL.test(canonicalName(name));
/** Every request has some of these. They describe its transport, or are forwarded in any case. */
const ORDINARY =
  /^(accept(-encoding)?|connection|content-(length|type|encoding)|host|keep-alive|te|transfer-encoding|user-agent)$/;
/** A shorter secret may occur in a value by chance. */
const MIN_SOUGHT_SECRET_CHARS = 8;
const MIN_PREFIX_CHARS = 2;

const isPrefix = (pattern: string): boolean => pattern.endsWith("*");
const matches = (pattern: string, name: string): boolean =>
  isPrefix(pattern) ? name.startsWith(pattern.slice(0, -1).toLowerCase()) : name === pattern.toLowerCase();

/** Why a header may never be forwarded as it came. Null: it may. @param name in lower case */
export function whyWithheld(provider: Provider, name: string): string | null {
  if (isCredentialName(name)) return "holds a credential, which is never stored with an event";
  if (SIGNATURE.test(name) || signatureHeadersOf(provider).some((one) => matches(one, name))) {
    return "belongs to a signature, which is made anew";
  }
  if (provider.withheld?.some((one) => matches(one, name))) return "would make handlers drop the request";
  const isReserved = checkEventHeaders({ [name.replace(STANDARD_HEADER, "x-own-")]: "x" }).length > 0;
  return isReserved ? "is reserved for the delivery itself and for proxies" : null;
}

/** What is wrong with an entry of a source's `forward_headers`. Null: nothing. */
export function patternFault(provider: Provider, pattern: string): string | null {
  if (!/^[a-z][\w.-]*\*?$/i.test(pattern)) return "must be a header's name, or a prefix such as X-Acme-*";
  if (isPrefix(pattern) && pattern.replace(/^x[-_.]?|\*$/gi, "").length < MIN_PREFIX_CHARS) {
    return "is so short a prefix that it would take the headers of proxies. Name the provider's, such as X-Acme-*";
  }
  return whyWithheld(provider, pattern.toLowerCase().replace(/\*$/, "x"));
}

/** The name with the pattern's spelling. A request's own spelling is lost in HTTP/2 and in most runtimes. */
function spelled(pattern: string, name: string): string {
  if (!isPrefix(pattern)) return pattern;
  const start = pattern.slice(0, -1);
  const whole = /[A-Z]/.test(start) ? name.replace(/-[a-z]/g, (text) => text.toUpperCase()) : name;
  return start + whole.slice(start.length);
}

export interface SortedHeaders {
  forwarded: Record<string, string> | undefined;
  /** Names in lower case, without the ordinary ones and the signatures. */
  unforwarded: string[];
  /** The provider's `webhook-id`, if the list takes it. Our signature then covers that id in place of ours. */
  id: string | undefined;
}

/** @param names those of the request, in lower case @param secrets the source's, which no stored value may contain */
export function sortHeaders(
  provider: Provider,
  names: Iterable<string>,
  header: HeaderOf,
  secrets: readonly string[],
): SortedHeaders {
  const sorted: SortedHeaders = { forwarded: undefined, unforwarded: [], id: undefined };
  const signing = signatureHeadersOf(provider).map((name) => name.toLowerCase());
  for (const name of names) {
    if (ORDINARY.test(name)) continue;
    const patterns = provider.headers.filter((one) => matches(one, name)), value = forwardable(header(name));
    if (name === "webhook-id" && patterns.length > 0) sorted.id = value;
    if (signing.includes(name) || name === "webhook-id" && sorted.id || value === undefined) continue;
    // An exact name was judged when it was saved.
    const pattern = patterns.find((one) => !isPrefix(one)) ??
      (patterns.length > 0 && whyWithheld(provider, name) === null ? patterns[0] : undefined);
    const hasSecret = (secret: string): boolean =>
      secret.length < MIN_SOUGHT_SECRET_CHARS ? value === secret : header(name)!.includes(secret);
    if (pattern === undefined || secrets.some(hasSecret)) sorted.unforwarded.push(name);
    else (sorted.forwarded ??= {})[spelled(pattern, name)] = value;
  }
  return sorted;
}
