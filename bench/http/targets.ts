/** What the HTTP phases print, and their limits. */
import { atMost, type Limit, NO_WORSE } from "../limits.ts";
import { type Measure, of, relative, slot } from "../measures.ts";
import { type Runtime, RUNTIME_NAMES, RUNTIMES, type Store, STORES } from "../sides.ts";
import { HTTP_PHASES, LOADS } from "./loads.ts";

const STORE_NAMES: Record<Store, string> = { file: "file", postgres: "PostgreSQL" };

export const sideName = (runtime: Runtime, store: Store): string => `${runtime}/${store}`;

export const baselineName = (side: string): string => `baseline/${side}`;

const MAX_STORED_BYTES = 2_200, MAX_WAL_BYTES = 3_500;

/** The sides that a run may have, as a round knows them and as people do. */
export const COLUMNS = STORES.flatMap((store) =>
  RUNTIMES.map((runtime) => ({
    side: sideName(runtime, store),
    title: `${RUNTIME_NAMES[runtime]}, ${STORE_NAMES[store]}`,
  }))
);

type Field = [field: string, name: string, unit: string, toBaseline: Limit];

const SPEED: Field[] = [
  ["perSecond", "", "/s", NO_WORSE.rate],
  ["p50Ms", ": request to receipt, p50", "ms", NO_WORSE.time],
  ["p99Ms", ": request to receipt, p99", "ms", NO_WORSE.p99],
  ["allCpuUs", ": CPU an event", "µs", NO_WORSE.cpu],
];
const FIELDS: Record<"speed" | "memory" | "bytes", Field[]> = {
  speed: SPEED,
  memory: [...SPEED, ["peakRssMb", ": peak memory", "MB", NO_WORSE.size]],
  bytes: [["bytes", ": stored", "bytes", NO_WORSE.size], ["walBytes", ": WAL", "bytes", NO_WORSE.size]],
};

/** Every figure of every phase. */
export const FIGURES = HTTP_PHASES.flatMap((phase) =>
  FIELDS[LOADS[phase]!.measures ?? "speed"].map(([field, name, unit, limit]) => (
    { phase, field, name: LOADS[phase]!.name + name, unit, limit }
  ))
);

/** The figures of one side, each with its limit against the baseline on the same runtime and store. */
export const figuresOf = (side: string): Measure[] =>
  FIGURES.map(({ phase, field, name, unit, limit }) => {
    const read = (side: string) => of(slot(phase, side), field);
    return relative(name, unit, read(side), read(baselineName(side)), limit);
  });

export const httpMeasures = (baseline: string | null): Measure[] =>
  COLUMNS.flatMap(({ side, title }) => [
    ...baseline === null
      ? []
      : figuresOf(side).map((one) => ({ ...one, name: `${title}: ${one.name} / ${baseline}` })),
    ...([["stored", "bytes", MAX_STORED_BYTES], ["WAL", "walBytes", MAX_WAL_BYTES]] as const).map((
      [name, field, bound],
    ) => ({
      name: `${title}: ${name} for an event`,
      unit: "bytes",
      value: of(slot("bytes", side), field),
      limit: atMost(bound),
    })),
  ]);
