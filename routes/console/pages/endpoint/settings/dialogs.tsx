/** The dialogs that rotate an endpoint's signing secret and delete the endpoint. */
import { live } from "../../../../../actors/accounts/endpoints/endpoints.ts";
import { DEFAULT_OVERLAP_HOURS, MAX_OVERLAP_HOURS } from "../../../../../actors/accounts/keys/key_rules.ts";
import { scopeDenied } from "../../../../server/scope.ts";
import { plural } from "../../../format.ts";
import { typed } from "../../../forms/fields.tsx";
import { RefusalNote, refusalOf } from "../../../forms/refusal.tsx";
import type { EndpointCreated } from "../../../shapes.ts";
import { type ConsoleContext, type Html, page, type PageView, redirect, type View } from "../../../table.ts";
import { Dialog } from "../../../ui/kit.ts";
import { Input, type InputSpec } from "../form/input.tsx";
import { secretPart } from "../form/signatures.tsx";
import { baseOf } from "../frame.tsx";
import { type SettingsForm, settingsForm } from "./frame.tsx";
import { NewSecret } from "./secret.tsx";
import { listInScope } from "../../../session/chosen_scope.ts";

const expiryText = (hours: number): string =>
  hours === 0 ? "Now" : `In ${hours < 48 ? plural(hours, "hour") : plural(hours / 24, "day")}`;

const OVERLAP: InputSpec = {
  name: "overlap_hours",
  label: "The old secret expires",
  hint: "Until then each request has both signatures, so the receiver can switch without a gap.",
  choices: Object.fromEntries(
    [0, 1, DEFAULT_OVERLAP_HOURS, 72, MAX_OVERLAP_HOURS].map((hours) => [hours, expiryText(hours)]),
  ),
};
const LABELS = { ...secretPart.labels, [OVERLAP.name]: OVERLAP.label };

/** @throws ApiError 403, 404 */
async function changeableForm(c: ConsoleContext): Promise<SettingsForm> {
  const f = await settingsForm(c);
  live(f.row);
  if (f.isReadOnly) throw scopeDenied("it cannot change this endpoint");
  return f;
}

/** Without a button it shows a result. */
function dialog(
  { c, row, place, refusal }: SettingsForm,
  title: string,
  body: Html,
  button?: Html,
): PageView {
  const form = { c, title, action: c.url.pathname, lead: row.url, back: `${baseOf(row)}/settings` };
  return page(
    title,
    <Dialog {...form} into="dialog" dismiss={button ? "Cancel" : "Done"} buttons={button}>{body}</Dialog>,
    { place, nav: "endpoints", status: refusal ? 400 : 200 },
  );
}

/** The new secret is in this very response. For most tenants it cannot be read later, so there is no redirect. */
export async function rotateSecret(c: ConsoleContext): Promise<View> {
  const f = await changeableForm(c);
  if (c.form.size > 0) {
    const hours = Number(typed(c.form, OVERLAP.name) || DEFAULT_OVERLAP_HOURS);
    try {
      const { secret } = await c.api.call<EndpointCreated>("POST /v1/webhooks/{webhook_id}/rotate-secret", {
        params: { webhook_id: f.row.id },
        body: { overlap_hours: Number.isFinite(hours) ? hours : "", ...secretPart.read(f) },
        once: c.form.get("once"),
      });
      const expiry = <p>The old secret expires {expiryText(hours).toLowerCase()}.</p>;
      return dialog(
        f,
        "New signing secret",
        <>
          <NewSecret secret={secret} place={f.place} />
          {expiry}
        </>,
      );
    } catch (thrown) {
      f.refusal = refusalOf(thrown, LABELS);
    }
  }
  const fields = (
    <>
      <RefusalNote refusal={f.refusal} labels={LABELS} />
      <Input f={f} {...OVERLAP} stored={String(DEFAULT_OVERLAP_HOURS)} />
      {secretPart.render(f)}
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
