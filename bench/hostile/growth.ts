/** Whether work is linear in its input: the time for one long input against the same characters as many short ones. */
import { readJson } from "../../lib/json/json.ts";
import { nearest } from "../../lib/text/nearest.ts";
import { JsonText } from "../../routes/console/ui/json_text.tsx";
import { median } from "../payload.ts";
import type { Ratio, Wanted } from "./ratio.ts";

/** Quadratic work has this ratio, and linear work has 1. */
const PARTS = 16;
const ROUNDS = 5;

interface Work {
  name: string;
  /** Of the long input. */
  size: number;
  run(size: number): unknown;
}

const WORK: Work[] = [
  ...["1,", "{},", "[],", " "].map((part): Work => ({
    name: `JSON of "${part}"`,
    size: 160_000,
    run: (size) => readJson(`[${part.repeat(size)}1]`),
  })),
  { name: "a shown body of quotes", size: 9_984, run: (size) => JsonText({ text: '\\"'.repeat(size) }) },
  {
    name: "the nearest of many names",
    size: 96_000,
    run: (size) => nearest("y".repeat(128), Array(size).fill("x".repeat(128))),
  },
];

function msOf(run: () => unknown, times: number): number {
  const began = performance.now();
  for (let i = 0; i < times; i++) run();
  return performance.now() - began;
}

export function* growth(wanted: Wanted): Generator<Ratio> {
  for (const { name, size, run } of WORK) {
    if (!wanted(`growth: ${name}`)) continue;
    // Several rounds, because V8's optimizer has turned linear work into quadratic work.
    const ratios = Array.from(
      { length: ROUNDS },
      () => msOf(() => run(size), 1) / msOf(() => run(size / PARTS), PARTS),
    );
    yield {
      name: `growth: ${name}`,
      ratio: median(ratios),
      of: `the same in ${PARTS} parts`,
      most: PARTS / 4,
    };
  }
}
