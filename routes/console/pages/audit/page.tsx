/** The audit trail: who changed what. */
import { auditNames, type Named } from "../../../api/audit/names.ts";
import { refusedFields, RefusedFilter, TimeRange, warnedFields } from "../../filters.tsx";
import { fromInputTime } from "../../format.ts";
import { placeOf } from "../../reach.ts";
import type { AuditEntry, List } from "../../shapes.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { Card, Empty, Head, pager, Table, Th, Time } from "../../ui/kit.ts";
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
  return page(
    "Audit log",
    <>
      <Head
        title="Audit log"
        lead={`Who changed what in ${place.name}.`}
      >
        <ExportMenu list={c.url.pathname} query={c.query} />
      </Head>
      <div class="stack">
        <Card title="Changes" flush footer={pager(c.url, list.next_cursor)}>
          <div class="inset">
            <form class="filters" method="get" role="search" aria-label="Changes">
              <div class="field">
                <label for="action">Action</label>
                <input
                  id="action"
                  name="action"
                  value={given("action")}
                  size={24}
                  placeholder="webhook.created"
                />
              </div>
              <TimeRange from="since" to="until" given={given} />
              <button type="submit">Filter</button>
            </form>
          </div>
          <RefusedFilter errors={errors} />
          {list.data.length === 0
            ? (
              <Empty title="No changes here">
                Changes to endpoints, API keys, tenants and event types are recorded here.
              </Empty>
            )
            : (
              <Table
                label="Changes"
                head={
                  <>
                    <Th>Time</Th>
                    <Th>Action</Th>
                    <Th>Subject</Th>
                    {place.tenant === null ? <Th>Tenant</Th> : null}
                    <Th>Actor</Th>
                  </>
                }
              >
                {list.data.map((entry, i) => (
                  <tr>
                    <td class="nowrap">
                      <Time at={Date.parse(entry.at)} now={c.now} />
                    </td>
                    <td class="audit-name">
                      {actionText(entry.action)}
                      <span class="sub mono">{entry.action}</span>
                    </td>
                    <NameCell named={names[i]!.subject} />
                    {place.tenant === null ? <NameCell named={names[i]!.tenant} /> : null}
                    <NameCell named={names[i]!.actor} />
                  </tr>
                ))}
              </Table>
            )}
        </Card>
      </div>
    </>,
    { place, nav: "settings" },
  );
}

const NameCell = ({ named }: { named: Named | null }): Html => (
  <td class="wrap audit-name">
    {named?.href === undefined ? named?.text : <a href={named.href}>{named.text}</a>}
    {named?.note === undefined ? null : <span class="sub">{named.note}</span>}
  </td>
);
