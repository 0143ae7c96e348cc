/** A tenant's settings: its name, ids, metadata and policy. */
import { holds } from "../../../../actors/accounts/reach.ts";
import { endpointLimitOf } from "../../../../actors/accounts/endpoints/limit.ts";
import { ApiError, notFound } from "../../../../lib/errors.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { fieldErrorsOf } from "../../field_errors.ts";
import { refusalAt } from "../../forms/refusal.tsx";
import { placeOf } from "../../reach.ts";
import { type ConsoleContext, page, redirect, type View } from "../../table.ts";
import { Card, Head, Note, PostForm, Refused } from "../../ui/kit.ts";
import { escapeBidi } from "../../format.ts";
import {
  EditedField,
  editedText,
  METADATA_HINT,
  metadataBody,
  metadataText,
} from "../../forms/edited_fields.tsx";
import { refusalOf } from "../../forms/refusal.tsx";
import { newOnce } from "../endpoint/acts.tsx";
import { EXTERNAL_ID_HINT } from "./create.tsx";
import { DeleteTenantCard } from "./delete.tsx";
import { POLICY_FIELDS, policyBody, policyText } from "./policy_fields.ts";

type Refusal = ReturnType<typeof refusalOf>;

/** The ids can be set once, by a platform or partner key. */
const NAME_FIELDS = {
  name: { label: "Name", hint: "Shown in the console and the portal." },
  external_id: { label: "Your id", hint: EXTERNAL_ID_HINT },
  svix_id: {
    label: "Id in Svix",
    hint: "Optional. Only for a tenant migrated from Svix. It cannot be changed later.",
  },
};
type NameField = keyof typeof NAME_FIELDS;
const NAMES = Object.keys(NAME_FIELDS) as NameField[];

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
  const editable = NAMES.filter((name) =>
    name === "name" || tenant[name] === undefined && key.level !== "tenant"
  );
  return page(
    "Manage tenant",
    <>
      <Head title="Manage tenant" lead={tenant.name} />
      <div class="stack">
        {c.query.get("done") === "saved" ? <Note tone="ok" title="Saved." /> : null}
        {c.query.get("done") === "created"
          ? (
            <Note tone="ok" title="The tenant is created.">
              {holds(key, "webhooks:manage")
                ? (
                  <p>
                    Next, <a href={`/console/${tenant.id}/endpoints/new`}>add an endpoint</a>{" "}
                    or send the customer a <a href={`/console/${tenant.id}/access`}>portal link</a>.
                  </p>
                )
                : null}
            </Note>
          )
          : null}
        {refused === undefined ? null : (
          <Refused
            title={refused.title}
            errors={[...refused.errors].map(([id, message]) => ({
              id,
              message: `${
                (POLICY_FIELDS[id] ?? NAME_FIELDS[id as NameField])?.label ?? "Metadata"
              }: ${message}`,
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
        <Card title="Settings">
          <PostForm action={here} csrf={c.csrf} once={newOnce(c)} label="Settings">
            {editable.map((name) => (
              <EditedField
                {...NAME_FIELDS[name]}
                form={form}
                name={name}
                stored={tenant[name] ?? ""}
                error={refused?.errors.get(name)}
              />
            ))}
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
    { place, nav: "tenants", ...refused && { status: 400 } },
  );
}

/** @returns null when it was saved */
async function save(c: ConsoleContext, tenant_id: string): Promise<Refusal | null> {
  try {
    const names = Object.fromEntries(NAMES.map((name) => [name, editedText(c.form, name)]));
    const body = { ...names, ...metadataBody(c.form), policy: policyBody(c.form) };
    await c.api.call("PATCH /v1/tenants/{tenant_id}", { params: { tenant_id }, body });
    return null;
  } catch (thrown) {
    if (thrown instanceof ApiError && thrown.code === "already_exists") {
      return refusalAt(String(thrown.details?.field), "is already in use");
    }
    const refusal = refusalOf(thrown, {
      name: "Name",
      slug: "Slug",
      external_id: "External id",
      metadata: "Metadata",
      policy: "Policy",
    });
    refusal.errors.delete("policy");
    for (const { path, message } of thrown instanceof ApiError ? fieldErrorsOf(thrown) : []) {
      if (path.startsWith("policy.")) refusal.errors.set(path.slice("policy.".length), message);
    }
    return refusal;
  }
}
