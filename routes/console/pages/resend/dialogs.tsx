/**
 * The dialogs that resend and cancel an endpoint's events. Each counts with the API's dry run whenever a field changes,
 * and acts only on the selection whose count it has shown.
 */
import { typesTaken } from "../../../../actors/accounts/subscriptions/sorted_types.ts";
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import type { Resent } from "../../../../actors/delivery/resend/resender.ts";
import { ApiError, type FieldError } from "../../../../lib/errors.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { type Refusal, RefusalNote, refusalOf } from "../../forms/refusal.tsx";
import { type Endpoint, endpointOf } from "../../reach.ts";
import { type ConsoleContext, type Html, page, redirect, type View } from "../../table.ts";
import { Dialog, Note } from "../../ui/kit.ts";
import { namesOf } from "../event_type/list.tsx";
import { typesFor } from "../types.ts";
import { type Choice, choiceOf, digestOf, filterOf, listed } from "./choice.ts";
import { type Counted, DuplicatesHint, eventsText, Filters, StatusChoices } from "./fields.tsx";

/** How many deliveries of each status a dialog examines: few to open quickly, and more for each later count. */
export const countLimit = ({ form }: ConsoleContext): number => form.size === 0 ? 75 : 2_500;

/** A script presses it when a field changes, and at once if the first count was partial. */
export const CountButton = ({ c, isPartial }: { c: ConsoleContext; isPartial: boolean }): Html => (
  <button
    type="submit"
    class="button without-script"
    name="count"
    data-auto
    data-recount={isPartial && c.form.size === 0 || undefined}
  >
    Update count
  </button>
);

const LABELS = { status: "Status", types: "Event type", since: "From", until: "To", event_ids: "Event IDs" };

type Result = Resent & { under_way?: number; warnings?: FieldError[] };

interface Action {
  name: "resend" | "cancel";
  verb: string;
  route: string;
  body(choice: Choice, countedAt: number): object;
  /** @param dryRun counts the selected events that have this status. Null: the selection was refused. */
  preview(
    endpoint: Endpoint,
    choice: Choice,
    dryRun: (status: string) => Promise<Result | null>,
  ): Promise<Preview>;
}

interface Preview {
  counted: Counted | null;
  isPossible: boolean;
  above: Html;
}

const mayHaveEvents = (counted: Counted | null): boolean => counted?.count !== 0 || counted.exact === false;

export const resendDialog = (c: ConsoleContext): Promise<View> =>
  actOrCount(c, {
    name: "resend",
    verb: "Resend",
    route: "POST /v1/webhooks/{webhook_id}/resend",
    body: (choice, countedAt) => ({
      ...filterOf(choice, countedAt, choice.status === "all" || choice.status === "delivered"),
      status: choice.status,
      event_ids: listed(choice.event_ids),
    }),
    async preview({ row }, choice, dryRun) {
      const statuses = [...new Set(["undelivered", "all", choice.status])];
      const counts = await Promise.all(statuses.map(dryRun)), [undelivered = null, all = null] = counts;
      if (undelivered && all?.exact === false) all.count = Math.max(all.count, undelivered.count);
      const counted = counts[statuses.indexOf(choice.status)]!;
      const ids = listed(choice.event_ids) ?? [];
      const endsThrottle = ids.length !== 1 && throttledUntil(row, c.now) !== null;
      const warnings = [
        !row.enabled && "The endpoint is disabled. Enable it first.",
        row.enabled && counted?.held && "Deliveries are paused. The events are sent when they resume.",
        endsThrottle && "The receiver asked for a pause with Retry-After. Resending ends that pause.",
        counted?.warnings?.map(({ path, message }) => `${ids[Number(path.split(".")[1])]} ${message}.`).join(
          " ",
        ),
      ].filter(Boolean);
      const above = (
        <>
          <div hidden={warnings.length === 0}>
            {warnings.length > 0 && <Note tone="warn" title={warnings.join(" ")} />}
          </div>
          <StatusChoices choice={choice} undelivered={undelivered} all={all} />
        </>
      );
      return { counted, above, isPossible: row.enabled && (endsThrottle || mayHaveEvents(counted)) };
    },
  });

