/** The fleet's limits, the figures that installations are sized from, and their tables in Markdown. */
import { markdownTable } from "../http/figures.ts";
import { atLeast, atMost, type Limit, NO_WORSE } from "../limits.ts";
import { judge, type Measure, of, quotient, type Round, slot } from "../measures.ts";
import { figure, UNSURE } from "../report.ts";
import { type PhaseName, type Setup, sideOf } from "./plan.ts";
import { type Build, WORKING_TREE } from "./service/packages.ts";

/** A kind of `NO_WORSE` limits the ratio to the baseline. Any other limit is absolute. */
type Figure = [field: string, name: string, limit?: Limit | keyof typeof NO_WORSE];

/** The absolute limits of the other phases hold on Node with PostgreSQL only. */
const JUDGED_EVERYWHERE: readonly string[] = ["errors", "hanging", "workers"] satisfies PhaseName[];

const DELAYS: Figure[] = [
  ["p50Ms", "delay, p50, ms"],
  ["p99Ms", "delay, p99, ms"],
  ["missing", "events that never arrived"],
];
const footprint = (memory?: "size"): Figure[] => [
  ["peakRssMb", "peak memory, MB", memory],
  ["descriptors", "most descriptors"],
];
const MAX_OPEN: Figure = ["maxOpen", "most requests open"];
const costs = (limits: { cpu?: "cpu"; statements?: Limit; memory?: "size" } = {}): Figure[] => [
  ["cpuMs", "CPU an event, the store's included, ms", limits.cpu],
  ["serviceCpuMs", "CPU an event in the service, ms"],
  ["loopCpuMs", "CPU an event in its event loop, ms"],
  ["postgresCpuMs", "CPU an event in PostgreSQL, ms"],
  ["receiversCpuMs", "CPU an event in the receivers and DNS, ms"],
  ["producerCpuMs", "CPU an event in the producer, ms"],
  ["statements", "statements an event", limits.statements],
  ["dnsQueries", "DNS queries an event"],
  ["handshakes", "handshakes in 100 deliveries to all hosts"],
  ["resumedPercent", "resumed handshakes, %"],
  ...footprint(limits.memory),
];
const ONCE_TO_EACH_HOST: Figure[] = [
  ["perSecond", "events a second", "rate"],
  ...DELAYS,
  ...costs({ statements: atMost(3) }),
];

const FIGURES: Record<PhaseName, Figure[]> = {
  errors: [["promptPercent", "first attempts within 1 s, %", atLeast(99)], ...DELAYS, MAX_OPEN],
  hanging: [
    ["p99Ms", "a healthy tenant's p99 beside hanging tenants, ms", "p99"],
    ["onsetP99Ms", "its p99 while they begin to hang, ms", atMost(2_000)],
    ["floodPercent", "the hanging tenants' events that were accepted in time, %", atLeast(100)],
    ["calmP50Ms", "calm delay, p50, ms"],
    ["calmP99Ms", "calm delay, p99, ms", "p99"],
    ["onsetMaxMs", "longest delay while they begin to hang, ms"],
    ...DELAYS,
    ["floodSeconds", "time to accept the hanging tenants' events, s"],
    ["neighboursTried", "hanging hosts that got an attempt"],
    ...footprint(),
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
    ["p50Ms", "healthy hosts' p50, ms", "time"],
    ["p99Ms", "healthy hosts' p99 beside the baseline's, ms", "p99"],
    ["missing", "events that never arrived"],
    ["rejectingP99Ms", "delay at rejecting hosts, p99, ms"],
    ...costs({ cpu: "cpu", memory: "size" }),
  ],
  peak: [
    ["perSecond", "events a second with healthy hosts' p99 under 1 s", "rate"],
    ...DELAYS,
    ...costs(),
  ],
  sustained: [
    ["perSecond", "events a second, held for five minutes", "rate"],
    ["sentPerSecond", "events a second that the producer achieved"],
    ["attempts", "requests that the hosts received, for each event"],
    ...DELAYS,
    ["endP99Ms", "delay in the last tenth of the time, p99, ms"],
    ...costs(),
  ],
  quiet: ONCE_TO_EACH_HOST,
  announce: ONCE_TO_EACH_HOST,
  resend: ["small", "large"].flatMap((size): Figure[] => [
    [`${size} first cpuMs`, `${size}: CPU to accept and deliver an event, ms`],
    [`${size} first statements`, `${size}: statements to accept and deliver an event`],
    ...["delivered", "failed"].flatMap((events): Figure[] => [
      [`${size} ${events} cpuMs`, `${size}: CPU to resend ${events} events, × that`, atMost(2)],
      [`${size} ${events} statements`, `${size}: statements to resend ${events} events, × that`, atMost(2)],
    ]),
  ]),
};

export interface FleetReport {
  /** The table of the figures that have no limit, followed by the table of limits. */
  markdown: string;
  missed: string[];
}

/** Figures are medians over the rounds. A ratio is the median of the ratios within each round. */
export function reportFleet(setup: Setup, rounds: readonly Round[], baseline: Build): FleetReport {
  const judged: string[][] = [], others: string[][] = [], missed: string[] = [];
  const isReference = setup.runtime === "node" && setup.store === "postgres";
  const medianOf = (value: Measure["value"]): string =>
    cell(judge([{ name: "", unit: "", value }], rounds)[0]?.value.median);
  for (const [phase, figures] of Object.entries(FIGURES)) {
    const read = (build: Build, field: string) => of(slot(phase, sideOf(setup, build)), field);
    for (const [field, name, given] of figures) {
      const value = read(WORKING_TREE, field),
        before = read(baseline, field),
        ratio = quotient(value, before);
      const isRatio = typeof given === "string", limit = isRatio ? NO_WORSE[given] : given;
      const [line] = judge([{ name, unit: "", value, limit, ...isRatio && { ratio } }], rounds);
      if (line === undefined) continue;
      const row = [phase, name, medianOf(before), medianOf(value), medianOf(ratio)];
      if (limit !== undefined && (isRatio || isReference || JUDGED_EVERYWHERE.includes(phase))) {
        judged.push([...row, describe(limit) + (isRatio ? ` × ${baseline}` : ""), line.met ?? "no baseline"]);
        if (line.met === "NO") missed.push(`${phase}: ${name}`);
      } else others.push(row);
    }
  }
  const head = ["Phase", "Measure", baseline, "Now", "Ratio"], parts = [markdownTable(head, others)];
  if (judged.length > 0) parts.push(markdownTable([...head, "Limit", "Met"], judged));
  if (judged.some((row) => row.at(-1) === "unsure")) parts.push(UNSURE);
  return { markdown: parts.join("\n\n"), missed };
}

const describe = ({ kind, bound }: Limit): string =>
  `${kind === "at least" ? "≥" : "≤"} ${bound.toLocaleString("en-US")}`;

function cell(x: number | undefined): string {
  if (x === undefined || Number.isNaN(x)) return "";
  return Number.isInteger(x) ? x.toLocaleString("en-US") : figure(x);
}
