/** Deleting a tenant: a confirmation by its name, and a page that follows the removal of its data. */
import { notFound } from "../../../../lib/errors.ts";
import { withoutInvisible } from "../../../../lib/json/invisible.ts";
import type { KeyRow } from "../../../../lib/store/rows/control.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { placeOf } from "../../reach.ts";
import { type ConsoleContext, page, redirect, type View } from "../../table.ts";
import { Card, described, Field, Head, Note, PostForm, Refused, Time } from "../../ui/kit.ts";
import { newOnce } from "../endpoint/acts.tsx";

/** Far longer than any name. Normalizing takes quadratic time in the worst case (L1). */
const MAX_TYPED_CHARS = 2_000;

const mayDelete = ({ level }: KeyRow): boolean => level === "platform" || level === "partner";

/** A name as a page shows it, and as a person can type it. */
const asTyped = (name: string): string => withoutInvisible(name.normalize("NFC").replace(/\s+/g, " ")).trim();

/** A name that shows as nothing would confirm an empty form. */
const confirmationOf = ({ name, slug }: TenantRow): string => asTyped(name) || slug;

/** The way to the confirmation, on the tenant's settings. */
export function DeleteTenantCard({ c, tenant }: { c: ConsoleContext; tenant: TenantRow }) {
  if (!mayDelete(c.visitor.key)) return null;
  return (
    <Card title="Delete">
      <a class="button" href={`/console/${tenant.id}/delete`}>Delete this tenant …</a>
    </Card>
  );
}

export async function deleteTenantPage(c: ConsoleContext): Promise<View> {
  const { services: { kv }, visitor: { key }, form } = c;
  const place = await placeOf({ kv, key }, c.params.scope!), { tenant } = place;
  if (tenant === null || !mayDelete(key)) throw notFound("route");
  const name = confirmationOf(tenant), typed = (form.get("name") ?? "").slice(0, MAX_TYPED_CHARS);
  if (asTyped(typed) === name) {
    await c.api.call("DELETE /v1/tenants/{tenant_id}", { params: { tenant_id: tenant.id } });
    return redirect(`/console/tenant-deletions/${tenant.id}`);
  }
  const error = form.size === 0 ? undefined : "This is not the tenant's name.";
  return page(
    "Delete tenant",
    <>
      <Head title="Delete tenant" lead={tenant.name} />
      <div class="stack">
        {error ? <Refused title="Nothing was deleted." errors={[{ id: "name", message: error }]} /> : null}
        <Note tone="warn" title="This cannot be undone.">
          <p>
            Its events, endpoints, delivery logs, event types and keys are deleted. Pending deliveries are not
            sent, and its portal links stop working.
          </p>
        </Note>
        <Card title="Confirm">
          <PostForm
            action={`/console/${tenant.id}/delete`}
            csrf={c.csrf}
            once={newOnce(c)}
            label="Delete tenant"
          >
            <Field
              id="name"
              label="The tenant's name"
              hint={
                <span class="wrap">
                  Type <b>{name}</b> to confirm.
                </span>
              }
              error={error}
            >
              <input
                id="name"
                name="name"
                value={typed}
                required
                autocomplete="off"
                autocapitalize="off"
                spellcheck={false}
                {...described("name", error)}
              />
            </Field>
            <div class="actions">
              <button type="submit" class="danger" data-busy="Deleting …">Delete permanently</button>
              <a class="button" href={`/console/${tenant.id}/settings`}>Cancel</a>
            </div>
          </PostForm>
        </Card>
      </div>
    </>,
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
  return page(
    "Tenant deleted",
    <>
      <Head title="Tenant deleted">
        <a class="button" href="/console/scopes">Tenants and partners</a>
      </Head>
      <div class="stack">
        {completed_at === null
          ? (
            <Note tone="ok" title="The tenant is deleted, and its data is being removed.">
              <p>
                That takes about three minutes, or longer for a large tenant. It continues if you leave this
                page. <a href={`/console/tenant-deletions/${tenant_id}`}>Refresh</a>
              </p>
            </Note>
          )
          : <Note tone="ok" title="The tenant's data is removed." />}
        <Card title="Deletion">
          <dl class="facts wide">
            <dt>Tenant</dt>
            <dd class="mono wrap">{tenant_id}</dd>
            <dt>Deleted</dt>
            <dd>
              <Time at={Date.parse(requested_at)} now={c.now} />
            </dd>
            <dt>Data removed</dt>
            <dd>{completed_at === null ? "Not yet" : <Time at={Date.parse(completed_at)} now={c.now} />}</dd>
          </dl>
        </Card>
      </div>
    </>,
    { nav: "tenants" },
  );
}
