/** A tenant's events, newest first. */
import { MAX_TYPE_NAME_CHARS } from "../../../lib/type_names.ts";
import { RefusedFilter, TimeRange } from "../filters.tsx";
import { MAX_CHANNEL_CHARS, MAX_OWNER_KEY_BYTES } from "../../../lib/limits.ts";
import { fromInputTime } from "../format.ts";
import { placeOf } from "../reach.ts";
import type { EventIndex, List } from "../shapes.ts";
import { type ConsoleContext, page, type PageView } from "../table.ts";
import { Card, Empty, Head, LiveBar, pager, Table, Th, Time } from "../ui.tsx";
import { refusedFields, warnedFields } from "./deliveries.tsx";
import { notFound } from "../../../lib/errors.ts";

const FILTERS = ["type", "channel", "identity_id", "owner_id", "since", "until"] as const;

export async function eventList(c: ConsoleContext): Promise<PageView> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  if (place.tenant === null) throw notFound("route"); // the API lists a tenant's events only
  const given = (name: string) => c.query.get(name)?.trim() ?? "";
  const filtered = FILTERS.some((name) => given(name) !== ""), first = !c.query.has("cursor");
  const mail = await c.services.mail.inUse(), { portal } = c.visitor;
  let list: List<EventIndex> = { data: [], next_cursor: null };
  let errors: { id: string; message: string }[] = [];
  try {
    list = await c.api.call("GET /v1/tenants/{tenant_id}/events", {
      params: { tenant_id: place.tenant.id },
      query: {
        type: given("type"),
        channel: given("channel"),
        identity_id: given("identity_id"),
        owner_id: given("owner_id"),
        since: fromInputTime(given("since")),
        until: fromInputTime(given("until")),
        cursor: c.query.get("cursor") ?? undefined,
      },
    });
    errors = warnedFields(list);
  } catch (thrown) {
    errors = refusedFields(thrown);
  }
  return page(
    "Events",
    <>
      <Head
        title="Events"
        lead="What happened, newest first. Each one leads to who received it and why."
      />
      <div class="stack">
        <Card
          title="Events"
          hint={first ? <LiveBar id="events" refresh={c.url.pathname + c.url.search} /> : undefined}
          flush
          footer={pager(c.url, list.next_cursor)}
        >
          <div class="inset">
            <form class="filters" method="get" role="search" aria-label="Events">
              <div class="field">
                <label for="type">Type</label>
                <input
                  id="type"
                  name="type"
                  value={given("type")}
                  size={15}
                  maxlength={MAX_TYPE_NAME_CHARS}
                />
              </div>
              <div class="field">
                <label for="channel">Channel</label>
                <input
                  id="channel"
                  name="channel"
                  value={given("channel")}
                  size={15}
                  maxlength={MAX_CHANNEL_CHARS}
                  autocapitalize="none"
                />
              </div>
              {portal && given("owner_id") === "" ? null : (
                <div class="field">
                  <label for="owner_id">Owner</label>
                  <input
                    id="owner_id"
                    name="owner_id"
                    value={given("owner_id")}
                    size={15}
                    maxlength={MAX_OWNER_KEY_BYTES}
                  />
                </div>
              )}
              {mail || given("identity_id") !== ""
                ? (
                  <div class="field">
                    <label for="identity_id">Identity</label>
                    <input
                      id="identity_id"
                      name="identity_id"
                      value={given("identity_id")}
                      size={15}
                      placeholder="idn_…"
                    />
                  </div>
                )
                : null}
              <TimeRange from="since" to="until" given={given} />
              <button type="submit">Filter</button>
              {filtered ? <a class="button quiet" href={c.url.pathname}>Clear</a> : null}
            </form>
          </div>
          <RefusedFilter errors={errors} />
          <div id="events" {...(first && errors.length === 0 ? { "data-live": "5000" } : {})}>
            {errors.length > 0
              ? null
              : list.data.length > 0
              ? <EventRows events={list.data} now={c.now} />
              : (
                <Empty title={filtered ? "No event fits the filter" : "No events yet"}>
                  {filtered
                    ? "Widen the time, or clear a field."
                    : portal
                    ? "They appear here as soon as something happens."
                    : "Events are written in the commit of the change they tell of, through the API or the application's own code."}
                </Empty>
              )}
          </div>
        </Card>
      </div>
    </>,
    { place, nav: "events" },
  );
}

/**
 * Owners and sequences are shown where an event has them.
 * @param owners names of the events' tenants, where there are several.
 */
export function EventRows(
  { events, now, owners = null }: {
    events: EventIndex[];
    now: number;
    owners?: ReadonlyMap<string, string> | null;
  },
) {
  const ordered = events.some(({ sequence }) => sequence !== null);
  return (
    <Table
      label="Events"
      head={
        <>
          <Th>When</Th>
          <Th>Type</Th>
          {ordered ? <Th>Owner</Th> : null}
          {owners === null ? null : <Th>Tenant</Th>}
          {ordered ? <Th num>Sequence</Th> : null}
          <Th>Event id</Th>
        </>
      }
    >
      {events.map((event) => (
        <tr>
          <td class="nowrap">
            <a href={`/console/events/${event.id}`}>
              <Time at={Date.parse(event.occurred_at)} now={now} />
            </a>
          </td>
          <td class="mono">
            <span class="type-name">{event.type}</span>
            {event.channels === null
              ? null
              : <span class="sub wrap">Channels: {event.channels.join(", ")}</span>}
          </td>
          {ordered
            ? (
              <td class="wrap">
                {event.owner_id ?? "–"}
                {event.owner_id === null ? null : <span class="sub">{event.owner_kind}</span>}
              </td>
            )
            : null}
          {owners === null ? null : <td>{owners.get(event.tenant_id ?? "") ?? "–"}</td>}
          {ordered ? <td class="num">{event.sequence ?? "–"}</td> : null}
          <td class="nowrap">
            <span class="mono">{event.id}</span>
            {event.event_id === null || event.event_id === event.id
              ? null
              : <span class="sub wrap">{event.event_id}</span>}
            {event.erased ? <span class="sub">payload erased</span> : null}
          </td>
        </tr>
      ))}
    </Table>
  );
}
