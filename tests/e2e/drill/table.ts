/** The result of a drill as a Markdown table. Pure. */
import { FAULT_KINDS, type FaultKind, FAULTS } from "./faults.ts";
import type { Interval, Ledger, SentEvent } from "./ledger.ts";
import type { Recovery } from "./recovery.ts";

/** One fault, from its beginning until that of the next. */
export interface Episode extends Interval, Recovery {
  kind: FaultKind;
}

export const inSeconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

/** Counts are sums over the episodes of a kind, and times are their worst. */
export function tableOf(episodes: readonly Episode[], ledger: Ledger, lost: readonly SentEvent[]): string {
  const counted: Record<string, number[]> = {
    "Acknowledged": ledger.events.flatMap(({ acknowledgedAt }) => acknowledgedAt ?? []),
    "Lost": lost.map(({ acknowledgedAt }) => acknowledgedAt!),
    "Duplicates": ledger.duplicatesAt,
    "Failed calls": ledger.failedCalls.map(({ at }) => at),
  };
  const timed: Record<string, keyof Recovery> = {
    "Accepts": "acceptsMs",
    "Relays": "relaysMs",
    "Caught up": "caughtUpMs",
  };
  const head = ["Fault", "Times", ...Object.keys(counted), ...Object.keys(timed)];
  const rows = FAULT_KINDS.flatMap((kind) => {
    const own = episodes.filter((episode) => episode.kind === kind);
    if (own.length === 0) return [];
    const isDuring = (at: number): boolean => own.some(({ from, to }) => from <= at && at < to);
    return [[
      FAULTS[kind].title,
      String(own.length),
      ...Object.values(counted).map((times) => times.filter(isDuring).length.toLocaleString("en")),
      ...Object.values(timed).map((field) => inSeconds(Math.max(...own.map((episode) => episode[field])))),
    ]];
  });
  const widths = head.map((title, i) => Math.max(title.length, ...rows.map((row) => row[i]!.length)));
  return [head, widths.map((width) => "-".repeat(width)), ...rows]
    .map((row) => `| ${row.map((cell, i) => cell.padEnd(widths[i]!)).join(" | ")} |`).join("\n");
}
