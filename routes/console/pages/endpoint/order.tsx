/** The owners that wait at an ordered endpoint, each with the event that blocks it, which can be resent or skipped. */
import type { OrderShown } from "../../../api/order.ts";
import { count, plural } from "../../format.ts";
import { offers } from "../../offers.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../../table.ts";
import { Card, Moment, Pill, Table, Th } from "../../ui/kit.ts";
import { paneHref } from "../delivery/links.ts";
import { mayManage, mayOperate } from "./acts.tsx";
import type { StateProps } from "./incident.tsx";
import { LATE_MS } from "./cause.tsx";
import { Act, baseOf, type EndpointProps } from "./frame.tsx";

const MAX_ROWS = 10;

/** Null: no owner has waited for long behind an event that needs a person. */
export async function waitingOwners({ c, endpoint, state }: StateProps): Promise<Html> {
  const { row } = endpoint;
  if (!row.ordering || row.deleted_at !== null || c.visitor.key.level === "identity") return null;
  const order = await c.api.call<OrderShown>("GET /v1/webhooks/{webhook_id}/order", { params: c.params });
  // An event that has not failed is just next in line, unless it is a dead letter or waits for the code.
  const isHeld = state.for_code !== undefined ||
    state.counted.waits?.get(row.id)?.dead_lettered !== undefined;
  const shown = order.first_events
    .filter(({ id, stopped }) => stopped || isHeld || state.blockers.some((one) => one.id === id))
    .filter(({ stopped, occurred_at }) =>
      stopped || !row.paused_at && Date.parse(occurred_at) < c.now - LATE_MS
    )
    .slice(0, MAX_ROWS);
  if (shown.length === 0) return null;
  return (
    <Card
      id="owners"
      title={plural(order.waiting_owners, "owner is waiting", "owners are waiting")}
      hint={<small>Other owners are not blocked</small>}
      flush
    >
      <Table
        label="Waiting owners"
        head={
          <>
            <Th>Owner</Th>
            <Th>Status</Th>
            <Th>Blocked by</Th>
            <Th>Since</Th>
            <Th num>Behind it</Th>
            <Th />
          </>
        }
      >
        {shown.map((event) => <Owner c={c} endpoint={endpoint} event={event} />)}
      </Table>
    </Card>
  );
}

function Owner({ c, endpoint, event }: EndpointProps & { event: OrderShown["first_events"][number] }): Html {
  const { id, stopped } = event, base = baseOf(endpoint.row), which = <span class="sr">{`: ${id}`}</span>;
  return (
    <tr id={`blocking-${id}`}>
      <td>
        <b class="clip">{event.owner_id ?? id}</b>
      </td>
      <td>
        <Pill tone={stopped ? "bad" : "warn"}>{stopped ? "Stopped" : "Waiting"}</Pill>
      </td>
      <td>
        <a class="link clip" href={paneHref(c, id)}>
          <code>{event.type}</code> #{event.sequence}
        </a>
      </td>
      <td>
        <Moment at={Date.parse(event.occurred_at)} now={c.now} />
      </td>
      <td class="num">{count(event.behind)}</td>
      <td class="num">
        {mayOperate(c.visitor, endpoint) && (
          <>
            {endpoint.row.enabled && offers(c, "resend") && (
              <Act c={c} class="button small" action={`${base}/events/${id}/resend`}>Resend{which}</Act>
            )}{" "}
            {mayManage(c.visitor, endpoint) && (
              <Act c={c} class="button small" action={`${base}/skip`} fields={{ event_id: id }}>
                Skip{which}
              </Act>
            )}
          </>
        )}
      </td>
    </tr>
  );
}

export async function skipEvent(c: ConsoleContext): Promise<View> {
  const { skipped } = await c.api.call<{ skipped: boolean }>("POST /v1/webhooks/{webhook_id}/skip", {
    params: c.params,
    body: { event_id: c.form.get("event_id") },
    once: c.form.get("once"),
  });
  return redirect(`/console/endpoints/${c.params.webhook_id}?done=${skipped ? "skip" : "ended"}`);
}
