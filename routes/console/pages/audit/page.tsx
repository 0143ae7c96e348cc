/** The audit trail: who changed what. */
import { ApiError } from "../../../../lib/errors.ts";
import type { AuditShown } from "../../../api/audit/routes.ts";
import { refusedFields, RefusedFilter, TimeRange, warnedFields } from "../../filters.tsx";
import type { Place } from "../../reach.ts";
import type { List } from "../../shapes.ts";
import { type ConsoleContext, type DownloadView, type Html, page, type PageView } from "../../table.ts";
import { Card, Empty, Field, pager } from "../../ui/kit.ts";
import { download, filtersOf, placeOfPath, scopeFilter } from "../export/download.ts";
import { SettingsHead } from "../keys/shared.tsx";
import { ExportMenu } from "../export/menu.tsx";
import { SUGGESTED_ACTIONS } from "./actions.ts";
import { entryTable, readEntries } from "./entries.tsx";

const FILTERS = ["actor", "webhook_id", "action", "since", "until"];

/** Each view of a portal adds two entries, which would bury the changes. */
const showsLinks = ({ query }: ConsoleContext): boolean =>
  (query.get("portal_links") ?? (query.get("actor") && "include")) === "include" ||
  Boolean(query.get("action")?.trim().startsWith("portal_link."));

/** The page's filters as the API takes them. */
function auditFilters(c: ConsoleContext, place: Place): Record<string, string | undefined> {
  const tenant_id = place.tenant === null && c.query.get("tenant_id")?.trim();
  return {
    ...tenant_id ? { tenant_id } : scopeFilter(place),
    ...filtersOf(c, FILTERS),
    portal_links: showsLinks(c) ? "include" : "exclude",
  };
}

export const exportAudit = async (c: ConsoleContext): Promise<DownloadView> =>
  await download(c, "/v1/export/audit-events", auditFilters(c, await placeOfPath(c)));

export async function auditPage(c: ConsoleContext): Promise<PageView> {
  const place = await placeOfPath(c), given = (name: string): string => c.query.get(name)?.trim() ?? "";
  let list: List<AuditShown> = { data: [], next_cursor: null };
  let errors: { id: string; message: string }[] = [];
  try {
    list = await readEntries(c, "GET /v1/audit-events", auditFilters(c, place));
    errors = warnedFields(list);
  } catch (thrown) {
    errors = thrown instanceof ApiError && thrown.code === "tenant_not_found"
      ? [{ id: "tenant_id", message: "No tenant has this ID." }]
      : refusedFields(thrown);
  }
  const field = (id: string, label: string, placeholder: string, list?: string): Html => (
    <Field id={id} label={label}>
      <input class="input" id={id} name={id} value={given(id)} placeholder={placeholder} list={list} />
    </Field>
  );
  return page(
    "Audit log",
    <>
      <SettingsHead c={c} place={place}>
        <ExportMenu list={c.url.pathname} query={c.query} />
      </SettingsHead>
      <form class="toolbar audit-filter" role="search" aria-label="Changes">
        {field("actor", "Actor", "Name or e-mail")}
        {place.tenant === null && field("tenant_id", "Tenant", "Your ID or ten_…")}
        {field("webhook_id", "Endpoint", "whk_…")}
        {field("action", "Action", "key.created", "actions")}
        <datalist id="actions">
          {SUGGESTED_ACTIONS.map((action) => <option value={action} />)}
        </datalist>
        <TimeRange from="since" to="until" given={given} />
        <Field id="portal_links" label="Portal links">
          <select class="input" id="portal_links" name="portal_links">
            <option value="exclude">Hidden</option>
            <option value="include" selected={showsLinks(c)}>Shown</option>
          </select>
        </Field>
        <button type="submit" class="button">Filter</button>
      </form>
      <Card flush footer={pager(c.url, list.next_cursor)}>
        <RefusedFilter errors={errors} />
        {list.data.length > 0
          ? await entryTable(c, list.data, place.tenant ? ["Subject"] : ["Subject", "Tenant"])
          : list.next_cursor !== null
          ? <Empty title="No match yet">Choose “Older” to search further, or set a tenant or a time.</Empty>
          : [...FILTERS, "tenant_id"].some(given)
          ? (
            <Empty title="No entry matches">
              An actor matches by whole words, and an action by its code, such as webhook.paused.
            </Empty>
          )
          : <Empty title="No changes here">Changes to endpoints, keys, tenants and types appear here.</Empty>}
      </Card>
    </>,
    { place, nav: "settings" },
  );
}
