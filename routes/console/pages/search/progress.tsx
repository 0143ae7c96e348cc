/** What a search has found and how far it has looked, with the link that continues it (`search.js` follows that). */
import { adviceFor } from "../../../../lib/search/search_advice.ts";
import type { SearchPage } from "../../../api/search/schemas.ts";
import { plural, stamp, zoneLabel } from "../../format.ts";
import type { ConsoleContext } from "../../table.ts";
import { withQuery } from "../../ui/kit.ts";
import { isScanning, type Results } from "../events/results.ts";

const timeText = (iso: string): string => `${stamp(Date.parse(iso))} ${zoneLabel(Date.parse(iso))}`;

export function Progress({ c, results, page }: { c: ConsoleContext; results: Results; page: SearchPage }) {
  const { query } = results, { method, complete, since, until } = page.search;
  // The API does not count the hits of earlier pages, so the link carries their number.
  const earlier = c.query.has("cursor") ? Number(/^\d{1,9}$/.exec(c.query.get("found") ?? "") ?? NaN) : 0;
  const found = (earlier || 0) + page.data.length;
  const link = (changes: Record<string, string>): string => withQuery(new URL(`?${query}`, c.url), changes);
  const hasRange = since !== null || until !== null;
  const advice = method === "text" && earlier === 0 && found === 0
    ? adviceFor(query.get("q") ?? "", query.get("match"))
    : null;
  const retry = advice?.retry;
  return (
    <div class="card-foot wrap" id="scan">
      <p class="grow" role="status">
        <b>{Number.isNaN(earlier) ? `${plural(found, "event")} on this page.` : headline(found, page)}</b>
        {" "}
        {extent(page.search)}
        {advice === null ? null : ` ${advice.reason}`}
      </p>
      {isScanning(page)
        ? (
          <progress
            max={100}
            value={percentOf(results, page, c.now)}
            aria-label="Part of the time range searched"
          />
        )
        : null}
      <div class="row wrap">
        {page.next_cursor === null ? null : (
          <a
            class="button small"
            href={link({ cursor: page.next_cursor, found: String(found) })}
            data-next={isScanning(page) ? "scan" : "page"}
          >
            {isScanning(page) ? "Continue searching" : "Show more"}
          </a>
        )}
        {method === "id"
          ? <a class="button small" href={link({ match: "text" })}>Search payloads too</a>
          : null}
        {retry
          ? <a class="button small" href={link({ q: retry.q, match: retry.match })}>{retry.label}</a>
          : null}
        {complete && hasRange
          ? <a class="button small" href={link({ range: "all" })}>Search all stored events</a>
          : null}
        {c.query.has("cursor") ? <a class="button small" href={link({})} data-restart>Newest</a> : null}
      </div>
    </div>
  );
}

function headline(found: number, { search: { method, complete, since, until } }: SearchPage): string {
  if (found > 0) return `${plural(found, "event")} found${complete ? "" : " so far"}.`;
  if (!complete) return "No match so far.";
  const where = since === null && until === null ? "" : " in this time range";
  return method === "id" ? `No event${where} has this id.` : `No event${where} matches.`;
}

function extent(
  { method, complete, scanned, searched_back_to: reached, since, until }: SearchPage["search"],
): string {
  if (method === "id") return "Ids, owners and types were looked up. Payloads were not searched.";
  const events = method === "list" ? "the events" : plural(scanned, "event"),
    from = until === null ? "" : ` from ${timeText(until)}`;
  if (!complete) {
    return `Searched ${events}${from}, back to ${timeText(reached!)}. Older events are not searched yet.`;
  }
  return `Searched ${events}${from}, back to ${
    since === null ? "the oldest that is stored" : timeText(since)
  }.`;
}

function percentOf({ oldest }: Results, { search }: SearchPage, now: number): number {
  const start = Math.min(now, search.until === null ? now : Date.parse(search.until));
  const end = Math.max(oldest ?? 0, search.since === null ? 0 : Date.parse(search.since));
  const share = (start - Date.parse(search.searched_back_to!)) / Math.max(1, start - end);
  return Math.min(99, Math.max(1, Math.round(100 * share)));
}
