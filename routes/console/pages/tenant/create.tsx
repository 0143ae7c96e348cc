/** The form that creates a tenant. Its policy is set afterwards, on its settings page. */
import { slugOf } from "../../../../actors/accounts/tenants/tenancy.ts";
import { ApiError, notFound } from "../../../../lib/errors.ts";
import { MAX_GIVEN_ID_BYTES } from "../../../../lib/ids.ts";
import { ChoiceField, choicesOf, TextField, typed } from "../../forms/fields.tsx";
import { type Refusal, RefusalNote, refusalOf } from "../../forms/refusal.tsx";
import type { TenantShown } from "../../shapes.ts";
import { type ConsoleContext, page, redirect, type View } from "../../table.ts";
import { EditedField, METADATA_HINT, metadataBody } from "../../forms/edited_fields.tsx";
import { Dialog, Fold } from "../../ui/kit.ts";

const LABELS = { name: "Name", external_id: "Your ID", partner_id: "Partner", metadata: "Metadata" };

export const EXTERNAL_ID_HINT = "Optional. The customer's ID in your application. It cannot be changed.";
export const METADATA_FIELD = { name: "metadata", label: "Metadata", hint: METADATA_HINT, multiline: true };

async function create(c: ConsoleContext): Promise<TenantShown> {
  const { form } = c, once = form.get("once") || c.services.ids.ulid();
  const body = {
    name: typed(form, "name"),
    external_id: typed(form, "external_id") || undefined,
    partner_id: typed(form, "partner_id") || undefined,
    ...metadataBody(form),
  };
  const slug = slugOf((body.external_id ?? body.name).slice(0, MAX_GIVEN_ID_BYTES));
  try {
    return await c.api.call("POST /v1/tenants", { body: { ...body, slug }, once });
  } catch (thrown) {
    if (!(thrown instanceof ApiError) || thrown.details?.field !== "slug") throw thrown;
    // Nobody chose the slug, so another will do. It comes from the form's id, so a repeated submit is the same request.
    const other = `${slug}-${slugOf(once.slice(-8)).slice(0, 8)}`;
    return await c.api.call("POST /v1/tenants", { body: { ...body, slug: other }, once: `${once}-2` });
  }
}

export async function createTenantPage(c: ConsoleContext): Promise<View> {
  const { form, visitor: { key } } = c;
  if (key.level !== "platform" && key.level !== "partner") throw notFound("route");
  let refusal: Refusal | null = null;
  if (form.size > 0) {
    try {
      const next = c.query.get("then") === "endpoint" ? "endpoints/new" : "settings?done=created";
      return redirect(`/console/${(await create(c)).id}/${next}`);
    } catch (thrown) {
      refusal = refusalOf(thrown, LABELS);
    }
  }
  const state = { form, refusal }, partners = key.level === "platform" ? await choicesOf(c, "partners") : [];
  const add = <button type="submit" class="button primary" data-busy="Adding…">Add tenant</button>;
  return page(
    "Add tenant",
    <Dialog
      c={c}
      title="Add tenant"
      action={c.url.pathname + c.url.search}
      back="/console/tenants"
      buttons={add}
    >
      <RefusalNote refusal={refusal} labels={LABELS} />
      <TextField {...state} id="name" label="Name" required />
      <TextField {...state} id="external_id" label="Your ID" hint={EXTERNAL_ID_HINT} />
      {partners?.length !== 0 && (
        <ChoiceField
          {...state}
          id="partner_id"
          label="Partner"
          hint="The partner can access the tenant, and only their keys can name it by your ID. It cannot be changed."
          choices={partners}
          none="No partner"
        />
      )}
      <Fold summary="Advanced" open={typed(form, "metadata") !== ""}>
        <EditedField {...METADATA_FIELD} form={form} stored="" error={refusal?.errors.get("metadata")} />
      </Fold>
    </Dialog>,
    { nav: "tenants", ...refusal && { status: 400 } },
  );
}
