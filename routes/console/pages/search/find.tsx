/**
 * The search box of every page. It finds tenants and endpoints by name, URL or id, and events as `GET /v1/events?q=`
 * does. A sole hit is opened at once, if the search is complete or the words are its whole name.
 */
import { withoutInvisible } from "../../../../lib/json/invisible.ts";
import { svixIdOf, type SvixPrefix } from "../../../../lib/svix/ids.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { Roster } from "../../../../actors/accounts/roster.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { count } from "../../format.ts";
import { listedIn, named, textsOf } from "../../listing.ts";
import { homeOf, type Place, placeOf, tenantNames } from "../../reach.ts";
import { type ConsoleContext, type Html, page, redirect, type View } from "../../table.ts";
import { Card, Head, SearchBox } from "../../ui/kit.ts";
import { EventActions, EventsCard } from "../events/events_card.tsx";
import { readResults, type Results } from "../events/results.ts";
import { AudienceMark } from "../../parts/audience.tsx";
import { rejectedMatches } from "../rejected/page.tsx";
import { toolbar } from "../events/toolbar.tsx";

/** So many of a kind are shown. */
const SHOWN = 20;

export async function find(c: ConsoleContext): Promise<View> {
  const words = withoutInvisible(c.query.get("q") ?? "");
  if (/^whk_[0-9A-Z]{26}$/.test(words)) return redirect(`/console/endpoints/${words}`);
  if (/^(ten|ptn)_[0-9A-Z]{26}$/.test(words)) return redirect(`/console/${words}`);
  const { key } = c.visitor, place = await placeOf({ kv: c.services.kv, key }, homeOf(key));
  const [results, roster] = await Promise.all([
    words.trim() !== "" && holds(key, "events:read") ? readResults(c, place) : null,
    listed(c, place, c.query.has("cursor") ? "" : words),
  ]);
  const sole = c.query.size === 1 ? soleHit(words, roster, results) : null;
  if (sole !== null) return redirect(sole);
  const { tenants, endpoints, complete } = roster;
  const owners = await tenantNames(
    { kv: c.services.kv, key },
    endpoints.slice(0, SHOWN).map(({ tenant }) => tenant),
  );
  const kinds = place.tenant === null ? "tenant or endpoint" : "endpoint";
  const hasNoNames = words !== "" && tenants.length + endpoints.length === 0 && !results?.page?.data.length &&
    !c.query.has("cursor");
  const tenantHits = tenants.slice(0, SHOWN).map(({ id, name, slug, external }) => (
    <Hit href={`/console/${id}`} name={name} detail={external ?? slug} />
  ));
  const endpointHits = endpoints.slice(0, SHOWN).map((one) => (
    <Hit href={`/console/endpoints/${one.id}`} name={nameOf(one)} detail={one.url}>
      <AudienceMark row={{ tenant_id: one.tenant, partner_id: one.partner }} />
      {one.tenant !== null && place.tenant === null && (
        <span class="grow clip num muted">{owners.get(one.tenant)}</span>
      )}
    </Hit>
  ));
  return page(
    words === "" ? "Search" : `Search: ${words}`,
    <>
      <Head title="Search" lead={`Events by ID, type or payload, and any ${kinds} by name, URL or ID.`}>
        {results && <EventActions c={c} results={results} />}
      </Head>
      {results ? await toolbar(c, results) : (
        <form role="search">
          <SearchBox label="Search" value={words} />
        </form>
      )}
      <Hits title="Tenants" found={tenants.length}>{tenantHits}</Hits>
      <Hits title="Endpoints" found={endpoints.length}>{endpointHits}</Hits>
      {results && await rejectedMatches(c, place)}
      {results && <EventsCard c={c} results={results} />}
      {!complete && <small>{CUT}</small>}
      {complete && hasNoNames && holds(key, "webhooks:read") && (
        <small>No {kinds} has this name, URL or ID.</small>
      )}
    </>,
  );
}

const CUT = "The newest 20,000 tenants and endpoints were searched. Find older ones by their id.";

const Hits = ({ title, found, children }: { title: string; found: number; children?: Html }): Html =>
  found === 0
    ? null
    : (
      <Card title={title} hint={found > SHOWN ? `The first ${SHOWN} of ${count(found)}` : count(found)} flush>
        <ul class="items scroll">{children}</ul>
      </Card>
    );

const Hit = (p: { href: string; name: string; detail: string; children?: Html }): Html => (
  <li>
    <a href={p.href}>
      <span class="grow">
        <b class="clip">{p.name}</b>
        <small class="clip">{p.detail}</small>
      </span>
      {p.children}
    </a>
  </li>
);

/** What the visitor's key reaches, and of that what has the words. */
async function listed(c: ConsoleContext, place: Place, words: string): Promise<Roster> {
  const { key } = c.visitor, reach = { kv: c.services.kv, key };
  if (words === "" || !holds(key, "webhooks:read")) return { tenants: [], endpoints: [], complete: true };
  const all = await listedIn(c.services, reach, place, words);
  // An id as `/api/v1` shows it.
  const withId = <T extends { id: string; svix_id?: string | undefined }>(
    rows: readonly T[],
    prefix: SvixPrefix,
  ): T[] => rows.filter(({ id, svix_id }) => words === svix_id || words === svixIdOf(prefix, id));
  const tenants = withId(all.tenants, "app"), endpoints = withId(all.endpoints, "ep");
  if (tenants.length + endpoints.length > 0) return { tenants, endpoints, complete: all.complete };
  return {
    tenants: await named(c.services, all.tenants, words, textsOfTenant),
    endpoints: await named(c.services, all.endpoints, words, textsOf),
    complete: all.complete,
  };
}

const textsOfTenant = (
  { name, slug, external }: Roster["tenants"][number],
): string[] => [name, slug, external ?? ""];

/** The page of the only hit. Null: there is none, or there may be others. */
function soleHit(words: string, { tenants, endpoints }: Roster, results: Results | null): string | null {
  if (tenants.length === 1 && words.startsWith("app_")) return `/console/${tenants[0]!.id}`;
  // A bare number may just as well be an order in a payload.
  const isNumber = /^#?\d+$/.test(words);
  const names = [...tenants.flatMap(textsOfTenant), ...endpoints.flatMap(textsOf)];
  const isName = !isNumber && names.some((name) => name?.toLowerCase() === words.toLowerCase());
  if (results !== null && !results.page?.search.complete && !isName) return null;
  const events = results?.page?.data ?? [], matched = events[0]?.matched;
  const isEventId = (matched?.field === "id" || matched?.exact && matched.field === "event_id") && !isNumber;
  if (events.length > 0 && !isEventId) return null;
  const hits = [
    ...events.map(({ id }) => `/console/events/${id}`),
    ...tenants.map(({ id }) => `/console/${id}`),
    ...endpoints.map(({ id }) => `/console/endpoints/${id}`),
  ];
  return hits.length === 1 ? hits[0]! : null;
}
