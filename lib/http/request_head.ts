/** The head of a request as HTTP/1.1 text. Pure. */
import type { DialRequest } from "../runtime/ports.ts";

const NAME = /^[\w!#$%&'*+.^`|~-]+$/;
const NOT_IN_VALUE = /[^\t\x20-\x7e\x80-\xff]/;
/** These say where a request goes and where it ends, so no caller sets them. */
const RESERVED = /^(?:host|connection|content-length|transfer-encoding|keep-alive|upgrade|expect)$/i;

/**
 * One character is one byte (Latin-1). Null: a header is reserved, or could be taken for two.
 * @param target as a `URL` gives them, which leaves no space or control character in either
 */
export function requestHead(
  target: { host: string; path: string },
  headers: Readonly<Record<string, string>>,
  bodyBytes: number,
  method: DialRequest["method"] = "POST",
): string | null {
  let head = `${method} ${target.path} HTTP/1.1\r\nhost: ${target.host}\r\nconnection: keep-alive\r\n`;
  for (const name of Object.keys(headers)) {
    const value = headers[name]!;
    if (!NAME.test(name) || RESERVED.test(name) || NOT_IN_VALUE.test(value)) return null;
    head += `${name}: ${value}\r\n`;
  }
  return `${head}content-length: ${bodyBytes}\r\n\r\n`;
}

/** The headers under the names that go on the wire. Some receivers look a name up by its exact spelling. */
export function spelledHeaders(
  { headers, spellings = [] }: Pick<DialRequest, "headers" | "spellings">,
): Record<string, string> {
  if (spellings.length === 0) return headers;
  const spelled = new Map(spellings.map((name) => [name.toLowerCase(), name]));
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [spelled.get(name) ?? name, value]),
  );
}
