/** What `--against` calls worse, and its table. */
import { type Verdict, verdictOf } from "../limits.ts";
import { type Line, type Measure, of, rangeOver, type Round, slot } from "../measures.ts";
import { figure, table, UNSURE } from "../report.ts";
import { baselineName, COLUMNS, FIGURES } from "./targets.ts";

/** What costs more than this much of what it did is too much: 5 %. */
const BOUND = 1.05;
/** A latency that grew by less is no worse, whatever share of it that is. */
const SLACK_MS = 0.25;

export interface Change {
  name: string;
  phase: string;
  unit: string;
  now: Line["value"];
  before: Line["value"];
  /** Now / before, round by round, as time taken: above 1 is worse, for a rate too. */
  cost: Line["value"];
  held: Verdict;
}

/** Every figure that the rounds have of both a side, such as `node/file`, and its baseline. */
export function compare(side: string, rounds: readonly Round[]): Change[] {
  return FIGURES.flatMap(({ name, phase, field, unit }): Change[] => {
    const now = of(slot(phase, side), field), before = of(slot(phase, baselineName(side)), field);
    const both = rounds.filter((round) => now(round) !== undefined && before(round) !== undefined);
    if (both.length === 0) return [];
    const cost = (round: Round): number =>
      unit === "/s" ? before(round)! / now(round)! : now(round)! / before(round)!;
    const tooMuch = (round: Round): boolean =>
      cost(round) > BOUND && (unit !== "ms" || now(round)! - before(round)! > SLACK_MS);
    const held = verdictOf(both.map(tooMuch), both.map((round) => cost(round) > 1));
    const range = (value: Measure["value"]): Line["value"] => rangeOver(both, value)!;
    return [{ name, phase, unit, now: range(now), before: range(before), cost: range(cost), held }];
  });
}

/** These phases are measured again, because among so many figures chance alone makes some look worse. */
export function worsePhases(rounds: readonly Round[]): string[] {
  const worse = COLUMNS.flatMap(({ side }) => compare(side, rounds)).filter(({ held }) => held === "NO");
  return [...new Set(worse.map(({ phase }) => phase))];
}

/** Prints the table of one side, if it was measured. @returns the names of the figures that are worse */
export function reportChanges(changes: readonly Change[], baseline: string, title: string): string[] {
  if (changes.length === 0) return [];
  const rows = changes.map(({ name, unit, now, before, cost, held }) => [
    name,
    `${figure(now.median)} ${unit}`,
    `${figure(before.median)} ${unit}`,
    `${change(cost.median)} [${change(cost.min)} to ${change(cost.max)}]`,
    held,
  ]);
  console.log(
    "\n" + table([[title, "this tree", baseline, "median change [over the rounds]", "held"], ...rows]),
  );
  if (changes.some(({ held }) => held === "unsure")) console.log(UNSURE);
  const worse = changes.filter(({ held }) => held === "NO").map(({ name }) => name);
  for (const name of worse) console.log(`worse: ${name}`);
  return worse;
}

/** A cost against another, in words. */
export function change(cost: number): string {
  const percent = Math.round((cost - 1) * 100);
  return percent === 0 ? "same" : percent > 0 ? `worse by ${percent} %` : `better by ${-percent} %`;
}
