/** The part of a compiled sub-schema that can be checked on JSON text: kinds, properties and items. */
import { Buffer } from "node:buffer";
import { type Node, type Property, type Run, spend, type Structure } from "../run.ts";

const STEPS_PER_PROPERTY = 4;
/** Most sub-schemas share one of these. */
const NO_PROPERTIES: Structure = {
  needsValue: false,
  target: null,
  names: new Uint8Array(),
  buckets: [null],
  requiredCount: 0,
};
const NEEDS_VALUE: Structure = { ...NO_PROPERTIES, needsValue: true };

/** Adds a byte to the hash of a name, which begins as 0. */
export const hashed = (hash: number, byte: number): number => (hash << 5) - hash + byte | 0;

/** Building it spends steps, so it is built when a value first meets the node. */
export function structureOf(node: Node, run: Run): Structure {
  const { checks, parts, properties, required } = node;
  if (node.leftovers !== null || node.dynamicAnchors !== null) return NEEDS_VALUE;
  if (checks.length === 1 && parts?.length === 1) return { ...NO_PROPERTIES, target: parts[0]! };
  if (checks.length > node.structuralChecks) return NEEDS_VALUE;
  if (properties === null && required === null) return NO_PROPERTIES;
  spend(run, STEPS_PER_PROPERTY * ((properties?.size ?? 0) + (required?.length ?? 0)));
  const needed = new Set(required), names = new Set([...properties?.keys() ?? [], ...needed]);
  const buckets: (Property | null)[] = Array(2 ** Math.ceil(Math.log2(2 * names.size + 1))).fill(null);
  const encoded: Uint8Array[] = [];
  let from = 0;
  for (const name of names) {
    spend(run, name.length / 8);
    if (!name.isWellFormed()) return NEEDS_VALUE;
    const bytes = Buffer.from(name), at = bytes.reduce(hashed, 0) & buckets.length - 1;
    const inner = properties?.get(name) ?? node.otherProperties;
    buckets[at] = {
      from,
      length: bytes.length,
      node: inner,
      isRequired: needed.has(name),
      next: buckets[at]!,
    };
    encoded.push(bytes);
    from += bytes.length;
  }
  return {
    ...NO_PROPERTIES,
    names: new Uint8Array(Buffer.concat(encoded)),
    buckets,
    requiredCount: needed.size,
  };
}
