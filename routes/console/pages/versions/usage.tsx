/** How many endpoints in and below a place are on each payload version, and which. */
import { nowOf } from "../../../../actors/incidents/incidents.ts";
import { UNPINNED } from "../../../../lib/events/payload_versions.ts";
import { count, plural } from "../../format.ts";
import { placeOf, readEndpoints } from "../../reach.ts";
import { type ConsoleContext, page, redirect, type View } from "../../table.ts";
import { Card, Empty, Head, pager, Tabs, withQuery } from "../../ui/kit.ts";
import { endpointTable } from "../endpoint/list_table.tsx";
import { chosenVersion } from "./choice.tsx";
import { endpointsByVersion } from "../../../../actors/accounts/payload_versions/usage.ts";

const PAGE = 25;

export async function usagePage(c: ConsoleContext): Promise<View> {
  const { kv } = c.services, place = await placeOf({ kv, key: c.visitor.key }, c.params.scope!);
  const { listed, name: chosen } = await chosenVersion(c, UNPINNED),
    back = `/console/${place.path}/endpoints`;
  if (chosen === undefined) return redirect(back);
  const from = Math.max(0, Math.floor(Number(c.query.get("cursor"))) || 0);
  const byVersion = await endpointsByVersion(c.services, listed, place.scope);
  const total = byVersion.get(chosen)!.length, ids = byVersion.get(chosen)!.slice(from, from + PAGE);
  const tabs = Array.from(byVersion, ([name, { length }]) => ({
    text: (
      <>
        {name} <span>({count(length)})</span>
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
