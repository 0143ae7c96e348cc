/**
 * Reads YAML 1.2 into JSON values, as OpenAPI prescribes: keys are strings, and so are `no`, `12:30` and dates.
 * Anchors and merge keys are expanded, and numbers keep their digits. What JSON cannot hold is refused.
 *
 * The library parses. Its own conversion is not used, because it rounds numbers, does not name a duplicate key, and
 * refuses the hundredth alias of one anchor.
 */
import { Composer, isAlias, isMap, isScalar, Lexer, Parser } from "yaml";
import type { CST, ParsedNode, Scalar, YAMLError, YAMLMap } from "yaml";
import { MAX_JSON_DEPTH } from "../../../lib/json/reader/validator.ts";
import { positionIn } from "../../../lib/text/text_position.ts";
import { exactNumber, isMapping } from "../../../lib/json/exact_numbers.ts";

/** What all aliases together may stand for. A few lines of nested aliases can stand for gigabytes. */
const MAX_ALIASED_CHARS = 10_000_000;
/** Counted for each value beside its text, so that many empty ones are bounded too. */
const CHARS_PER_VALUE = 20;
const TOO_DEEP = `is nested deeper than ${MAX_JSON_DEPTH} levels`;
const STANDARD_TAG = "tag:yaml.org,2002:";
export const PROSE = ["description", "summary", "title"];
const DECIMAL = /^([-+]?)(\d*)(?:\.(\d*))?(e[-+]?\d+)?$/i;

