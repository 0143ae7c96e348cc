/**
 * Untrusted regular expressions, matched within a count of steps (L1). The platform's engine cannot be bounded so:
 * `^(a+)+$` against forty letters would stop the process for everybody.
 *
 * A search starts by backtracking, which settles ordinary texts in a few steps and knows all of ECMAScript's syntax.
 * If it takes more, and RE2 can take the pattern, RE2 does it again in linear time.
 */
import { backtrack } from "./backtrack.ts";
import { compileLinear } from "./linear.ts";
import { parsePattern } from "./parse.ts";
import { buildProgram } from "./program.ts";
import { type Bound, QUICK_STEPS, TooCostly } from "../run.ts";

export interface Pattern {
  /**
   * Whether the pattern occurs anywhere in a well-formed text, like `RegExp.test` with the `u` flag.
   * @param spend gets the steps taken, in the unit of `run.ts`. It throws to end the search.
   * @param bound RE2 reports no steps. Under a deadline a check pays its usual cost, and any other its worst case.
   *   That would refuse ordinary large events, so with `steps` backtracking may first go through the whole text.
   * @throws TooCostly when the search needs too much memory
   */
  test(text: string, spend: (steps: number) => void, bound?: Bound): boolean;
}

/** RE2's worst case is the text's length times the pattern's size, 17 ns each. Usually the length alone counts. */
const LINEAR_COST_PER_STEP = 8;
/** Backtracking may take as many steps as RE2's worst case, up to this. */
const MAX_BACKTRACKING_STEPS = 5_000;
/** Backtracking that goes straight through a text is as fast as RE2. After so many more steps, full checks skip it. */
const STRAIGHT_STEPS_PER_CHAR = 0.75, MAX_EXCESS_STEPS = 20_000;
/** At the worst RE2 builds a state for each character, which costs the first, and the second for each step of its size. */
const STEPS_PER_STATE = 12, STEPS_PER_SIZE = 0.5;
/** Backtracking is much cheaper than that, so it may go through a text a few times before RE2 is paid. */
const METERED_STEPS_PER_CHAR = 3;

/** @throws Error whose message says why the pattern is refused */
export function compilePattern(source: string): Pattern {
  const parsed = parsePattern(source), program = buildProgram(parsed);
  const linear = parsed.unicode && parsed.flags === "" ? compileLinear(parsed.ast.raw) : null;
  let excessSteps = 0;
  return {
    test(text, spend, bound = "quick") {
      if (linear === null) {
        const found = backtrack(program, text, spend, Infinity);
        if (found === null) throw new TooCostly();
        return found;
      }
      if (text.length > linear.longest) return false;
      const usual = text.length / LINEAR_COST_PER_STEP, worst = usual * linear.size;
      if (bound === "steps") {
        const price = text.length * (STEPS_PER_STATE + linear.size * STEPS_PER_SIZE);
        const most = Math.min(price, MAX_BACKTRACKING_STEPS + text.length * METERED_STEPS_PER_CHAR);
        const found = backtrack(program, text, spend, most);
        if (found !== null) return found;
        spend(price);
        return linear.testMetered(text, spend);
      }
      const isFullCheck = bound === "deadline";
      if (!isFullCheck || excessSteps < MAX_EXCESS_STEPS) {
        const counted = (steps: number): void => (excessSteps += steps, spend(steps));
        const most = Math.min(worst, MAX_BACKTRACKING_STEPS);
        const found = backtrack(program, text, isFullCheck ? counted : spend, most);
        if (isFullCheck) excessSteps = Math.max(0, excessSteps - (text.length + 4) * STRAIGHT_STEPS_PER_CHAR);
        if (found !== null) return found;
      }
      spend((isFullCheck ? usual : worst) + (linear.ready ? 0 : QUICK_STEPS));
      return linear.test(text);
    },
  };
}
