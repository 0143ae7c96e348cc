/** A URL's fragment is never sent, so a URL from another service can do without it. Pure. */

/**
 * A URL that does not parse stays whole: its `#` may be part of a password, and the error says so.
 * So does one like `https://ann:12#34@example.com/`, which would otherwise lead to the host `ann`.
 */
export function withoutFragment(url: string): string {
  const isInPassword = /^[^/]*\/\/[^/?#@]*#[^/?]*@/.test(url);
  return !isInPassword && URL.canParse(url) ? url.split("#", 1)[0]! : url;
}
