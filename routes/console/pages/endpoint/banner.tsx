/**
 * On every page of the portal: which of the visitor's endpoints are failing, disabled or paused, what that costs, and the way
 * out. Customers look at the portal seldom, so it has to say so wherever they are.
 */
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import { type EndpointBacklog, NOTHING } from "../../../../actors/delivery/operator/backlog.ts";
import type { Services } from "../../../server/services.ts";
import { countAge, eventsWaiting, sentences } from "../../backlog/words.ts";
import { plural, zonedMoment } from "../../format.ts";
import { nameOf } from "../../incident_words.ts";
import { type Endpoint, endpointsOf, type Place } from "../../reach.ts";
import { FAILING_FROM, healthOf } from "../../status.tsx";
import type { Html, Visitor } from "../../table.ts";
import { Mark } from "../../ui/kit.ts";
import { mayManage } from "./acts.tsx";
import { baseOf } from "./frame.tsx";
import { isUnverified } from "../../../../lib/store/rows/endpoints.ts";

/** So many endpoints are named. */
const MAX_NAMED = 3;

/**
 * It is refreshed with the first page (`console.js`), so its element is there also when it is empty.
 * @param path of the page: an endpoint's own pages say themselves what is wrong with it.
 */
export async function portalBanner(s: Services, visitor: Visitor, place: Place, path: string): Promise<Html> {
  return <div id="portal-banner" data-with="now">{await bannerOf(s, visitor, place, path)}</div>;
}

async function bannerOf(s: Services, visitor: Visitor, place: Place, path: string): Promise<Html> {
  const endpoints = await endpointsOf({ kv: s.kv, key: visitor.key }, place);
  const { endpoints: backlogs, at } = await s.backlog.read(endpoints.map(({ row }) => row.id));
  const recovering = await Promise.all(
    endpoints.map(async ({ row }) =>
      Boolean(backlogs.get(row.id)?.missed) && (await s.recoveries.of(row.id))[0]?.state === "running"
    ),
  );
  const found = endpoints.flatMap((endpoint, i) => {
    const backlog = backlogs.get(endpoint.row.id) ?? NOTHING;
    const said = trouble(endpoint, recovering[i] ? { ...backlog, missed: 0 } : backlog, at, s.now());
    return said === null || path.startsWith(baseOf(endpoint.row))
      ? []
      : [{ row: endpoint.row, tone: healthOf(endpoint, s.now()).tone, said }];
  });
  if (found.length === 0) return null;
  return (
    <section class="banner" aria-label="Your endpoints">
      <ul>
        {found.slice(0, MAX_NAMED).map(({ row, tone, said }) => (
          <li class={tone}>
            <Mark tone={tone} />
            <span>
              <b>{nameOf(row)}</b> {said}
            </span>
            <a href={baseOf(row)}>
              {!row.enabled && mayManage(visitor, { row }) ? "Enable it" : "See why"}
              <span class="sr">: {nameOf(row)}</span>
            </a>
          </li>
        ))}
      </ul>
      {found.length > MAX_NAMED
        ? (
          <a href={`/console/${place.path}/endpoints`}>
            {plural(found.length - MAX_NAMED, "more endpoint needs", "more endpoints need")} you
          </a>
        )
        : null}
    </section>
  );
}

/** What follows the endpoint's name; null when it is healthy. */
function trouble(
  { row, health, codeFails }: Endpoint,
  { waiting, missed }: EndpointBacklog,
  countedAt: number,
  now: number,
): string | null {
  const counted = (events: number, text: string) => events > 0 && sentences(text, countAge(countedAt, now));
  const wait = counted(waiting, `${eventsWaiting(waiting)}.`);
  const lost = counted(missed, `It has missed ${plural(missed, "event")}.`);
  if (row.deleted_at !== null) return null;
  if (!row.enabled) return sentences("is disabled and receives nothing.", lost);
  if (row.paused_at) return sentences(isUnverified(row) ? "is not verified yet." : "is paused.", wait);
  if ((health?.consecutive_failures ?? 0) >= FAILING_FROM) return sentences("is failing.", wait);
  if (codeFails) return sentences("has a failing transformation.", wait);
  const until = throttledUntil(row, now);
  if (until !== null) return sentences(`is throttled until ${zonedMoment(until, now)} (Retry-After).`, wait);
  return lost ? sentences("is enabled again.", lost, "Missed events can be delivered now.") : null;
}
