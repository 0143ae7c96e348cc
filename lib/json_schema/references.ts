/**
 * Resolves `$ref` within one schema document: JSON pointers, `$id` (also as a bare name) and anchors. Nothing is
 * fetched. A malformed schema never throws here: what cannot be resolved is undefined.
 */
import { percentDecoded } from "../text/text.ts";
import { type Draft, draftNamed, refHidesSiblings } from "./drafts.ts";
import { isObject, isText, type Schema } from "./run.ts";

/** A schema with a URI of its own: the document, or a sub-schema with `$id`. */
export interface Resource {
  uri: string;
  root: unknown;
  anchors: Map<string, Schema>;
  /** `$dynamicAnchor`s by name. The `$recursiveAnchor` of 2019-09 has the empty name. */
  dynamicAnchors: Map<string, Schema>;
}

/** What a sub-schema inherits from those around it. */
export interface Scope {
  resource: Resource;
  draft: Draft;
}

/** The base of a document without `$id`. */
const DEFAULT_URI = "https://schema.invalid/document/";
/** Each relative reference copies its base URI, so a long one would multiply the cost. */
export const MAX_URI_CHARS = 2_048;

/** Keywords that hold one sub-schema or an array of them. */
export const HOLD_SCHEMAS: ReadonlySet<string> = new Set(
  ("allOf anyOf oneOf not if then else items prefixItems additionalItems contains unevaluatedItems " +
    "additionalProperties propertyNames unevaluatedProperties contentSchema").split(" "),
);
/** Keywords that hold sub-schemas by name. */
export const HOLD_NAMED_SCHEMAS: ReadonlySet<string> = new Set(
  "$defs definitions properties patternProperties dependentSchemas dependencies".split(" "),
);

export class References {
  #document: Scope;
  #scopes = new Map<unknown, Scope>();
  /** By absolute URI, and by `$id` as written. Of two with one id the first counts: generators repeat a schema. */
  #byId = new Map<string, Resource>();

  /** Sub-schemas whose ids are not read yet, from `#next` on. A queue, so that no depth overflows the stack. */
  #queue: { schema: Schema; outer: Scope }[] = [];
  #next = 0;

  constructor(document: unknown) {
    this.#document = { resource: this.#addResource(DEFAULT_URI, document), draft: "2020-12" };
    this.#enqueue(document, this.#document);
  }

  /** Sub-schemas found so far, whether or not anything refers to them. */
  get size(): number {
    return this.#scopes.size;
  }

