/** The tab of rejected events: a list with a search box, and the details of one beside it. */
import {
  countOf,
  matchesSearch,
  readRejections,
  repeatsOf,
  searchGap,
  seesRejections,
  senderNames,
  summaryOf,
} from "../../../../actors/ingest/rejections/read.ts";
import { notFound } from "../../../../lib/errors.ts";
import { withoutInvisible } from "../../../../lib/json/invisible.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { type Rejection, REJECTIONS_KEPT_MS } from "../../../../lib/store/rows/rejections.ts";
import { count, escapeBidi, moment, plural } from "../../format.ts";
import { type Place, placeOf, type Reach, tenantNames } from "../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import {
  Card,
  Code,
  Empty,
  Facts,
  Icon,
  Live,
  MAX_SEARCH_CHARS,
  Moment,
  Note,
  pager,
  SearchBox,
  StatusBadge,
  withQuery,
} from "../../ui/kit.ts";
import { EventsHead } from "../events/head.tsx";
import { sourceLink } from "../../parts/source.tsx";

const PAGE_ROWS = 12;
const KEPT = `the last ${REJECTIONS_KEPT_MS / DAY_MS} days`;

/** An entry with the names that the visitor may see. */
interface Named extends Rejection {
  tenantName: string | null;
  keyName: string;
}

/** The number on the tab. Null: the visitor has no such tab. */
export const rejectedCount = async (
  { services, visitor: { key } }: ConsoleContext,
  place: Place,
): Promise<number | null> =>
  seesRejections(key) ? (await readRejections(services, key, place.scope)).count : null;

async function withNames(reach: Reach, entries: Rejection[]): Promise<Named[]> {
  const [tenants, keys] = await Promise.all([
    tenantNames(reach, entries.map(({ tenant_id }) => tenant_id)),
    senderNames(reach.kv, reach.key, entries),
  ]);
  return entries.map((entry) => ({
    ...entry,
    tenantName: entry.tenant_id === null ? entry.tenant : tenants.get(entry.tenant_id)!,
    keyName: keys.get(entry.key_id) ?? entry.key_id,
  }));
}

const searchOf = (c: ConsoleContext): string =>
  withoutInvisible((c.query.get("q") ?? "").slice(0, MAX_SEARCH_CHARS)).trim();

const matching = async (reach: Reach, entries: Rejection[], search: string): Promise<Named[]> =>
  (await withNames(reach, entries)).filter((one) =>
    matchesSearch(one, search, [one.tenantName ?? "", one.keyName])
  );

/** Tells a search of accepted events what the same words find here. */
export async function rejectedMatches(c: ConsoleContext, place: Place): Promise<Html> {
  const { services, visitor: { key } } = c, q = searchOf(c);
  if (q === "" || c.query.has("cursor") || !seesRejections(key)) return null;
  const { entries } = await readRejections(services, key, place.scope);
  const found = countOf(await matching({ kv: services.kv, key }, entries, q));
  return found > 0 && (
    <Note tone="warn" title={`${plural(found, "rejected event matches", "rejected events match")}.`}>
      <a href={`/console/${place.path}/events/rejected?${new URLSearchParams({ q })}`}>See why</a>
    </Note>
  );
}

