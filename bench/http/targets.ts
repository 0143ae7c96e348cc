/** What the HTTP phases print, and their targets. */
import { type Measure, of, type Round, slot } from "../measures.ts";
import { type Contest, onFaster, type Runtime, RUNTIME_NAMES, RUNTIMES } from "../runtimes/faster.ts";
import { HTTP_PHASES, LOADS } from "./loads.ts";

export const STORES = ["file", "postgres"] as const;
export type Store = typeof STORES[number];
const STORE_NAMES: Record<Store, string> = { file: "file", postgres: "PostgreSQL" };

export const FORWARDER = "forwarder";
export const sideName = (runtime: Runtime, store: Store): string => `${runtime}/${store}`;

/** The release that the targets for large events and for an ordinary rate are a ratio to. */
export const BASELINE = "0.11.0";
export const BASELINE_PHASES: readonly string[] = ["http_100", "http_large"];
export const baselineName = (runtime: Runtime, store: Store): string =>
  `${BASELINE}/${sideName(runtime, store)}`;

/** The phases that have a target. */
export const STANDARD_PHASES: readonly string[] = [
  "http_key",
  "http",
  ...BASELINE_PHASES,
  "http_tenants",
  "bytes",
];

/** The sides that a run may have, as a round knows them and as people do. */
export const COLUMNS = STORES.flatMap((store) =>
  RUNTIMES.map((runtime) => ({
    side: sideName(runtime, store),
    title: `${RUNTIME_NAMES[runtime]}, ${STORE_NAMES[store]}`,
  }))
);

/** Every figure of one side. */
export function figuresOf(side: string): Measure[] {
  const figure = (phase: string, name: string, unit: string, field: string): Measure => ({
    name: LOADS[phase]!.name + name,
    unit,
    value: of(slot(phase, side), field),
  });
  return HTTP_PHASES.flatMap((phase) =>
    LOADS[phase]!.measures === "bytes"
      ? [figure(phase, ": stored", "bytes", "bytes"), figure(phase, ": WAL", "bytes", "walBytes")]
      : [
        figure(phase, "", "/s", "perSecond"),
        figure(phase, ": request to receipt, p50", "ms", "p50Ms"),
        figure(phase, ": request to receipt, p99", "ms", "p99Ms"),
        figure(phase, ": CPU an event", "µs", "allCpuUs"),
        ...LOADS[phase]!.measures === "memory" ? [figure(phase, ": peak memory", "MB", "peakRssMb")] : [],
      ]
  );
}

export const httpTargets = (rounds: readonly Round[]): Measure[] =>
  STORES.flatMap(contestsOn).flatMap((contest) => onFaster(contest, rounds));

type Figure = [phase: string, field: string, unit: string];
const atLeast = (bound: number): Contest["target"] => ({ kind: "at least", bound });
const atMost = (bound: number): Contest["target"] => ({ kind: "at most", bound });

function contestsOn(store: Store): Contest[] {
  const contest = (
    name: string,
    [phase, field, unit]: Figure,
    target: Contest["target"],
    yardstickSlot?: (runtime: Runtime) => string,
  ): Contest => ({
    name: `${name}, ${STORE_NAMES[store]}`,
    unit,
    value: (runtime) => of(slot(phase, sideName(runtime, store)), field),
    yardstick: (round, runtime) => yardstickSlot ? of(yardstickSlot(runtime), field)(round) : 1,
    target,
  });
  const toBaseline = (name: string, figure: Figure, target: Contest["target"]): Contest =>
    contest(
      `${name} / ${BASELINE}`,
      figure,
      target,
      (runtime) => slot(figure[0], baselineName(runtime, store)),
    );
  const keyed: Figure = ["http_key", "perSecond", "/s"],
    forwarder = (): string => slot("http_key", FORWARDER);
  return [
    contest("rate with a key / forwarder", keyed, atLeast(0.55), forwarder),
    {
      ...contest("rate with a key / without", keyed, atLeast(0.9), (on) => slot("http", sideName(on, store))),
      fasterOnly: true,
    },
    ...store === "file"
      ? [contest("rate without a key / forwarder", ["http", "perSecond", "/s"], atLeast(0.6), forwarder)]
      : [],
    toBaseline("rate of 40 KB events", ["http_large", "perSecond", "/s"], atLeast(3)),
    toBaseline("CPU an event at 100/s", ["http_100", "allCpuUs", "µs"], atMost(0.55)),
    toBaseline("request to receipt at 100/s, p50", ["http_100", "p50Ms", "ms"], atMost(0.6)),
    toBaseline("request to receipt at 100/s, p99", ["http_100", "p99Ms", "ms"], atMost(0.6)),
    contest("stored for an event", ["bytes", "bytes", "bytes"], atMost(2_200)),
    contest("WAL for an event", ["bytes", "walBytes", "bytes"], atMost(3_500)),
    contest("peak memory with 1,000 tenants", ["http_tenants", "peakRssMb", "MB"], atMost(300)),
  ];
}
