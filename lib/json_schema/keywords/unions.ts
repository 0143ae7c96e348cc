/** `anyOf` and `oneOf`. When no branch holds, the errors are those of the branch that the data was meant for. */
import {
  type Check,
  evaluate,
  fail,
  isObject,
  isText,
  type Node,
  type Run,
  silently,
  spend,
} from "../run.ts";
import { type Discriminator, discriminatorOf, namedIndex, referenceOf } from "./discriminator.ts";
import { listed } from "./hints.ts";
import type { Site } from "./keyword.ts";
import { type Constants, either, fits, hasFormat, type Outline, outlineOf, requires } from "./outline.ts";
import { KIND_BITS, kindOf, namesOfKinds, OBJECT } from "./values.ts";

interface Branch {
  node: Node;
  outline: Outline;
}

interface Index {
  branches: readonly Branch[];
  /** The branches that take a kind of value, by the number of its bit. */
  byKind: readonly Branch[][];
  /** The property whose constants tell the branches for objects apart, and the branches by its value. */
  tag: string | null;
  byTag: ReadonlyMap<unknown, Branch[]>;
}

interface Union extends Index {
  discriminator: Discriminator | null;
  message: string;
}

export function union(keyword: "anyOf" | "oneOf", nodes: Node[], site: Site): Check {
  const { schema, node } = site;
  node.branches = nodes;
  const exactlyOne = keyword === "oneOf";
  if (exactlyOne && hasDeadBranch(schema.oneOf as unknown[])) {
    site.warn(
      "oneOf",
      "has a branch that takes every value, so it refuses those of its other branches: use anyOf",
    );
  }
  const message = `must satisfy ${exactlyOne ? "exactly " : ""}one of the schemas`;
  // Only the references are kept, not the branches' documents.
  const { discriminator } = schema;
  const references = discriminator === undefined ? [] : (schema[keyword] as unknown[]).map(referenceOf);
  let made: Union | undefined;
  return (value, run, evaluated) => {
    made ??= {
      ...indexed(
        nodes.map((node) => ({ node, outline: outlineOf(node, run) })),
        run,
      ),
      discriminator: discriminatorOf(discriminator, references, run),
      message,
    };
    const candidates = candidatesFor(made, value);
    if (candidates.length === 1 && run.errors === null) {
      return evaluate(candidates[0]!.node, value, run, evaluated);
    }
    const named = made.discriminator === null
      ? undefined
      : made.branches[namedIndex(made.discriminator, value, run)];
    const decides = exactlyOne && named !== undefined && candidates.length > 1 && run.overlap !== "refused";
    if (decides && silently(named.node, value, run, evaluated)) {
      run.overlap = "used";
      return true;
    }
    let held = 0, certain = 0;
    for (let i = 0; i < candidates.length; i++) {
      const { node, outline } = candidates[i]!;
      if (decides && node === named.node) continue;
      if (candidates.length > 1 && !fits(outline, value, run)) continue;
      if (!silently(node, value, run, evaluated)) continue;
      // `unevaluated*` needs what every matching branch has checked.
      if (!exactlyOne && evaluated === null) return true;
      held++;
      if (!exactlyOne) continue;
      // Branches that differ by `format` alone, such as IPv4 and IPv6, would otherwise refuse every string.
      // A branch that names null is there to allow it, also beside `{}` or another nullable branch.
      const isExcused = run.overlap !== "refused" &&
        (value === null
          ? node.nullable || outline.kinds !== ~0 || outline.constants !== null
          : isText(value) && hasFormat(node, run));
      if (!isExcused && ++certain > 1) {
        return decides ? failAs(named, value, run) : fail(run, `${message}, but satisfies several`);
      }
      if (held > 1) run.overlap = "used";
    }
    return held > 0 || (run.errors !== null && explain(made, named, value, run));
  };
}

