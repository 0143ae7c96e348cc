/** A target of speed holds for the faster of the two runtimes, and the other stays within 0.8 of it. */
import { type Measure, quotient, type Round } from "../measures.ts";
import { median } from "../payload.ts";

export const RUNTIMES = ["deno", "node"] as const;
export type Runtime = typeof RUNTIMES[number];
export const RUNTIME_NAMES: Record<Runtime, string> = { deno: "Deno", node: "Node" };

const MIN_SHARE = 0.8;

export interface Contest {
  name: string;
  /** Of a rate (`/s`) more is faster; of anything else, less. */
  unit: string;
  value(runtime: Runtime): Measure["value"];
  /** What `value` is divided by, in each round. It may be the runtime's own. */
  yardstick(round: Round, runtime: Runtime): number | undefined;
  target: NonNullable<Measure["target"]>;
  /** The slower runtime has no target. */
  fasterOnly?: true;
}

/** A line for each runtime that the rounds have, with the target on the faster one's; then the other against it. */
export function onFaster(
  { name, unit, value, yardstick, target, fasterOnly }: Contest,
  rounds: readonly Round[],
): Measure[] {
  const valuesOf = (runtime: Runtime) => rounds.map(value(runtime)).filter((one) => one !== undefined);
  const speed = (runtime: Runtime) => median(valuesOf(runtime)) * (unit === "/s" ? 1 : -1);
  const measured = RUNTIMES.filter((runtime) => valuesOf(runtime).length > 0);
  const [faster, other] = measured.toSorted((a, b) => speed(b) - speed(a));
  const lines = measured.map((runtime): Measure => ({
    name: `${name}: ${RUNTIME_NAMES[runtime]}`,
    unit,
    value: value(runtime),
    ratio: quotient(value(runtime), (round) => yardstick(round, runtime)),
    ...runtime === faster && { target },
  }));
  if (faster === undefined || other === undefined || fasterOnly) return lines;
  return [...lines, {
    name: `${name}: speed of ${RUNTIME_NAMES[other]} / ${RUNTIME_NAMES[faster]}`,
    unit,
    value: value(other),
    ratio: unit === "/s" ? quotient(value(other), value(faster)) : quotient(value(faster), value(other)),
    target: { kind: "at least", bound: MIN_SHARE },
  }];
}
