/** Turns what the phases of the rounds found into figures, and holds those to their limits. */
import { isWithin, type Limit, type Verdict, verdictOnRatios } from "./limits.ts";
import { median } from "./payload.ts";

/** What a phase found, by name; numbers in the unit the name says. */
export type Found = Record<string, number>;

/** What each phase found in one round, by its `slot`. */
export type Round = Record<string, Found>;

/** Where a round keeps what a side found in a phase. */
export const slot = (phase: string, side: string): string => `${phase} ${side}`;

export interface Measure {
  name: string;
  unit: string;
  value(round: Round): number | undefined;
  /** To the baseline's figure, or to a yardstick of the same round. Absent: the limit is on the value itself. */
  ratio?(round: Round): number | undefined;
  limit?: Limit | undefined;
}

export interface Line {
  name: string;
  unit: string;
  value: { median: number; min: number; max: number };
  ratio: { median: number; min: number; max: number } | null;
  limit: string;
  /** Null: there is no limit, or the other side of the ratio was not measured. */
  met: Verdict | null;
}

export const of = (phase: string, name: string) => (round: Round): number | undefined => round[phase]?.[name];

export function quotient(over: Measure["value"], under: Measure["value"]): Measure["value"] {
  return (round) => {
    const above = over(round), below = under(round);
    return above === undefined || below === undefined ? undefined : above / below;
  };
}

/** `value`, with a limit on its ratio to `base` in the same round. */
export const relative = (
  name: string,
  unit: string,
  value: Measure["value"],
  base: Measure["value"],
  limit?: Limit,
): Measure => ({ name, unit, value, ratio: quotient(value, base), limit });

/** Medians with the least and the most over the rounds; a measure no round has is left out. */
export function judge(measures: readonly Measure[], rounds: readonly Round[]): Line[] {
  return measures.flatMap((measure): Line[] => {
    const value = rangeOver(rounds, measure.value);
    if (value === null) return [];
    const ratio = measure.ratio === undefined ? null : rangeOver(rounds, measure.ratio);
    const { name, unit, limit } = measure, said = limit === undefined ? "" : `${limit.kind} ${limit.bound}`;
    return [{ name, unit, value, ratio, limit: said, met: verdictOn(measure, rounds) }];
  });
}

/** An absolute limit is a guarantee, and holds for the median. A ratio is noisy, so its rounds must agree. */
function verdictOn({ value, ratio, limit }: Measure, rounds: readonly Round[]): Verdict | null {
  const figures = rounds.map(ratio ?? value).filter((figure) => figure !== undefined);
  if (limit === undefined || figures.length === 0) return null;
  if (ratio !== undefined) return verdictOnRatios(limit, figures);
  return isWithin(limit, median(figures)) ? "yes" : "NO";
}

export function rangeOver(rounds: readonly Round[], of: Measure["value"]): Line["value"] | null {
  const values = rounds.map(of).filter((value) => value !== undefined);
  if (values.length === 0) return null;
  return { median: median(values), min: Math.min(...values), max: Math.max(...values) };
}