/** Whether `{}` stands beside a branch for a type other than null. */
const hasDeadBranch = (branches: readonly unknown[]): boolean =>
  branches.some((branch) => isObject(branch) && isText(branch.type) && branch.type !== "null") &&
  branches.some((branch) => branch === true || isObject(branch) && Object.keys(branch).length === 0);

function indexed(branches: Branch[], run: Run): Index {
  spend(run, 16 + 2 * branches.length);
  const byKind = Array.from({ length: KIND_BITS }, (_, bit) => ofKind(branches, 1 << bit));
  const objects = ofKind(branches, OBJECT), byTag = new Map<unknown, Branch[]>();
  const tag = objects.length > 1 ? bestTag(objects, run) : null;
  for (const branch of tag === null ? [] : objects) {
    for (const constant of branch.outline.tags.get(tag!)!) {
      spend(run, 2);
      if (!byTag.has(constant)) byTag.set(constant, []);
      byTag.get(constant)!.push(branch);
    }
  }
  return { branches, byKind, tag, byTag };
}

const ofKind = (branches: readonly Branch[], kind: number): Branch[] =>
  branches.filter(({ outline }) => (outline.kinds & kind) !== 0);

function candidatesFor({ byKind, tag, byTag }: Index, value: unknown): readonly Branch[] {
  if (tag !== null && isObject(value) && Object.hasOwn(value, tag)) return byTag.get(value[tag]) ?? [];
  return byKind[31 - Math.clz32(kindOf(value))]!;
}

/** Narrows the branches by the value's kind, then by its tag. Records at least one error. */
function explain(union: Union, named: Branch | undefined, value: unknown, run: Run): false {
  const { branches, message } = union;
  spend(run, branches.length);
  let meant = ofKind(branches, kindOf(value));
  if (meant.length === 0) {
    const kinds = namesOfKinds(either(outlinesOf(branches), run).kinds);
    return fail(run, kinds === "" ? message : `must be of type ${kinds}`);
  }
  if (meant.length > 1) {
    const { constants, tags } = either(outlinesOf(meant), run);
    if (constants !== null && !constants.has(value)) return fail(run, mustBeOneOf(constants, run));
    const tag = union.discriminator?.property ?? union.tag;
    if (tag !== null && isObject(value) && !Object.hasOwn(value, tag)) {
      meant = meant.filter(({ node }) => !requires(node, tag, run));
      if (meant.length === 0) return fail(run, "is required", tag);
    } else if (tag !== null && isObject(value)) {
      const allowed = tags.get(tag), given = value[tag];
      if (allowed !== undefined && !allowed.has(given)) return fail(run, mustBeOneOf(allowed, run), tag);
      meant = narrowed(meant, (branch) => branch === named);
      meant = narrowed(meant, ({ outline }) => outline.tags.get(tag)?.has(given) ?? false);
    }
    meant = narrowed(meant, ({ outline }) => fits(outline, value, run));
  }
  return meant.length > 1 ? fail(run, message) : failAs(meant[0]!, value, run);
}

/** Records the errors of a branch that does not hold. */
function failAs({ node }: Branch, value: unknown, run: Run): false {
  if (run.errors !== null) evaluate(node, value, run, null);
  return false;
}

const outlinesOf = (branches: readonly Branch[]): Outline[] => branches.map(({ outline }) => outline);

function narrowed(branches: Branch[], keep: (branch: Branch) => boolean): Branch[] {
  const kept = branches.filter(keep);
  return kept.length > 0 ? kept : branches;
}

/** Of the tags that all branches have, the one whose constants they share least. Null: none tells them apart. */
function bestTag(branches: Branch[], run: Run): string | null {
  let best: string | null = null, lowest = branches.length;
  for (const [name, all] of either(outlinesOf(branches), run).tags) {
    spend(run, branches.length);
    const shared = branches.reduce((sum, { outline }) => sum + outline.tags.get(name)!.size, 0) / all.size;
    if (shared < lowest) [best, lowest] = [name, shared];
  }
  return best;
}

const mustBeOneOf = (constants: Constants, run: Run): string =>
  `must be one of ${listed(constants, constants.size, run)}`;
