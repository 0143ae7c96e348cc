/** The events of a tenant, or of all tenants of a partner or the platform, newest first. */
import { type ConsoleContext, page, type PageView } from "../../table.ts";
import { placeOfPath } from "../export/download.ts";
import { rejectedCount, rejectedMatches } from "../rejected/page.tsx";
import { EventActions, EventsCard } from "./events_card.tsx";
import { EventsHead } from "./head.tsx";
import { readResults } from "./results.ts";
import { toolbar } from "./toolbar.tsx";

export async function eventList(c: ConsoleContext): Promise<PageView> {
  const place = await placeOfPath(c);
  const [results, rejected] = await Promise.all([readResults(c, place), rejectedCount(c, place)]);
  return page(
    "Events",
    <>
      <EventsHead place={place} tab="accepted" search={c.query.get("q")} rejected={rejected}>
        <EventActions c={c} results={results} />
      </EventsHead>
      {await toolbar(c, results)}
      {await rejectedMatches(c, place)}
      <EventsCard c={c} results={results} />
    </>,
    { place, nav: "events" },
  );
}
