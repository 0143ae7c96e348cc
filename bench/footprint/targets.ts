/** The limits of `bench footprint`. */
import { type Build, WORKING_TREE } from "../fleet/service/packages.ts";
import { atMost, NO_WORSE } from "../limits.ts";
import { type Measure, of, relative, slot } from "../measures.ts";
import { type Runtime, RUNTIME_NAMES } from "../sides.ts";
import { type PhaseName, sideOf } from "./phases.ts";

const MAX_BACKLOG_MB = 300;

const FIGURES: [name: string, phase: PhaseName, field: string, unit: "MB" | "ms"][] = [
  ["memory when idle", "idle", "pssMb", "MB"],
  ["memory under the basic load", "standard", "pssMb", "MB"],
  ["memory in the fleet", "fleet", "pssMb", "MB"],
  ["--version", "commands", "versionMs", "ms"],
  ["send", "commands", "sendMs", "ms"],
  ["time until serve is ready", "ready", "readyMs", "ms"],
  ["the same without the compile cache", "ready", "uncachedMs", "ms"],
];

export function footprintMeasures(runtime: Runtime, baseline: Build): Measure[] {
  const read = (phase: PhaseName, field: string, build: Build = WORKING_TREE) =>
    of(slot(phase, sideOf(runtime, build)), field);
  return [
    ...FIGURES.map(([name, phase, field, unit]) => {
      const limit = unit === "MB" ? NO_WORSE.size : NO_WORSE.time;
      return relative(`${name} / ${baseline}`, unit, read(phase, field), read(phase, field, baseline), limit);
    }),
    { name: "node -e 0", unit: "ms", value: read("commands", "nodeMs") },
    { name: "time until ready with a backlog", unit: "ms", value: read("backlog", "readyMs") },
    {
      name: "peak memory with a backlog",
      unit: "MB",
      value: read("backlog", "peakRssMb"),
      limit: runtime === "node" ? atMost(MAX_BACKLOG_MB) : undefined,
    },
  ].map((measure) => ({ ...measure, name: `${RUNTIME_NAMES[runtime]}: ${measure.name}` }));
}
