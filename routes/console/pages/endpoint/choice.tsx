/**
 * The pages of the two bulk actions: recover undelivered events, and cancel waiting ones. The events are
 * chosen by type and time, counted, and only then can the action be confirmed.
 */
import { notFound } from "../../../../lib/errors.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { demand } from "../../../server/auth.ts";
import { iso } from "../../../server/schemas.ts";
import { scopeDenied } from "../../../server/scope.ts";
import { fromInputTime, plural } from "../../format.ts";
import { nameOf } from "../../incident_words.ts";
import { endpointOf, type Place } from "../../reach.ts";
import { type ConsoleContext, page, type PageView, redirect, type View } from "../../table.ts";
import { Card, described, Field, Head, Note, PostForm, Refused, TimeField, ZoneField } from "../../ui/kit.ts";
import { refusedFields } from "../deliveries.tsx";
import { newOnce } from "./acts.tsx";
import { baseOf, crumbsOf } from "./frame.tsx";

/** What becomes of the chosen events. Both rows of the API take the same fields, and count with `dry_run`. */
const ACTS = {
  recover: {
    row: "POST /v1/webhooks/{webhook_id}/recoveries",
    title: "Recover undelivered events",
    lead: "They are sent oldest first, as fast as the endpoint responds. New events have priority.",
    does: (events: string) => `Deliver ${events}`,
    after:
      "You can pause or cancel the recovery at any time. It stops automatically if the endpoint fails again.",
  },
  cancel: {
    row: "POST /v1/webhooks/{webhook_id}/cancellations",
    title: "Cancel waiting events",
    lead: "For events that should never have been sent, or that nobody needs any more.",
    does: (events: string) => `Cancel ${events}`,
    after: "They are not sent. Each stays in the delivery log, and can be replayed until it is 30 days old.",
  },
} as const;
export type ActName = keyof typeof ACTS;

const ORDERED_RECOVERY = {
  lead: "Each owner's events are sent in order, before its new ones, as fast as the endpoint responds.",
  after: "All of them are queued at once. To stop, pause the endpoint or cancel its waiting events.",
};
const actOf = (name: ActName, { ordering }: EndpointRow) => ({
  ...ACTS[name],
  ...name === "recover" && ordering && ORDERED_RECOVERY,
});

const LOSSES = {
  missed: "Missed while the endpoint was disabled",
  failing: "Failed, and waiting for a retry",
  dead: "Dead, with no retry left",
} as const;

/** What is recovered when nobody has chosen: all that no attempt is to come for. */
const LOST = [["what", "missed"], ["what", "dead"]];

/** The choice as the API takes it. */
function bodyOf(fields: URLSearchParams, name: ActName) {
  const time = (field: string) => fromInputTime(fields.get(field));
  const types = (fields.get("types") ?? "").split(/[\s,]+/).filter((type) => type !== "");
  return {
    ...(time("since") === undefined ? {} : { since: time("since") }),
    ...(time("until") === undefined ? {} : { until: time("until") }),
    ...(types.length === 0 ? {} : { types }),
    ...(name === "recover" ? { what: fields.getAll("what") } : {}),
  };
}

export async function changeable(c: ConsoleContext): Promise<{ row: EndpointRow; place: Place }> {
  const { row, place } = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  demand(c.visitor.key, "webhooks:manage");
  if (c.visitor.key.level === "identity") throw scopeDenied("an identity-level key only reads here");
  if (row.deleted_at !== null) throw notFound("webhook");
  return { row, place };
}

