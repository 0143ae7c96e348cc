/** The form that creates a tenant. Its policy is set afterwards, on its settings page. */
import { slugOf } from "../../../../actors/accounts/tenants/tenancy.ts";
import { ApiError, notFound } from "../../../../lib/errors.ts";
import { MAX_GIVEN_ID_BYTES } from "../../../../lib/ids.ts";
import { ChoiceField, choicesOf, TextField, typed } from "../../forms/fields.tsx";
import { type Refusal, RefusalNote, refusalOf } from "../../forms/refusal.tsx";
import type { TenantShown } from "../../shapes.ts";
import { type ConsoleContext, page, redirect, type View } from "../../table.ts";
import { Card, Head, PostForm } from "../../ui/kit.ts";
import { EditedField, METADATA_HINT, metadataBody } from "../../forms/edited_fields.tsx";
import { newOnce } from "../endpoint/acts.tsx";

const LABELS = { name: "Name", external_id: "Your id", partner_id: "Partner", metadata: "Metadata" };

export const EXTERNAL_ID_HINT =
  "Optional. The customer's id in your application, such as customer_42. It works wherever the tenant's id does, " +
  "and cannot be changed later.";

async function create(c: ConsoleContext): Promise<TenantShown> {
  const { form } = c, once = form.get("once") || newOnce(c);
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
      return redirect(`/console/${(await create(c)).id}/settings?done=created`);
    } catch (thrown) {
      refusal = refusalOf(thrown, LABELS);
    }
  }
  const state = { form, refusal }, partners = key.level === "platform" ? await choicesOf(c, "partners") : [];
  return page(
    "New tenant",
    <>
      <Head
        title="New tenant"
        lead="A tenant is one of your customers, with their own endpoints and events."
        crumbs={[["/console/scopes", "Tenants and partners"]]}
      />
      <div class="stack">
        <RefusalNote refusal={refusal} labels={LABELS} />
        <Card title="Tenant">
          <PostForm action="/console/tenants/new" csrf={c.csrf} once={newOnce(c)} label="New tenant">
            <TextField
              {...state}
              id="name"
              label="Name"
              hint="Shown in the console and the portal."
              required
            />
            <TextField {...state} id="external_id" label="Your id" hint={EXTERNAL_ID_HINT} />
            {partners?.length === 0 ? null : (
              <ChoiceField
                {...state}
                id="partner_id"
                label="Partner"
                hint="Optional. The partner's keys and endpoints can access the tenant, and only its keys can name it by your id. It cannot be changed later."
                choices={partners}
                none="No partner"
              />
            )}
            <EditedField
              form={form}
              name="metadata"
              stored=""
              label="Metadata"
              hint={`Optional. ${METADATA_HINT}`}
              error={refusal?.errors.get("metadata")}
              multiline
            />
            <div class="actions">
              <button type="submit" class="primary" data-busy="Creating …">Create tenant</button>
              <a class="button" href="/console/scopes">Cancel</a>
            </div>
          </PostForm>
        </Card>
      </div>
    </>,
    { nav: "tenants", ...refusal && { status: 400 } },
  );
}
