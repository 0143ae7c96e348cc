/** The sparkline of an endpoint in a list. Full charts are in `charts/`. */
import { type Hour, totalOf } from "../../../actors/delivery/operator/stats.ts";
import { barHeight } from "./plot.tsx";
import { count, plural } from "../format.ts";

/** The last 24 hours as small bars, for a row of a table. */
export function Spark({ hours }: { hours: readonly Hour[] }) {
  const top = Math.max(1, ...hours.map((hour) => hour.succeeded + hour.failed));
  const total = totalOf(hours);
  const said = total.succeeded + total.failed === 0
    ? "No attempts in the last 24 hours"
    : `Last 24 hours: ${count(total.succeeded)} delivered, ${plural(total.failed, "failed attempt")}`;
  /**
   * All bars as one path. For each hour `bar` says how far above the ground its bar begins, and its height.
   */
  const shape = (bar: (hour: Hour) => [from: number, height: number]) =>
    hours.map((hour, i) => {
      const [from, height] = bar(hour);
      return height === 0
        ? ""
        : `M${5 * i} ${(26 - from).toFixed(1)}v-${height.toFixed(1)}h4v${height.toFixed(1)}z`;
    }).join("");
  return (
    <svg class="spark" width="120" height="26" viewBox="0 0 120 26" role="img" aria-label={said}>
      <title>{said}</title>
      <path class="zero" d={shape((hour) => [0, hour.succeeded + hour.failed === 0 ? 1 : 0])} />
      <path class="ok" d={shape((hour) => [0, barHeight(24 * hour.succeeded / top)])} />
      <path class="bad" d={shape((hour) => [24 * hour.succeeded / top, barHeight(24 * hour.failed / top)])} />
    </svg>
  );
}
