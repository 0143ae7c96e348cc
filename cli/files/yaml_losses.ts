/**
 * Finds the values of valid YAML in which a part of what was typed is lost: `channel: #ops` is null, and `Order #1` is
 * "Order". No message repeats a value, which may be a secret. Pure.
 */
import { isMap, isScalar, isSeq, type ParsedNode, type Scalar } from "yaml";
import { PROSE } from "../../actors/event_types/openapi/parse_yaml.ts";

export interface Loss {
  /** The path at which the value is written. An alias is not followed. */
  keys: string[];
  /** Its position in the text. */
  offset: number;
  message: string;
  /** It is part of a filter, `enum`, `const` or `pattern`, so it decides which events pass. */
  isCompared: boolean;
  /** A number such as `19.90`, which JSON reads in the same way. It is a loss only if a text was meant. */
  mayBeMeant: boolean;
  /** False for a blank value, and for a number such as `0x1F`. */
  dropsText: boolean;
}

const QUOTE = "put the text in quotes";
const JSON_TAG = /:(str|int|float|bool|null|map|seq)$/;
const COMPARED = ["filter", "enum", "const", "pattern"];
/** A version such as `1.10`, or a short hash such as `12e45`. */
const TEXT_LIKE_NUMBER = /^((0|[1-9]\d*)\.\d+0|[1-9]\d*e\d+)$/i;

/** @param parent a node that `parseYaml` has accepted, so its depth is bounded */
export function findLosses(parent: ParsedNode | null, text: string, path: readonly string[] = []): Loss[] {
  const members = isSeq(parent)
    ? parent.items.map((value, index) => ({ name: String(index), start: value, value }))
    : isMap(parent)
    ? parent.items.map(({ key, value }) => ({ name: (key as Scalar.Parsed).source, start: key, value }))
    : [];
  return members.flatMap(({ name, start, value }) => {
    const keys = [...path, name], isCompared = comparesWithEvents(keys);
    const mayBeMeant = isCompared && isTextLikeNumber(value) && !/^\$[gl]te?$/.test(name);
    const message = mayBeMeant
      ? `is read as a number: write it in its shortest form, or ${QUOTE}`
      : lossIn(value, name, text);
    if (message === null) return findLosses(value, text, keys);
    return {
      keys,
      offset: start.range[0],
      message,
      isCompared,
      mayBeMeant,
      dropsText: dropsText(value, text),
    };
  });
}

const comparesWithEvents = (keys: readonly string[]): boolean =>
  !keys.includes("example") && !keys.includes("examples") &&
  keys.some((key, i) => i > 1 && COMPARED.includes(key) && keys[i - 1] !== "properties");

function dropsText(node: ParsedNode | null, text: string): boolean {
  if (!isScalar(node) || node.anchor || node.tag) return true;
  if (node.source !== "") return typeof node.value === "string";
  return !/^\s*([|>][-+]?)?\s*$/.test(text.slice(node.range[0], node.range[2]));
}

const isTextLikeNumber = (node: ParsedNode | null): boolean =>
  isScalar(node) && typeof node.value === "number" && !node.tag && TEXT_LIKE_NUMBER.test(node.source);

function lossIn(node: ParsedNode | null, key: string, text: string): string | null {
  if (node === null) {
    return "has no value: write a colon and a space before it, or put a text with a comma or braces in quotes";
  }
  if (node.tag !== undefined) {
    return JSON_TAG.test(node.tag) ? null : `begins with a tag (!) that is ignored: remove it, or ${QUOTE}`;
  }
  if (!isScalar(node)) return null;
  if (node.type === "PLAIN" && node.anchor && !text.includes(`*${node.anchor}`)) {
    return `begins with an anchor (&) that no alias uses: remove it, or ${QUOTE}`;
  }
  if (typeof node.value === "string") return lossInString(node, node.value, key, text);
  if (node.source === "") return "has no value: write null, or put a text that begins with # in quotes";
  return /^(\+|0[xo]|N)/.test(node.source)
    ? `is read as ${node.value === null ? "null" : "a number"}: write it as JSON does, or ${QUOTE}`
    : null;
}

function lossInString(node: Scalar.Parsed, value: string, key: string, text: string): string | null {
  const [start, end, commentEnd] = node.range;
  const written = text.slice(start, end), after = text.slice(end, commentEnd), isProse = PROSE.includes(key);
  if (value === "" && /^[>|]/.test(written)) {
    return `is empty, because ${written[0]} begins a block: ${QUOTE}`;
  }
  if (key === "pattern" && value.includes("\b")) {
    return "has \\b in double quotes, where it is a backspace: use single quotes";
  }
  if (
    key === "code" && node.type !== "BLOCK_LITERAL" &&
    written.match(/(?<=\s)\/\/ .+(?=\n)/g)?.some((note) => value.includes(`${note} `))
  ) {
    return "has its lines joined, so a // comment hides the next line: begin the code with |";
  }
  if (node.type !== "PLAIN") return null;
  if (/^[ \t]+#[^\s#]/.test(after) || isProse && /^ # (of |is |\d)/.test(after)) {
    return `is cut off at " #", which begins a comment: ${QUOTE}`;
  }
  return !isProse && /\n *-/.test(written)
    ? 'continues on a line that begins with "-": align the items of a list, and put a space after each "-"'
    : null;
}
