/** Compares the large store with the small one. No cost may grow by more than half. */
import { markdownTable } from "../http/figures.ts";
import { type Round, slot } from "../measures.ts";
import { figure } from "../report.ts";

const MAX_GROWTH = 1.5;

const JUDGED: Record<string, string> = {
  serviceCpuMs: "CPU of the service an event, ms",
  postgresCpuMs: "CPU of PostgreSQL an event, ms",
  pagesRead: "pages read an event",
  walKb: "WAL an event, KB",
};
const SHOWN: Record<string, string> = {
  pagesMissed: "pages read from outside shared_buffers an event",
  pageImages: "full-page images an event",
  statements: "statements an event",
  p50Ms: "delay at healthy hosts, p50, ms",
  p99Ms: "delay at healthy hosts, p99, ms",
  refused: "refused events",
  overdueRows: "overdue rows left",
  peakRssMb: "peak memory of the service, MB",
  tableMb: "table, MB",
  indexesMb: "indexes, MB",
};

export function reportSize(phases: Round["phases"]): { markdown: string; missed: string[] } {
  const missed: string[] = [];
  const both = (phase: string, field: string): number[] =>
    ["small", "large"].map((side) => phases[slot(phase, side)]![field]!);
  function row(name: string, [small, large]: number[], isJudged: boolean): string[] {
    const isMet = large! <= MAX_GROWTH * small!;
    if (isJudged && !isMet) missed.push(name);
    return [
      name,
      figure(small!),
      figure(large!),
      small ? figure(large! / small) : "",
      isJudged ? isMet ? "yes" : "NO" : "",
    ];
  }
  const head = ["Small", "Large", "Ratio", "Met"];
  const costs = Object.entries({ ...JUDGED, ...SHOWN }).map(([field, name]) =>
    row(name, both("load", field), field in JUDGED)
  );
  const pages = Object.keys(phases[slot("usual", "small")]!)
    .map((page) => [...row(page, both("usual", page), true), ...both("first", page).map((ms) => figure(ms))]);
  if (both("load", "overdueRows").some((rows) => rows > 0)) {
    missed.push("retention deletes as much as the load adds");
  }
  const tables = [
    markdownTable(["Measure", ...head], costs),
    markdownTable(["Page, ms", ...head, "First, small", "First, large"], pages),
  ];
  return { markdown: tables.join("\n\n"), missed };
}
