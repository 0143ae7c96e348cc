/** A list of events with its filters and export, as the list page and the search page show it. */
import { RefusedFilter } from "../../filters.tsx";
import { Card, Empty, LiveBar, pager } from "../../ui/kit.ts";
import { EraseOwnerLink } from "../erasure/links.tsx";
import { ExportMenu } from "../export/menu.tsx";
import { EventRows } from "./event_rows.tsx";
import { FilterForm, type FilterFormProps } from "./filter_form.tsx";
import { Progress } from "./progress.tsx";
import { FILTERS } from "./results.ts";

export function EventsCard(props: FilterFormProps) {
  const { c, results } = props, { page, query, errors, names, place } = results;
  const isList = page?.search.method === "list";
  const isLive = isList && errors.length === 0 && !query.has("cursor");
  return (
    <Card
      title="Events"
      hint={
        <div class="actions">
          {isLive ? <LiveBar id="events" refresh={c.url.pathname + c.url.search} /> : null}
          <EraseOwnerLink c={c} results={results} />
          {page === null ? null : <ExportMenu list={`/console/${place.path}/events`} query={query} />}
        </div>
      }
      flush
      footer={isList ? pager(new URL(`?${query}`, c.url), page.next_cursor) : null}
    >
      <div class="inset">
        <FilterForm {...props} />
      </div>
      <RefusedFilter errors={errors} />
      {page === null || errors.length > 0 ? null : (
        <>
          <div id="events" {...(isLive ? { "data-live": "5000" } : {})}>
            {page.data.length > 0
              ? <EventRows events={page.data} names={names} now={c.now} />
              : isList
              ? <NoEvents {...props} />
              : null}
          </div>
          {isList ? null : <Progress c={c} results={results} page={page} />}
        </>
      )}
    </Card>
  );
}

function NoEvents({ c, results: { page, query } }: FilterFormProps) {
  if (page!.next_cursor !== null) {
    return (
      <Empty title="No matches in this part of the list">The next page continues with older events.</Empty>
    );
  }
  if (query.has("cursor")) return <Empty title="No further events">The first page has the newest.</Empty>;
  if (FILTERS.some((name) => query.has(name))) {
    return <Empty title="No event matches the filter">Widen the time range, or clear a field.</Empty>;
  }
  return (
    <Empty title="No events yet">
      {c.visitor.portal
        ? "They appear here as soon as something happens."
        : "Events appear here when the application sends them."}
    </Empty>
  );
}
