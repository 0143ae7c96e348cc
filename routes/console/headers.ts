/**
 * Headers of every answer of the console. Nothing comes from another host, no script or style is inline, and no cache
 * keeps it. No other page may frame it, but for the portal: there the application names who may.
 */
const policy = (frames: string): string =>
  [
    "default-src 'none'",
    "style-src 'self'",
    "script-src 'self'",
    "font-src 'self'",
    "img-src 'self' data:",
    "connect-src 'self'",
    "frame-src 'self'",
    "form-action 'self'",
    `frame-ancestors ${frames}`,
    "base-uri 'none'",
  ].join("; ");

export const CONSOLE_HEADERS: Readonly<Record<string, string>> = {
  "content-security-policy": policy("'none'"),
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "permissions-policy": "camera=(), geolocation=(), microphone=()",
  // A portal link's address holds its token, so other sites must not get it as referrer. "no-referrer" is too
  // strict: it would make the Origin of our own forms "null".
  "referrer-policy": "same-origin",
  "x-content-type-options": "nosniff",
  "x-frame-options": "DENY",
  "cache-control": "no-store",
};

/** The same for the portal, which pages of these origins may show in a frame. */
export function portalHeaders(origins: readonly string[]): Readonly<Record<string, string>> {
  if (origins.length === 0) return CONSOLE_HEADERS;
  const { "x-frame-options": _, ...headers } = CONSOLE_HEADERS;
  return { ...headers, "content-security-policy": policy(origins.join(" ")) };
}
