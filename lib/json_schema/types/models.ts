/** Recognizes the parts of a schema that have a name of their own, so that each becomes one type in a whole module. */
import { createHash } from "node:crypto";
import type { References } from "../references.ts";
import { canonical, isObject, isText, type Schema } from "../run.ts";
import type { Shape } from "./shape.ts";

export interface Model {
  name: string;
  /** Equal for two models with the same name and content, also in different schemas. */
  fingerprint: string;
  /** It is written in place, so if its name is taken, it is named after that place. */
  isInline?: boolean;
}

const DEFINITION = /\/(?:\$defs|definitions|components\/schemas)\/([^/]+)$/;
/** What Zod and Fastify call a definition that has no name, and names that leave no identifier. */
const ANONYMOUS = /^(__schema|def-)\d+$|^[^A-Za-z]*$/;

const digest = (text: string): string => createHash("sha256").update(text).digest("base64");

/** The entries of one schema's `$defs`. */
export class Models {
  readonly #references: References;
  readonly #contents = new Map<unknown, { digest: string; targets: unknown[] }>();
  readonly #fingerprints = new Map<unknown, string>();

  constructor(references: References) {
    this.#references = references;
  }

  /** @param target what `reference` resolves to */
  at(reference: string, target: unknown): Model | undefined {
    const name = DEFINITION.exec(reference)?.[1]?.replace(/%[\dA-F]{2}|~[01]/gi, " ");
    return this.named(name, target);
  }

  named(name: unknown, target: unknown): Model | undefined {
    if (!isText(name) || ANONYMOUS.test(name) || !isObject(target)) return undefined;
    if (!this.#fingerprints.has(target)) {
      const reached = new Set<unknown>([target]);
      // The iterator also visits what is added meanwhile.
      for (const node of reached) for (const next of this.#contentOf(node).targets) reached.add(next);
      this.#fingerprints.set(target, digest([...reached].map((node) => this.#contentOf(node).digest).join()));
    }
    return { name, fingerprint: `${name} ${this.#fingerprints.get(target)}` };
  }

  #contentOf(schema: unknown): { digest: string; targets: unknown[] } {
    return this.#contents.getOrInsertComputed(schema, () => {
      // A model carries `$defs` only where it is the whole schema.
      const own = isObject(schema) ? { ...schema, $defs: null, definitions: null } : schema;
      const targets: unknown[] = [], nodes = [own];
      for (const node of nodes) {
        if (typeof node !== "object" || node === null) continue;
        if (isObject(node) && isText(node.$ref)) {
          targets.push(this.#references.resolve(node === own ? schema as Schema : node, node.$ref) ?? true);
        }
        for (const [, child] of Object.entries(node).sort(([a], [b]) => a < b ? -1 : 1)) nodes.push(child);
      }
      return { digest: digest(canonical(own)), targets };
    });
  }
}

/** A scalar needs no name, and a model that only refers to another one keeps the other's. */
export function asModel(shape: Shape, model: Model | undefined): Shape {
  if (model === undefined || shape.model !== undefined) return shape;
  if (shape.kind === "union" && shape.of.filter(({ kind }) => kind !== "null").length === 1) {
    return { kind: "union", of: shape.of.map((member) => asModel(member, model)) };
  }
  return ["object", "list", "union"].includes(shape.kind) ? { ...shape, model } : shape;
}
