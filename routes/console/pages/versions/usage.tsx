/** How many endpoints in and below a place are on each payload version, and which. One pass counts them all and keeps one page. */
import { listEndpoints } from "../../../../actors/accounts/endpoints/list.ts";
import { nowOf } from "../../../../actors/incidents/incidents.ts";
import { rankAt, UNPINNED, versionOfRank } from "../../../../lib/events/payload_versions.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { pause } from "../../../../lib/runtime/waits.ts";
import { count, plural } from "../../format.ts";
import { placeOf, readEndpoints } from "../../reach.ts";
import { type ConsoleContext, page, redirect, type View } from "../../table.ts";
import { Card, Empty, Head, pager, Tabs, withQuery } from "../../ui/kit.ts";
import { endpointTable } from "../endpoint/list_table.tsx";
import { chosenVersion } from "./choice.tsx";

const PAGE = 25, ENDPOINTS_PER_READ = 200;

export async function usagePage(c: ConsoleContext): Promise<View> {
  const { kv, timers } = c.services, place = await placeOf({ kv, key: c.visitor.key }, c.params.scope!);
  const { listed, name: chosen } = await chosenVersion(c, UNPINNED),
    back = `/console/${place.path}/endpoints`;
  if (chosen === undefined) return redirect(back);
  const from = Math.max(0, Math.floor(Number(c.query.get("cursor"))) || 0), ids: EndpointId[] = [];
  const counts = new Map(listed.map(({ name }) => [name, 0]));
  const read = listEndpoints(kv, { scope: place.scope, includesTenants: true })({});
  for (;;) {
    const { rows, more } = await read(ENDPOINTS_PER_READ);
    for (const row of rows.flatMap(({ value }) => value?.row ?? [])) {
      const { name } = versionOfRank(listed, rankAt(row))!, position = counts.get(name)!;
      if (name === chosen && position >= from && ids.length < PAGE) ids.push(row.id);
      counts.set(name, position + 1);
    }
    if (!more) break;
    await pause(0, timers);
  }
  const total = counts.get(chosen)!;
  const tabs = Array.from(counts, ([name, n]) => ({
    text: (
      <>
        {name} <span>({count(n)})</span>
      </>
    ),
    href: withQuery(c.url, { payload_version: name }),
    current: name === chosen,
  }));
  return page(
    "Payload versions",
    <>
      <Head
        title="Payload versions"
        lead={`New endpoints get ${listed.at(-1)!.name}.`}
        back={[back, "Endpoints"]}
      />
      <div class="toolbar">
        <Tabs label="Endpoints by version" as="segments" tabs={tabs} />
      </div>
      <Card
        flush
        footer={[
          `${plural(total, "endpoint")} on ${chosen}`,
          pager(c.url, from + PAGE < total ? String(from + PAGE) : null),
        ]}
      >
        {ids.length > 0
          ? await endpointTable(c, place, await readEndpoints(kv, ids), await nowOf(c.services, place, false))
          : (
            <Empty
              title={total === 0 ? "No endpoint is on this version" : "There are no further endpoints"}
            />
          )}
      </Card>
    </>,
    { place, nav: "endpoints" },
  );
}
