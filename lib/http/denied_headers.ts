/**
 * Headers that may never be an endpoint's own. Pure.
 *
 * Many servers read `_` or `.` in a name as `-`, so these spellings are one name here. A prefix of ordinary words, such as
 * `x-remote-`, is denied only where something gives the name a meaning: `x-remote-user` is, `x-remote-token` is not.
 */

/** Reserved as a whole in this spelling. With `_` only the names in use are denied: `webhook_secret` is harmless. */
const RESERVED = /^(content|proxy|sec|svix|webhook)-/;

const under = (prefix: string, ends: string): string[] => ends.split(" ").map((end) => prefix + end);

/** What the delivery itself or the connection sets. */
const OURS = [
  "accept-encoding",
  "alt-used",
  "connection",
  ...under(
    "content-",
    "digest disposition encoding language length location md5 range transfer-encoding type",
  ),
  "cookie",
  "cookie2",
  "date",
  "expect",
  "host",
  "http2-settings",
  "keep-alive",
  "max-forwards",
  "proxy",
  "proxy-connection",
  ...under("sec-", "ch-* fetch-* purpose websocket-*"),
  "set-cookie",
  ...under("svix-", "id signature timestamp"),
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
  "user-agent",
  "via",
  ...under("webhook-", "id signature test timestamp"),
];

/** What would make another request of it. */
const REQUEST = [
  ...under("if-", "match modified-since none-match range unmodified-since"),
  "range",
  "x-http-method",
  "x-http-method-override",
  "x-method",
  "x-method-override",
  "x-rewrite-url",
];

/** What a proxy reports about the request that it got, and about who sent it. */
const REPORTED = "addr* args auth* cert* client* email extra-* for forwarded* group* host* http-* id ident " +
  "identity ip* login method name path* port prefix principal* proto* query* real-ip remote* request-method " +
  "request-ur* role* scheme script-name server* source-ip subject uid uri url user*";

/**
 * By these a proxy tells the server behind it who asks, and how. A receiver may believe them, because the
 * request comes from an address that it trusts.
 */
const PROXY = [
  "cdn-loop",
  "cf-connecting-*",
  "cf-ipcountry",
  "cf-pseudo-ipv4",
  "cf-visitor",
  "client-ip",
  "early-data",
  "fastly-client-ip",
  "forwarded",
  "forwarded-*",
  "front-end-https",
  ...under("proxy-", REPORTED),
  ...under("remote-", REPORTED),
  ...under("sec-", REPORTED), // geOrchestra's proxy sends sec-username and sec-roles
  "ssl-client-*",
  "true-client-ip",
  "x-accel-*",
  "x-amzn-mtls-*",
  "x-amzn-oidc-*",
  "x-appengine-*",
  "x-azure-clientip",
  "x-azure-socketip",
  "x-client-cert*",
  "x-client-ip",
  "x-cluster-client-ip",
  "x-envoy-*",
  "x-forwarded*",
  "x-goog-authenticated-*",
  "x-goog-iap-*",
  "x-host",
  ...under(
    "x-middleware-", // Next.js
    "cache invoke next override-* prefetch preflight redirect refresh request-* rewrite set-cookie skip subrequest*",
  ),
  "x-ms-client-principal*",
  ...under("x-original-", REPORTED),
  "x-originating-ip",
  "x-real-ip",
  ...under("x-remote-", REPORTED),
  "x-scheme",
  "x-sendfile-*",
  "x-ssl-*",
  "x-url-scheme",
];

const ALL = [...OURS, ...REQUEST, ...PROXY];
const NAMES = new Set(ALL.filter((name) => !name.endsWith("*")));
const BEGINNINGS = ALL.filter((name) => name.endsWith("*")).map((name) => name.slice(0, -1));

/** Many servers read `_` and `.` in a name as `-`. */
export const canonicalName = (name: string): string => name.toLowerCase().replace(/[_.]/g, "-");

/** Whether a header may never be an endpoint's own. `name` in any case. */
export function isDenied(name: string): boolean {
  const lower = name.toLowerCase(), plain = canonicalName(name);
  return RESERVED.test(lower) || NAMES.has(plain) ||
    BEGINNINGS.some((beginning) => plain.startsWith(beginning));
}

/** The two denied names that an internal target may get, in place of its own proxy's. `name` in any case. */
export const isRouting = (name: string): boolean => /^(host|x-forwarded-proto)$/i.test(name);

/** `isDenied` as the source of a regular expression, for lower-case names. */
export const deniedPattern = (): string =>
  `${RESERVED.source}|^(${
    ALL.map((name) => `${name}$`.replace("*$", "")).join("|").replaceAll("-", "[-_.]")
  })`;
