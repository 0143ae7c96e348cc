/**
 * Adds the path of `PM_PUBLIC_URL` to responses, as a rewriting proxy would. So pages write their links, redirects and
 * cookies as if the service were at the root. Scripts take URLs from the page, or resolve them against their own.
 */
import type { MiddlewareHandler } from "hono";
import { copyRequest } from "../../../lib/listen/base_path.ts";

/**
 * A start tag with its raw text, or one that holds a path. Outside raw text, users' text is escaped: it opens no tag,
 * and inside a tag it has no quote.
 */
const START_TAG = /(<(textarea|script|style)\b[^<>]*>)([^]*?<\/\2)|<[a-z](?=[^<>]*="\/)[^<>]*>/gi;
const ROOT_LINK = /(?<=\s(?:href|src|action|formaction)=")\/(?!\/)[^"]*/gi;
/** Users' text is code or escaped in our Markdown. Those parts match first, and stay as they are. */
const LITERAL_OR_ROOT_LINK = /^```[^]*?\n```$|\\.|`[^`\n]*`|\]\((?=\/(?!\/))/gm;

/** Replaces each link of a page that starts at the root. */
export const rewriteLinks = (html: string, rewrite: (link: string) => string): string =>
  html.replace(
    START_TAG,
    (match: string, tag: string = match, _name: string, rawText: string = "") =>
      tag.replace(ROOT_LINK, rewrite) + rawText,
  );

export const rebaseHtml = (html: string, basePath: string): string =>
  basePath === "" ? html : rewriteLinks(html, (link) => basePath + link);

export const rebaseMarkdown = (markdown: string, basePath: string): string =>
  basePath === ""
    ? markdown
    : markdown.replace(LITERAL_OR_ROOT_LINK, (match) => match === "](" ? match + basePath : match);

/** Browsers accept a `__Host-` cookie only with `Path=/`, which would send it to every application of the host. */
const rebaseCookie = (cookie: string, basePath: string): string =>
  cookie.replace(/^__Host-/, "__Secure-").replace(/; Path=(\/(?=;|$))?/i, `; Path=${basePath}`);

/**
 * Gives cookies the names that pages set, and drops those of a service at the host's root. Without TLS both have the
 * same name, and the browser sends the one with the longer path first.
 */
function restoreCookies(header: string): string {
  const pairs: string[] = [], seen = new Set<string>();
  for (const pair of header.split(/; */)) {
    const name = pair.split("=", 1)[0]!;
    if (name.startsWith("__Secure-")) pairs.push(pair.replace("__Secure-", "__Host-"));
    else if (!name.startsWith("__Host-") && !seen.has(name)) pairs.push(pair);
    seen.add(name);
  }
  return pairs.join("; ");
}

/** A cached page (`kept.ts`) has an ETag and is compressed, so its route calls `rebaseHtml` before caching it. */
export const rebaseResponses = (basePath: string): MiddlewareHandler => async (c, next) => {
  const sent = c.req.header("cookie");
  if (sent !== undefined) {
    const headers = new Headers(c.req.raw.headers);
    headers.set("cookie", restoreCookies(sent));
    c.req.raw = copyRequest(c.req.raw, c.req.url, headers);
  }
  await next();
  const { headers } = c.res, location = headers.get("location") ?? "", cookies = headers.getSetCookie();
  if (/^\/(?!\/)/.test(location)) headers.set("location", basePath + location);
  headers.delete("set-cookie");
  for (const cookie of cookies) headers.append("set-cookie", rebaseCookie(cookie, basePath));
  if (headers.get("content-type")?.startsWith("text/html") && !headers.has("etag")) {
    c.res = new Response(rebaseHtml(await c.res.text(), basePath), c.res);
  }
};