export async function rejectedPage(c: ConsoleContext): Promise<PageView> {
  const { key } = c.visitor,
    reach = { kv: c.services.kv, key },
    place = await placeOf(reach, c.params.scope!);
  if (!seesRejections(key)) throw notFound("route");
  const all = await readRejections(c.services, key, place.scope), cursor = c.query.get("cursor");
  const search = searchOf(c), found = search ? await matching(reach, all.entries, search) : all.entries;
  const rest = found.filter(({ id }) => !cursor || id < cursor);
  const chosen = found.find(({ id }) => id === c.query.get("id")) ?? rest[0];
  const [open, ...rows] = await withNames(reach, chosen ? [chosen, ...rest.slice(0, PAGE_ROWS)] : []);
  return page(
    "Rejected events",
    <div class="stack" id="rejected" data-live="5000">
      <EventsHead place={place} tab="rejected" search={search} rejected={all.count}>
        <Live id="rejected" />
      </EventsHead>
      <form class="toolbar" role="search" aria-label="Rejected events">
        <SearchBox label="Search ID, tenant, type, key or reason" value={search} />
      </form>
      {open === undefined
        ? (
          <Card flush>
            <Empty
              icon={search ? "search" : "circleCheck"}
              title={search ? "No matches" : "No rejected events"}
            >
              {search && searchGap(all.entries, all.isPartial) ||
                `Events that the API or a source did not accept in ${KEPT} appear here, without their payloads.`}
            </Empty>
          </Card>
        )
        : (
          <div class="card split">
            <div class="split-list">
              <ul class="items">
                {rows.map((entry) => <Row c={c} entry={entry} isOpen={entry.id === open.id} />)}
              </ul>
              <div class="card-foot wrap">
                {all.isPartial && "At least "}
                {plural(countOf(found), "rejected event")} in {KEPT}
                {pager(c.url, rest.length > PAGE_ROWS ? rows.at(-1)!.id : null)}
              </div>
            </div>
            <Detail c={c} entry={open} all={all.entries} />
          </div>
        )}
    </div>,
    { place, nav: "events" },
  );
}

const Row = ({ c, entry, isOpen }: { c: ConsoleContext; entry: Named; isOpen: boolean }): Html => (
  <li id={entry.id}>
    <a
      href={`${withQuery(c.url, { id: entry.id, cursor: c.query.get("cursor") })}#detail`}
      aria-current={isOpen ? "true" : undefined}
      data-into="rejected"
    >
      <span class="http bad">{entry.status}</span>
      <span class="grow">
        <b class="clip">{summaryOf(entry)}</b>
        <small class="clip">
          <code>{entry.type ?? entry.route}</code>
          {[entry.owner ?? entry.event_id, entry.tenantName].map((text) =>
            text && ` · ${escapeBidi(text)}`
          )}
        </small>
      </span>
      {entry.count > 1 && <span class="count">×{count(entry.count)}</span>}
      <small>
        <Moment at={entry.at} now={c.now} seconds />
      </small>
    </a>
  </li>
);

function Detail({ c, entry, all }: { c: ConsoleContext; entry: Named; all: Rejection[] }): Html {
  const { tenant, type, owner, event_id, field, route, request_id } = entry, repeats = repeatsOf(entry, all);
  const breaksSchema = type !== null && /^(data|payload)\./.test(field ?? "");
  const schema = `/console/${entry.tenant_id ?? entry.sender}/event-types/view/${
    encodeURIComponent(type ?? "")
  }`;
  const sent = JSON.stringify({ tenant, type, owner, event_id }, (_, value) => value ?? undefined, 2);
  return (
    <div class="pane stack" id="detail">
      <a class="back phone-only" href="#rejected">
        <Icon name="chevronLeft" />Rejected
      </a>
      <div class="page-head">
        <h2 class="grow">
          {summaryOf(entry)} <StatusBadge status="rejected" />
        </h2>
        {breaksSchema && <a class="button" href={schema}>View schema</a>}
      </div>
      <Facts
        of={{
          Tenant: entry.tenantName && escapeBidi(entry.tenantName) + (entry.tenant_id ? "" : " (unknown)"),
          ...entry.key_id.startsWith("src_")
            ? { Sender: sourceLink(c.visitor, { id: entry.key_id, name: entry.keyName }) }
            : { "API key": entry.keyName },
          "Same error": repeats.count > 1 &&
            `${count(repeats.count)} times since ${moment(repeats.since, c.now)}`,
          Time: <Moment at={entry.at} now={c.now} seconds />,
          "Request ID": request_id && <code>{request_id}</code>,
        }}
      />
      {sent !== "{}" && (
        <Code
          id="sent"
          label="Request"
          text={escapeBidi(sent)}
          json
          wrap
          note={route && <code class="muted clip">POST {route}</code>}
        />
      )}
      <small>The payload is not stored. Fix the cause, then send the event again.</small>
    </div>
  );
}
