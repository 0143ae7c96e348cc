/** The audit trail: who changed what. */
import { auditNames, type Named } from "../../../api/audit/names.ts";
import { refusedFields, RefusedFilter, TimeRange, warnedFields } from "../../filters.tsx";
import { fromInputTime } from "../../format.ts";
import { placeOf } from "../../reach.ts";
import type { AuditEntry, List } from "../../shapes.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Card, Empty, Field, Moment, pager, Table, Th } from "../../ui/kit.ts";
import { SettingsHead } from "../keys/shared.tsx";
import { actionText } from "./actions.ts";
import { ExportMenu } from "../export/menu.tsx";

export async function auditPage(c: ConsoleContext): Promise<PageView> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const given = (name: string) => c.query.get(name)?.trim() ?? "";
  let list: List<AuditEntry> = { data: [], next_cursor: null };
  let errors: { id: string; message: string }[] = [];
  try {
    list = await c.api.call("GET /v1/audit-events", {
      query: {
        tenant_id: place.tenant?.id,
        partner_id: place.partner?.id,
        action: given("action"),
        since: fromInputTime(given("since")),
        until: fromInputTime(given("until")),
        cursor: c.query.get("cursor") ?? undefined,
      },
    });
    errors = warnedFields(list);
  } catch (thrown) {
    errors = refusedFields(thrown);
  }
  const names = await auditNames({ kv: c.services.kv, key: c.visitor.key }, list.data);
  const head = ["Action", "Subject", ...place.tenant ? [] : ["Tenant"], "Actor", "Time"].map((text) => (
    <Th>{text}</Th>
  ));
  const rows = list.data.map(({ action, at }, i) => (
    <tr>
      <td>
        <b>{actionText(action)}</b>
        <small class="mono">{action}</small>
      </td>
      <NameCell named={names[i]!.subject} />
      {place.tenant === null && <NameCell named={names[i]!.tenant} />}
      <NameCell named={names[i]!.actor} />
      <td class="muted">
        <Moment at={Date.parse(at)} now={c.now} seconds />
      </td>
    </tr>
  ));
  return page(
    "Audit log",
    <>
      <SettingsHead c={c} place={place}>
        <ExportMenu list={c.url.pathname} query={c.query} />
      </SettingsHead>
      <form class="toolbar audit-filter" role="search" aria-label="Changes">
        <Field id="action" label="Action">
          <input class="input" id="action" name="action" value={given("action")} placeholder="key.created" />
        </Field>
        <TimeRange from="since" to="until" given={given} />
        <button type="submit" class="button">Filter</button>
      </form>
      <Card flush footer={pager(c.url, list.next_cursor)}>
        <RefusedFilter errors={errors} />
        {rows.length > 0
          ? <Table label="Changes" head={head}>{rows}</Table>
          : <Empty title="No changes here">Changes to endpoints, keys, tenants and types appear here.</Empty>}
      </Card>
    </>,
    { place, nav: "settings" },
  );
}

const NameCell = ({ named }: { named: Named | null }): Html => (
  <td>
    {named && (
      <a class={named.href ? "clip link" : "clip"} href={named.href} title={named.text}>{named.text}</a>
    )}
    {named?.note && <small>{named.note}</small>}
  </td>
);
