/** The failed attempts of a place or an endpoint, including those whose retry has succeeded. */
import { listIntervalAttempts } from "../../../../actors/delivery/history/interval_attempts.ts";
import { nowOf } from "../../../../actors/incidents/incidents.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { foldedCharts, readPlaceChart } from "../../charts/card.tsx";
import { RefusedFilter, TimeRange } from "../../filters.tsx";
import { offers } from "../../offers.ts";
import { endpointsOf, type Place } from "../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import { parseInputTime } from "../../time/input.ts";
import { Card, Empty, Head, pager } from "../../ui/kit.ts";
import { filterValue } from "../delivery/query.ts";
import { baseOf } from "../endpoint/frame.tsx";
import { endpointOfPath } from "../endpoint/lookup.ts";
import { placeOfPath } from "../export/download.ts";
import { ExportMenu } from "../export/menu.tsx";
import { attemptsTable, cursorOf, positionOf } from "./table.tsx";

const TITLE = "Failed attempts", PAGE = 50;
/** Of a partner or the platform, the worst ones. */
const MAX_ENDPOINTS = 50;

export async function endpointFailures(c: ConsoleContext): Promise<PageView> {
  const { row, place } = await endpointOfPath(c);
  return await failuresPage(c, place, [row.id], <Head title={TITLE} back={[baseOf(row), nameOf(row)]} />);
}

/** The portal has no dashboard, so it shows the tenant's charts here. */
export async function placeFailures(c: ConsoleContext): Promise<PageView> {
  const place = await placeOfPath(c), isWide = place.tenant === null;
  const endpoints = isWide
    ? (await nowOf(c.services, place)).found.slice(0, MAX_ENDPOINTS)
    : await endpointsOf({ kv: c.services.kv, key: c.visitor.key }, place);
  const charts = c.visitor.portal &&
    await readPlaceChart(c, place, endpoints, await nowOf(c.services, place));
  const head = (
    <>
      <Head
        title={TITLE}
        back={[`/console/${place.path}/endpoints`, "Endpoints"]}
        lead={isWide &&
          `At up to ${MAX_ENDPOINTS} endpoints with undelivered events. For the others, choose a tenant or export.`}
      >
        {offers(c, "export") && <ExportMenu list={c.url.pathname} query={c.query} />}
      </Head>
      {charts && foldedCharts(c, charts.chart)}
    </>
  );
  return await failuresPage(c, place, endpoints.map(({ row }) => row.id).sort(), head);
}

async function failuresPage(
  c: ConsoleContext,
  place: Place,
  endpoints: EndpointId[],
  head: Html,
): Promise<PageView> {
  const given = (name: string): string => filterValue(c, name),
    errors: { id: string; message: string }[] = [];
  const time = (id: string, label: string, usual: number): number => {
    const parsed = given(id) === "" ? { ms: usual } : parseInputTime(given(id));
    if ("ms" in parsed) return Math.max(0, parsed.ms);
    errors.push({ id, message: `${label} ${parsed.problem}` });
    return usual;
  };
  // Another instance's clock may be ahead.
  const since = time("after", "From", 0), until = time("before", "To", Math.max(c.now, since) + HOUR_MS);
  if (since >= until) errors.push({ id: "before", message: "To must be later than From" });
  const request = {
    endpoints,
    since,
    until,
    position: positionOf(given("cursor")),
    limit: PAGE,
    failedOnly: true,
  };
  const found = errors.length > 0 ? null : await listIntervalAttempts(c.services, request);
  return page(
    TITLE,
    <>
      {head}
      <form class="toolbar time-range" aria-label="Time range">
        <TimeRange from="after" to="before" given={given} />
        <button type="submit" class="button">Apply</button>
      </form>
      <Card
        id="attempts"
        title="Newest first"
        hint={found?.isPartial && "Only the latest attempts were searched. Set “To” for earlier ones."}
        flush
        footer={found && pager(c.url, cursorOf(found.next))}
      >
        <RefusedFilter errors={errors} />
        {found &&
          (found.attempts.length > 0
            ? await attemptsTable(c, place, found.attempts)
            : <Empty title="No failed attempts" />)}
      </Card>
    </>,
    { place, nav: "endpoints" },
  );
}
