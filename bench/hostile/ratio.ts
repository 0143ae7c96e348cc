/** What the benchmarks of hostile input report. */
export interface Ratio {
  name: string;
  ratio: number;
  /** What it is a multiple of. */
  of: string;
  /** More breaks the limit. */
  most: number;
}

/** Whether the measure of this name was asked for. */
export type Wanted = (name: string) => boolean;

/** The last release has two inputs that hold the event loop slightly too long. */
const KNOWN_EXCESSES = 2, MAX_EXCESS = 1.5;
/** Where the clock stands still, only their size bounds chat templates, a batch's list and the maps of Svix's API. */
const UNTIMED = /^(template: |body: a list of |door: items of )/, MAX_UNTIMED_EXCESS = 5;

/** @returns those that are further over their bounds, or more in number, than in the last release */
export function regressionsAmong(ratios: readonly Ratio[], isClockStill: boolean): Ratio[] {
  const over = ratios.filter(({ name, ratio, most }) =>
    ratio > most * (isClockStill && UNTIMED.test(name) ? MAX_UNTIMED_EXCESS : 1)
  );
  return over.length > KNOWN_EXCESSES ? over : over.filter(({ ratio, most }) => ratio > most * MAX_EXCESS);
}

/**
 * A single measurement can include a pause that its input did not cause, so a regression has to show in each try.
 * @param measure yields the ratios of the chosen measures, whose names begin with the name that was asked about
 */
export async function repeatedRegressions(
  measure: (isChosen: Wanted) => AsyncIterable<Ratio>,
  tries: number,
  isClockStill: boolean,
): Promise<Ratio[]> {
  let regressions = regressionsAmong(await Array.fromAsync(measure(() => true)), isClockStill);
  for (let tried = 1; tried < tries && regressions.length > 0; tried++) {
    const again = await Array.fromAsync(
      measure((asked) => regressions.some(({ name }) => name.startsWith(asked))),
    );
    const latest = regressions.map((before) => again.find(({ name }) => name === before.name) ?? before);
    regressions = regressionsAmong(latest, isClockStill);
  }
  return regressions;
}