export const cancelDialog = (c: ConsoleContext): Promise<View> =>
  actOrCount(c, {
    name: "cancel",
    verb: "Cancel",
    route: "POST /v1/webhooks/{webhook_id}/cancellations",
    body: (choice, countedAt) => filterOf(choice, countedAt, true),
    async preview(_endpoint, _choice, dryRun) {
      const counted = await dryRun("undelivered"), isUnderWay = (counted?.under_way ?? 0) > 0;
      const above = (
        <p>
          Pending and retrying events will not be sent. You can resend them later.
          {isUnderWay && " Requests that are under way may still arrive, but will not be retried."}
        </p>
      );
      return { counted, above, isPossible: isUnderWay || mayHaveEvents(counted) };
    },
  });

async function actOrCount(c: ConsoleContext, { name, verb, route, body, preview }: Action): Promise<View> {
  const endpoint = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  const { form } = c, { row, place } = endpoint, params = { webhook_id: row.id };
  const choice = choiceOf(form.size > 0 ? form : c.query), digest = digestOf(choice);
  const back = `/console/endpoints/${row.id}`, isResend = name === "resend", title = `${verb} events`;
  let refusal = null as Refusal | null, status = 200, isPartial = false;
  const refuse = (thrown: unknown): null => {
    if (!(thrown instanceof ApiError) || thrown.status !== 400 && thrown.status !== 409) throw thrown;
    refusal = refusalOf(thrown, LABELS), status = thrown.status;
    if (refusal.errors.size > 0) refusal.title = "Cannot use this selection.";
    return null;
  };
  if (form.size > 0 && !form.has("count") && (form.get("counted") ?? digest) === digest) {
    const countedAt = Date.parse(form.get("counted_at")?.slice(0, 24) ?? "") || c.now;
    const call = { params, body: body(choice, countedAt), once: form.get("once") };
    const done = await c.api.call<Counted>(route, call).catch(refuse);
    if (done) return redirect(`${back}?${doneQuery(name, done)}`);
  }
  const dryRun = async (status: string): Promise<Result | null> => {
    const counting = { ...body({ ...choice, status }, c.now), dry_run: true, count_limit: countLimit(c) };
    const result = await c.api.call<Result>(route, { params, body: counting }).catch(refuse);
    isPartial ||= result?.exact === false;
    return result;
  };
  const [{ counted, above, isPossible }, types] = await Promise.all([
    preview(endpoint, choice, dryRun),
    typesFor(c, place),
  ]);
  const names = namesOf([...types.own, ...types.mail]);
  const since = endpoint.degraded?.since ?? endpoint.health?.failing_since ?? null;
  const buttons = (
    <>
      <CountButton c={c} isPartial={isPartial} />
      <button
        type="submit"
        class={isResend ? "button primary" : "button danger"}
        disabled={!isPossible}
        data-count={counted?.count}
        aria-live="polite"
      >
        {verb} {eventsText(counted)}
      </button>
    </>
  );
  return page(
    title,
    <Dialog
      {...{ c, title, back, buttons }}
      lead={`To ${nameOf(row)}${row.description ? ` · ${new URL(row.url).host}` : ""}`}
      action={`${back}/${name}`}
      into="dialog"
      dismiss={isResend ? "Cancel" : "Close"}
      values={{ counted: digest, counted_at: new Date(c.now).toISOString() }}
    >
      <div hidden={refusal === null}>
        <RefusalNote refusal={refusal} labels={LABELS} />
      </div>
      {above}
      <Filters
        {...{ choice, isResend, now: c.now }}
        errors={refusal?.errors ?? new Map()}
        types={typesTaken(row.events, names).sort()}
        troubleSince={since && since - since % MINUTE_MS - MINUTE_MS} // the first event occurred before it failed
      />
      {isResend && <DuplicatesHint />}
    </Dialog>,
    { place, nav: "endpoints", status },
  );
}

export const doneQuery = (done: Action["name"], { count, exact }: Counted): string =>
  `done=${done}&events=${count}${exact === false ? "&more=1" : ""}`;
