/** The first step of a new endpoint above a tenant: whose events it receives. */
import { parseId } from "../../../../../lib/ids.ts";
import { readTenants } from "../../../../../actors/accounts/tenants/lists.ts";
import type { ListedTenant } from "../../../../../actors/accounts/roster.ts";
import { plural } from "../../../format.ts";
import { listedIn, named } from "../../../listing.ts";
import { nameFor, type Place } from "../../../reach.ts";
import { type ConsoleContext, page, type PageView } from "../../../table.ts";
import {
  Card,
  Empty,
  Head,
  Hidden,
  Initials,
  MAX_SEARCH_CHARS,
  SearchBox,
  withQuery,
} from "../../../ui/kit.ts";
import { ALL_CUSTOMERS, everyCustomerOf } from "./all_customers.tsx";
import { TITLE } from "./page.tsx";
import { holds } from "../../../../../actors/accounts/model/reach.ts";

const MAX_SHOWN = 20;

/** Null: the place is a tenant, or all customers were chosen. */
export async function chooseTenantPage(c: ConsoleContext, place: Place): Promise<PageView | null> {
  if (place.tenant !== null || c.query.has(ALL_CUSTOMERS)) return null;
  const words = (c.query.get("q") ?? "").trim().slice(0, MAX_SEARCH_CHARS);
  const { tenants } = await listedIn(c.services, { kv: c.services.kv, key: c.visitor.key }, place, words);
  const found = words === "" ? tenants : await matching(c, place, tenants, words);
  const here = withQuery(c.url, { q: null }), form = here.slice(`/console/${place.path}`.length);
  const search = (
    <form method="get" role="search" aria-label="Tenants">
      <Hidden values={Object.fromEntries(new URL(here, c.url).searchParams)} />
      <SearchBox label="Tenant name or id" value={words} short />
    </form>
  );
  const total = plural(found.length, "tenant");
  return page(
    TITLE,
    <div class="stack narrow">
      <Head title={TITLE} lead="Choose a tenant." back={[`/console/${place.path}/endpoints`, "Endpoints"]} />
      <Card
        title="One customer"
        hint={search}
        footer={found.length > MAX_SHOWN ? `${MAX_SHOWN} of ${total}. Search for the others.` : total}
        flush
      >
        {found.length === 0 && (
          <Empty
            title={tenants.length > 0 ? "No tenant matches" : "No tenants yet"}
            action={holds(c.visitor.key, "tenants:manage")
              ? <a class="button primary" href="/console/tenants/new?then=endpoint" data-dialog>Add tenant</a>
              : <a class="button" href="/console/tenants">View tenants</a>}
          />
        )}
        <ul class="items">
          {found.slice(0, MAX_SHOWN).map(({ id, name, external }) => (
            <li>
              <a href={`/console/${id}${form}`}>
                <Initials name={name} />
                <b class="grow clip">{name}</b>
                <code class="grow clip muted">{external ?? id}</code>
              </a>
            </li>
          ))}
        </ul>
      </Card>

      <Card
        title="All customers"
        hint={
          <a class="button" href={withQuery(c.url, { q: null, [ALL_CUSTOMERS]: "1" })}>
            Continue for all customers
          </a>
        }
      >
        <p>For a system of your own that needs the events of {everyCustomerOf(place)}.</p>
      </Card>
    </div>,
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
  const [row = null] = await readTenants(services.kv, [id]);
  const isInPlace = row !== null && (partner === null || row.partner_id === partner.id);
  if (!isInPlace) return [];
  return [{
    id,
    name: nameFor(key, row),
    external: holds(key, "tenants:read") ? row.external_id ?? null : null,
  }];
}
