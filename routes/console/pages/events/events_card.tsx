/** A list of events and its actions, as the Events page and the search page show them. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { plural } from "../../format.ts";
import { offers } from "../../offers.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Empty, Live, pager, Refused } from "../../ui/kit.ts";
import { EraseOwnerLink } from "../erasure/links.tsx";
import { ExportLinks, ExportMenu } from "../export/menu.tsx";
import { Progress } from "../search/progress.tsx";
import { EventRows } from "./event_rows.tsx";
import { chosenFilters } from "./query.ts";
import { isScanning, type Results } from "./results.ts";

interface ListProps {
  c: ConsoleContext;
  results: Results;
}

/** A filtered list takes more reads. */
const LIVE_MS = 2_000, FILTERED_LIVE_MS = 5_000;

/** A search, and a filter that has to scan, say how far they have looked. They are too costly to repeat every few seconds. */
const isPlainList = ({ page, errors }: Results): boolean =>
  page?.search.method === "list" && errors.length === 0 && !isScanning(page);

const isLive = ({ c, results }: ListProps): boolean => isPlainList(results) && !c.query.has("cursor");

export function EventActions({ c, results }: ListProps): Html {
  const { place, page } = results, list = `/console/${place.path}/events`, query = chosenFilters(c.query);
  return (
    <>
      <EraseOwnerLink c={c} results={results} />
      {isLive({ c, results }) && <Live id="events" />}
      {page !== null && offers(c, "export") && (
        <ExportMenu list={list} query={query}>
          <ExportLinks list={list} query={[...query, ["payload", "true"]]} what="With payloads" />
          {holds(c.visitor.key, "webhooks:read") && (
            <ExportLinks list={`/console/${place.path}/attempts`} query={[]} what="All failed attempts" />
          )}
        </ExportMenu>
      )}
    </>
  );
}

export function EventsCard({ c, results }: ListProps): Html {
  const { page, query, errors } = results;
  if (page === null || errors.length > 0) {
    return (
      <Refused title="This filter cannot be used" errors={errors.map((error) => ({ ...error, id: "q" }))} />
    );
  }
  const url = new URL(`?${query}`, c.url),
    rows = page.data.length > 0 && <EventRows c={c} results={results} />;
  if (!isPlainList(results) || c.query.has("found")) {
    return (
      <div class="card" id="events">
        {rows}
        <Progress c={c} results={results} page={page} />
      </div>
    );
  }
  if (c.query.has("cursor")) url.searchParams.set("cursor", "");
  const pages = pager(url, page.next_cursor), liveMs = query.size > 0 ? FILTERED_LIVE_MS : LIVE_MS;
  return (
    <div class="card" id="events" data-live={isLive({ c, results }) ? liveMs : undefined}>
      {rows || <NoEvents c={c} results={results} />}
      {pages && <div class="card-foot">{plural(page.data.length, "event")} on this page{pages}</div>}
    </div>
  );
}

function NoEvents({ c, results: { query } }: ListProps): Html {
  if (c.query.has("cursor")) return <Empty title="No older events" />;
  if (query.toString() === "status=undelivered") {
    return <Empty title="No undelivered events">No event is pending, retrying or failed.</Empty>;
  }
  if (query.size > 0) {
    const clear = <a class="button" href={c.url.pathname}>Clear filters</a>;
    return <Empty icon="search" title="No event matches" action={clear} />;
  }
  const guide = !c.visitor.portal && (
    <a class="button" href="/docs/guides/produce-events">How to send an event</a>
  );
  return (
    <Empty icon="zap" title="No events yet" action={guide}>
      They appear here as soon as something happens.
    </Empty>
  );
}
