/** A tenant's settings: its name, ids, metadata and policy. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { endpointLimitOf } from "../../../../actors/accounts/endpoints/limit.ts";
import { countEndpoints } from "../../../../actors/accounts/tenants/browse.ts";
import { ApiError, notFound } from "../../../../lib/errors.ts";
import { fieldErrorsOf } from "../../field_errors.ts";
import { reachesTenants } from "../../frame/nav.ts";
import { placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, page, redirect, type View } from "../../table.ts";
import { Card, Facts, Form, Note } from "../../ui/kit.ts";
import { escapeBidi } from "../../format.ts";
import {
  EditedField,
  type EditedFieldProps,
  editedText,
  metadataBody,
  metadataText,
} from "../../forms/edited_fields.tsx";
import { StorageCard, StorageWarning, storedAt } from "../system/storage.tsx";
import { EXTERNAL_ID_HINT, METADATA_FIELD } from "./create.tsx";
import { TenantHead } from "./head.tsx";
import {
  ENDPOINT_FIELDS,
  EVENT_FIELDS,
  MAIL_FIELDS,
  POLICY_FIELDS,
  policyBody,
  policyText,
} from "./policy_fields.ts";

import { type Labels, type Refusal, RefusalNote, refusalOf } from "../../forms/refusal.tsx";

/** The ids can be set once, by a platform or partner key. */
const NAME_FIELDS = {
  name: { label: "Name", hint: "Shown in the console and the portal." },
  external_id: { label: "Your ID", hint: EXTERNAL_ID_HINT },
  svix_id: {
    label: "ID in Svix",
    hint: "Optional. Only for a tenant migrated from Svix. It cannot be changed later.",
  },
};
type NameField = keyof typeof NAME_FIELDS;
const NAMES = Object.keys(NAME_FIELDS) as NameField[];
const LABELS: Labels = Object.fromEntries(
  Object.entries({ ...NAME_FIELDS, ...POLICY_FIELDS, metadata: METADATA_FIELD }).map((
    [name, { label }],
  ) => [name, label]),
);

export async function tenantSettingsPage(c: ConsoleContext): Promise<View> {
  const { services, form, visitor: { key } } = c;
  const place = await placeOf({ kv: services.kv, key }, c.params.scope!), { tenant } = place;
  if (tenant === null || key.level === "identity") throw notFound("route");
  const here = `/console/${place.path}/settings`;
  const refused = form.size === 0 ? undefined : await save(c, tenant.id);
  if (refused === null) return redirect(`${here}?done=saved`);
  const [limit, [endpoints], stored, mailInUse] = await Promise.all([
    endpointLimitOf(services, place.scope),
    countEndpoints(services.kv, [tenant]),
    storedAt(services, place, key),
    services.mail.inUse(),
  ]);
  const mayChange = holds(key, "tenants:manage");
  const id = (text?: string): Html => text && <code>{escapeBidi(text)}</code>;
  const field = (props: Omit<EditedFieldProps, "form" | "error">): Html => (
    <EditedField
      {...props}
      {...!mayChange && { disabled: true }}
      form={form}
      error={refused?.errors.get(props.name)}
    />
  );
  const names = NAMES.filter((name) =>
    name === "name" || tenant[name] === undefined && key.level !== "tenant" && mayChange
  )
    .map((name) => field({ ...NAME_FIELDS[name], name, stored: tenant[name] ?? "" }));
  const policy = (fields: typeof POLICY_FIELDS): Html =>
    Object.entries(fields).map(([name, { levels, ...words }]) => {
      const disabled = levels?.includes(key.level) === false;
      const hint = disabled ? `Needs a ${levels.join(" or ")} key.` : words.hint;
      return field({ ...words, name, hint, disabled, stored: policyText(tenant.policy, name) });
    });
  const sections = {
    General: [names, field({ ...METADATA_FIELD, stored: metadataText(tenant.metadata) })],
    Endpoints: policy(ENDPOINT_FIELDS),
    Events: policy({ ...EVENT_FIELDS, ...mailInUse && MAIL_FIELDS }),
  };
  const cards = Object.entries(sections).map(([title, fields]) => (
    <Card title={title}>
      <div class="columns">{fields}</div>
    </Card>
  ));
  return page(
    "Tenant settings",
    <>
      <TenantHead c={c} place={place} />
      {c.query.get("done") === "saved" && <Note tone="ok" title="Saved." />}
      {c.query.get("done") === "created" && (
        <Note tone="ok" title="The tenant is added.">
          {holds(key, "webhooks:manage") && (
            <p>
              Next, <a href={`/console/${tenant.id}/endpoints/new`}>add an endpoint</a> or send the customer a
              {" "}
              <a href={`/console/${tenant.id}/portal`}>portal link</a>.
            </p>
          )}
        </Note>
      )}
      <RefusalNote refusal={refused ?? null} labels={LABELS} />
      <StorageWarning stored={stored} />
      <div class="columns">
        <Card title="Details">
          <Facts
            of={{
              ID: id(tenant.id),
              "Your ID": id(tenant.external_id),
              "ID in Svix": id(tenant.svix_id),
              Endpoints: `${endpoints} of ${limit}`,
            }}
          />
        </Card>
        <StorageCard stored={stored} />
      </div>
      {!mayChange ? cards : (
        <Form c={c} action={here} label="Settings">
          {cards}
          <div class="row">
            <button type="submit" class="button primary" data-busy="Saving…">Save</button>
            {reachesTenants(c.visitor) && (
              <a class="button push" href={`/console/${tenant.id}/delete`} data-dialog>Delete tenant…</a>
            )}
          </div>
        </Form>
      )}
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
    const refusal = refusalOf(thrown, { ...LABELS, policy: "Policy" });
    refusal.errors.delete("policy");
    for (const { path, message } of thrown instanceof ApiError ? fieldErrorsOf(thrown) : []) {
      if (path.startsWith("policy.")) refusal.errors.set(path.slice("policy.".length), message);
    }
    return refusal;
  }
}
