/** What the HTTP phases print, and the target of the first. */
import { type Measure, of, type Round, slot } from "../measures.ts";
import { onFaster, type Runtime, RUNTIME_NAMES, RUNTIMES } from "../runtimes/faster.ts";
import { HTTP_PHASES, LOADS } from "./loads.ts";

export const STORES = ["file", "postgres"] as const;
export type Store = typeof STORES[number];
const STORE_NAMES: Record<Store, string> = { file: "file", postgres: "PostgreSQL" };

export const FORWARDER = "forwarder";
export const sideName = (runtime: Runtime, store: Store): string => `${runtime}/${store}`;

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
  const peak = (round: Round): number | undefined => {
    const peaks = HTTP_PHASES.flatMap((phase) => of(slot(phase, side), "peakRssMb")(round) ?? []);
    return peaks.length === 0 ? undefined : Math.max(...peaks);
  };
  return [
    ...HTTP_PHASES.flatMap((phase) => [
      figure(phase, "", "/s", "perSecond"),
      figure(phase, ": request to receipt, p50", "ms", "p50Ms"),
      figure(phase, ": request to receipt, p99", "ms", "p99Ms"),
      figure(phase, ": CPU an event", "µs", "cpuUs"),
      figure(phase, ": of that on the event loop", "µs", "loopUs"),
    ]),
    { name: "peak resident memory over these phases", unit: "MB", value: peak },
  ];
}

export const httpTargets = (rounds: readonly Round[]): Measure[] =>
  onFaster({
    name: "single events over HTTP, delivered / Node forwarder",
    unit: "/s",
    value: (runtime) => of(slot("http", sideName(runtime, "file")), "perSecond"),
    yardstick: of(slot("http", FORWARDER), "perSecond"),
    target: { kind: "at least", bound: 0.6 },
  }, rounds);
