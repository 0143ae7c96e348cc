/** How far an endpoint's resends are, with the buttons that pause, resume and stop them. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { STOP_REASONS } from "../../../../lib/failures/stop_reasons.ts";
import { count, plural } from "../../format.ts";
import { offers } from "../../offers.ts";
import type { Endpoint } from "../../reach.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../../table.ts";
import { Form, Note, Time } from "../../ui/kit.ts";
import { eventsText } from "./fields.tsx";

const TITLES = {
  running: "Resending",
  paused: "Resend paused",
  done: "Resend finished",
  cancelled: "Resend cancelled",
  stopped: "Resend stopped",
};

const CHANGES = {
  pause: { state: "paused", text: "Pause resend" },
  resume: { state: "running", text: "Resume resend" },
  cancel: { state: "cancelled", text: "Cancel resend" },
};

const FAILS_AGAIN = "The endpoint is still failing. The remaining events keep their scheduled retries.";

/** It belongs inside a part of the page that has `data-live`. */
export async function ResendProgress(
  { c, endpoint: { row } }: { c: ConsoleContext; endpoint: Endpoint },
): Promise<Html> {
  const { key } = c.visitor, mayChange = holds(key, "webhooks:operate") && offers(c, "resend");
  const resends = key.level === "identity" ? [] : await c.services.resender.progress(row.id);
  const note = resends.length > 0 && c.query.get("done") === "resend" ? null : ResendNote({ c });
  return (
    <div class="stack" id="resends" hidden={resends.length === 0 && note === null}>
      {note}
      {resends.map((
        { id, state, count: total, delivered, failed, gone, stopped_by, changes, created_at },
      ) => (
        <div class="card card-body stack tight resend" data-resend={state} data-delivered={delivered}>
          <div class="row wrap">
            <h2>{TITLES[state]}</h2>
            <p class="muted">
              <b>{count(delivered)}</b>
              {total === null ? "" : ` of ${count(total)}`} delivered
              {failed > 0 && ` · ${count(failed)} not accepted`}
              {gone > 0 && ` · ${count(gone)} not sent`} · started <Time at={created_at} now={c.now} />
            </p>
            <div class="row push">
              {(mayChange ? changes : []).map((change) => CHANGES[change]).map(({ state, text }) => (
                <Form
                  c={c}
                  inline
                  action={`/console/endpoints/${row.id}/recoveries/${id}`}
                  values={{ state }}
                >
                  <button type="submit" class="button small">{text}</button>
                </Form>
              ))}
            </div>
          </div>
          {state !== "done" && total
            ? <progress max={total} value={delivered + failed + gone} aria-label="Events sent" />
            : null}
          {stopped_by && <p class="error">{id === null ? FAILS_AGAIN : STOP_REASONS[stopped_by]}</p>}
        </div>
      ))}
    </div>
  );
}

/** What a dialog has done, on the page that it led to. */
export function ResendNote({ c: { query } }: { c: ConsoleContext }): Html {
  const done = query.get("done"),
    numberOf = (name: string) => Number(/^\d{1,15}$/.exec(query.get(name) ?? "")?.[0]);
  if (done !== "resend" && done !== "cancel" || Number.isNaN(numberOf("events"))) return null;
  const events = eventsText({ count: numberOf("events"), exact: !query.has("more") }),
    skipped = numberOf("skipped");
  return (
    <Note tone="ok" title={done === "cancel" ? `${events} cancelled.` : `Started to resend ${events}.`}>
      {skipped > 0 && `Left out ${plural(skipped, "endpoint")} that had been disabled or deleted.`}
    </Note>
  );
}

export async function changeResend({ api, params, form }: ConsoleContext): Promise<View> {
  const body = { state: form.get("state") };
  await api.call("PATCH /v1/webhooks/{webhook_id}/recoveries/{recovery_id}", { params, body });
  return redirect(`/console/endpoints/${params.webhook_id}`);
}
