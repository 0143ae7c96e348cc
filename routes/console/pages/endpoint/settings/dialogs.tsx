/** The dialogs that rotate an endpoint's signing secret and delete the endpoint. */
import { overlapEnd } from "../../../../../actors/accounts/endpoints/credentials/signing_secret.ts";
import { live } from "../../../../../actors/accounts/endpoints/endpoints.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../../../../actors/accounts/keys/key_rules.ts";
import { MAX_OVERLAP_HOURS } from "../../../../../lib/limits.ts";
import { scopeDenied } from "../../../../server/scope.ts";
import { plural, zonedMoment } from "../../../format.ts";
import { typed } from "../../../forms/fields.tsx";
import { RefusalNote, refusalOf } from "../../../forms/refusal.tsx";
import type { EndpointCreated } from "../../../shapes.ts";
import { type ConsoleContext, type Html, page, type PageView, redirect, type View } from "../../../table.ts";
import { Check, Dialog } from "../../../ui/kit.ts";
import { Input, type InputSpec } from "../form/input.tsx";
import { OWN_SECRET } from "../form/signatures.tsx";
import { baseOf } from "../frame.tsx";
import { type SettingsForm, settingsForm } from "./frame.tsx";
import { toSetup } from "../setup/new_secret.ts";
import { listInScope } from "../../../session/chosen_scope.ts";

const expiryText = (hours: number): string =>
  hours === 0 ? "Now" : `In ${hours < 48 ? plural(hours, "hour") : plural(hours / 24, "day")}`;

export const OVERLAP: InputSpec = {
  name: "overlap_hours",
  label: "The current secret expires",
  hint:
    "Until then it signs beside the new secret. After that, a receiver that still uses it rejects every request.",
  choices: Object.fromEntries(
    [0, 1, DEFAULT_OVERLAP_HOURS, 72, MAX_OVERLAP_HOURS].map((hours) => [hours, expiryText(hours)]),
  ),
};
/** The setup page, over which this dialog opens, has an element with the id `secret`. */
const SECRET_ID = "own_secret";
const LABELS = { [SECRET_ID]: OWN_SECRET.label, [OVERLAP.name]: OVERLAP.label };

/** @throws ApiError 403, 404 */
async function changeableForm(c: ConsoleContext): Promise<SettingsForm> {
  const f = await settingsForm(c);
  live(f.row);
  if (f.isReadOnly) throw scopeDenied("it cannot change this endpoint");
  return f;
}

function dialog(
  { c, row, place, refusal }: SettingsForm,
  title: string,
  body: Html,
  button: Html,
): PageView {
  const form = { c, title, action: c.url.pathname, lead: row.url, back: `${baseOf(row)}/settings` };
  return page(
    title,
    <Dialog {...form} into="dialog" buttons={button}>{body}</Dialog>,
    { place, nav: "endpoints", status: refusal ? 400 : 200 },
  );
}

/** Only an explicit choice ends a running overlap, also one that began after the dialog was opened. */
function overlapFields(form: URLSearchParams): Record<string, unknown> {
  if (form.get("replace") === "newest") return { keep_previous: true };
  const hours = Number(typed(form, OVERLAP.name) || DEFAULT_OVERLAP_HOURS);
  return {
    overlap_hours: Number.isFinite(hours) ? hours : "",
    keep_previous: hours > 0 && form.get("replace") !== "old",
  };
}

/** At most two secrets sign, so during an overlap one of them has to stop. */
function ReplaceChoice({ f, end }: { f: SettingsForm; end: number }): Html {
  const until = zonedMoment(end, f.c.now), isOld = f.c.form.get("replace") === "old";
  return (
    <>
      <fieldset class="stack tight" id="replace">
        <legend class="label">Two secrets sign at present. Which one stops now?</legend>
        <Check
          type="radio"
          name="replace"
          value="newest"
          checked={!isOld}
          hint={`Choose this if your receiver still uses the old secret, which signs until ${until}. The newest stops signing now, and a receiver that already uses it rejects every request.`}
        >
          Replace only the newest secret
        </Check>
        <Check
          type="radio"
          name="replace"
          value="old"
          checked={isOld}
          hint={`Choose this if your receiver already uses the newest secret. The old one stops signing now instead of at ${until}, and a receiver that still uses it rejects every request.`}
        >
          End the old secret now
        </Check>
      </fieldset>
      <Input f={f} {...OVERLAP} label="The newest secret expires" stored={String(DEFAULT_OVERLAP_HOURS)} />
    </>
  );
}

export async function rotateSecret(c: ConsoleContext): Promise<View> {
  const f = await changeableForm(c), end = overlapEnd(f.row, c.now);
  if (c.form.size > 0) {
    try {
      const rotated = await c.api.call<EndpointCreated>("POST /v1/webhooks/{webhook_id}/rotate-secret", {
        params: { webhook_id: f.row.id },
        body: { ...overlapFields(c.form), secret: typed(c.form, OWN_SECRET.name) || undefined },
        once: c.form.get("once"),
      });
      return await toSetup(c, rotated, "rotated");
    } catch (thrown) {
      f.refusal = refusalOf(
        thrown,
        LABELS,
        (error) => error.path === "secret" ? { ...error, path: SECRET_ID } : error,
      );
    }
  }
  const fields = (
    <>
      <RefusalNote refusal={f.refusal} labels={LABELS} />
      {end === null
        ? <Input f={f} {...OVERLAP} stored={String(DEFAULT_OVERLAP_HOURS)} />
        : <ReplaceChoice f={f} end={end} />}
      <Input f={f} {...OWN_SECRET} id={SECRET_ID} />
      {f.row.v1a_public && <small>The Ed25519 key is replaced too, and expires with its secret.</small>}
      {f.row.legacy_signature && <small>The secret of the old signature header does not change.</small>}
    </>
  );
  return dialog(
    f,
    "Rotate secret",
    fields,
    <button type="submit" class="button primary">Rotate secret</button>,
  );
}

export async function deleteEndpoint(c: ConsoleContext): Promise<View> {
  const f = await changeableForm(c);
  if (c.form.size === 0) {
    const warning = (
      <p>Its undelivered events are dropped. Its past deliveries stay readable. This cannot be undone.</p>
    );
    return dialog(
      f,
      "Delete endpoint",
      warning,
      <button type="submit" class="button danger" data-into="">Delete endpoint</button>,
    );
  }
  await c.api.call("DELETE /v1/webhooks/{webhook_id}", { params: { webhook_id: f.row.id } });
  return redirect(`${listInScope(f.c, f.place, "endpoints")}?done=deleted`);
}
