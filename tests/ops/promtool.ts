/** Runs cases against `ops/alerts.yml` with Prometheus' own `promtool`. */
import assert from "node:assert/strict";
import { parse, stringify } from "yaml";
import { ROOT } from "../support/runtime.ts";
import { runProgram } from "../support/within.ts";
import { isInstalled } from "./variables.ts";

export const needsPromtool: { ignore: boolean } = { ignore: !await isInstalled("promtool") };
export const USUAL_JOB = 'job="pylota-webhooks"';

export interface Series {
  series: string;
  values: string;
}

export interface Case {
  input_series: Series[];
}

export async function testRules(file: string): Promise<void> {
  const { code, stdout, stderr } = await runProgram("promtool", ["test", "rules", file], { cwd: ROOT });
  assert.equal(code, 0, stdout + stderr);
}

export async function testCases(tests: object[], evaluation_interval: string = "1m"): Promise<void> {
  const file = await Deno.makeTempFile({ suffix: ".yml" });
  try {
    await Deno.writeTextFile(
      file,
      stringify({ rule_files: [`${ROOT}/ops/alerts.yml`], evaluation_interval, tests }),
    );
    await testRules(file);
  } finally {
    await Deno.remove(file);
  }
}

/** The cases of `ops/alerts_test.yml` in which the job has its usual name. */
export async function usualCases(): Promise<Case[]> {
  const cases: Case[] = parse(await Deno.readTextFile(`${ROOT}/ops/alerts_test.yml`)).tests;
  return cases.filter(({ input_series }) => input_series.some(({ series }) => series.includes(USUAL_JOB)));
}

/** Moves a case to another job. Each instance gets the series by which the rules know it, for as long as it is a target. */
export function inJob<One extends Case>(job: string, usual: One): One {
  const moved: One = JSON.parse(JSON.stringify(usual).replace(/pylota-webhooks(?=\\?")/g, job));
  const marks = new Map<string, string>();
  for (const { series, values } of moved.input_series) {
    const instance = new RegExp(`job="${job}",instance="\\w+"`).exec(series)?.[0];
    if (instance) {
      marks.set(`webhook_ssrf_blocked_total{${instance}}`, values.endsWith("stale") ? values : "0x180");
    }
  }
  for (const { series } of moved.input_series) marks.delete(series);
  moved.input_series.push(...Array.from(marks, ([series, values]) => ({ series, values })));
  return moved;
}
