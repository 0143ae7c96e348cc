/** A tenant's settings: its ids, its metadata and its policy for endpoints. */
import { endpointLimitOf } from "../../../../actors/accounts/settings/endpoint_limit.ts";
import { ApiError, notFound } from "../../../../lib/errors.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { fieldErrorsOf } from "../../field_errors.ts";
import { placeOf } from "../../reach.ts";
import { type ConsoleContext, page, redirect, type View } from "../../table.ts";
import { Card, Head, Note, PostForm, Refused } from "../../ui.tsx";
import { escapeBidi } from "../../format.ts";
import { EditedField, METADATA_HINT, metadataBody, metadataText } from "../endpoint/form/edited_fields.tsx";
import { refusedBy } from "../endpoint/form/refused.ts";
import { newOnce } from "../endpoint_acts.tsx";
import { DeleteTenantCard } from "./delete.tsx";
import { POLICY_FIELDS, policyBody, policyText } from "./policy_fields.ts";

type Refusal = ReturnType<typeof refusedBy>;

export async function tenantSettingsPage(c: ConsoleContext): Promise<View> {
  const { services, form, visitor: { key } } = c;
  const place = await placeOf({ kv: services.kv, key }, c.params.scope!), { tenant } = place;
  if (tenant === null || key.level === "identity") throw notFound("route");
  const here = `/console/${place.path}/settings`;
  const refused = form.size === 0 ? undefined : await save(c, tenant.id);
  if (refused === null) return redirect(`${here}?done=saved`);
  const [limit, { value: endpoints }] = await Promise.all([
    endpointLimitOf(services, place.scope),
    services.kv.get(endpointKeys.endpointCount(place.scope)),
  ]);
  const ids = [["Id", tenant.id], ["Your id", tenant.external_id], ["Id in Svix", tenant.svix_id]];
  return page(
    "Manage tenant",
    <>
      <Head title="Manage tenant" lead={tenant.name} />
      <div class="stack">
        {c.query.get("done") === "saved" ? <Note tone="ok" title="Saved." /> : null}
        {refused === undefined ? null : (
          <Refused
            title={refused.title}
            errors={[...refused.errors].map(([id, message]) => ({
              id,
              message: `${POLICY_FIELDS[id]?.label ?? "Metadata"}: ${message}`,
            }))}
          />
        )}
        <Card title="Tenant">
          <dl class="facts wide">
            {ids.filter(([, id]) => id).map(([label, id]) => (
              <>
                <dt>{label}</dt>
                <dd class="mono wrap">{escapeBidi(id!)}</dd>
              </>
            ))}
            <dt>Endpoints</dt>
            <dd>{endpoints ?? 0} of {limit}</dd>
          </dl>
        </Card>
        <Card title="Metadata and policy">
          <PostForm action={here} csrf={c.csrf} once={newOnce(c)} label="Metadata and policy">
            <EditedField
              form={form}
              name="metadata"
              stored={metadataText(tenant.metadata)}
              label="Metadata"
              hint={METADATA_HINT}
              error={refused?.errors.get("metadata")}
              multiline
            />
            {Object.entries(POLICY_FIELDS).map(([name, { levels, ...words }]) => (
              <EditedField
                {...words}
                form={form}
                name={name}
                stored={policyText(tenant.policy, name)}
                error={refused?.errors.get(name)}
                disabled={levels?.includes(key.level) === false}
              />
            ))}
            <div>
              <button type="submit" class="primary" data-busy="Saving …">Save</button>
            </div>
          </PostForm>
        </Card>
        <DeleteTenantCard c={c} tenant={tenant} />
      </div>
    </>,
    { place, nav: "settings", ...refused && { status: 400 } },
  );
}

/** @returns null when it was saved */
async function save(c: ConsoleContext, tenant_id: string): Promise<Refusal | null> {
  try {
    const body = { ...metadataBody(c.form), policy: policyBody(c.form) };
    await c.api.call("PATCH /v1/tenants/{tenant_id}", { params: { tenant_id }, body });
    return null;
  } catch (thrown) {
    const refusal = refusedBy(thrown);
    refusal.errors.delete("policy");
    for (const { path, message } of thrown instanceof ApiError ? fieldErrorsOf(thrown) : []) {
      if (path.startsWith("policy.")) refusal.errors.set(path.slice("policy.".length), message);
    }
    return refusal;
  }
}
