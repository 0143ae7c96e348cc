/** The dialogs that rotate an endpoint's signing secret and delete the endpoint. */
import { live } from "../../../../../actors/accounts/endpoints/endpoints.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../../../../actors/accounts/keys/key_rules.ts";
import { previousExpiries } from "../../../../../actors/delivery/endpoints/previous_keys.ts";
import { previousSecretWords } from "../../../../../lib/text/rotation_words.ts";
import { MAX_OVERLAP_HOURS } from "../../../../../lib/limits.ts";
import { scopeDenied } from "../../../../server/scope.ts";
import { plural, zonedMoment } from "../../../format.ts";
import { typed } from "../../../forms/fields.tsx";
import { RefusalNote, refusalOf } from "../../../forms/refusal.tsx";
import type { EndpointCreated } from "../../../shapes.ts";
import { type ConsoleContext, type Html, page, type PageView, redirect, type View } from "../../../table.ts";
import { Dialog } from "../../../ui/kit.ts";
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

function overlapHours(form: URLSearchParams): number | "" {
  const hours = Number(typed(form, OVERLAP.name) || DEFAULT_OVERLAP_HOURS);
  return Number.isFinite(hours) ? hours : "";
}

export async function rotateSecret(c: ConsoleContext): Promise<View> {
  const f = await changeableForm(c);
  const expiries = previousExpiries(f.row, c.now).map((at) => zonedMoment(at, c.now));
  if (c.form.size > 0) {
    try {
      const rotated = await c.api.call<EndpointCreated>("POST /v1/webhooks/{webhook_id}/rotate-secret", {
        params: { webhook_id: f.row.id },
        body: { overlap_hours: overlapHours(c.form), secret: typed(c.form, OWN_SECRET.name) || undefined },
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
      <Input f={f} {...OVERLAP} stored={String(DEFAULT_OVERLAP_HOURS)} />
      {expiries.length > 0 && (
        <small>From an earlier rotation, {previousSecretWords(expiries)}. Only “Now” ends that early.</small>
      )}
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
