/** The page where a platform or partner key switches between the tenants and partners it reaches. */
import { notFound } from "../../../lib/errors.ts";
import { holds } from "../../../actors/accounts/reach.ts";
import { byteSize } from "../../../lib/text/text.ts";
import { homeOf } from "../reach.ts";
import type { List, PartnerShown, TenantShown } from "../shapes.ts";
import { type ConsoleContext, page, type PageView } from "../table.ts";
import { Card, CopyId, Empty, Head, pager, Pill, Table, Th, Time } from "../ui/kit.ts";

/** What a tenant's events take, and whether more of them are refused. */
function Stored({ bytes, quota_bytes, full }: TenantShown["storage"]) {
  return (
    <>
      {byteSize(bytes)}
      {full
        ? (
          <span class="sub">
            <Pill tone="bad">Full</Pill>
          </span>
        )
        : quota_bytes === null
        ? null
        : <span class="sub">of {byteSize(quota_bytes)}</span>}
    </>
  );
}

export async function scopesPage(c: ConsoleContext): Promise<PageView> {
  const { key } = c.visitor;
  if (key.level !== "platform" && key.level !== "partner") throw notFound("route");
  const tenants = holds(key, "tenants:manage")
    ? await c.api.call<List<TenantShown>>("GET /v1/tenants", {
      query: { cursor: c.query.get("cursor") ?? undefined },
    })
    : null;
  const partners = key.level === "platform" && holds(key, "partners:manage")
    ? await c.api.call<List<PartnerShown>>("GET /v1/partners", { query: { limit: "100" } })
    : null;
  const names = new Map(partners?.data.map(({ id, name }) => [id, name]));
  const nameOfPartner = (id: string) => names.get(id) ?? id;
  return page(
    "Tenants and partners",
    <>
      <Head title="Tenants and partners" lead="Choose a tenant to see its endpoints, events and deliveries.">
        <a class="button" href={`/console/${homeOf(key)}`}>
          {key.level === "platform" ? "Platform dashboard" : "Partner dashboard"}
        </a>
        {tenants === null ? null : <a class="button primary" href="/console/tenants/new">New tenant</a>}
      </Head>
      <div class="stack">
        <Card
          title="Tenants"
          hint="Newest first"
          flush
          footer={tenants && pager(c.url, tenants.next_cursor)}
        >
          {tenants === null
            ? (
              <Empty title="Your key cannot list tenants">
                It needs tenants:manage. Search for a tenant by its id.
              </Empty>
            )
            : tenants.data.length === 0
            ? (
              <Empty
                title="No tenants yet"
                action={<a class="button" href="/console/tenants/new">Create the first tenant</a>}
              >
                A tenant is one of your customers.
              </Empty>
            )
            : (
              <Table
                label="Tenants"
                head={
                  <>
                    <Th>Tenant</Th>
                    <Th num>Storage</Th>
                    <Th>Your id</Th>
                    <Th>Partner</Th>
                    <Th>Created</Th>
                    <Th>Actions</Th>
                  </>
                }
              >
                {tenants.data.map((tenant) => (
                  <tr>
                    <th scope="row">
                      <a href={`/console/${tenant.id}`}>{tenant.name}</a>
                      <CopyId id={tenant.id} />
                    </th>
                    <td class="num nowrap">
                      <Stored {...tenant.storage} />
                    </td>
                    <td class="mono">{tenant.external_id ?? <span class="muted">none</span>}</td>
                    <td>
                      {tenant.partner_id === null
                        ? <span class="muted">none</span>
                        : nameOfPartner(tenant.partner_id)}
                    </td>
                    <td class="nowrap">
                      <Time at={Date.parse(tenant.created_at)} now={c.now} />
                    </td>
                    <td class="nowrap">
                      <a href={`/console/${tenant.id}/settings`} aria-label={`Settings of ${tenant.name}`}>
                        Settings
                      </a>
                      {" · "}
                      <a href={`/console/${tenant.id}/delete`} aria-label={`Delete ${tenant.name}`}>Delete</a>
                    </td>
                  </tr>
                ))}
              </Table>
            )}
        </Card>
        {partners === null ? null : (
          <Card title="Partners" hint="Newest first, at most 100" flush>
            {partners.data.length === 0
              ? (
                <Empty title="No partners">
                  A partner is a reseller, with their own tenants and endpoints.
                </Empty>
              )
              : (
                <Table
                  label="Partners"
                  head={
                    <>
                      <Th>Partner</Th>
                      <Th>State</Th>
                      <Th>Created</Th>
                    </>
                  }
                >
                  {partners.data.map((partner) => (
                    <tr>
                      <th scope="row">
                        <a href={`/console/${partner.id}`}>{partner.name}</a>
                        <CopyId id={partner.id} />
                      </th>
                      <td>
                        {partner.status === "active"
                          ? <Pill tone="ok">Active</Pill>
                          : <Pill tone="warn">Suspended: deliveries are held</Pill>}
                      </td>
                      <td class="nowrap">
                        <Time at={Date.parse(partner.created_at)} now={c.now} />
                      </td>
                    </tr>
                  ))}
                </Table>
              )}
          </Card>
        )}
      </div>
    </>,
    { nav: "tenants" },
  );
}
