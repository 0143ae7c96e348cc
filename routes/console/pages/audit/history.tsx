/** An endpoint's history, in the console and the portal: its entries of the audit log. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { type ConsoleContext, page, type PageView } from "../../table.ts";
import { Card, Empty, pager } from "../../ui/kit.ts";
import { EndpointHead } from "../endpoint/frame.tsx";
import { endpointOfPath } from "../endpoint/lookup.ts";
import { entryTable, readEntries } from "./entries.tsx";

export async function endpointHistory(c: ConsoleContext): Promise<PageView> {
  const endpoint = await endpointOfPath(c), { row, place } = endpoint;
  const { data, next_cursor } = await readEntries(c, "GET /v1/webhooks/{webhook_id}/history");
  const toLog = holds(c.visitor.key, "audit:read") && (
    <a class="button small" href={`/console/${place.path}/audit?webhook_id=${row.id}`}>Filter or export</a>
  );
  return page(
    `History of ${nameOf(row)}`,
    <div class="stack">
      <EndpointHead c={c} endpoint={endpoint} />
      <Card flush title="History" hint={toLog} footer={pager(c.url, next_cursor)}>
        {data.length > 0 ? await entryTable(c, data, []) : <Empty title="No changes in this period" />}
      </Card>
    </div>,
    { place, nav: "endpoints" },
  );
}
