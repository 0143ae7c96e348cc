/** The attempts behind one bar of a chart. */
import { scanEndpointIds } from "../../../../actors/accounts/tenants/lists.ts";
import { GROUP_SIZE, listIntervalAttempts } from "../../../../actors/delivery/history/interval_attempts.ts";
import type { Source } from "../../../../actors/delivery/stats/charts/day_summaries.ts";
import { readSeries } from "../../../../actors/delivery/stats/charts/series.ts";
import { ApiError } from "../../../../lib/errors.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { sourceOfEndpoint, sourceOfPlace } from "../../charts/card.tsx";
import { intervalText } from "../../charts/words.ts";
import { count, plural } from "../../format.ts";
import { endpointOf, endpointsOf, type Place, placeOf } from "../../reach.ts";
import { type ConsoleContext, page, type PageView } from "../../table.ts";
import { parseInputTime } from "../../time/input.ts";
import { Card, Empty, Head, pager } from "../../ui/kit.ts";
import { attemptsTable, cursorOf, positionOf } from "./table.tsx";

const PAGE = 100;
/** The longest bar is a day on which the clocks go back. */
const MAX_INTERVAL_HOURS = 26;

export async function endpointActivity(c: ConsoleContext): Promise<PageView> {
  const { row, place } = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);
  return await activityPage(c, place, sourceOfEndpoint(row), [row.id], [
    `/console/endpoints/${row.id}`,
    nameOf(row),
  ]);
}

export async function placeActivity(c: ConsoleContext): Promise<PageView> {
  const reach = { kv: c.services.kv, key: c.visitor.key }, place = await placeOf(reach, c.params.scope!);
  const own = place.tenant === null ? [] : await endpointsOf(reach, place);
  const ids = place.tenant === null ? await endpointsBelow(c, place) : own.map(({ row }) => row.id).sort();
  return await activityPage(c, place, sourceOfPlace(place, own), ids, [
    `/console/${place.path}`,
    c.visitor.portal ? "Endpoints" : "Dashboard",
  ]);
}

/** Of a partner or the platform, ascending. Deleted ones are among them, because its chart has counted them. */
async function endpointsBelow({ services }: ConsoleContext, place: Place): Promise<EndpointId[]> {
  const partner = place.partner?.id ?? null,
    { tenants, endpoints, deleted = [], complete } = await services.roster.read();
  const idsOf = <T,>(all: readonly { id: T; partner: string | null }[]): T[] =>
    all.filter((one) => partner === null || one.partner === partner).map(({ id }) => id);
  return complete
    ? idsOf([...endpoints, ...deleted]).sort()
    : await scanEndpointIds(services.kv, partner, new Set(idsOf(tenants)));
}

async function activityPage(
  c: ConsoleContext,
  place: Place,
  source: Source,
  endpoints: readonly EndpointId[],
  back: [href: string, text: string],
): Promise<PageView> {
  const [since, until] = intervalOf(c);
  const position = positionOf(c.query.get("cursor") ?? "");
  const [[bar], { attempts, next }] = await Promise.all([
    readSeries(c.services, source, [since, until], c.now),
    listIntervalAttempts(c.services, { endpoints, since, until, position, limit: PAGE }),
  ]);
  const isWhole = position === null && next === null, counted = bar!.succeeded + bar!.failed;
  return page(
    "Attempts",
    <>
      <Head
        title={`Attempts, ${intervalText(since, until)}`}
        lead={`The chart counts ${count(bar!.succeeded)} delivered and ${
          plural(bar!.failed, "failed attempt")
        }.` +
          (isWhole ? difference(attempts.length, counted, until > c.now - MINUTE_MS) : "")}
        back={back}
      />
      <Card
        title={isWhole
          ? plural(attempts.length, "attempt")
          : `${plural(attempts.length, "attempt")} on this page`}
        hint={endpoints.length > GROUP_SIZE
          ? `Newest first, for ${GROUP_SIZE} endpoints at a time`
          : "Newest first"}
        flush
        footer={pager(c.url, cursorOf(next))}
      >
        {attempts.length > 0
          ? await attemptsTable(c, place, attempts)
          : next === null
          ? (
            <Empty title="No attempts">
              {isWhole ? "None are stored for this time." : "There are no more."}
            </Empty>
          )
          : <Empty title="None at these endpoints">The next page continues with the other endpoints.</Empty>}
      </Card>
    </>,
    { place, nav: source.name.startsWith("whk_") ? "endpoints" : "dashboard" },
  );
}

const difference = (listed: number, counted: number, isRecent: boolean): string =>
  listed < counted
    ? " Some are no longer stored: attempts are deleted with their event or tenant."
    : listed > counted
    ? ` The list is exact. The count ${isRecent ? "follows within seconds" : "is incomplete for this time"}.`
    : "";

/** Without parameters, the last hour. @throws ApiError 400 */
function intervalOf({ query, now }: ConsoleContext): [since: number, until: number] {
  const end = (Math.floor(now / MINUTE_MS) + 1) * MINUTE_MS;
  const time = (name: string, usual: number): number => {
    const parsed = query.has(name) ? parseInputTime(query.get(name)!) : { ms: usual };
    if ("ms" in parsed) return Math.floor(parsed.ms / MINUTE_MS) * MINUTE_MS;
    throw refusal(`${name} ${parsed.problem}`);
  };
  const until = time("until", end), since = time("since", until - HOUR_MS);
  if (since < 0) throw refusal("since must be after 1970");
  if (since < until && until - since <= MAX_INTERVAL_HOURS * HOUR_MS) return [since, until];
  throw refusal(`until must be between a minute and ${MAX_INTERVAL_HOURS} hours after since`);
}

const refusal = (cause: string): ApiError =>
  new ApiError("invalid_request", `Cannot list the attempts: ${cause}.`, "Select a bar of a chart.");
