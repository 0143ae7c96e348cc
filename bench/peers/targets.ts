/** What our side is held to against the peers. Each target is for the faster runtime. */
import { type Measure, of, type Round, slot } from "../measures.ts";
import { type Contest, onFaster } from "../runtimes/faster.ts";

export const PHASES = ["append", "flood", "drain", "fan", "steady"] as const;
export const PEERS = ["bullmq-always", "bullmq-everysec", "graphile-worker", "pg-boss"] as const;
/** Our sides are named with their runtime, such as `ours/node`. */
export const OURS = "ours";
/** Our store on the server that graphile-worker and pg-boss use. */
export const OURS_ON_POSTGRES = "ours-on-postgres";
const ON_POSTGRES = ["graphile-worker", "pg-boss"];
const ALWAYS = "bullmq-always";

function best(phase: string, sides: readonly string[]): Measure["value"] {
  return (round) => {
    const values = sides.flatMap((side) => of(slot(phase, side), "perSecond")(round) ?? []);
    return values.length === 0 ? undefined : Math.max(...values);
  };
}

/** Our rate is at least `bound` times the best of `theirs`. */
const rate = (
  name: string,
  phase: string,
  theirs: readonly string[],
  bound: number,
  side = OURS,
): Contest => ({
  name,
  unit: "/s",
  value: (runtime) => of(slot(phase, `${side}/${runtime}`), "perSecond"),
  yardstick: best(phase, theirs),
  target: { kind: "at least", bound },
});

const onPostgres = (name: string, phase: string, theirs: readonly string[], bound: number): Contest =>
  rate(`ours on PostgreSQL: ${name}`, phase, theirs, bound, OURS_ON_POSTGRES);

const latency = (percentile: string): Contest => ({
  name: `200/s ${percentile} / BullMQ always`,
  unit: "ms",
  value: (runtime) => of(slot("steady", `${OURS}/${runtime}`), `${percentile}Ms`),
  yardstick: of(slot("steady", ALWAYS), `${percentile}Ms`),
  target: { kind: "at most", bound: 1 },
});

/** The slower runtime is also held to the faster one. */
const MAIN: readonly Contest[] = [
  rate("flood / BullMQ always", "flood", [ALWAYS], 2),
  rate("drain / best peer", "drain", PEERS, 1.2),
  rate("one event to 10 / best peer", "fan", PEERS, 1.5),
];

const OTHERS: readonly Contest[] = [
  rate("append / BullMQ always", "append", [ALWAYS], 1.2),
  rate("flood / BullMQ everysec", "flood", ["bullmq-everysec"], 1.5),
  rate("flood / best on PostgreSQL", "flood", ON_POSTGRES, 5),
  latency("p50"),
  latency("p99"),
  onPostgres("flood / ours on a file", "flood", [`${OURS}/deno`, `${OURS}/node`], 0.6),
  onPostgres("flood / best on PostgreSQL", "flood", ON_POSTGRES, 5),
  onPostgres("drain / best on PostgreSQL", "drain", ON_POSTGRES, 1),
];

const SIDES = [`${OURS_ON_POSTGRES}/deno`, `${OURS_ON_POSTGRES}/node`, ...PEERS];
const rates = (["append", "flood", "drain", "fan"] as const).flatMap((phase): Measure[] =>
  SIDES.map((side) => ({ name: `${phase}: ${side}`, unit: "/s", value: of(slot(phase, side), "perSecond") }))
);
const latencies = SIDES.flatMap((side): Measure[] => [
  { name: `200/s p50: ${side}`, unit: "ms", value: of(slot("steady", side), "p50Ms") },
  { name: `200/s p99: ${side}`, unit: "ms", value: of(slot("steady", side), "p99Ms") },
]);

export const measuresOf = (rounds: readonly Round[]): Measure[] => [
  ...rates,
  ...latencies,
  ...MAIN.flatMap((contest) => onFaster(contest, rounds)),
  ...OTHERS.flatMap((contest) => onFaster({ ...contest, fasterOnly: true }, rounds)),
];
