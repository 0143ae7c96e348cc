/**
 * JSON Schema (drafts 4 to 2020-12, and OpenAPI's dialects) for the event types that applications register. In comes
 * a schema, out comes a check for data.
 *
 * Schema and data are untrusted (L1). Nothing is fetched, no code is generated, and every keyword spends steps of a
 * finite budget. `format` and the other annotations assert nothing, as the standard says. Most data is judged by a
 * quick look, which takes 1 ms at most. What takes longer belongs into a request's budget (`lib/runtime/budget.ts`).
 */
import type { FieldError } from "../errors.ts";
import { PIECE_MS, QUICK_MS } from "../limits.ts";
import type { StepMeter } from "../step_meter.ts";
import { type Compilation, Compiler } from "./compiler.ts";
import { compilePattern, type Pattern } from "./pattern/pattern.ts";
import {
  type Bound,
  evaluate,
  MAX_STEPS,
  type Node,
  QUICK_STEPS,
  type Run,
  silently,
  TooCostly,
  TooDeep,
} from "./run.ts";
import { acceptsText } from "./text/check_text.ts";

export interface CompiledSchema {
  /**
   * What is wrong with a value at the dotted `path`: at most ten things. None: it satisfies the schema. A value
   * whose check exceeds the step limit is refused.
   * @param meter no deadline will end the check, so it has fewer steps and pays for the worst case of each
   */
  validate(value: unknown, path: string, meter?: StepMeter): FieldError[];
  /** The same, or null: a quick look does not tell. `value` must not be large. */
  quickly(value: unknown, path: string, meter?: StepMeter): FieldError[] | null;
  /** The same for a value of any size, with so many steps. It pays for the worst case of each, and needs no deadline. */
  within(steps: number, value: unknown, path: string): FieldError[] | null;
  /** Whether so many steps show that a valid JSON text satisfies the schema, without parsing it. False says nothing. */
  acceptsText(steps: number, text: string, meter?: StepMeter): boolean;
  /** It asks at most for a kind of value, as `{"type":"object"}` does, and looks into no object, array or string. */
  isShallow: boolean;
  /** The names in all its `properties` and `required`. */
  names: ReadonlySet<string>;
  /** Keywords that are ignored or can never hold, against what their author may expect, with paths under `schema`. */
  warnings: FieldError[];
  /** What its nodes and patterns take in memory, roughly. */
  bytes: number;
}

/** One check of a value against its schema, where the clock stands still (`STILL_CLOCK`). */
export const MAX_METERED_SCHEMA_STEPS = 800_000;
const PATTERN_CHARS_PER_PIECE = 1_000;

const STEPS: Record<Bound, number> = {
  quick: QUICK_STEPS,
  deadline: MAX_STEPS,
  steps: MAX_METERED_SCHEMA_STEPS,
};

const TOO_DEEP = "leads its schema too deep into itself";
/** The one error of a value whose check exceeds the step limit. */
export const TOO_COSTLY = "takes too long to check with its schema: send less data, or simplify the schema";

/** Compiles a schema. `errors` lists what is refused in it, with paths under `schema`. */
export function compileSchema(schema: unknown): CompiledSchema | { errors: FieldError[] } {
  const compiler = new Compiler(schema);
  while (compiler.advance());
  for (const source of compiler.patterns()) compiler.bind(source, patternOf(source));
  return resultOf(compiler.finish());
}

/**
 * The same in pieces, between which the event loop may run. A large schema needs several.
 * @param run that of an `untimed` budget: the limits of a schema keep each piece short.
 */
export async function compileSchemaInPieces(
  schema: unknown,
  run: <T>(worstMs: number, work: () => T) => Promise<T>,
): Promise<CompiledSchema | { errors: FieldError[] }> {
  const compiler = new Compiler(schema);
  while (await run(QUICK_MS, () => compiler.advance()));
  for (const sources of batchesOf(compiler.patterns())) {
    const patterns = await run(PIECE_MS, () => sources.map(patternOf));
    sources.forEach((source, i) => compiler.bind(source, patterns[i]!));
  }
  return resultOf(await run(QUICK_MS, () => compiler.finish()));
}

/** Several short patterns share a piece. */
function batchesOf(sources: Iterable<string>): string[][] {
  const batches: string[][] = [];
  let chars = Infinity;
  for (const source of sources) {
    chars += source.length;
    if (chars > PATTERN_CHARS_PER_PIECE) {
      batches.push([]);
      chars = source.length;
    }
    batches.at(-1)!.push(source);
  }
  return batches;
}

/** A text says why the pattern is refused. */
function patternOf(source: string): Pattern | string {
  try {
    return compilePattern(source);
  } catch (error) {
    return (error as Error).message;
  }
}

function resultOf(
  { root, names, errors, warnings, bytes }: Compilation,
): CompiledSchema | { errors: FieldError[] } {
  if (errors.length > 0) return { errors };
  return {
    names,
    warnings,
    bytes,
    quickly(value, path, meter) {
      const { errors, stopped } = judge(root, value, path, "quick", meter);
      return stopped === null ? errors : null;
    },
    within(steps, value, path) {
      const { errors, stopped } = judge(root, value, path, "steps", undefined, steps);
      return stopped === null ? errors : null;
    },
    acceptsText(steps, text, meter) {
      const run = newRun(steps, "steps", null, "");
      try {
        return acceptsText(root, text, run);
      } catch (error) {
        if (error instanceof TooCostly) return false;
        throw error;
      } finally {
        meter?.count(steps - Math.max(run.steps, 0));
      }
    },
    isShallow: root.leftovers === null && root.checks.length === (root.kinds === ~0 ? 0 : 1),
    validate(value, path, meter) {
      const { errors, stopped } = judge(root, value, path, meter ? "steps" : "deadline", meter);
      if (stopped === null || errors.length > 0) return errors;
      return [{ path, message: stopped instanceof TooDeep ? TOO_DEEP : TOO_COSTLY }];
    },
  };
}

function newRun(steps: number, bound: Bound, errors: FieldError[] | null, path: string): Run {
  return { steps, bound, overlap: "allowed", depth: 0, errors, path: [path], scope: [] };
}

/**
 * Under `not`, `if` or `oneOf`, a more lenient reading of one keyword makes the whole schema stricter. So a value that
 * fails gets a second chance on the same steps: without the allowances of `oneOf`, as the standard reads it.
 * Errors that were found before a check was stopped are reported.
 */
function judge(
  root: Node,
  value: unknown,
  path: string,
  bound: Bound,
  meter: StepMeter | undefined,
  steps: number = STEPS[bound],
): { errors: FieldError[]; stopped: TooCostly | null } {
  const errors: FieldError[] = [];
  const run = newRun(steps, bound, errors, path);
  const holdsStrictly = (): boolean => {
    run.overlap = "refused";
    return silently(root, value, run, null);
  };
  try {
    const holds = evaluate(root, value, run, null) || run.overlap === "used" && holdsStrictly();
    return { errors: holds ? [] : errors, stopped: null };
  } catch (error) {
    if (error instanceof TooCostly) return { errors, stopped: error };
    throw error;
  } finally {
    meter?.count(steps - Math.max(run.steps, 0));
  }
}
