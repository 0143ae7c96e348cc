/** The table of events: each with what a search matched, and its deliveries, which link to their last attempts. */
import type { FoundEvent } from "../../../api/search/schemas.ts";
import { escapeBidi } from "../../format.ts";
import { outcomeText } from "../../status.tsx";
import { Pill, Table, Th, Time, type Tone } from "../../ui/kit.ts";
import type { Names } from "./results.ts";

type Delivery = FoundEvent["delivery"]["endpoints"][number];

/** Worst first. */
const STATUSES: Record<Delivery["status"], { tone: Tone; word: string }> = {
  failed: { tone: "bad", word: "Failed" },
  missed: { tone: "bad", word: "Missed" },
  retrying: { tone: "warn", word: "Retrying" },
  waiting: { tone: "idle", word: "Pending" },
  succeeded: { tone: "ok", word: "Delivered" },
  cancelled: { tone: "idle", word: "Cancelled" },
  skipped: { tone: "idle", word: "Skipped" },
};
const rankOf = ({ status }: Delivery): number => Object.keys(STATUSES).indexOf(status);

const FIELDS: Record<NonNullable<FoundEvent["matched"]>["field"], string> = {
  id: "webhook-id",
  event_id: "event id",
  owner_id: "owner",
  tenant_id: "tenant",
  type: "type",
  payload: "payload",
};

/** The event's page has the others. */
const DELIVERIES_SHOWN = 3;

export function EventRows({ events, names, now }: { events: FoundEvent[]; names: Names; now: number }) {
  // A search always has the column, because it appends the rows of later pages.
  const hasOwners = events.some(({ owner_id, matched }) => owner_id !== null || matched !== null);
  return (
    <Table
      label="Events"
      head={
        <>
          <Th>Event</Th>
          <Th>When</Th>
          {hasOwners ? <Th>Owner</Th> : null}
          {names.tenants === null ? null : <Th>Tenant</Th>}
          <Th>Delivery</Th>
        </>
      }
    >
      {events.map((event) => (
        <tr>
          <th scope="row" class="event">
            <a class="mono type-name" href={`/console/events/${event.id}`}>{event.type}</a>
            <span class="sub mono wrap">{event.id}</span>
            {event.event_id === null || event.event_id === event.id
              ? null
              : <span class="sub wrap">{event.event_id}</span>}
            {event.channels === null
              ? null
              : <span class="sub wrap">Channels: {event.channels.join(", ")}</span>}
            {event.erased ? <span class="sub">payload erased</span> : null}
            <Matched matched={event.matched} />
          </th>
          <td class="nowrap no-label">
            <Time at={Date.parse(event.occurred_at)} now={now} />
          </td>
          {hasOwners
            ? (
              <td class="owner">
                {event.owner_id ?? "–"}
                {event.sequence === null ? null : <span class="sub">Sequence {event.sequence}</span>}
              </td>
            )
            : null}
          {names.tenants === null
            ? null
            : <td class="owner">{names.tenants.get(event.tenant_id ?? "") ?? "–"}</td>}
          <td class="wrap no-label">
            <Deliveries event={event} names={names.endpoints} />
          </td>
        </tr>
      ))}
    </Table>
  );
}

function Matched({ matched }: Pick<FoundEvent, "matched">) {
  if (matched === null) return null;
  const { field, snippet } = matched;
  return (
    <span class="sub wrap snippet">
      Found in the {FIELDS[field]}
      {snippet === null ? null : (
        <>
          {": "}
          <code>
            {escapeBidi(snippet.before)}
            <mark>{escapeBidi(snippet.match)}</mark>
            {escapeBidi(snippet.after)}
          </code>
        </>
      )}
    </span>
  );
}

function Deliveries({ event, names }: { event: FoundEvent; names: Names["endpoints"] }) {
  const page = `/console/events/${event.id}`;
  const all = event.delivery.endpoints.toSorted((a, b) => rankOf(a) - rankOf(b));
  if (all.length === 0) {
    return (
      <div class="delivered-to">
        <Pill tone="idle">No endpoint matched</Pill> <a href={page}>See why</a>
      </div>
    );
  }
  return (
    <>
      {all.slice(0, DELIVERIES_SHOWN).map(({ webhook_id, status, last_attempt: last }) => (
        <div class="delivered-to">
          <Pill tone={STATUSES[status].tone}>{STATUSES[status].word}</Pill> {names === null
            ? null
            : last === null
            ? <a href={page}>{names.get(webhook_id)}</a>
            : (
              <a href={`/console/endpoints/${webhook_id}/deliveries/${last.id}`}>
                {status === "skipped" ? "" : `${outcomeText(last)} · `}
                {names.get(webhook_id)}
              </a>
            )}
        </div>
      ))}
      {all.length > DELIVERIES_SHOWN
        ? <a class="sub" href={page}>{all.length - DELIVERIES_SHOWN} more</a>
        : null}
    </>
  );
}
