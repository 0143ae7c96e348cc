/** The events of a tenant, or of all tenants of a partner or the platform, newest first. */
import { type ConsoleContext, page, type PageView } from "../../table.ts";
import { Head } from "../../ui/kit.ts";
import { placeOfPath } from "../export/download.ts";
import { EventsCard } from "../search/events_card.tsx";
import { readResults } from "../search/results.ts";

export async function eventList(c: ConsoleContext): Promise<PageView> {
  const place = await placeOfPath(c);
  const [results, usesMail] = await Promise.all([readResults(c, place), c.services.mail.inUse()]);
  return page(
    "Events",
    <>
      <Head
        title="Events"
        lead={`Events${
          place.tenant === null ? " of all tenants" : ""
        } and their delivery status, newest first.`}
      />
      <div class="stack">
        <EventsCard c={c} results={results} usesMail={usesMail} hasTextField />
      </div>
    </>,
    { place, nav: "events" },
  );
}
