/** Erasing payloads: the confirmations for one event and for an owner, and the status of an owner's erasure. */
import { notFound } from "../../../../lib/errors.ts";
import { isErasable, type PayloadErasureShown } from "../../../api/events/erasure.ts";
import { eventNamed } from "../../../api/events/event_named.ts";
import { count, plural } from "../../format.ts";
import { homeOf, placeOf } from "../../reach.ts";
import { type ConsoleContext, page, redirect, type View } from "../../table.ts";
import { Card, described, Field, Head, Note, PostForm, Refused, Time } from "../../ui/kit.ts";
import { refusedFields } from "../deliveries.tsx";
import { newOnce } from "../endpoint/acts.tsx";
import { holds } from "../../../../actors/accounts/reach.ts";

function Consequences() {
  return (
    <Note tone="warn" title="This cannot be undone.">
      <p>
        Payloads, transformation outputs and stored responses are erased. Pending deliveries end, and an
        erased event cannot be replayed.
      </p>
      <p>
        Each event's ids, type, owner, channels and time stay, and so do its attempts. Receivers keep what
        they already got.
      </p>
    </Note>
  );
}

const Confirm = ({ cancel }: { cancel: string }) => (
  <div class="actions">
    <button type="submit" name="confirm" value="yes" class="danger" data-busy="Erasing …">
      Erase permanently
    </button>
    <a class="button" href={cancel}>Cancel</a>
  </div>
);

export async function eraseEventPage(c: ConsoleContext): Promise<View> {
  const { services: { kv }, visitor: { key } } = c;
  const { event } = await eventNamed(kv, c.params.event_id!, key), back = `/console/events/${event.id}`;
  if (c.form.size > 0) {
    await c.api.call("DELETE /v1/events/{event_id}/payload", { params: { event_id: event.id } });
    return redirect(back);
  }
  const place = await placeOf({ kv, key }, event.tenant ?? homeOf(key));
  return page(
    "Erase payload",
    <>
      <Head
        title="Erase payload"
        lead={
          <span class="wrap">
            {holds(key, "events:read") ? event.type : "Event"} <span class="mono">{event.id}</span>
          </span>
        }
      />
      {isErasable(event)
        ? (
          <div class="stack">
            <Consequences />
            <Card title="Confirm">
              <PostForm action={`${back}/erase`} csrf={c.csrf} once={newOnce(c)} label="Erase payload">
                <Confirm cancel={back} />
              </PostForm>
            </Card>
          </div>
        )
        : (
          <Note tone="warn" title="Only an application's events can be erased here.">
            <p>
              Mail has its own erasure requests, and the service's events are deleted by retention.{" "}
              <a href={back}>Back to the event</a>
            </p>
          </Note>
        )}
    </>,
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
  return page(
    "Erase an owner's payloads",
    <>
      <Head title="Erase an owner's payloads" lead={place.name} />
      <div class="stack">
        {error ? <Refused title="Nothing was erased." errors={errors} /> : null}
        <Consequences />
        <Card title="Confirm">
          <PostForm
            action={`${base}/erase`}
            csrf={c.csrf}
            once={newOnce(c)}
            label="Erase an owner's payloads"
          >
            <Field
              id="owner_id"
              label="Owner"
              hint="All events that this owner has now are erased, whatever a list's filters were. Later ones are not."
              error={error}
            >
              <input
                id="owner_id"
                name="owner_id"
                value={owner_id}
                required
                autocomplete="off"
                autocapitalize="off"
                spellcheck={false}
                {...described("owner_id", error)}
              />
            </Field>
            <Confirm cancel={`${base}/events?${new URLSearchParams({ owner_id })}`} />
          </PostForm>
        </Card>
      </div>
    </>,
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
      <Head title="Erasure" lead={place.name}>
        <a class="button" href={`/console/${tenant.id}/events`}>Events</a>
      </Head>
      <div class="stack" id="erasure" {...completed_at === null && { "data-live": "2000" }}>
        {completed_at === null
          ? (
            <Note tone="ok" title="The owner's payloads are being erased.">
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
        <Card title="Details">
          <dl class="facts wide">
            <dt>Erasure</dt>
            <dd class="mono wrap">{id}</dd>
            <dt>Events erased</dt>
            <dd>{count(events_erased)}</dd>
            <dt>Requested</dt>
            <dd>
              <Time at={Date.parse(requested_at)} now={c.now} />
            </dd>
            <dt>Completed</dt>
            <dd>{completed_at === null ? "Not yet" : <Time at={Date.parse(completed_at)} now={c.now} />}</dd>
          </dl>
        </Card>
      </div>
    </>,
    { place, nav: "events" },
  );
}
