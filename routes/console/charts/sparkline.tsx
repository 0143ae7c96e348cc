/** The small charts in a table's row. */
import { type Hour, totalOf } from "../../../actors/delivery/stats/stats.ts";
import { count, plural } from "../format.ts";
import type { Html } from "../table.ts";
import type { Tone } from "../ui/kit.ts";

export function Spark({ hours }: { hours: readonly Hour[] }): Html {
  const top = Math.max(...hours.map(({ succeeded, failed }) => succeeded + failed)), total = totalOf(hours);
  if (top === 0) return <span class="muted">–</span>;
  const height = (attempts: number): number => attempts && Math.max(2, Math.round(22 * attempts / top));
  const bar = (i: number, below: number, attempts: number): string =>
    attempts === 0 ? "" : `M${4 * i} ${24 - height(below)}h2v-${height(attempts)}h-2z`;
  return (
    <svg
      class="spark"
      viewBox="0 0 96 24"
      role="img"
      aria-label={`${count(total.succeeded)} delivered, ${plural(total.failed, "failed attempt")}`}
    >
      <path class="rules" d="M0 23.5h96" />
      <path class="bars ok" d={hours.map((hour, i) => bar(i, 0, hour.succeeded)).join("")} />
      <path class="bars warn" d={hours.map((hour, i) => bar(i, hour.succeeded, hour.failed)).join("")} />
    </svg>
  );
}

/** @param p.share from 0 to 1. The figure itself stands beside the meter. */
export const Meter = (p: { share: number; tone: Tone }): Html => (
  <svg class="meter" aria-hidden="true">
    <rect class={`bars ${p.tone}`} width={`${Math.round(100 * p.share)}%`} height="4" rx="2" />
  </svg>
);
