/** The figures for `docs/reference/performance.md`: the medians of the HTTP phases in Markdown, with what they were measured on. */
import { cpus } from "node:os";
import { judge, type Round } from "../measures.ts";
import { figure } from "../report.ts";
import { COLUMNS, figuresOf } from "./targets.ts";

/** A column for each side and a row for each figure that the rounds have. */
export function figuresTable(rounds: readonly Round[]): string {
  const columns = COLUMNS
    .map(({ side, title }) => ({ title, lines: judge(figuresOf(side), rounds) }))
    .filter(({ lines }) => lines.length > 0);
  const names = new Set(columns.flatMap(({ lines }) => lines.map(({ name }) => name)));
  const rows = Array.from(names, (name) => [
    name,
    ...columns.map(({ lines }) => {
      const line = lines.find((one) => one.name === name);
      return line === undefined
        ? ""
        : `${figure(line.value.median)}${line.unit === "/s" ? "" : " "}${line.unit}`;
    }),
  ]);
  return markdownTable(["Measure", ...columns.map(({ title }) => title)], rows);
}

export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((title, i) => Math.max(title.length, ...rows.map((row) => row[i]!.length)));
  return [head, widths.map((width) => "-".repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, i) => cell.padEnd(widths[i]!)).join(" | ")} |`).join("\n");
}

/** @param versions such as "Deno 2.9.6" */
export function conditions(
  rounds: number,
  versions: readonly string[],
  args: readonly string[] = Deno.args,
): string {
  const cores = cpus(), command = ["deno task bench", ...args].join(" ");
  return `Medians of ${
    rounds === 1 ? "1 round" : `${rounds} rounds`
  } of \`${command}\`, on ${cores.length} cores of ` +
    `${cores[0]?.model ?? "an unknown processor"}, with ${versions.join(", ")}.`;
}
