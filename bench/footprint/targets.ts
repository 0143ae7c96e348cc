/** The targets of `bench footprint`. Each is a ratio within one round. */
import { BASELINE, type Build, WORKING_TREE } from "../fleet/service/packages.ts";
import { type Measure, of, quotient, slot } from "../measures.ts";
import type { PhaseName } from "./phases.ts";

/** Ratios to another baseline than `BASELINE` have no target. */
export function footprintMeasures(baseline: Build): Measure[] {
  const toBaseline = (
    name: string,
    unit: string,
    phase: PhaseName,
    field: string,
    bound?: number,
  ): Measure => {
    const value = of(slot(phase, WORKING_TREE), field),
      ratio = quotient(value, of(slot(phase, baseline), field));
    const measure = { name: `${name} / ${baseline}`, unit, value, ratio };
    return baseline === BASELINE && bound !== undefined
      ? { ...measure, target: { kind: "at most", bound } }
      : measure;
  };
  const toNode = (name: string, field: string, bound: number): Measure => {
    const phase = slot("commands", WORKING_TREE);
    const value = of(phase, field), ratio = quotient(value, of(phase, "nodeMs"));
    return { name: `${name} / node -e 0`, unit: "ms", value, ratio, target: { kind: "at most", bound } };
  };
  return [
    toBaseline("memory when idle", "MB", "idle", "pssMb", 0.75),
    toBaseline("memory under the basic load", "MB", "standard", "pssMb", 0.75),
    toBaseline("memory in the fleet", "MB", "fleet", "pssMb", 0.75),
    toNode("--version", "versionMs", 2),
    toNode("send", "sendMs", 3),
    toBaseline("time until serve is ready", "ms", "ready", "readyMs", 0.6),
    toBaseline("the same without the compile cache", "ms", "ready", "uncachedMs"),
  ];
}
