/**
 * A request as a `curl` command that a shell takes as it is. Pure.
 *
 *   curl --globoff 'https://hooks.example.com/in' \
 *     --header 'content-type: application/json' \
 *     --data-raw '{"note":"it'\''s paid"}'
 */

export interface Sent {
  url: string;
  /** Sealed values are `***`: whoever runs the command puts in their own. */
  headers: Record<string, string>;
  body: string;
  isBase64?: boolean | undefined;
}

/** What curl makes of the address and the body itself. */
const OWN = new Set(["host", "content-length", "connection", "transfer-encoding"]);

export function asCurl({ url, headers, body, isBase64 }: Sent): string {
  const lines = Object.entries(headers)
    .filter(([name]) => !OWN.has(name.toLowerCase()))
    // `name:` would take the header out. `name;` sends it empty.
    .map(([name, value]) => `--header ${quoted(value === "" ? `${name};` : `${name}: ${value}`)}`);
  const pipe = isBase64 ? `printf %s ${quoted(body)} | base64 -d | ` : "";
  const data = isBase64 ? "--data-binary @-" : `--data-raw ${quoted(body)}`;
  // Without --globoff, curl reads [] and {} in an address as a pattern of several.
  return [`${pipe}curl --globoff ${quoted(url)}`, ...lines, data].join(" \\\n  ");
}

/** In single quotes a shell takes everything as it stands but a single quote. */
export const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