export async function choicePage(c: ConsoleContext, name: ActName): Promise<PageView> {
  const { row, place } = await changeable(c), act = actOf(name, row);
  const choice = c.query.size > 0 ? c.query : new URLSearchParams(name === "recover" ? LOST : []);
  const given = (field: string) => choice.get(field) ?? "";
  const now = iso(c.services.now());
  let events: number | null = null, errors: { id: string; message: string }[] = [];
  try {
    const body = { ...bodyOf(choice, name), dry_run: true };
    events = (await c.api.call<{ count: number }>(act.row, { params: { webhook_id: row.id }, body })).count;
  } catch (thrown) {
    errors = refusedFields(thrown);
  }
  const error = (id: string) => errors.find((one) => one.id === id)?.message;
  return page(
    act.title,
    <>
      <Head title={act.title} lead={act.lead} crumbs={crumbsOf(place, row)} />
      <div class="stack">
        {errors.length === 0 ? null : <Refused title="Cannot use this selection" errors={errors} />}
        {events === null
          ? null
          : <Confirm c={c} row={row} name={name} choice={upTo(now, choice)} events={events} />}
        <Card title="Which events" hint={nameOf(row)}>
          <form method="get" class="form" aria-label="Which events">
            {name === "cancel" ? null : (
              <fieldset>
                <legend>Delivery status</legend>
                {Object.entries(LOSSES).map(([loss, text]) => (
                  <label class="check">
                    <input
                      type="checkbox"
                      name="what"
                      value={loss}
                      checked={choice.getAll("what").includes(loss)}
                    />
                    {text}
                  </label>
                ))}
              </fieldset>
            )}
            <Field
              id="types"
              label="Event types"
              error={error("types")}
              hint="Separate several with spaces. Leave empty for all types."
            >
              <input id="types" name="types" value={given("types")} {...described("types", error("types"))} />
            </Field>
            <ZoneField />
            <div class="pair">
              <TimeField
                id="since"
                label="Occurred from"
                value={given("since")}
                error={error("since")}
              />
              <TimeField id="until" label="to" value={given("until")} error={error("until")} />
            </div>
            <div>
              <button type="submit" class={events ? "" : "primary"}>Count them</button>
            </div>
          </form>
        </Card>
      </div>
    </>,
    { place, nav: "endpoints", ...(errors.length === 0 ? {} : { status: 400 }) },
  );
}

/** The choice without what occurs after it was counted. */
function upTo(now: string, choice: URLSearchParams): URLSearchParams {
  const counted = new URLSearchParams(choice);
  if (!counted.get("until")) counted.set("until", now);
  return counted;
}

function Confirm(
  { c, row, name, choice, events }: {
    c: ConsoleContext;
    row: EndpointRow;
    name: ActName;
    choice: URLSearchParams;
    events: number;
  },
) {
  if (events === 0) {
    return (
      <Note tone="warn" title="No events match.">
        <p>Try another status, type or time range.</p>
      </Note>
    );
  }
  const act = actOf(name, row), does = act.does(plural(events, "event"));
  return (
    <Card title={`${plural(events, "event")} ${events === 1 ? "matches" : "match"}`}>
      <PostForm action={`${baseOf(row)}/${name}`} csrf={c.csrf} once={newOnce(c)} label={does}>
        {[...choice].map(([field, value]) => <input type="hidden" name={field} value={value} />)}
        <p>{act.after}</p>
        {name === "recover" && !row.enabled
          ? <p class="error">The endpoint is disabled. Enable it first.</p>
          : (
            <div class="actions">
              <button type="submit" class={name === "cancel" ? "danger" : "primary"} data-busy="Working …">
                {does}
              </button>
              <a class="button" href={baseOf(row)}>Back</a>
            </div>
          )}
      </PostForm>
    </Card>
  );
}

/** Runs the action through the API and redirects to the endpoint's page, which shows the result. */
export async function runChoice(c: ConsoleContext, name: ActName): Promise<View> {
  const { row } = await changeable(c);
  const done = await c.api.call<{ count: number }>(ACTS[name].row, {
    params: { webhook_id: row.id },
    body: bodyOf(c.form, name),
    once: c.form.get("once"),
  });
  return redirect(`${baseOf(row)}?done=${name}&events=${done.count}`);
}
