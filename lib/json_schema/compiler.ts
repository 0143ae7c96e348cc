/**
 * Turns a schema document into a graph of nodes. Only sub-schemas that the root reaches are compiled, from a queue,
 * so that no depth or chain of references overflows the stack.
 *
 * The work comes in pieces (L1): `advance` until it is done, then `bind` each of `patterns`, then `finish`.
 */
import type { FieldError } from "../errors.ts";
import { draftNamed } from "./drafts.ts";
import { Findings, type Place } from "./findings.ts";
import { elements } from "./keywords/arrays.ts";
import type { Matcher, Site } from "./keywords/keyword.ts";
import { members } from "./keywords/objects.ts";
import { isAnnotation, KEYWORDS } from "./keywords/vocabulary.ts";
import type { Pattern } from "./pattern/pattern.ts";
import { References, type Resource } from "./references.ts";
import { fail, isObject, isText, Node, type Schema, spend } from "./run.ts";

export const MAX_SUBSCHEMAS = 20_000;
/** Of all distinct patterns. Compiling takes up to 5 µs for each. */
const MAX_TOTAL_PATTERN_CHARS = 100_000;
/** Sub-schemas that one `advance` reads. That takes 1 to 3 ms. */
const SUBSCHEMAS_PER_PIECE = 500;
const NODE_BYTES = 550, PATTERN_BYTES = 1_000, PATTERN_CHAR_BYTES = 80;

const ANYTHING = new Node(), NOTHING = new Node();
NOTHING.checks.push((_value, run) => fail(run, "is not allowed"));

export const IGNORED_BESIDE_REF = 'is ignored beside "$ref" up to draft 7: put the reference into an "allOf"';

export interface Compilation {
  root: Node;
  names: ReadonlySet<string>;
  errors: FieldError[];
  warnings: FieldError[];
  /** What its nodes and patterns take in memory, roughly. */
  bytes: number;
}

/** A pattern, and where it first occurs. */
interface PatternSlot extends Place {
  pattern: Pattern | null;
}

export class Compiler implements Site {
  schema: Schema = {};
  node = ANYTHING;
  references: References;
  #document: unknown;
  #findings = new Findings();
  #nodes = new Map<Schema, Node>();
  /** A map's iterator also visits what is added meanwhile. */
  #queue = this.#nodes.entries();
  #root: Node;
  #names = new Set<string>();
  #patterns = new Map<string, PatternSlot>();
  #patternChars = 0;
  #dynamicAnchors = new Map<Resource, Map<string, Node>>();
  #hasDynamicScope = false;
  #unknownDraft: Place | null = null;

  constructor(document: unknown) {
    this.#document = document;
    this.references = new References(document);
    this.#root = this.nodeOf(document, "");
  }

