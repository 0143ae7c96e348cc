/** Brings the ways to write one schema into one form, so that a refactoring is not taken for a change. Pure. */
import { isMapping } from "../../../lib/json/exact_numbers.ts";
import { isAnnotation, KEYWORDS } from "../../../lib/json_schema/keywords/vocabulary.ts";
import { pointed } from "../../../lib/json_schema/pointed.ts";
import { exactCanonical } from "../../files/exact_numbers.ts";

export type Keywords = Record<string, unknown>;

export const listOf = (value: unknown): unknown[] => value === undefined ? [] : [value].flat();
export const propertiesOf = ({ properties }: Keywords): Map<string, unknown> =>
  new Map(Object.entries(properties ?? {}));

const matters = (keyword: string): boolean =>
  keyword === "format" || KEYWORDS.has(keyword) && !isAnnotation(keyword) && !/^\$(id|anchor)$/.test(keyword);

/** One version of a type's schema. */
export class SchemaVersion {
  readonly #targets = new Map<unknown, Keywords>();

  constructor(readonly root: unknown) {}

  /**
   * The keywords of a part, with `$ref` and `allOf` merged in, `const` as `enum`, and a nullable as a `type`. What
   * cannot be merged stays under `$ref` or `allOf`.
   */
  flatten(part: unknown): Keywords {
    if (!isMapping(part)) return part === false ? { type: [] } : {};
    const { $ref, allOf, const: only, nullable, ...rest } = part;
    const own = Object.fromEntries(Object.entries(rest).filter(([keyword]) => matters(keyword)));
    const others = listOf(allOf).map((one) => this.flatten(one));
    if (only !== undefined) others.push({ enum: [only] });
    if ($ref !== undefined) others.push(this.#follow(String($ref)));
    for (const keyword of ["anyOf", "oneOf"]) {
      const variants = listOf(own[keyword]),
        notNull = variants.filter((one) => (one as Keywords)?.type !== "null");
      if (notNull.length !== 1) continue;
      const variant = this.flatten(notNull[0]);
      if (variant.anyOf || variant.oneOf) continue;
      others.push(variants.length === 1 ? variant : orNull(variant));
      delete own[keyword];
    }
    const merged = others.reduce(merge, own);
    return nullable === true ? orNull(merged) : merged;
  }

  #follow($ref: string): Keywords {
    const target = pointed(this.root, $ref);
    if (target === undefined) return { $ref };
    if (!this.#targets.has(target)) {
      this.#targets.set(target, { $ref }); // ends a cycle
      this.#targets.set(target, this.flatten(target));
    }
    return this.#targets.get(target)!;
  }

  /** A text that changes when the value does, or anything that it refers to. */
  fingerprint(value: unknown): string {
    const reached = new Set([value]), texts: string[] = [];
    for (const one of reached) {
      texts.push(exactCanonical(one));
      for (
        const [, reference] of texts.at(-1)!.matchAll(
          /"\$(?:ref|dynamicRef|recursiveRef)":("(?:[^"\\]|\\.)*")/g,
        )
      ) {
        reached.add(pointed(this.root, JSON.parse(reference!)) ?? this.root);
      }
    }
    return texts.join();
  }
}

const orNull = (schema: Keywords): Keywords => ({
  ...schema,
  ...schema.type !== undefined && { type: [...listOf(schema.type), "null"] },
  ...schema.enum !== undefined && { enum: [...listOf(schema.enum), null] },
});

function merge(first: Keywords, second: Keywords): Keywords {
  const merged = { ...first };
  for (const [keyword, value] of Object.entries(second)) {
    if (merged[keyword] === undefined || exactCanonical(merged[keyword]) === exactCanonical(value)) {
      merged[keyword] = value;
    } else if (keyword === "required") {
      merged.required = [...new Set([...listOf(first.required), ...listOf(value)])];
    } else if (keyword === "properties") {
      const fields = propertiesOf(first);
      for (const [name, field] of propertiesOf(second)) {
        fields.set(name, fields.has(name) ? { allOf: [fields.get(name), field] } : field);
      }
      merged.properties = Object.fromEntries(fields);
    } else merged.allOf = [...listOf(merged.allOf), { [keyword]: value }];
  }
  return merged;
}
