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
}

/** What curl makes of the address and the body itself. */
const OWN = new Set(["host", "content-length", "connection", "transfer-encoding"]);

export function asCurl({ url, headers, body }: Sent): string {
  const lines = Object.entries(headers)
    .filter(([name]) => !OWN.has(name.toLowerCase()))
    // `name:` would take the header out. `name;` sends it empty.
    .map(([name, value]) => `--header ${quoted(value === "" ? `${name};` : `${name}: ${value}`)}`);
  // Without --globoff, curl reads [] and {} in an address as a pattern of several.
  return [`curl --globoff ${quoted(url)}`, ...lines, `--data-raw ${quoted(body)}`].join(" \\\n  ");
}

/** In single quotes a shell takes everything as it stands but a single quote. */
export const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