  /** Does one piece of the work. Returns false when none is left. */
  advance(): boolean {
    for (let left = SUBSCHEMAS_PER_PIECE; left > 0;) {
      if (this.#findings.isFull) return false;
      if (this.references.size > MAX_SUBSCHEMAS) {
        this.#findings.refuse({ schema: this.#document, at: "" }, `has over ${MAX_SUBSCHEMAS} sub-schemas`);
        return false;
      }
      const indexed = this.references.indexNext();
      if (indexed !== null) {
        left -= 0.5 + uriCost(indexed.$id ?? indexed.id);
        continue;
      }
      const next = this.#queue.next();
      if (next.done) return false;
      [this.schema, this.node] = next.value;
      this.#compileNode();
      for (const name of this.node.properties?.keys() ?? []) this.#names.add(name);
      for (const name of this.node.required ?? []) this.#names.add(name);
      left -= 1 + uriCost(this.schema.$ref) + uriCost(this.schema.$dynamicRef ?? this.schema.$recursiveRef);
    }
    return true;
  }

  /** The distinct patterns of the schema, or none if they are refused for their total length. */
  patterns(): Iterable<string> {
    if (this.#patternChars <= MAX_TOTAL_PATTERN_CHARS) return this.#patterns.keys();
    const message = `has over ${MAX_TOTAL_PATTERN_CHARS} characters of different patterns`;
    this.#findings.refuse({ schema: this.#document, at: "" }, message);
    return [];
  }

  /** @param compiled a text says why the pattern is refused. */
  bind(source: string, compiled: Pattern | string): void {
    const slot = this.#patterns.get(source)!;
    if (isText(compiled)) return this.#findings.refuse(slot, compiled);
    slot.pattern = compiled;
    slot.schema = null;
  }

  finish(): Compilation {
    if (this.#unknownDraft !== null) {
      this.#findings.warn(
        this.#unknownDraft,
        "names an unknown meta-schema, which is never fetched: name draft 4, 6, 7, 2019-09 or 2020-12, or leave it out",
      );
    }
    const found = this.#findings.locateIn(this.#document);
    const bytes = NODE_BYTES * this.#nodes.size + PATTERN_BYTES * this.#patterns.size +
      PATTERN_CHAR_BYTES * this.#patternChars;
    this.#release();
    return { root: this.#root, names: this.#names, ...found, bytes };
  }

  /** Checks are closures, which may keep this compiler alive for as long as the schema is cached. */
  #release(): void {
    this.#nodes.clear();
    this.#dynamicAnchors.clear();
    this.#findings = new Findings();
    this.#document = this.schema = {};
    this.references = new References(this.#document);
  }

  nodeOf(sub: unknown, keyword: string, key?: string | number): Node {
    if (typeof sub === "boolean") return sub ? ANYTHING : NOTHING;
    if (!isObject(sub)) {
      const place = { schema: this.schema, at: key === undefined ? keyword : `${keyword}.${key}` };
      const verb = keyword.startsWith("$") ? "point to" : "be";
      this.#findings.refuse(place, `must ${verb} a schema: an object or a boolean`);
      return NOTHING;
    }
    return this.#nodes.getOrInsertComputed(sub, () => new Node());
  }

  matcherOf(source: string, at: string): Matcher {
    if (!this.#patterns.has(source)) this.#patternChars += source.length;
    const slot = this.#patterns.getOrInsert(source, { schema: this.schema, at, pattern: null });
    return (text, run) => slot.pattern!.test(text, (steps) => spend(run, steps), run.bound);
  }

  warn(keyword: string, message: string): void {
    const place = { schema: this.schema, at: keyword };
    this.#findings.warn(place, message, place);
  }

  needsDynamicScope(): void {
    if (this.#hasDynamicScope) return;
    this.#hasDynamicScope = true;
    for (const [resource, anchors] of this.#dynamicAnchors) this.#fill(anchors, resource);
  }

  #compileNode(): void {
    const { schema, node } = this, onlyRef = this.references.ignoresSiblings(schema);
    node.dynamicAnchors = this.#dynamicAnchorsOf(this.references.scopeOf(schema).resource);
    node.hasFormat = isText(schema.format);
    if (schema.$schema !== undefined && draftNamed(schema.$schema) === undefined) {
      this.#unknownDraft ??= { schema, at: "$schema" };
    }
    for (const name of Object.keys(schema)) {
      // An application's own object may have such a key. Its JSON does not.
      if (schema[name] === undefined) continue;
      const keyword = KEYWORDS.get(name);
      if (keyword === undefined) {
        if (!isAnnotation(name)) this.#findings.addUnknown(schema, name);
      } else if (onlyRef && name !== "$ref" && name !== "nullable") {
        this.#ignoreBesideRef(name);
      } else {
        const check = keyword(schema[name], this);
        if (isText(check)) this.#findings.refuse({ schema, at: name }, check);
        else if (check !== null) node.checks.push(check);
      }
    }
    if (onlyRef) return;
    const ofObjects = members(this), ofArrays = elements(this);
    if (ofObjects !== null) node.checks.push(ofObjects);
    if (ofArrays !== null) node.checks.push(ofArrays);
  }

  #ignoreBesideRef(name: string): void {
    // Generators repeat the target's `type` and their own `$id` there, and expect nothing of it.
    if (name === "$id" || name === "type") return;
    this.#findings.warn({ schema: this.schema, at: name }, IGNORED_BESIDE_REF);
  }

  #dynamicAnchorsOf(resource: Resource): Map<string, Node> | null {
    if (resource.dynamicAnchors.size === 0) return null;
    let anchors = this.#dynamicAnchors.get(resource);
    if (anchors === undefined) {
      this.#dynamicAnchors.set(resource, anchors = new Map());
      if (this.#hasDynamicScope) this.#fill(anchors, resource);
    }
    return anchors;
  }

  #fill(anchors: Map<string, Node>, resource: Resource): void {
    for (const [name, target] of resource.dynamicAnchors) {
      anchors.set(name, this.nodeOf(target, "$dynamicAnchor"));
    }
  }
}

/** What parsing a URI costs, in sub-schemas. */
const uriCost = (uri: unknown): number => isText(uri) && !uri.startsWith("#") ? 2 + uri.length / 16 : 0;
