/**
 * The search box of every page. It finds tenants and endpoints by name, URL or id, and events as `GET /v1/events?q=`
 * does. A sole hit is opened at once, if the search is complete or the words are its whole name.
 */
import { withoutInvisible } from "../../../lib/json/invisible.ts";
import { svixIdOf, type SvixPrefix } from "../../../lib/svix_ids.ts";
import { holds } from "../../../actors/accounts/reach.ts";
import type { Roster } from "../../../actors/accounts/roster.ts";
import { count } from "../format.ts";
import { nameOf } from "../incident_words.ts";
import { listedIn, named, textsOf } from "../listing.ts";
import { homeOf, type Place, placeOf, tenantNames } from "../reach.ts";
import { type ConsoleContext, page, redirect, type View } from "../table.ts";
import { Card, Empty, Head, Table, Th } from "../ui/kit.ts";
import { EventsCard } from "./search/events_card.tsx";
import { readResults, type Results } from "./search/results.ts";
import { AudienceMark } from "../parts/audience.tsx";

/** So many of a kind are shown. */
const SHOWN = 20;

export async function find(c: ConsoleContext): Promise<View> {
  const words = withoutInvisible(c.query.get("q") ?? "");
  if (/^whk_[0-9A-Z]{26}$/.test(words)) return redirect(`/console/endpoints/${words}`);
  if (/^(ten|ptn)_[0-9A-Z]{26}$/.test(words)) return redirect(`/console/${words}`);
  const { key } = c.visitor, place = await placeOf({ kv: c.services.kv, key }, homeOf(key));
  const [results, roster, usesMail] = await Promise.all([
    words.trim() !== "" && holds(key, "events:read") ? readResults(c, place) : null,
    listed(c, place, c.query.has("cursor") ? "" : words),
    c.services.mail.inUse(),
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
  return page(
    words === "" ? "Search" : `Search: ${words}`,
    <>
      <Head
        title={words === "" ? "Search" : <span class="wrap">“{words}”</span>}
        lead={`Search events by owner, id, type or payload text, and any ${kinds} by name, URL or id.`}
      />
      <div class="stack">
        {words !== "" ? null : (
          <Card title="Results">
            <Empty title="What are you looking for?">
              Type it into the search box, such as an order number.
            </Empty>
          </Card>
        )}
        {tenants.length === 0 ? null : (
          <Card title="Tenants" hint={shown(tenants.length)} flush>
            <Table
              label="Tenants"
              head={
                <>
                  <Th>Tenant</Th>
                  <Th>Your id</Th>
                </>
              }
            >
              {tenants.slice(0, SHOWN).map(({ id, name, slug, external }) => (
                <tr>
                  <th scope="row">
                    <a href={`/console/${id}`}>{name}</a>
                  </th>
                  <td class="mono">{external ?? slug}</td>
                </tr>
              ))}
            </Table>
          </Card>
        )}
        {endpoints.length === 0 ? null : (
          <Card title="Endpoints" hint={shown(endpoints.length)} flush>
            <Table
              label="Endpoints"
              head={
                <>
                  <Th>Endpoint</Th>
                  <Th>URL</Th>
                </>
              }
            >
              {endpoints.slice(0, SHOWN).map((one) => (
                <tr>
                  <th scope="row" class="wrap">
                    <a href={`/console/endpoints/${one.id}`}>{nameOf(one)}</a>
                    <AudienceMark row={{ tenant_id: one.tenant, partner_id: one.partner }} />
                    {one.tenant === null ? null : <span class="sub">{owners.get(one.tenant)}</span>}
                  </th>
                  <td class="wrap">{one.url}</td>
                </tr>
              ))}
            </Table>
          </Card>
        )}
        {results === null
          ? null
          : <EventsCard c={c} results={results} usesMail={usesMail} hasTextField={false} />}
        {!complete
          ? <p class="muted">{CUT}</p>
          : hasNoNames && holds(key, "webhooks:read")
          ? <p class="muted">No {kinds} has this name, URL or id.</p>
          : null}
      </div>
    </>,
  );
}

const CUT = "The newest 20,000 tenants and endpoints were searched. Find older ones by their id.";

const shown = (found: number): string =>
  found > SHOWN ? `The first ${SHOWN} of ${count(found)}` : count(found);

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
  const isEventId = matched?.exact && ["id", "event_id"].includes(matched.field) && !isNumber;
  if (events.length > 0 && !isEventId) return null;
  const hits = [
    ...events.map(({ id }) => `/console/events/${id}`),
    ...tenants.map(({ id }) => `/console/${id}`),
    ...endpoints.map(({ id }) => `/console/endpoints/${id}`),
  ];
  return hits.length === 1 ? hits[0]! : null;
}
