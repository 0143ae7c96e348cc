/** The results of a delivery's attempts in one line. Pure. */
import { UNSENT } from "../../../../lib/failures/attempt_errors.ts";
import { MAX_ATTEMPTS } from "../../../../lib/retries/schedule.ts";
import { outcomeText } from "../../status.tsx";
import type { Lane } from "./trace_picture.tsx";

/** `Attempts 1–3: 503 · Attempt 4: 200`. Like the diagram, it has the last `MAX_ATTEMPTS`. */
export function attemptResults(attempts: Lane["attempts"]): string {
  const runs: { first: number; last: number; isSent: boolean; outcome: string }[] = [];
  for (const one of attempts.slice(-MAX_ATTEMPTS)) {
    const run = runs.at(-1), outcome = outcomeText(one);
    if (run?.outcome === outcome) run.last = one.attempt;
    else runs.push({ first: one.attempt, last: one.attempt, isSent: !UNSENT.has(one.error), outcome });
  }
  return runs.map(({ first, last, isSent, outcome }) =>
    `${!isSent ? "Not sent" : first === last ? `Attempt ${first}` : `Attempts ${first}–${last}`}: ${outcome}`
  ).join(" · ");
}
