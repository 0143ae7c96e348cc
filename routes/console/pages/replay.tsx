/** The pages of a replay: choose events, see how many they are, run it. */
import { MAX_REPLAY_EVENTS, MAX_REPLAY_IDS } from "../../../actors/delivery/operator/replay.ts";
import { REPLAY_RUN_KEPT_MS } from "../../../lib/store/ends.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { consoleKeys, type ReplayRunRow } from "../../../lib/store/rows/console.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { count, plural } from "../format.ts";
import { nameOf } from "../incident_words.ts";
import { type ConsoleContext, page, type PageView, redirect, type View } from "../table.ts";
import { Card, described, Field, Head, Note, PostForm, Refused, TimeField, ZoneField } from "../ui/kit.ts";
import { refusedFields } from "./deliveries.tsx";
import { newOnce } from "./endpoint/acts.tsx";
import { changeable } from "./endpoint/choice.tsx";
import { type Choice, choiceOf, REPLAY_STATUSES, selectionOf } from "./replay_choice.ts";

export async function replayForm(c: ConsoleContext): Promise<PageView> {
  const { row, place } = await changeable(c);
  const choice = choiceOf(c.query, c.now), asked = c.query.size > 0;
  let events: number | null = null, errors: { id: string; message: string }[] = [];
  try {
    if (asked) events = (await c.services.deliveries.previewReplay(row.id, selectionOf(choice))).length;
  } catch (thrown) {
    errors = refusedFields(thrown);
  }
  const error = (id: string) => errors.find((one) => one.id === id)?.message;
  return page(
    "Replay",
    <>
      <Head
        title="Replay"
        lead={nameOf(row)}
        crumbs={[
          [`/console/${place.path}`, place.name],
          [`/console/${place.path}/endpoints`, "Endpoints"],
          [`/console/endpoints/${row.id}`, nameOf(row)],
        ]}
      />
      <div class="stack">
        {errors.length === 0 ? null : <Refused title="This choice cannot be replayed" errors={errors} />}
        {events === null ? null : <Confirm c={c} row={row} choice={choice} events={events} />}
        <Card
          title="Which events"
          hint={`At most ${count(MAX_REPLAY_EVENTS)} at once, of the last 30 days`}
        >
          <form method="get" class="form" aria-label="Which events">
            <ZoneField />
            <div class="pair">
              <TimeField
                id="since"
                label="Occurred from"
                value={choice.since}
                error={error("since")}
              />
              <TimeField id="until" label="to" value={choice.until} error={error("until")} />
            </div>
            <Field id="status" label="Delivery status" error={error("status")}>
              <select id="status" name="status">
                {Object.entries(REPLAY_STATUSES).map(([value, text]) => (
                  <option value={value} selected={value === choice.status}>{text}</option>
                ))}
              </select>
            </Field>
            <Field
              id="event_id"
              label="Or only these events"
              error={error("event_id")}
              hint={`Up to ${MAX_REPLAY_IDS} ids. If you enter any, the time range is ignored.`}
            >
              <textarea
                id="event_id"
                name="event_id"
                rows={2}
                placeholder="evt_…"
                {...described("event_id", error("event_id"))}
              >
                {choice.ids}
              </textarea>
            </Field>
            <div>
              <button type="submit" class={events === null ? "primary" : ""}>Count them</button>
            </div>
          </form>
        </Card>
      </div>
    </>,
    { place, nav: "endpoints", ...(errors.length === 0 ? {} : { status: 400 }) },
  );
}

function Confirm(
  { c, row, choice, events }: { c: ConsoleContext; row: EndpointRow; choice: Choice; events: number },
) {
  if (events === 0) {
    return (
      <Note tone="warn" title="No event matches.">
        <p>
          Only events that match the endpoint's types and filters, and still have their payload, are counted.
          Try another time range or status.
        </p>
      </Note>
    );
  }
  return (
    <Card title={`${plural(events, "event")} would be delivered again`}>
      <PostForm
        action={`/console/endpoints/${row.id}/replay`}
        csrf={c.csrf}
        once={newOnce(c)}
        label="Run the replay"
      >
        {Object.entries({
          since: choice.since,
          until: choice.until,
          status: choice.status,
          event_id: choice.ids,
        })
          .map(([name, value]) => <input type="hidden" name={name} value={value} />)}
        <p>
          Each one starts a fresh retry schedule, with the same bytes and the same{" "}
          <code>webhook-id</code>. Receivers that deduplicate ignore what they already have.
        </p>
        {row.enabled ? null : (
          <p class="error">
            The endpoint is disabled: these deliveries would fail at once. Enable it first.
          </p>
        )}
        <div class="actions">
          <button type="submit" class="primary" data-busy="Queueing …">
            Replay {plural(events, "event")}
          </button>
          <a class="button" href={`/console/endpoints/${row.id}`}>Cancel</a>
        </div>
      </PostForm>
    </Card>
  );
}

/**
 * Queues the replay through the API's row. The chosen events are kept for a day, for
 * the page with its progress.
 */
export async function runReplay(c: ConsoleContext): Promise<View> {
  const { row } = await changeable(c);
  const selection = selectionOf(choiceOf(c.form, c.now));
  const events = await c.services.deliveries.previewReplay(row.id, selection);
  const run = /^[0-9A-Z]{26}$/.test(c.form.get("once") ?? "") ? c.form.get("once")! : c.services.ids.ulid();
  const body = "event_ids" in selection ? selection : {
    ...selection,
    since: new Date(selection.since).toISOString(),
    until: new Date(selection.until).toISOString(),
  };
  const value: ReplayRunRow = { endpoint: row.id, events, created_at: c.now };
  // This comes before the replay. If the form is sent twice, the second one finds the
  // row and changes nothing.
  await c.services.committer.commit({
    checks: [{ key: consoleKeys.replayRun(row.id, run), versionstamp: null }],
    writes: [setRow(consoleKeys.replayRun(row.id, run), value, { expireIn: REPLAY_RUN_KEPT_MS })],
  });
  await c.api.call("POST /v1/webhooks/{webhook_id}/replay", {
    params: { webhook_id: row.id },
    body,
    once: run,
  });
  return redirect(`/console/endpoints/${row.id}/replays/${run}`);
}
