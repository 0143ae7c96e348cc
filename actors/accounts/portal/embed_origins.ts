/**
 * The origins that may embed the portal. They are sent as `frame-ancestors`, and are matched here as a browser does. Pure.
 *
 *   https://app.example.com   https://*.example.com (each subdomain, at any depth)   http://app.localhost:3000
 */
import * as z from "zod";

export const MAX_EMBED_ORIGINS = 100;
const MAX_ORIGIN_CHARS = 300;
/** nginx refuses a response with over 4 KB of headers by default. A short list is accepted at any length. */
const MAX_LIST_CHARS = 2_600, SHORT_LIST = 20;
const WILDCARD = "://*.";

const hasWildcard = (origin: string): boolean => origin.includes(WILDCARD);

/** Plain HTTP is only for pages of the developer's own machine. */
export function isPageUrl(text: string): boolean {
  const url = URL.parse(text);
  return url?.protocol === "https:" ||
    url?.protocol === "http:" && /(^|\.)localhost$|^127\.0\.0\.1$/.test(url.hostname);
}

/** An address bar adds a slash, and people type capitals or the default port. Any other URL is left to be refused. */
function asOrigin(text: string): string {
  const url = text.length > MAX_ORIGIN_CHARS ? null : URL.parse(text.replace(WILDCARD, "://"));
  if (url === null || url.href !== `${url.origin}/`) return text;
  return hasWildcard(text) ? url.origin.replace("://", WILDCARD) : url.origin;
}

function faultOf(text: string): string | null {
  const origin = text.replace(WILDCARD, "://");
  if (/^https?:\/\/[^/ ]*\*/.test(origin)) {
    return "may have a wildcard only as the first label of its host, as in https://*.example.com";
  }
  if (!isPageUrl(origin) || new URL(origin).origin !== origin || !/^[a-z0-9.:/[\]-]+$/.test(origin)) {
    return "must be an origin: https://, a host, and no path";
  }
  const isDomain = /^localhost$|\.[a-z][^.]*$/.test(new URL(origin).hostname);
  return hasWildcard(text) && !isDomain
    ? "needs your own domain after the wildcard, as in https://*.example.com"
    : null;
}

const TOO_MANY = `may have at most ${MAX_EMBED_ORIGINS} origins, and ${MAX_LIST_CHARS} characters in all. ` +
  "Allow all subdomains with a wildcard, such as https://*.example.com";

export const embedOrigins: z.ZodType<string[]> = z.array(
  z.string().max(MAX_ORIGIN_CHARS, { abort: true }).overwrite(asOrigin).superRefine((text, context) => {
    const message = faultOf(text);
    if (message !== null) context.addIssue({ code: "custom", message });
  }),
).max(MAX_EMBED_ORIGINS, { error: TOO_MANY, abort: true })
  .refine((all) => all.length <= SHORT_LIST || all.join(" ").length <= MAX_LIST_CHARS, TOO_MANY);

export function allowsOrigin(allowed: string, origin: string): boolean {
  if (!hasWildcard(allowed)) return allowed === origin;
  const [scheme, domain] = allowed.split("*");
  return origin.startsWith(scheme!) && origin.endsWith(domain!);
}