/** What a line with a syntax error may hold, and the fix. The first match counts. */
const QUOTING_HINTS: readonly (readonly [RegExp, string])[] = [
  [/[:[,] *(?:\w[^"']*)?\$\{/, "inside { } or [ ], put a text with ${…} in quotes"],
  [
    /(?:[:-] |[[,]) *[*@`%!#]|: +[>|] *[^\s+-]/,
    'put a text that begins with one of * @ ` % ! # > | in quotes, such as "*"',
  ],
  [/: +[^\s"'[{].*:( |$)/, "put a text with a colon in quotes"],
  [/: +["'[{].*["'\]}] *\w[^"'\]}]*$/, "put the whole text in quotes"],
];
const MAX_HINTED_CHARS = 300;

/**
 * One value for each document that is not empty.
 * @param inspect gets the syntax tree of each such document
 * @throws SyntaxError with the cause, line and column
 */
export function parseYaml(text: string, inspect?: (root: ParsedNode) => void): unknown[] {
  const options = { schema: "core", uniqueKeys: false, prettyErrors: false, resolveKnownTags: false };
  return Array.from(
    new Composer(options).compose(tokensOf(text), true, text.length),
    ({ errors: [error], contents }) => {
      if (error === undefined) {
        const value = new Converter(text).convert(contents, 0);
        if (value !== null) inspect?.(contents!);
        return value;
      }
      const position = positionIn(text, error.pos[0]);
      throw new SyntaxError(
        error.code === "RESOURCE_EXHAUSTION"
          ? `${TOO_DEEP} at ${position}`
          : `is not valid YAML: ${position}: ${error.message}${hint(text) || quotingHint(text, error)}`,
      );
    },
  ).filter((value) => value !== null);
}

/** The library's syntax trees. Reading ends at the first node that is too deep, and at the first stray token. */
function* tokensOf(text: string): Generator<CST.Token> {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      yield token;
      if (token.type === "error") return yield* parser.end();
    }
    // The stack begins with the document and its root, whose depth is 0.
    const tooDeep = parser.stack[MAX_JSON_DEPTH + 2];
    if (tooDeep) throw new SyntaxError(`${TOO_DEEP} at ${positionIn(text, tooDeep.offset)}`);
  }
  yield* parser.end();
}

/** Text that was pasted from a web page has no-break spaces, which look like spaces and are none to YAML. */
function hint(text: string): string {
  const at = text.search(/(?<=^ *|:)\u00a0/m);
  return at === -1 ? "" : `; there is a no-break space at ${positionIn(text, at)}`;
}

function quotingHint(text: string, { code, pos: [at] }: YAMLError): string {
  if (code === "TAB_AS_INDENT") return "";
  if (code === "BAD_DQ_ESCAPE") return "; put a text with backslashes in single quotes";
  // A comment that hides a closing bracket is noticed only at the start of the next line.
  const start = text.slice(0, at).trimEnd().lastIndexOf("\n") + 1;
  const [line] = text.slice(start, start + MAX_HINTED_CHARS).split("\n");
  const fix = QUOTING_HINTS.find(([pattern]) => pattern.test(line!))?.[1];
  return fix === undefined ? "" : `; ${fix}`;
}

class Converter {
  /** The size of what has been read, with aliases expanded. */
  #chars = 0;
  #aliasedChars = 0;
  /** The greatest depth within the node that is being read. */
  #deepest = 0;
  /** Null while the anchor's own value is being read. */
  #anchors = new Map<string, { value: unknown; chars: number; levels: number } | null>();

  constructor(readonly text: string) {}

  /** @param isProse the node is a text for people, which may well be a quotation */
  convert(node: ParsedNode | null, depth: number, isProse = false): unknown {
    if (node === null) return null;
    if (depth > MAX_JSON_DEPTH) throw this.#fault(node, TOO_DEEP);
    if (isAlias(node)) return this.#expand(node, node.source, depth);
    if (node.tag !== undefined && node.tag !== "!" && !node.tag.startsWith(STANDARD_TAG)) {
      throw this.#fault(node, `has the unknown tag ${node.tag}`, "!");
    }
    const charsBefore = this.#chars, deepestBefore = this.#deepest;
    this.#chars += CHARS_PER_VALUE + (isScalar(node) ? node.source.length : 0);
    this.#deepest = depth;
    if (node.anchor) this.#anchors.set(node.anchor, null);
    const value = isScalar(node)
      ? this.#scalar(node, isProse)
      : isMap(node)
      ? this.#mapping(node, depth)
      : node.items.map((item) => this.convert(item, depth + 1));
    if (node.anchor) {
      this.#anchors.set(node.anchor, {
        value,
        chars: this.#chars - charsBefore,
        levels: this.#deepest - depth,
      });
    }
    this.#deepest = Math.max(this.#deepest, deepestBefore);
    return value;
  }

  #expand(node: ParsedNode, name: string, depth: number): unknown {
    const anchor = this.#anchors.get(name);
    if (anchor === undefined) {
      throw this.#fault(node, `has the alias *${name} without an anchor before it`, "*");
    }
    if (anchor === null) throw this.#fault(node, `has the alias *${name} inside its own anchor (use $ref)`);
    this.#chars += anchor.chars;
    this.#aliasedChars += anchor.chars;
    this.#deepest = Math.max(this.#deepest, depth + anchor.levels);
    if (this.#deepest > MAX_JSON_DEPTH) throw this.#fault(node, TOO_DEEP);
    if (this.#aliasedChars > MAX_ALIASED_CHARS) {
      throw this.#fault(node, `has aliases that expand to over ${MAX_ALIASED_CHARS / 1_000_000} MB`);
    }
    return anchor.value;
  }

  #scalar(node: Scalar.Parsed, isProse: boolean): unknown {
    const { value, source } = node;
    // YAML would keep the quotes as a part of the text.
    if (node.type === "PLAIN" && !isProse && /^[“„][^“”]*[“”]$|^‘[^‘]*’$/.test(source)) {
      throw this.#fault(node, "has typographic quotes instead of straight ones");
    }
    if (typeof value !== "number") return value;
    if (/^0[xo]/.test(source)) return exactNumber(BigInt(source).toString());
    const [, sign, whole, fraction, exponent = ""] = DECIMAL.exec(source) ?? [];
    if (whole === undefined) throw this.#fault(node, `has the number ${source}, which JSON cannot hold,`);
    // Parsers disagree whether 01234 is 1234 or 668. It is usually a postal code.
    if (/^0\d/.test(whole)) return source;
    return exactNumber(
      `${sign === "-" ? "-" : ""}${whole || "0"}${fraction ? `.${fraction}` : ""}${exponent}`,
    );
  }

  #mapping(node: YAMLMap.Parsed, depth: number): unknown {
    const members = new Map<string, unknown>(), written = new Set<string>();
    for (const pair of node.items) {
      const key = this.convert(pair.key, depth + 1);
      const name = isScalar(pair.key) ? pair.key.source : key;
      if (typeof name !== "string") throw this.#fault(pair.key, "has a key that is not a string", "{");
      if (this.text[pair.key.range[0]] === "\u00a0") {
        throw this.#fault(pair.key, "is indented with no-break spaces");
      }
      const value = this.convert(pair.value, depth + 1, PROSE.includes(name));
      if (name === "<<" && isScalar(pair.key) && pair.key.type === "PLAIN") {
        for (const merged of [value].flat()) {
          if (!isMapping(merged)) throw this.#fault(pair.key, "has a merge key (<<) without a mapping");
          for (const [name, value] of Object.entries(merged)) {
            if (!members.has(name)) members.set(name, value);
          }
        }
        continue;
      }
      if (written.has(name)) throw this.#fault(pair.key, `has the key ${JSON.stringify(name)} twice, again`);
      written.add(name);
      members.set(name, value);
    }
    return Object.fromEntries(members);
  }

  /** @param sign the first character of a text that causes this fault if it has no quotes */
  #fault(node: ParsedNode, what: string, sign?: string): SyntaxError {
    const fix = sign === undefined ? "" : `; put a text that begins with ${sign} in quotes`;
    return new SyntaxError(`${what} at ${positionIn(this.text, node.range[0])}${fix}`);
  }
}
