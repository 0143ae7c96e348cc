/** What `deno task bench runtimes` prints. Only Node is held to targets; Deno is its yardstick. */
import { type Measure, of, quotient, slot } from "../measures.ts";

const MIN_RATE_RATIO = 0.95, MAX_MEMORY_MB = 300, MAX_READY_MS = 1_500;

/** Deno's figure, then Node's with its ratio to Deno's in the same round. */
function relative(name: string, unit: string, phase: string, figure: string, least?: number): Measure[] {
  const deno = of(slot(phase, "deno"), figure), node = of(slot(phase, "node"), figure);
  return [{ name: `${name}: Deno`, unit, value: deno }, {
    name: `${name}: Node / Deno`,
    unit,
    value: node,
    ratio: quotient(node, deno),
    ...least !== undefined && { target: { kind: "at least", bound: least } },
  }];
}

/** Deno's figure, then Node's with a bound of its own. */
const bounded = (name: string, unit: string, phase: string, figure: string, bound: number): Measure[] => [
  { name: `${name}: Deno`, unit, value: of(slot(phase, "deno"), figure) },
  { name: `${name}: Node`, unit, value: of(slot(phase, "node"), figure), target: { kind: "at most", bound } },
];

/** @param backlog how many deliveries are pending in the phase `memory` */
export function measuresOf(backlog: number): Measure[] {
  const pending = `${backlog.toLocaleString("en-US")} pending`;
  return [
    ...["flood", "drain"].flatMap((phase) => [
      ...relative(phase, "/s", phase, "perSecond", MIN_RATE_RATIO),
      ...relative(`${phase}, CPU time an event`, "µs", phase, "cpuUs"),
    ]),
    ...bounded("ready on a new store", "ms", "ready", "readyMs", MAX_READY_MS),
    ...bounded(`ready with ${pending}`, "ms", "memory", "readyMs", MAX_READY_MS),
    ...bounded(`peak resident memory with ${pending}`, "MB", "memory", "peakRssMb", MAX_MEMORY_MB),
  ];
}