  /**
   * Reads the ids of one more sub-schema, for a caller that works in pieces. The other methods read what is left.
   * @returns the sub-schema, or null when all are read.
   */
  indexNext(): Schema | null {
    if (this.#next === this.#queue.length) return null;
    const { schema, outer } = this.#queue[this.#next++]!;
    if (this.#scopes.has(schema)) return schema;
    const scope = this.#enter(schema, outer);
    this.#scopes.set(schema, scope);
    for (const keyword in schema) {
      const argument = schema[keyword];
      if (typeof argument !== "object" || argument === null) continue;
      if (HOLD_NAMED_SCHEMAS.has(keyword)) {
        for (const sub of Object.values(argument)) this.#enqueue(sub, scope);
      } else if (HOLD_SCHEMAS.has(keyword)) {
        for (const sub of Array.isArray(argument) ? argument : [argument]) this.#enqueue(sub, scope);
      }
    }
    return schema;
  }

  /** @param schema the document, one of its sub-schemas, or what `resolve` returned. */
  scopeOf(schema: unknown): Scope {
    while (!this.#scopes.has(schema) && this.indexNext() !== null);
    return this.#scopes.get(schema) ?? this.#document;
  }

  /** Whether `schema` has a `$ref` and its draft ignores the keywords beside it. */
  ignoresSiblings(schema: Schema): boolean {
    return isText(schema.$ref) && refHidesSiblings(this.scopeOf(schema).draft);
  }

  /** What `reference`, written in the sub-schema `from`, points to. Undefined: nothing in this document. */
  resolve(from: Schema, reference: string): unknown {
    while (this.indexNext() !== null);
    const [address, fragment] = splitFragment(reference);
    const resource = this.#resourceAt(from, address);
    if (resource === undefined) return undefined;
    const found = this.#find(resource, fragment);
    // A bundler may leave a part's `$id` in place and still write its pointers from the top of the document.
    if (found !== undefined || address !== "") return found;
    return this.#find(this.scopeOf(this.#document.resource.root).resource, fragment);
  }

  /** Whether `reference` names another document, rather than a place that this one lacks. */
  isRemote(from: Schema, reference: string): boolean {
    return this.#resourceAt(from, splitFragment(reference)[0]) === undefined;
  }

  #resourceAt(from: Schema, address: string): Resource | undefined {
    const { resource } = this.scopeOf(from);
    if (address === "") return resource;
    const uri = absolute(address, resource.uri);
    return uri === resource.uri ? resource : this.#byId.get(uri) ?? this.#byId.get(address);
  }

  #find(resource: Resource, fragment: string): unknown {
    const decoded = percentDecoded(fragment);
    if (decoded !== "" && !decoded.startsWith("/")) return resource.anchors.get(decoded);
    // Some generators do not encode, so a `%` may stand for itself.
    return this.#follow(resource, decoded) ?? this.#follow(resource, fragment);
  }

  #follow(resource: Resource, pointer: string): unknown {
    let here = resource.root, scope = this.scopeOf(here);
    for (const part of pointer.split("/").slice(1)) {
      const name = part.includes("~") ? part.replaceAll("~1", "/").replaceAll("~0", "~") : part;
      if (typeof here !== "object" || here === null || !Object.hasOwn(here, name)) return undefined;
      here = (here as Schema)[name];
      scope = this.#scopes.get(here) ?? scope;
    }
    // A pointer may lead where no keyword does, as into OpenAPI's `components`.
    if (!this.#scopes.has(here)) this.#enqueue(here, scope);
    return here;
  }

  #enqueue(schema: unknown, outer: Scope): void {
    if (isObject(schema)) this.#queue.push({ schema, outer });
  }

  /** Registers the id and the anchors of `schema`, and returns the scope inside it. */
  #enter(schema: Schema, outer: Scope): Scope {
    const draft = draftNamed(schema.$schema) ?? outer.draft;
    let { resource } = outer;
    const id = schema.$id ?? (draft === "4" ? schema.id : undefined);
    const isDocument = schema === resource.root || schema.$schema !== undefined;
    const hidden = refHidesSiblings(draft) && isText(schema.$ref) && !isDocument;
    if (isText(id) && !hidden) {
      const [address, anchor] = splitFragment(id);
      const uri = address === "" ? resource.uri : absolute(address, resource.uri);
      if (uri !== resource.uri) resource = this.#addResource(uri, schema);
      if (address !== "" && !this.#byId.has(address)) this.#byId.set(address, resource);
      if (anchor !== "") resource.anchors.set(anchor, schema);
    }
    if (isText(schema.$anchor)) resource.anchors.set(schema.$anchor, schema);
    if (isText(schema.$dynamicAnchor)) {
      if (!resource.anchors.has(schema.$dynamicAnchor)) resource.anchors.set(schema.$dynamicAnchor, schema);
      resource.dynamicAnchors.set(schema.$dynamicAnchor, schema);
    }
    if (schema.$recursiveAnchor === true && schema === resource.root) resource.dynamicAnchors.set("", schema);
    return resource === outer.resource && draft === outer.draft ? outer : { resource, draft };
  }

  #addResource(uri: string, root: unknown): Resource {
    const resource: Resource = { uri, root, anchors: new Map(), dynamicAnchors: new Map() };
    if (!this.#byId.has(uri)) this.#byId.set(uri, resource);
    return resource;
  }
}

/** `a.json#/b` is `["a.json", "/b"]`. */
export function splitFragment(reference: string): [address: string, fragment: string] {
  const hash = reference.indexOf("#");
  return hash < 0 ? [reference, ""] : [reference.slice(0, hash), reference.slice(hash + 1)];
}

/** Against a base that takes no relative address, such as a URN, the address stays as it is. */
function absolute(address: string, base: string): string {
  if (base.length > MAX_URI_CHARS || address.length > MAX_URI_CHARS) return address;
  return URL.parse(address, base)?.href ?? address;
}
