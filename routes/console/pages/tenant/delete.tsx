/** Deleting a tenant: a confirmation by its name, and a page that follows the removal of its data. */
import { notFound } from "../../../../lib/errors.ts";
import { withoutInvisible } from "../../../../lib/json/invisible.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { reachesTenants } from "../../frame/nav.ts";
import { placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, page, redirect, type View } from "../../table.ts";
import { Card, described, Dialog, Facts, Field, Head, Note, Time } from "../../ui/kit.ts";

/** Far longer than any name. Normalizing takes quadratic time in the worst case (L1). */
const MAX_TYPED_CHARS = 2_000;

/** A name as a page shows it, and as a person can type it. */
const asTyped = (name: string): string => withoutInvisible(name.normalize("NFC").replace(/\s+/g, " ")).trim();

/** A name that shows as nothing would confirm an empty form. */
const confirmationOf = ({ name, slug }: TenantRow): string => asTyped(name) || slug;

export async function deleteTenantPage(c: ConsoleContext): Promise<View> {
  const { services: { kv }, visitor: { key }, form } = c;
  const place = await placeOf({ kv, key }, c.params.scope!), { tenant } = place;
  if (tenant === null || !reachesTenants(c.visitor)) throw notFound("route");
  const name = confirmationOf(tenant), typed = (form.get("name") ?? "").slice(0, MAX_TYPED_CHARS);
  if (asTyped(typed) === name) {
    await c.api.call("DELETE /v1/tenants/{tenant_id}", { params: { tenant_id: tenant.id } });
    return redirect(`/console/tenant-deletions/${tenant.id}`);
  }
  const error = form.size === 0 ? undefined : "This is not the tenant's name.";
  // The dialog opens over the settings, which have a field with the id "name".
  const input = { id: "confirm", name: "name", value: typed, ...described("confirm", error, false) };
  const button = <button type="submit" class="button danger" data-busy="Deleting…">Delete tenant</button>;
  return page(
    "Delete tenant",
    <Dialog
      c={c}
      title="Delete tenant"
      action={c.url.pathname}
      back={`/console/${tenant.id}/settings`}
      buttons={button}
    >
      <Note tone="warn" title="This cannot be undone.">
        Its events, endpoints, event types and keys are deleted. Undelivered events are not sent, and its
        portal links stop working.
      </Note>
      <p class="break">
        Type <b>{name}</b> to confirm.
      </p>
      <Field id="confirm" label="The tenant's name" error={error}>
        <input {...input} required autocomplete="off" autocapitalize="off" spellcheck={false} />
      </Field>
    </Dialog>,
    { place, nav: "tenants", ...error && { status: 400 } },
  );
}

interface DeletionShown {
  tenant_id: string;
  requested_at: string;
  completed_at: string | null;
}

export async function tenantDeletionPage(c: ConsoleContext): Promise<View> {
  const params = { deleted_tenant_id: c.params.deleted_tenant_id! };
  const { tenant_id, requested_at, completed_at } = await c.api.call<DeletionShown>(
    "GET /v1/tenant-deletions/{deleted_tenant_id}",
    { params },
  );
  const time = (at: string | null): Html => at && <Time at={Date.parse(at)} now={c.now} />;
  return page(
    "Tenant deleted",
    <div class="stack" id="deletion" data-live={completed_at === null ? "5000" : undefined}>
      <Head title="Tenant deleted" back={["/console/tenants", "Tenants"]} />
      {completed_at !== null
        ? <Note tone="ok" title="The tenant's data is removed." />
        : (
          <Note tone="info" title="The tenant is deleted, and its data is being removed.">
            That takes about three minutes, or longer for a large tenant. You can leave this page.
          </Note>
        )}
      <Card>
        <Facts of={{ ID: tenant_id, Deleted: time(requested_at), "Data removed": time(completed_at) }} />
      </Card>
    </div>,
    { nav: "tenants" },
  );
}
