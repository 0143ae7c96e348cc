/** A source's last requests: one page of its events, merged with its rejections and duplicates. */
import { DUPLICATE } from "../../../../actors/ingest/rejections/describe.ts";
import { rejectionsIn, summaryOf } from "../../../../actors/ingest/rejections/read.ts";
import type { SearchPage } from "../../../api/search/schemas.ts";
import type { SourceShown } from "../../../api/sources.ts";
import { count, escapeBidi } from "../../format.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Card, Empty, Moment, Pill, StatusBadge, Table, Th } from "../../ui/kit.ts";
import { STATUS_OF } from "../events/cells.tsx";

/** Of events, and of the other requests, so that neither hides the other. */
const MAX_ROWS = 10;

export async function lastRequests(c: ConsoleContext, { id, tenant_id }: SourceShown): Promise<Html> {
  const query = { tenant_id, owner_id: id, limit: String(MAX_ROWS) };
  const { data } = await c.api.call<SearchPage>("GET /v1/events", { query });
  const { entries, isPartial } = await rejectionsIn(c.services, { level: "platform" }, 0, id);
  const rows = [
    ...entries.slice(0, MAX_ROWS).map((one) => ({
      ...one,
      badge: one.code === DUPLICATE ? <Pill tone="idle">Duplicate</Pill> : <StatusBadge status="rejected" />,
      text: `${one.status}${one.count > 1 ? ` ×${count(one.count)}` : ""} · ${summaryOf(one)}`,
    })),
    ...data.filter(({ owner_kind }) => owner_kind === "source").map((event) => ({
      ...event,
      at: Date.parse(event.occurred_at),
      badge: <StatusBadge status={STATUS_OF[event.delivery.status]} quiet />,
      text: <a class="link mono" href={`/console/events/${event.id}`}>{event.type}</a>,
    })),
  ].sort((a, b) => b.at - a.at).map(({ at, badge, text, event_id }) => (
    <tr>
      <th scope="row" class="break">{text}</th>
      <td>{badge}</td>
      <td class="break mono">{escapeBidi(event_id ?? "–")}</td>
      <td>
        <Moment at={at} now={c.now} seconds />
      </td>
    </tr>
  ));
  const head = ["Event or cause", "Status", "Provider's ID", "Time"].map((text) => <Th>{text}</Th>);
  const all = <a class="link" href={`/console/${tenant_id}/events?owner_id=${id}`}>View all events</a>;
  const footer = (isPartial || Math.max(data.length, entries.length) >= MAX_ROWS) &&
    `This list has only the last ${MAX_ROWS} events, and up to ${MAX_ROWS} other requests.`;
  return (
    <Card title="Last requests" flush hint={all} footer={footer}>
      {rows.length > 0 ? <Table label="Requests" head={head}>{rows}</Table> : <Empty title="No requests" />}
    </Card>
  );
}
