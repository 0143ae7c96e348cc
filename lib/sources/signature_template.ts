/**
 * Reads and writes a signature header by its template. A separator right after a placeholder ends an item. Items may
 * come in any order, may repeat, and may stand among unknown ones:
 *
 *   t={timestamp},v1={hex}   reads   t=1790000060,v1=5257…,v0=6ffb…,v1=9c1e…
 */
const PATTERNS: Record<string, string> = {
  "{timestamp}": "(?<timestamp>\\d{1,13})",
  "{hex}": "(?<digest>[0-9a-fA-F]{40,128})",
  "{base64}": "(?<digest>[A-Za-z0-9+/]{27,86}={1,2})",
};
const PLACEHOLDER = /(\{(?:timestamp|hex|base64)\})/, DIGEST = /\{(?:hex|base64)\}/;
/** With this in a group, `split` returns items at the even positions and their separators between them. */
const ITEM_END = /(?<=\})([,; ]+)(?=.*\{)/;

export interface SignatureValue {
  /** Hex is in lower case. */
  digests: string[];
  timestamp: string | undefined;
}

const patternOf = (item: string): string =>
  item.split(PLACEHOLDER).map((part, i) => i % 2 ? PATTERNS[part] : part.replace(/\W/g, "\\$&")).join("");

export class SignatureTemplate {
  readonly encoding: "hex" | "base64";
  readonly #parts: string[];
  readonly #items: RegExp[];

  /** @param template has each placeholder at most once */
  constructor(template: string) {
    this.encoding = template.includes("{hex}") ? "hex" : "base64";
    this.#parts = template.split(ITEM_END);
    this.#items = this.#parts.filter((_, i) => i % 2 === 0)
      .map((item) => new RegExp(`(?<![^,; ])${patternOf(item)}(?![^,; ])`, "g"));
  }

  /** Every pattern has a bounded length, so the time is linear in the header's (L1). */
  read(header: string): SignatureValue {
    const value: SignatureValue = { digests: [], timestamp: undefined };
    for (const item of this.#items) {
      for (let match; (match = item.exec(header)) !== null;) {
        const { digest, timestamp } = match.groups ?? {};
        if (digest) value.digests.push(this.encoding === "hex" ? digest.toLowerCase() : digest);
        value.timestamp ??= timestamp;
      }
    }
    return value;
  }

  write(digests: readonly string[], timestamp: string, separator: string = ""): string {
    return this.#parts
      .map((part) =>
        DIGEST.test(part) ? digests.map((one) => part.replace(DIGEST, one)).join(separator) : part
      )
      .join("").replace("{timestamp}", timestamp);
  }
}
