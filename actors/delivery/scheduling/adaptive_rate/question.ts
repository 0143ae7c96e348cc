/**
 * Chooses the event with which a lane asks a receiver that has refused several requests in a row. Bad events come in runs, so
 * the next one in line would say little (F4). Pure.
 */

/**
 * - `retry`: an event that was refused before, but seldom. Its success proves a limit.
 * - `repeat`: the event that was refused most often. Some receivers accept every event only at its third or fourth try.
 * - A number: the untried event at this position of the backlog, from 0 for the oldest to `NEWEST`.
 */
export type Question = "retry" | "repeat" | number;

export const NEWEST = 1;
/** Its multiples spread evenly between 0 and 1, however many there are. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

/** @param asked how many questions this pause has had */
export function questionOf(asked: number): Question {
  const turns: Question[] = [NEWEST, "repeat", Math.floor(asked / 4 + 1) * GOLDEN_RATIO % 1, "retry"];
  return turns[asked % turns.length]!;
}

/** The element at a position from 0 to 1. */
export const atPosition = <T>(sorted: readonly T[], position: number): T | undefined =>
  sorted[Math.round(position * (sorted.length - 1))];
