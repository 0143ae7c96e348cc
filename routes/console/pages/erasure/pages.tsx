/** Erasing payloads: the confirmations for one event and for an owner, and the status of an owner's erasure. */
import { notFound } from "../../../../lib/errors.ts";
import { isErasable, type PayloadErasureShown } from "../../../api/events/erasure.ts";
import { eventNamed } from "../../../api/events/event_named.ts";
import { refusedFields } from "../../filters.tsx";
import { count, plural } from "../../format.ts";
import { homeOf, placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, page, redirect, type View } from "../../table.ts";
import { Card, described, Dialog, Facts, Field, Head, Note, Refused, Time } from "../../ui/kit.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";

const Consequences = (): Html => (
  <Note tone="warn" title="This cannot be undone.">
    Payloads, transformation outputs and stored responses are erased, so the events can no longer be delivered
    or resent. Their IDs, type, owner, channels, time and attempts stay. Receivers keep what they already got.
  </Note>
);

const Confirm = (): Html => (
  <button type="submit" name="confirm" value="yes" class="button danger" data-busy="Erasing…">
    Erase permanently
  </button>
);

export async function eraseEventPage(c: ConsoleContext): Promise<View> {
  const { services: { kv }, visitor: { key } } = c;
  const { event } = await eventNamed(kv, c.params.event_id!, key), back = `/console/events/${event.id}`;
  if (c.form.size > 0) {
    await c.api.call("DELETE /v1/events/{event_id}/payload", { params: { event_id: event.id } });
    return redirect(back);
  }
  const place = await placeOf({ kv, key }, event.tenant ?? homeOf(key));
  const title = "Erase payload", lead = `${holds(key, "events:read") ? event.type : "Event"} ${event.id}`;
  return page(
    title,
    <Dialog
      c={c}
      title={title}
      lead={lead}
      action={`${back}/erase`}
      back={back}
      buttons={isErasable(event) && <Confirm />}
    >
      {isErasable(event)
        ? <Consequences />
        : (
          <Note tone="warn" title="Only an application's events can be erased here.">
            Mail has its own erasure requests, and the service's events are deleted by retention.
          </Note>
        )}
    </Dialog>,
    { place, nav: "events" },
  );
}

export async function eraseOwnerPage(c: ConsoleContext): Promise<View> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!), { tenant } = place;
  if (tenant === null) throw notFound("route");
  const owner_id = c.form.get("owner_id") ?? c.query.get("owner_id") ?? "", base = `/console/${tenant.id}`;
  let errors: { id: string; message: string }[] = [];
  if (c.form.size > 0) {
    try {
      const { id } = await c.api.call<PayloadErasureShown>("POST /v1/tenants/{tenant_id}/payload-erasures", {
        params: { tenant_id: tenant.id },
        body: { owner_id },
        once: c.form.get("once"),
      });
      return redirect(`${base}/erasures/${id}`);
    } catch (thrown) {
      errors = refusedFields(thrown);
    }
  }
  const error = errors[0]?.message;
  const title = "Erase an owner's payloads", back = `${base}/events?${new URLSearchParams({ owner_id })}`;
  return page(
    title,
    <Dialog c={c} title={title} lead={place.name} action={`${base}/erase`} back={back} buttons={<Confirm />}>
      {error
        ? <Refused title="Nothing was erased." errors={[{ id: "erased-owner", message: error }]} />
        : null}
      <Field
        id="erased-owner"
        label="Owner"
        hint="All events that this owner has now are erased, whatever a list's filters were. Later ones are not."
        error={error}
      >
        <input
          id="erased-owner"
          name="owner_id"
          value={owner_id}
          required
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          {...described("erased-owner", error)}
        />
      </Field>
      <Consequences />
    </Dialog>,
    { place, nav: "events", ...error && { status: 400 } },
  );
}

export async function erasurePage(c: ConsoleContext): Promise<View> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!), { tenant } = place;
  if (tenant === null) throw notFound("route");
  const { id, events_erased, requested_at, completed_at } = await c.api.call<PayloadErasureShown>(
    "GET /v1/tenants/{tenant_id}/payload-erasures/{payload_erasure_id}",
    { params: { tenant_id: tenant.id, payload_erasure_id: c.params.payload_erasure_id! } },
  );
  return page(
    "Erasure",
    <>
      <Head title="Erasure" lead={place.name} back={[`/console/${tenant.id}/events`, "Events"]} />
      <div class="stack" id="erasure" {...completed_at === null && { "data-live": "2000" }}>
        {completed_at === null
          ? (
            <Note tone="info" title="The owner's payloads are being erased.">
              <p>
                It continues if you leave this page. <a href={c.url.pathname}>Refresh</a>
              </p>
            </Note>
          )
          : events_erased === 0
          ? (
            <Note tone="warn" title="Nothing was erased: this tenant has no events of that owner.">
              <p>An owner must be written exactly as in its events, including case and spaces.</p>
            </Note>
          )
          : <Note tone="ok" title={`Erased the payloads of ${plural(events_erased, "event")}.`} />}
        <Card>
          <Facts
            of={{
              "Events erased": count(events_erased),
              Requested: <Time at={Date.parse(requested_at)} now={c.now} />,
              Completed: completed_at === null
                ? "Not yet"
                : <Time at={Date.parse(completed_at)} now={c.now} />,
              ID: <code>{id}</code>,
            }}
          />
        </Card>
      </div>
    </>,
    { place, nav: "events" },
  );
}
