/** The tenants and partners that a key reaches. The page is also the scope switcher. */
import { readPartners } from "../../../../actors/accounts/tenants/lists.ts";
import { holds, scopeOf } from "../../../../actors/accounts/model/reach.ts";
import { browseTenants, countEndpoints } from "../../../../actors/accounts/tenants/browse.ts";
import { healthOfTenants, type TenantsHealth } from "../../../../actors/incidents/tenant_health.ts";
import { notFound } from "../../../../lib/errors.ts";
import { parseId } from "../../../../lib/ids.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { byteSize } from "../../../../lib/text/text.ts";
import { count, escapeBidi } from "../../format.ts";
import { reachesTenants } from "../../frame/nav.ts";
import { homeOf, nameFor } from "../../reach.ts";
import type { List, PartnerShown } from "../../shapes.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import {
  Card,
  CopyId,
  Empty,
  Head,
  Hidden,
  Icon,
  Initials,
  MAX_SEARCH_CHARS,
  Note,
  pager,
  Pill,
  SearchBox,
  StatusBadge,
  type Tab,
  Table,
  Tabs,
  Th,
  Time,
  withQuery,
} from "../../ui/kit.ts";

export async function tenantsPage(c: ConsoleContext): Promise<PageView> {
  if (!reachesTenants(c.visitor)) throw notFound("route");
  const { key } = c.visitor, view = c.query.get("view"), mayList = holds(key, "tenants:read");
  const search = (c.query.get("q") ?? "").slice(0, MAX_SEARCH_CHARS).trim();
  const health = mayList && holds(key, "webhooks:read")
    ? await healthOfTenants(c.services, scopeOf(key))
    : null;
  const tab = (name: string | null, text: Html): Tab => ({
    href: withQuery(c.url, { view: name }),
    text,
    current: view === name,
  });
  const tabs = [tab(null, "All")];
  if (health) {
    tabs.push(tab(
      "incidents",
      <>
        With incidents <span>{count(health.troubled.length)}</span>
      </>,
    ));
  }
  if (key.level === "platform" && holds(key, "partners:read")) tabs.push(tab("partners", "Partners"));
  return page(
    "Tenants",
    <>
      <Head title="Tenants">
        <a class="button" href={`/console/${homeOf(key)}`}>Switch to all tenants</a>
        {holds(key, "tenants:manage") && (
          <a class="button primary" href="/console/tenants/new" data-dialog>
            <Icon name="plus" />Add tenant
          </a>
        )}
      </Head>
      <form class="toolbar" role="search" aria-label="Tenants" action={mayList ? undefined : "/console/find"}>
        {view === "incidents" && <Hidden values={{ view }} />}
        <SearchBox label="Search tenants by name, slug or ID" value={search} />
        <Tabs as="segments" label="Show" tabs={tabs} />
      </form>
      {view === "partners"
        ? await partnerList(c)
        : mayList
        ? await tenantList(c, search, health)
        : (
          <Note tone="info" title="Your key cannot list tenants.">
            It needs tenants:read. Search for a tenant by its ID.
          </Note>
        )}
    </>,
    { nav: "tenants" },
  );
}

const NameCell = ({ id, name, note }: { id: string; name: string; note: string }): Html => (
  <td class="fill" data-at="title">
    <div class="row loose">
      <Initials name={name} />
      <div class="grow">
        <a class="row-link" href={`/console/${id}`} title={name}>
          <b class="clip">{name}</b>
        </a>
        <small class="clip">{escapeBidi(note)}</small>
      </div>
    </div>
  </td>
);

async function tenantList(c: ConsoleContext, search: string, health: TenantsHealth | null): Promise<Html> {
  const { services, visitor: { key } } = c, cursor = c.query.get("cursor"), after = parseId("tenant", cursor);
  const troubled = health?.troubled ?? [], urgent = troubled.map(({ value }) => value);
  const among = health && c.query.get("view") === "incidents"
    ? urgent.filter((_, i) => !cursor || troubled[i]!.id < cursor)
    : undefined;
  const { tenants, next } = await browseTenants(services, key, { search, after, among, urgent });
  const [endpoints, usage, partners] = await Promise.all([
    countEndpoints(services.kv, tenants),
    services.storage.usageOf(tenants),
    readPartners(services.kv, tenants.map(({ partner_id }) => partner_id)),
  ]);
  const row = ({ id, name, slug, external_id, partner_id, created_at }: TenantRow, i: number): Html => {
    const { bytes, quota, refusal } = usage[i]!, state = endpoints[i] ? health?.of(id) : null;
    const partner = partners.find((one) => one.id === partner_id);
    return (
      <tr data-tenant={id}>
        <NameCell
          id={id}
          name={name}
          note={(external_id ?? slug) + (partner ? ` · ${nameFor(key, partner)}` : "")}
        />
        <td data-at="status">
          {state && state.status !== "healthy"
            ? <StatusBadge status={state.status} />
            : <span class="muted">{state ? "No incidents" : "–"}</span>}{" "}
          {refusal && <Pill tone="bad">Storage full</Pill>}
        </td>
        <td class="num">{state?.undelivered ? count(state.undelivered) : "–"}</td>
        <td class="num">{health ? count(endpoints[i]!) : "–"}</td>
        <td class="num">{byteSize(bytes)}{quota !== null && <small>of {byteSize(quota)}</small>}</td>
        <td class="num muted">
          <Time at={created_at} now={c.now} />
        </td>
        <td class="num">
          <a class="button small" href={`/console/${id}/settings`} aria-label={`Settings of ${name}`}>
            Settings
          </a>
        </td>
      </tr>
    );
  };
  const head = ["Tenant", "Status", "Undelivered", "Endpoints", "Storage", "Added", null].map((text, i) => (
    <Th num={i > 1}>{text}</Th>
  ));
  return (
    <Card flush footer={pager(c.url, among && next ? troubled[urgent.indexOf(next)]!.id : next)}>
      {tenants.length > 0
        ? <Table label="Tenants" layout="list" head={head}>{tenants.map(row)}</Table>
        : search || among || after
        ? (
          <Empty icon="search" title="No matching tenants">
            {next && "Older tenants were not searched yet."}
          </Empty>
        )
        : (
          <Empty icon="building" title="No tenants yet">
            {holds(key, "tenants:manage") && "Add one for each of your customers."}
          </Empty>
        )}
    </Card>
  );
}

async function partnerList(c: ConsoleContext): Promise<Html> {
  const query = { cursor: c.query.get("cursor") ?? undefined };
  const { data, next_cursor } = await c.api.call<List<PartnerShown>>("GET /v1/partners", { query });
  const rows = data.map(({ id, name, status, created_at }) => (
    <tr>
      <NameCell id={id} name={name} note={id} />
      <td data-at="status">
        {status === "active" ? <Pill tone="ok">Active</Pill> : <Pill tone="warn">Suspended</Pill>}
      </td>
      <td class="muted">
        <Time at={Date.parse(created_at)} now={c.now} />
      </td>
      <td class="num">
        <CopyId id={id} />
      </td>
    </tr>
  ));
  const head = ["Partner", "Status", "Added", null].map((text) => <Th>{text}</Th>);
  return (
    <Card flush footer={pager(c.url, next_cursor)}>
      {rows.length > 0
        ? <Table label="Partners" layout="list" head={head}>{rows}</Table>
        : <Empty icon="users" title="No partners">A partner is a reseller with their own tenants.</Empty>}
    </Card>
  );
}
