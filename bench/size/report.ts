/** Compares the large store with the small one. Each ratio has a limit that the last release met. */
import { markdownTable } from "../http/figures.ts";
import { type Round, slot } from "../measures.ts";
import { figure } from "../report.ts";

const MAX_GROWTH = 1.5;
/** A random idempotency key lands on another page of a large index, and PostgreSQL logs that page whole. */
const MAX_WAL_GROWTH = 2.2;
/** A page's time is the median of a few visits in one round, so a few milliseconds are noise. */
const MAX_PAGE_GROWTH = 2, PAGE_SLACK_MS = 10;

const JUDGED: Record<string, [name: string, maxGrowth: number]> = {
  serviceCpuMs: ["CPU of the service an event, ms", MAX_GROWTH],
  postgresCpuMs: ["CPU of PostgreSQL an event, ms", MAX_GROWTH],
  pagesRead: ["pages read an event", MAX_GROWTH],
  walKb: ["WAL an event, KB", MAX_WAL_GROWTH],
};
/** This page reads the last hour's attempts, so its time depends on recent traffic and not on the store's size. */
const UNJUDGED_PAGE = "/platform/activity";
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

export function reportSize(phases: Round): { markdown: string; missed: string[] } {
  const missed: string[] = [];
  const both = (phase: string, field: string): number[] =>
    ["small", "large"].map((side) => phases[slot(phase, side)]![field]!);
  function row(name: string, [small, large]: number[], maxGrowth?: number, slack: number = 0): string[] {
    const isJudged = maxGrowth !== undefined, isMet = isJudged && large! <= maxGrowth * small! + slack;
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
  const costs = [
    ...Object.entries(JUDGED).map(([field, [name, maxGrowth]]) => row(name, both("load", field), maxGrowth)),
    ...Object.entries(SHOWN).map(([field, name]) => row(name, both("load", field))),
  ];
  const pages = Object.keys(phases[slot("usual", "small")]!).map((page) => [
    ...row(page, both("usual", page), page === UNJUDGED_PAGE ? undefined : MAX_PAGE_GROWTH, PAGE_SLACK_MS),
    ...both("first", page).map((ms) => figure(ms)),
  ]);
  if (both("load", "overdueRows").some((rows) => rows > 0)) {
    missed.push("retention deletes as much as the load adds");
  }
  const tables = [
    markdownTable(["Measure", ...head], costs),
    markdownTable(["Page, ms", ...head, "First, small", "First, large"], pages),
  ];
  return { markdown: tables.join("\n\n"), missed };
}
