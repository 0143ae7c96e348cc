/** What a keyword gets from the compiler, and what it returns. */
import type { References } from "../references.ts";
import type { Check, Node, Run, Schema } from "../run.ts";

/** Whether a pattern occurs in a text. Spends the run's steps. */
export type Matcher = (text: string, run: Run) => boolean;

/** The sub-schema that is being compiled. Valid only during the keyword's call: a check must not keep it. */
export interface Site {
  readonly schema: Schema;
  readonly node: Node;
  readonly references: References;
  /** The node of a sub-schema, which stands under `keyword` and, in an array or a map, under `key`. */
  nodeOf(sub: unknown, keyword: string, key?: string | number): Node;
  /** @param at where the pattern stands, for the error if it is refused. */
  matcherOf(source: string, at: string): Matcher;
  /** Reports a keyword of this sub-schema that is accepted, but cannot be what its author meant. */
  warn(keyword: string, message: string): void;
  /** Has the targets of all `$dynamicAnchor`s compiled. */
  needsDynamicScope(): void;
}

/** A text is a refusal. Null: there is nothing to check. */
export type Keyword = (argument: unknown, site: Site) => Check | string | null;

export const NOT_A_COUNT = "must be a whole number from 0";
export const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0;
