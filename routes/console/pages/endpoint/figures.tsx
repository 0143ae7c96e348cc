/** An endpoint's last 24 hours: its totals, and its results by event type. */
import { longestAttemptMs } from "../../../../actors/delivery/attempts/attempt_rules.ts";
import { totalOf } from "../../../../actors/delivery/stats/stats.ts";
import { quantile } from "../../../../lib/histogram.ts";
import { totalText } from "../../parts/count_age.ts";
import { count, share, spanOrDash } from "../../format.ts";
import { HttpStatus } from "../../parts/attempt_status.tsx";
import type { Html } from "../../table.ts";
import { Card, Empty, Figure, Table, Th } from "../../ui/kit.ts";
import { listHref } from "../delivery/links.ts";
import type { StateProps } from "./incident.tsx";
import { deliveriesText } from "../dashboard/volume.tsx";

/** For operators. The portal has no percentiles. */
export function Totals({ state: { row, health, hours, results, missed } }: StateProps): Html {
  const { succeeded, repeated = 0, failed, skipped, dead, latency, took } = totalOf(hours),
    from = hours[0]!.hour;
  const percentiles = (name: string, counts: typeof took, maxMs?: number): Html => (
    <Figure name={`${name} p95`} value={spanOrDash(quantile(counts, 0.95, maxMs))}>
      Median {spanOrDash(quantile(counts, 0.5, maxMs))}
    </Figure>
  );
  const delivered = succeeded - repeated,
    deliveries = results.reduce((sum, { undelivered }) => sum + undelivered, delivered + missed);
  const rate = succeeded + failed === 0 || deliveries === 0
    ? "None counted"
    : `${share(delivered, deliveries)} of ${deliveriesText(deliveries)}`;
  const notes = [rate, repeated && `${count(repeated)} sent again`, skipped && `${count(skipped)} skipped`];
  return (
    <dl class="card figures" id="figures">
      <Figure name="Delivered in 24 h" value={totalText(succeeded, health?.last_success_at, from)}>
        {notes.filter(Boolean).join(", ")}
      </Figure>
      <Figure name="Failed attempts" value={totalText(failed, health?.last_failure_at, from)}>
        {count(dead)} with no retry left
      </Figure>
      {percentiles("Latency", latency)}
      {percentiles("Response time", took, longestAttemptMs(row))}
    </dl>
  );
}

export function TypeResults({ c, state: { results, missed } }: StateProps): Html {
  const head = (
    <>
      <Th>Event type</Th>
      <Th num>Delivered</Th>
      <Th num>Undelivered</Th>
      <Th num optional>Last response</Th>
    </>
  );
  return (
    <Card
      id="results"
      title="Results by type"
      hint={<small>Last 24 hours</small>}
      flush
      footer={missed > 0 && `${count(missed)} more failed while the endpoint was disabled.`}
    >
      {results.length === 0
        ? <Empty title="No results yet" />
        : (
          <Table label="Results by type" layout="compact" head={head}>
            {results.map(({ type, delivered, undelivered, last }) => (
              <tr>
                <td class="fill">
                  {type === null
                    ? "Other types"
                    : (
                      <a class="row-link clip" href={listHref(c, { type })} title={type}>
                        <code>{type}</code>
                      </a>
                    )}
                </td>
                <td class="num">{count(delivered)}</td>
                <td class="num">
                  <span class={undelivered > 0 ? "toned warn" : "muted"}>{count(undelivered)}</span>
                </td>
                <td class="num optional">{last ? <HttpStatus attempt={last} /> : "–"}</td>
              </tr>
            ))}
          </Table>
        )}
    </Card>
  );
}
