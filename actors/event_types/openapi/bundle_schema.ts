/** Makes a schema of an OpenAPI document self-contained: what it references is copied into its own `$defs`. */
import { referenceOf } from "../../../lib/json_schema/keywords/discriminator.ts";
import { HOLD_NAMED_SCHEMAS, HOLD_SCHEMAS } from "../../../lib/json_schema/references.ts";
import { isMapping } from "../../../lib/json/exact_numbers.ts";
import { namer } from "../../../lib/text/namer.ts";
import type { Place } from "./place.ts";
import { type Resolver, WebhookFault } from "./resolver.ts";

/** Every reference is rewritten, so nothing points to these any more. An `$id` would even redirect the new ones. */
const REPLACED = new Set(["$defs", "definitions", "$id", "$anchor"]);
/** What counts beside a `$ref` before OpenAPI 3.1. By the letter nothing does, but authors mean these. */
const KEPT_BESIDE_REF = new Set(["$ref", "nullable", "description", "title", "deprecated"]);

/**
 * @param parts schemas that all apply. One is the rule.
 * @param refHidesSiblings the document is older than OpenAPI 3.1
 * @throws WebhookFault
 */
export async function bundleSchema(
  parts: readonly Place[],
  resolver: Resolver,
  refHidesSiblings: boolean,
): Promise<unknown> {
  const bundler = new Bundler(resolver, refHidesSiblings);
  const root = parts.length === 1
    ? await bundler.copyRoot(parts[0]!)
    : { allOf: await bundler.copyEach(parts) };
  const definitions = await bundler.copyReferenced();
  return definitions.length === 0 ? root : { ...root as object, $defs: Object.fromEntries(definitions) };
}

const nameOf = ({ key, file }: Place): string =>
  key || file.split(/[\\/]/).at(-1)!.replace(/(?<=.)\.[^.]*$/, "");

class Bundler {
  readonly #nameFor = namer([]);
  /** The new reference to each schema that has one. */
  readonly #refs = new Map<unknown, string>();
  readonly #referenced: [name: string, schema: Place][] = [];

  constructor(readonly resolver: Resolver, readonly refHidesSiblings: boolean) {}

  /** A root that is only a reference is replaced by its target, so that readers see its fields first. */
  async copyRoot(place: Place): Promise<unknown> {
    const chain = await this.resolver.chain(place);
    const isAlias = ({ children }: Place) =>
      children.every(({ key }) => /^(\$ref|description|title)$/.test(key));
    const root = chain.find((link) => !isAlias(link)) ?? chain.at(-1)!;
    this.#refs.set(root.value, "#");
    return await this.#copy(root);
  }

  async copyEach(places: readonly Place[]): Promise<unknown[]> {
    const copies: unknown[] = [];
    for (const place of places) copies.push(await this.#copy(place));
    return copies;
  }

  async copyReferenced(): Promise<[string, unknown][]> {
    const definitions: [string, unknown][] = [];
    // The list grows by what each copy references.
    for (const [name, schema] of this.#referenced) definitions.push([name, await this.#copy(schema)]);
    return definitions;
  }

  async #copy(schema: Place): Promise<unknown> {
    if (Array.isArray(schema.value)) return await this.copyEach(schema.children);
    if (!isMapping(schema.value)) return schema.value;
    const isReplaced = this.refHidesSiblings && schema.text("$ref") !== undefined;
    const members: [string, unknown][] = [];
    for (const member of schema.children) {
      if (REPLACED.has(member.key) || (isReplaced && !KEPT_BESIDE_REF.has(member.key))) continue;
      members.push([member.key, await this.#copyKeyword(member)]);
    }
    return Object.fromEntries(members);
  }

  /** Only keywords that hold schemas are entered: a `$ref` in an example or a `const` is data. */
  async #copyKeyword(keyword: Place): Promise<unknown> {
    const { key, value, children } = keyword;
    if (key === "$ref" && typeof value === "string") return await this.#rewrite(keyword.parent!, value);
    if (HOLD_SCHEMAS.has(key)) return await this.#copy(keyword);
    if (!isMapping(value)) return value;
    if (key === "discriminator") {
      const mapping = {
        ...await this.#renamedBranches(keyword.parent!),
        ...await this.#copyMapping(keyword.at("mapping")),
      };
      return Object.keys(mapping).length === 0 ? value : { ...value, mapping };
    }
    if (!HOLD_NAMED_SCHEMAS.has(key)) return value;
    const copies = await this.copyEach(children);
    return Object.fromEntries(children.map((child, i) => [child.key, copies[i]]));
  }

  /** A branch's own name is a tag too. Where its copy has another name, the mapping must say so. */
  async #renamedBranches(union: Place): Promise<object> {
    const entries: [string, string][] = [];
    for (const branch of [...union.at("oneOf").children, ...union.at("anyOf").children]) {
      const ref = referenceOf(branch.value);
      if (ref === null) continue;
      const name = nameOf(await this.resolver.resolve(branch, ref)), copy = await this.#rewrite(branch, ref);
      if (copy !== `#/$defs/${name}`) entries.push([name, copy]);
    }
    return Object.fromEntries(entries);
  }

  /** A discriminator maps each tag to a reference, or to the name of a component. */
  async #copyMapping(mapping: Place): Promise<object> {
    const entries: [string, unknown][] = [];
    for (const { key, value } of mapping.children) {
      const target = String(value), component = `/components/schemas/${target}`;
      const ref = mapping.document.pointedTo(component).exists ? `#${component}` : target;
      try {
        entries.push([key, await this.#rewrite(mapping, ref)]);
      } catch (error) {
        // It is an annotation, so a stale entry does not make the schema wrong.
        if (!(error instanceof WebhookFault)) throw error;
      }
    }
    return Object.fromEntries(entries);
  }

  async #rewrite(from: Place, ref: string): Promise<string> {
    const target = await this.resolver.resolve(from, ref);
    if (!this.#refs.has(target.value)) {
      const wish = nameOf(target).replace(/[^\w.-]+/g, "_"), name = this.#nameFor(wish);
      // It may have tried every name that is taken.
      if (name !== wish) from.limit?.spend(this.#referenced.length / 4);
      this.#refs.set(target.value, `#/$defs/${name}`);
      this.#referenced.push([name, target]);
    }
    return this.#refs.get(target.value)!;
  }
}
