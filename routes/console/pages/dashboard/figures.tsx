/** The dashboard's figures. Each comes from the hourly statistics or the backlog's count, so none needs a scan. */
import { addSlot, emptySlot } from "../../../../actors/delivery/stats/charts/slots.ts";
import { type Hour, totalOf } from "../../../../actors/delivery/stats/stats.ts";
import { failedIn, type Now } from "../../../../actors/incidents/incidents.ts";
import { bucketOf, quantile } from "../../../../lib/histogram.ts";
import { DEADLINE_MS, MAX_DEADLINE_MS } from "../../../../lib/limits.ts";
import { isUncounted } from "../../parts/count_age.ts";
import type { ChartProps } from "../../charts/figures.tsx";
import { count, spanOrDash } from "../../format.ts";
import type { Html } from "../../table.ts";
import { Figure } from "../../ui/kit.ts";

/** @param p.events the path of the list of events. Null: the visitor may not open it. */
export function Figures(p: { chart: ChartProps; now: Now; events: string | null; children: Html }): Html {
  const total = emptySlot(0), { waiting, retrying, found, complete, counted } = p.now;
  for (const bar of p.chart.bars) addSlot(total, bar);
  const failed = failedIn(p.now);
  // A disabled endpoint gets no further attempt.
  const stranded = found.reduce((sum, one) => sum + (one.row.enabled ? 0 : one.waiting), 0);
  const parts = Object.entries({
    retrying,
    pending: waiting - retrying - stranded,
    failed: failed + stranded,
  }).filter(([, events]) => events > 0);
  const isUnknown = parts.length === 0 && found.some((one) => isUncounted(counted, one));
  return (
    <dl class="card figures">
      {p.children}
      <Figure
        id="undelivered"
        name="Undelivered"
        value={isUnknown ? "–" : (complete ? "" : "≈ ") + count(waiting + failed)}
      >
        {parts.length === 0
          ? isUnknown ? "Not counted yet" : "Nothing waits"
          : parts.map(([status, events], i) => [
            i > 0 && " · ",
            p.events === null
              ? `${count(events)} ${status}`
              : <a class="link" href={`${p.events}?status=${status}`}>{count(events)} {status}</a>,
          ])}
      </Figure>
      <Figure id="latency" name="Latency, p95" value={spanOrDash(quantile(total.latency, 0.95))}>
        Median {spanOrDash(quantile(total.latency, 0.5))}
      </Figure>
    </dl>
  );
}

/** No attempt outlasts its timeout. That is the default one, unless the histogram shows a longer attempt. */
export function responseTimeText(hours: readonly Hour[]): string {
  const { took } = totalOf(hours),
    most = took.length > bucketOf(DEADLINE_MS) + 1 ? MAX_DEADLINE_MS : DEADLINE_MS;
  return `Response time in 24 hours: median ${spanOrDash(quantile(took, 0.5, most))}, p95 ${
    spanOrDash(quantile(took, 0.95, most))
  }`;
}
