/**
 * A linter for valid YAML that probably does not mean what was typed: `channel: #ops` is null, and `Order #1` is
 * "Order". No message repeats a value, which may be a secret. Pure.
 */
import { isAlias, isMap, isScalar, isSeq, LineCounter, type ParsedNode, type Scalar, visit } from "yaml";
import { PROSE, STANDARD_TAG } from "../../actors/event_types/openapi/parse_yaml.ts";

export interface Pitfall {
  /** The path of the value, with aliases and merge keys expanded. */
  keys: string[];
  line: number;
  message: string;
  /** The whole value is missing. */
  isBlank: boolean;
  /** The value is part of a filter, `enum` or `const`, so it decides which events pass. */
  isCompared: boolean;
  /** A number such as `19.90`, which JSON reads in the same way, and an export may write. */
  isJsonNumber: boolean;
}

const COMPARED = ["enum", "const"];
const TAG_TYPES: Record<string, string> = {
  str: "string",
  int: "number",
  float: "number",
  bool: "boolean",
  null: "object",
  map: "mapping",
  seq: "list",
};
/** A phone number, a hexadecimal id, a short hash such as `12e45`, or a version such as `1.10`. */
const TEXT_LIKE_NUMBER = /^(\+[1-9]|0[xo]|[1-9]\d*e\d+$|(0|[1-9]\d*)\.\d+0$)/i;
const JSON_NUMBER = /^[1-9]\d*e\d+$|^\d+\.\d+$/i;
const QUOTE = "put the text in quotes";

/** @param root a document that `parseYaml` has accepted, so the expansion of its aliases is bounded */
export function findPitfalls(root: ParsedNode, text: string): Pitfall[] {
  const targets = aliasTargets(root), aliased = new Set(targets.values()), found: Pitfall[] = [];
  const resolve = (node: ParsedNode | null): ParsedNode | null => targets.get(node) ?? node;
  let lines: LineCounter | undefined;

  /** By key or index: the node that has the line, and the value. */
  function membersOf(node: ParsedNode | null): Map<string, [ParsedNode, ParsedNode | null]> {
    if (isSeq(node)) return new Map(node.items.map((item, i) => [String(i), [item, resolve(item)]]));
    const members: ReturnType<typeof membersOf> = new Map();
    for (const pair of isMap(node) ? node.items : []) {
      const key = resolve(pair.key) as Scalar.Parsed, value = resolve(pair.value);
      if (key.source !== "<<" || key.type !== "PLAIN") {
        members.set(key.source, [key, value]);
        continue;
      }
      for (const merged of isSeq(value) ? value.items : [value]) {
        for (const [name, member] of membersOf(resolve(merged))) {
          if (!members.has(name)) members.set(name, member);
        }
      }
    }
    return members;
  }

  function walk(parent: ParsedNode | null, path: string[], isInCompared: boolean, isInNumeric = false): void {
    const members = membersOf(parent);
    const isNumeric = isInCompared
      ? isInNumeric
      : /\b(number|integer)\b/.test(typeText(members.get("type")?.[1]));
    for (const [key, [start, node]] of members) {
      const keys = [...path, key], blank = blankProblem(node, key);
      const isCompared = isInCompared ||
        key === "filter" && path.length === (path[0] === "sources" ? 4 : 2) ||
        COMPARED.includes(key) && path.at(-1) !== "properties" && !path.includes("example");
      const message = blank ?? prefixProblem(node!, aliased) ??
        (isScalar(node) ? scalarProblem(node, key, isCompared && !isNumeric, text) : null);
      if (message !== null) {
        const { line } = (lines ??= linesOf(text)).linePos(start.range[0]);
        const isJsonNumber = isScalar(node) && typeof node.value === "number" &&
          JSON_NUMBER.test(node.source!);
        found.push({ keys, line, message, isBlank: blank !== null, isCompared, isJsonNumber });
      }
      walk(node, keys, isCompared, isNumeric);
    }
  }
  walk(root, [], false);
  return found;
}

/** A schema's `type`, which is one name or a list. */
const typeText = (node: unknown): string => (isSeq(node) ? node.items : [node]).filter(isScalar).join(" ");

function aliasTargets(root: ParsedNode): Map<unknown, ParsedNode> {
  const anchors = new Map<string, ParsedNode>(), targets = new Map<unknown, ParsedNode>();
  visit(root, {
    Node(_, node) {
      if (isAlias(node)) targets.set(node, anchors.get(node.source)!);
      else if (node.anchor) anchors.set(node.anchor, node as ParsedNode);
    },
  });
  return targets;
}

function linesOf(text: string): LineCounter {
  const lines = new LineCounter();
  lines.addNewLine(0);
  for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
  return lines;
}

function blankProblem(node: ParsedNode | null, key: string): string | null {
  if (node === null) {
    return /[:=]/.test(key)
      ? "has no value: write a colon and a space between the name and the value"
      : "has no value: write null, or put a text with a comma or braces in quotes";
  }
  if (!isScalar(node) || node.source !== "" || node.value !== null || node.tag !== undefined) return null;
  return `has no value: write null, or put a text that begins with ${node.anchor ? "&" : "#"} in quotes`;
}

/** A tag or an anchor that has no effect, and so may be the beginning of a text. */
function prefixProblem(node: ParsedNode, aliased: ReadonlySet<ParsedNode>): string | null {
  if (isScalar(node) && node.type === "PLAIN" && node.anchor && !aliased.has(node)) {
    return `begins with an anchor (&) that no alias uses: remove it, or ${QUOTE}`;
  }
  if (node.tag === undefined) return null;
  const name = node.tag.replace(STANDARD_TAG, "");
  const kind = isScalar(node) ? typeof node.value : isMap(node) ? "mapping" : "list";
  return TAG_TYPES[name] === kind ? null : `begins with a tag (!) that is ignored: remove it, or ${QUOTE}`;
}

function scalarProblem(node: Scalar.Parsed, key: string, isCompared: boolean, text: string): string | null {
  const { value, source, type, range: [start, end, commentEnd] } = node;
  if (typeof value !== "string") {
    if (!isCompared || node.tag !== undefined || /^\$[gl]te?$/.test(key)) return null;
    if (/^N/.test(source)) return `is read as null: write null, or ${QUOTE}`;
    return TEXT_LIKE_NUMBER.test(source)
      ? `is read as a number: write it in its plain form, or ${QUOTE}`
      : null;
  }
  const written = text.slice(start, end), after = text.slice(end, commentEnd), isProse = PROSE.includes(key);
  if (value === "" && /^[>|]/.test(written)) {
    return `is empty, because ${written[0]} begins a block: ${QUOTE}`;
  }
  if (key === "pattern" && value.includes("\b")) {
    return "has \\b in double quotes, where it is a backspace: use single quotes";
  }
  if (key === "code" && type !== "BLOCK_LITERAL" && hasFoldedComment(written, value)) {
    return "has its lines joined, so a // comment hides the next line: begin the code with |";
  }
  if (type !== "PLAIN") return null;
  if (/^[ \t]+#[^\s#]/.test(after) || isProse && /^ # (of |is |\d)/.test(after)) {
    return `is cut off at " #", which begins a comment: ${QUOTE}`;
  }
  return !isProse && /\n *-/.test(written)
    ? 'continues on a line that begins with "-": align the items of a list, and put a space after each "-"'
    : null;
}

const hasFoldedComment = (written: string, value: string): boolean =>
  written.includes("\n") &&
  (written.match(/(?<=\s)\/\/ .+/g) ?? []).some((comment) => value.includes(`${comment} `));
