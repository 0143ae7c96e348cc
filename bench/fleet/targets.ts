/** The fleet's targets, the figures that installations are sized from, and their tables in Markdown. */
import { markdownTable } from "../http/figures.ts";
import { judge, type Measure, of, quotient, type Round, slot } from "../measures.ts";
import { figure } from "../report.ts";
import { type PhaseName, type Setup, sideOf } from "./plan.ts";
import { BASELINE, type Build, WORKING_TREE } from "./service/packages.ts";

interface Target extends NonNullable<Measure["target"]> {
  /** The bound is a ratio to the baseline's figure, or to the same build's calm p99. Absent: it is absolute. */
  times?: typeof BASELINE | "calm";
}

type Figure = [field: string, name: string, target?: Target];

const atLeast = (bound: number, times?: Target["times"]): Target => ({ kind: "at least", bound, times });
const atMost = (bound: number, times?: Target["times"]): Target => ({ kind: "at most", bound, times });

/** The targets of the other phases hold on Node with PostgreSQL only. */
const JUDGED_EVERYWHERE: readonly string[] = ["errors", "hanging", "workers"] satisfies PhaseName[];

const DELAYS: Figure[] = [
  ["p50Ms", "delay, p50, ms"],
  ["p99Ms", "delay, p99, ms"],
  ["missing", "events that never arrived"],
];
const FOOTPRINT: Figure[] = [["peakRssMb", "peak memory, MB"], ["descriptors", "most descriptors"]];
const MAX_OPEN: Figure = ["maxOpen", "most requests open"];
const costs = (targets: { cpu?: Target; statements?: Target } = {}): Figure[] => [
  ["cpuMs", "CPU an event, the store's included, ms", targets.cpu],
  ["serviceCpuMs", "CPU an event in the service, ms"],
  ["loopCpuMs", "CPU an event in its event loop, ms"],
  ["postgresCpuMs", "CPU an event in PostgreSQL, ms"],
  ["receiversCpuMs", "CPU an event in the receivers and DNS, ms"],
  ["producerCpuMs", "CPU an event in the producer, ms"],
  ["statements", "statements an event", targets.statements],
  ["dnsQueries", "DNS queries an event"],
  ["handshakes", "handshakes in 100 deliveries to all hosts"],
  ["resumedPercent", "resumed handshakes, %"],
  ...FOOTPRINT,
];
const ONCE_TO_EACH_HOST: Figure[] = [
  ["perSecond", "events a second", atLeast(1.4, BASELINE)],
  ...DELAYS,
  ...costs({ statements: atMost(3) }),
];

const FIGURES: Record<PhaseName, Figure[]> = {
  errors: [["promptPercent", "first attempts within 1 s, %", atLeast(99)], ...DELAYS, MAX_OPEN],
  hanging: [
    ["p99Ms", "a healthy tenant's p99 beside hanging tenants, ms", atMost(2, "calm")],
    ["onsetP99Ms", "its p99 while they begin to hang, ms", atMost(2_000)],
    ["floodPercent", "the hanging tenants' events that were accepted in time, %", atLeast(100)],
    ["calmP50Ms", "calm delay, p50, ms"],
    ["calmP99Ms", "calm delay, p99, ms"],
    ["onsetMaxMs", "longest delay while they begin to hang, ms"],
    ...DELAYS,
    ["floodSeconds", "time to accept the hanging tenants' events, s"],
    ["neighboursTried", "hanging hosts that got an attempt"],
    ...FOOTPRINT,
  ],
  workers: [
    ["usedPercent", "use of the four workers, %", atLeast(98)],
    ["timeouts", "timeouts", atMost(0)],
    MAX_OPEN,
  ],
  steady: [
    ["keptHandshakes", "handshakes in 100 deliveries to hosts that keep connections", atMost(8)],
    // Without this bound, a build that falls behind would seem to need less CPU.
    ["p99Ms", "healthy hosts' p99, ms", atMost(1_000)],
    ...DELAYS,
    ["rejectingP99Ms", "delay at rejecting hosts, p99, ms"],
    ...costs({ cpu: atMost(0.7, BASELINE) }),
  ],
  peak: [
    ["perSecond", "events a second with healthy hosts' p99 under 1 s", atLeast(2, BASELINE)],
    ...DELAYS,
    ...costs(),
  ],
  quiet: ONCE_TO_EACH_HOST,
  announce: ONCE_TO_EACH_HOST,
};

export interface FleetReport {
  /** The table of the figures that have no target, followed by the table of targets. */
  markdown: string;
  missed: string[];
}

/** Figures are medians over the rounds. A ratio is the median of the ratios within each round. */
export function reportFleet(setup: Setup, rounds: readonly Round[], baseline: Build = BASELINE): FleetReport {
  const judged: string[][] = [], others: string[][] = [], missed: string[] = [];
  const isReference = setup.runtime === "node" && setup.store === "postgres";
  const medianOf = (value: Measure["value"]): string =>
    cell(judge([{ name: "", unit: "", value }], rounds)[0]?.value.median);
  for (const [phase, figures] of Object.entries(FIGURES)) {
    const read = (build: Build, field: string) => of(slot(phase, sideOf(setup, build)), field);
    for (const [field, name, target] of figures) {
      const value = read(WORKING_TREE, field), before = read(baseline, field);
      const ratio = ratioOf(
        value,
        target?.times === "calm" ? read(WORKING_TREE, "calmP99Ms") : before,
        rounds,
      );
      const [line] = judge([{ name, unit: "", value, target, ratio: target?.times && ratio }], rounds);
      if (line === undefined) continue;
      const row = [phase, name, medianOf(before), medianOf(value), medianOf(ratio)];
      const applies = target?.times !== BASELINE || baseline === BASELINE;
      if (target !== undefined && applies && (isReference || JUDGED_EVERYWHERE.includes(phase))) {
        judged.push([...row, describe(target), line.met === null ? "no baseline" : line.met ? "yes" : "NO"]);
        if (line.met === false) missed.push(`${phase}: ${name}`);
      } else others.push(row);
    }
  }
  const head = ["Phase", "Measure", baseline, "Now", "Ratio"], tables = [markdownTable(head, others)];
  if (judged.length > 0) tables.push(markdownTable([...head, "Target", "Met"], judged));
  return { markdown: tables.join("\n\n"), missed };
}

/** A ratio to zero or to infinity says nothing. If any round has such a base, the ratio is NaN and meets no target. */
const ratioOf = (
  value: Measure["value"],
  base: Measure["value"],
  rounds: readonly Round[],
): Measure["value"] =>
  rounds.map(base).some((x) => x === 0 || x === Infinity) ? () => NaN : quotient(value, base);

const describe = ({ kind, bound, times }: Target): string =>
  `${kind === "at least" ? "≥" : "≤"} ${bound.toLocaleString("en-US")}${times ? ` × ${times}` : ""}`;

function cell(x: number | undefined): string {
  if (x === undefined || Number.isNaN(x)) return "";
  return Number.isInteger(x) ? x.toLocaleString("en-US") : figure(x);
}
