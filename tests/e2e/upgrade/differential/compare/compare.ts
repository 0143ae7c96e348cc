/** Finds the differences between two releases that could break a program. Pure. */
import { adviceIn, Masks } from "./masks.ts";
import type { Difference, Outcome } from "./outcome.ts";
import { compareStreams } from "./streams.ts";
import { compareValues, show } from "./values.ts";

export function compare(before: readonly Outcome[], after: readonly Outcome[]): Difference[] {
  const advice = adviceIn([...before, ...after]), later = new Map(after.map((one) => [one.call, one]));
  return before.flatMap((earlier) =>
    differencesOf(earlier, later.get(earlier.call), advice).map((what) => ({ call: earlier.call, what }))
  );
}

function differencesOf(before: Outcome, after: Outcome | undefined, advice: string[]): string[] {
  if (after === undefined) return ["the script no longer reaches this call"];
  if (before.failed && !after.failed && before.kind !== "check") return [];
  const masks = new Masks(advice, before.varies);
  if (before.failed !== after.failed) {
    const summary = ({ result, streams }: Outcome): string =>
      `${show(masks.value(result))} ${masks.text(streams?.stderr ?? "")}`.trim();
    return [`it ${after.failed ? "now" : "no longer"} fails: ${summary(before)} became ${summary(after)}`];
  }
  const found = compareValues("result", masks.value(before.result), masks.value(after.result), before.grows);
  for (const stream of ["stdout", "stderr"] as const) {
    const texts = { before: before.streams?.[stream] ?? "", after: after.streams?.[stream] ?? "" };
    found.push(...compareStreams(stream, texts, masks, before));
  }
  return found;
}

/** Two releases that refuse a mistyped call agree, so each call must also end as the script expects. */
export function unexpectedEnds(before: readonly Outcome[], after: readonly Outcome[]): string[] {
  const wasRefused = new Set(before.filter(({ failed }) => failed).map(({ call }) => call));
  return after.flatMap(({ call, kind = "valid", failed, result, streams }) => {
    if (kind === "valid" && failed) return `${call} fails: ${show(result)} ${streams?.stderr ?? ""}`.trim();
    return kind === "invalid" && !failed && !wasRefused.has(call) ? `${call} is not refused` : [];
  });
}
