/** Resends one event, and opens its delivery, where the new attempt appears. */
import { invalidState } from "../../../../lib/errors.ts";
import { type ConsoleContext, redirect, type View } from "../../table.ts";
import { baseOf } from "../endpoint/frame.tsx";
import { endpointOfPath } from "../endpoint/lookup.ts";
import { paneHref } from "./links.ts";

export async function resendEvent(c: ConsoleContext): Promise<View> {
  const { row } = await endpointOfPath(c), id = c.params.event_id!;
  const { count } = await c.api.call<{ count: number }>("POST /v1/webhooks/{webhook_id}/resend", {
    params: { webhook_id: row.id },
    body: { event_ids: [id] },
    once: c.form.get("once"),
  });
  if (count === 0) {
    throw invalidState(
      "Cannot resend this event: it is over 30 days old, its payload is erased, or the endpoint no longer subscribes to it.",
      "Check the endpoint's event types and filter.",
    );
  }
  if (c.form.get("back") === "event") return redirect(`/console/events/${id}`);
  return redirect(paneHref({ url: new URL(baseOf(row) + c.url.search, c.url) }, id));
}
