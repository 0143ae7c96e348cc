/** What `--against` compares, and when it calls something worse. */
import { HTTP_PHASES, LOADS } from "./http/loads.ts";
import { type Verdict, verdictOf } from "./limits.ts";
import { judge, type Line, type Measure, of, type Round, slot } from "./measures.ts";
import type { Runtime } from "./sides.ts";

/** The two sides: the working tree, and the commit it is held against. */
export const SIDES = ["now", "before"] as const;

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

const COMPARED = [
  { name: "append, 64 callers, 1,000 owners", phase: "append", field: "perSecond", unit: "/s" },
  { name: "flood: append and deliver", phase: "flood", field: "perSecond", unit: "/s" },
  { name: "flood over 20 endpoints", phase: "flood_spread", field: "perSecond", unit: "/s" },
  { name: "drain of a ready backlog", phase: "drain", field: "perSecond", unit: "/s" },
  { name: "one event to 10 endpoints, deliveries", phase: "fan", field: "perSecond", unit: "/s" },
  ...["append", "flood", "flood_spread", "drain", "fan"].map((phase) => (
    { name: `CPU time an event: ${phase}`, phase, field: "cpuUs", unit: "µs" }
  )),
  { name: "append to receipt at 200/s, p50", phase: "steady", field: "p50Ms", unit: "ms" },
  { name: "append to receipt at 200/s, p99", phase: "steady", field: "p99Ms", unit: "ms" },
  ...HTTP_PHASES.flatMap((phase) => {
    const name = `HTTP, ${LOADS[phase]!.name}`;
    return [
      { name, phase, field: "perSecond", unit: "/s" },
      { name: `${name}: p50`, phase, field: "p50Ms", unit: "ms" },
      { name: `${name}: p99`, phase, field: "p99Ms", unit: "ms" },
      { name: `${name}: CPU an event`, phase, field: "cpuUs", unit: "µs" },
    ];
  }),
];

/** From rounds with sides such as `now/node`, those that `compare` takes: the tree and the commit on `runtime`. */
export function pairedOn(runtime: Runtime, rounds: readonly Round[]): Round[] {
  const renamed = (at: string): string =>
    at.replace(` now/${runtime}`, " now").replace(` before/${runtime}`, " before");
  return rounds.map(({ bare, phases }) => ({
    bare,
    phases: Object.fromEntries(Object.entries(phases).map(([at, found]) => [renamed(at), found])),
  }));
}

/** Every measure that the rounds have of both sides. */
export function compare(rounds: readonly Round[]): Change[] {
  return COMPARED.flatMap(({ name, phase, field, unit }): Change[] => {
    const [now, before] = SIDES.map((side) => of(slot(phase, side), field)) as [Value, Value];
    const both = rounds.filter((round) => now(round) !== undefined && before(round) !== undefined);
    if (both.length === 0) return [];
    const cost = (round: Round): number =>
      unit === "/s" ? before(round)! / now(round)! : now(round)! / before(round)!;
    const tooMuch = (round: Round): boolean =>
      cost(round) > BOUND && (unit !== "ms" || now(round)! - before(round)! > SLACK_MS);
    const held = verdictOf(both.map(tooMuch), both.map((round) => cost(round) > 1));
    const [here, there, ratio] = judge([now, before, cost].map((value) => ({ name, unit, value })), both);
    return [{ name, phase, unit, now: here!.value, before: there!.value, cost: ratio!.value, held }];
  });
}

type Value = Measure["value"];
