/** The first step of a new endpoint above a tenant: whose events it receives. */
import { parseId } from "../../../../../lib/ids.ts";
import { tenantKeys } from "../../../../../lib/store/rows/tenants.ts";
import type { ListedTenant } from "../../../../../actors/accounts/roster.ts";
import { count, plural } from "../../../format.ts";
import { MAX_SEARCH_CHARS } from "../../../ui/navigation.tsx";
import { listedIn, named } from "../../../listing.ts";
import type { Place } from "../../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../../table.ts";
import { Card, Empty, Head, Table, Th } from "../../../ui/kit.ts";
import { crumbsOf } from "../frame.tsx";
import { ALL_CUSTOMERS, everyCustomerOf } from "./all_customers.tsx";
import { holds } from "../../../../../actors/accounts/reach.ts";
import { nameFor } from "../../../reach.ts";

const MAX_SHOWN = 20;

/** Null: the place is a tenant, or all customers were chosen. @param offersAll the form can be for all customers */
export async function chooseTenantPage(
  c: ConsoleContext,
  place: Place,
  title: string,
  offersAll = true,
): Promise<PageView | null> {
  if (place.tenant !== null || offersAll && c.query.has(ALL_CUSTOMERS)) return null;
  const words = (c.query.get("q") ?? "").trim().slice(0, MAX_SEARCH_CHARS);
  const { tenants } = await listedIn(c.services, { kv: c.services.kv, key: c.visitor.key }, place, words);
  const found = words === "" ? tenants : await matching(c, place, tenants, words);
  const form = c.url.pathname.slice(`/console/${place.path}`.length);
  return page(
    title,
    <>
      <Head title={title} lead="Whose events should it receive?" crumbs={crumbsOf(place)} />
      <div class="stack">
        {tenants.length === 0 ? null : (
          <form class="filters" method="get" role="search" aria-label="Tenants">
            <div class="field">
              <label for="q">Tenant name or id</label>
              <input id="q" name="q" type="search" value={words} size={30} maxlength={MAX_SEARCH_CHARS} />
            </div>
            <button type="submit">Search</button>
          </form>
        )}
        <Card
          title="One customer"
          hint={found.length > MAX_SHOWN
            ? `${MAX_SHOWN} of ${count(found.length)} tenants. Search for the others.`
            : plural(found.length, "tenant")}
          flush
        >
          {found.length > 0
            ? <TenantRows tenants={found.slice(0, MAX_SHOWN)} form={form} />
            : tenants.length > 0
            ? <Empty title="No tenant matches">Try a part of its name, or your own id for it.</Empty>
            : (
              <Empty
                title="No tenants yet"
                action={<a class="button primary" href="/console/scopes">Go to tenants</a>}
              >
                A tenant is one of your customers. Create one first, then add its endpoint.
              </Empty>
            )}
        </Card>
        {offersAll && (
          <Card title="All customers">
            <div class="stack">
              <p>
                The URL receives the events of{" "}
                {everyCustomerOf(place)}. Use this only for a system of your own, such as a data warehouse.
              </p>
              <div>
                <a class="button" href={`${c.url.pathname}?${ALL_CUSTOMERS}`}>Continue for all customers</a>
              </div>
            </div>
          </Card>
        )}
      </div>
    </>,
    { place, nav: "endpoints" },
  );
}

type Choice = Pick<ListedTenant, "id" | "name" | "external">;

/** An id is looked up in the store: the roster leaves out the oldest of very many tenants. */
async function matching(
  { services, visitor: { key } }: ConsoleContext,
  { partner }: Place,
  tenants: readonly ListedTenant[],
  words: string,
): Promise<Choice[]> {
  const id = parseId("tenant", words);
  if (id === null) {
    return await named(services, tenants, words, ({ name, external, slug }) => [name, external, slug]);
  }
  const { value: row } = await services.kv.get(tenantKeys.tenant(id));
  const isInPlace = row !== null && (partner === null || row.partner_id === partner.id);
  if (!isInPlace) return [];
  return [{
    id,
    name: nameFor(key, row),
    external: holds(key, "tenants:manage") ? row.external_id ?? null : null,
  }];
}

/** @param form the form's path below a place */
const TenantRows = ({ tenants, form }: { tenants: readonly Choice[]; form: string }): Html => (
  <Table
    label="Tenants to choose from"
    head={
      <>
        <Th>Tenant</Th>
        <Th>Id</Th>
      </>
    }
  >
    {tenants.map(({ id, name, external }) => (
      <tr>
        <th scope="row" class="wrap">
          <a href={`/console/${id}${form}`}>{name}</a>
        </th>
        <td class="mono wrap">{external ?? id}</td>
      </tr>
    ))}
  </Table>
);
