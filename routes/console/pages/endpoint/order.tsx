/** The owners that wait at an ordered endpoint, each with the event that it waits for and the two ways on. */
import { holds } from "../../../../actors/accounts/reach.ts";
import { invalidState } from "../../../../lib/errors.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { OrderShown } from "../../../api/order.ts";
import { count, plural } from "../../format.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../../table.ts";
import { Card, Mark, Time } from "../../ui/kit.ts";
import { Act, baseOf } from "./frame.tsx";
import { LATE_MS } from "./trouble.tsx";

const MAX_ROWS = 10;

/** Null: no owner has waited for long. */
export async function waitingOwners(c: ConsoleContext, row: EndpointRow, manage: boolean): Promise<Html> {
  if (!row.ordering || row.deleted_at !== null || c.visitor.key.level === "identity") return null;
  const order = await c.api.call<OrderShown>("GET /v1/webhooks/{webhook_id}/order", {
    params: { webhook_id: row.id },
  });
  const shown = order.first_events
    .filter(({ stopped, occurred_at }) =>
      stopped || !row.paused_at && Date.parse(occurred_at) < c.now - LATE_MS
    )
    .slice(0, MAX_ROWS);
  if (shown.length === 0) return null;
  const more = order.waiting_owners - shown.length;
  return (
    <Card
      title={plural(order.waiting_owners, "owner is waiting", "owners are waiting")}
      hint={more > 0
        ? `The ${count(shown.length)} worst. Other owners are not blocked`
        : "Other owners are not blocked"}
      flush
    >
      <ul class="incidents">
        {shown.map((event) => <Owner c={c} row={row} event={event} manage={manage} />)}
      </ul>
    </Card>
  );
}

function Owner(
  { c, row, event, manage }: {
    c: ConsoleContext;
    row: EndpointRow;
    event: OrderShown["first_events"][number];
    manage: boolean;
  },
) {
  const { id, stopped, behind } = event, tone = stopped ? "bad" : "warn", fields = { event_id: id };
  const name = `${event.type}, number ${count(event.sequence)}`, which = <span class="sr">{`: ${id}`}</span>;
  return (
    <li class="incident">
      <div>
        <h2>
          <span class={`mark ${tone}`}>
            <Mark tone={tone} />
          </span>
          <span class="wrap">{event.owner_id ?? id}</span>
        </h2>
        <p>
          <b>{stopped ? "Stopped by " : "Waits for "}</b>
          {holds(c.visitor.key, "events:read") ? <a href={`/console/events/${id}`}>{name}</a> : name}
          {", which occurred "}
          <Time at={Date.parse(event.occurred_at)} now={c.now} />.
        </p>
      </div>
      <p class="cost">
        <b>{count(behind)}</b> {behind === 1 ? "event" : "events"} behind it
      </p>
      <div class="actions">
        {manage && row.enabled
          ? (
            <Act c={c} primary={stopped} action={`${baseOf(row)}/send-again`} fields={fields}>
              {stopped ? "Send again" : "Retry now"}
              {which}
            </Act>
          )
          : null}
        {manage ? <Act c={c} action={`${baseOf(row)}/skip`} fields={fields}>Skip{which}</Act> : null}
      </div>
    </li>
  );
}

/** Runs the API's row on the event of the form, and leads to the endpoint's page. */
export async function decide(c: ConsoleContext, act: "skip" | "replay"): Promise<View> {
  const params = { webhook_id: c.params.webhook_id! }, event_id = c.form.get("event_id");
  const body = act === "skip" ? { event_id } : { event_ids: [event_id] };
  const { queued, skipped } = await c.api.call<{ queued?: number; skipped?: boolean }>(
    `POST /v1/webhooks/{webhook_id}/${act}`,
    {
      params,
      body,
      once: c.form.get("once"),
    },
  );
  if (queued === 0) {
    throw invalidState(
      "Cannot send it again: it is gone, or the endpoint no longer subscribes to it.",
      "Skip it.",
    );
  }
  return redirect(`/console/endpoints/${params.webhook_id}?done=${skipped === false ? "ended" : act}`);
}
