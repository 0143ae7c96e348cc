/** The endpoints of a place and below it. It is the portal's first page, so there it also shows the incidents. */
import { readEndpoints } from "../../../../actors/accounts/endpoints/summaries.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { ListedEndpoint } from "../../../../actors/accounts/roster.ts";
import { type Incident, incidentsFor, type Now, nowOf } from "../../../../actors/incidents/incidents.ts";
import { eventsOf, isIncident, needsPerson, type Surveyed } from "../../../../actors/incidents/trouble.ts";
import { positionByImpact, sortedBy } from "../../../../actors/incidents/ranking.ts";
import { count, moment, plural } from "../../format.ts";
import { listedIn, named, textsOf } from "../../listing.ts";
import { PLAIN } from "../../look.ts";
import { advertises } from "../../offers.ts";
import { faultsMet, OwnFaultNotes } from "../../own_faults.tsx";
import { type Place, placeOf } from "../../reach.ts";
import { outcomeText } from "../../status.tsx";
import { type ConsoleContext, type Html, page, type PageView, type Visitor } from "../../table.ts";
import {
  Card,
  Empty,
  Head,
  Hidden,
  Icon,
  Note,
  pager,
  Prose,
  SearchBox,
  Shortcut,
  Tabs,
  TONE_ICONS,
  toneOf,
  withQuery,
} from "../../ui/kit.ts";
import { explain, failureOf, typesText } from "../dashboard/causes.ts";
import { changeNote, endpointsText, linkOf } from "../dashboard/incidents.tsx";
import { ResendNote } from "../resend/progress.tsx";
import { StorageWarning, storedAt } from "../system/storage.tsx";
import { limitNote } from "./add/limit.tsx";
import { endpointTable } from "./list_table.tsx";
import { INDEXED_STATUSES } from "../../../../actors/incidents/index/listing.ts";
import { maskedUrl } from "../../../../lib/destinations/chat/masking.ts";
import { changesBefore, type IncidentChange } from "../../../../actors/incidents/changes/of_incidents.ts";
import { readVersions } from "../../../../lib/store/events/version_list.ts";

/** The keys are the values of `?state=`. */
const FILTERS = {
  all: "All",
  failing: "Failing",
  degraded: "Degraded",
  waiting: "Undelivered",
  off: "Disabled",
} as const;
type Filter = keyof typeof FILTERS;

const PAGE = 25;
/** A shorter list needs no search box. */
const SEARCHED_FROM = 8;
const MAX_BANNERS = 3;

export async function endpointList(c: ConsoleContext): Promise<PageView> {
  const { kv } = c.services, { key, portal, look } = c.visitor, reach = { kv, key };
  const place = await placeOf(reach, c.params.scope!), wide = place.tenant === null;
  const asked = c.query.get("state") ?? "", filter = Object.hasOwn(FILTERS, asked) ? asked as Filter : "all";
  const words = (c.query.get("q") ?? "").trim();
  const [{ endpoints: all, tenants, complete }, now] = await Promise.all([
    listedIn(c.services, reach, place, words),
    nowOf(c.services, place, !c.query.has("cursor")),
  ]);
  const incident = c.query.get("incident") || null, filtered = select(all, now, filter, incident);
  const owners = new Map(tenants.map(({ id, name, external }) => [id, [name, external]]));
  const isCutOff = !complete && filter === "all" && incident === null;
  const fits = words === ""
    ? filtered
    : await named(c.services, filtered, words, (one) => [...textsOf(one), ...owners.get(one.tenant!) ?? []]);
  const from = Math.max(0, Math.floor(Number(c.query.get("cursor"))) || 0);
  const shown = await readEndpoints(kv, fits.slice(from, from + PAGE).map(({ id }) => id));
  const atLimit = mayCreate(place, c.visitor) && !wide ? await limitNote(c, place) : null;
  const banners = sortedBy(
    incidentsFor(key, now).filter((one) => needsPerson(one) && !one.lost),
    positionByImpact,
  );
  const changes = portal ? await changesBefore(c.services.kv, key, banners.slice(0, MAX_BANNERS)) : [];
  const tabs = Object.entries(FILTERS).map(([state, text]) => ({
    text,
    href: withQuery(c.url, { state, done: null, incident: null }),
    current: state === filter && incident === null,
  }));
  const add = all.length > 0 && atLimit === null && <AddEndpoint c={c} place={place} />;
  const versions = !portal && (await readVersions(kv)).length > 0 && (
    <a class="button" href={`/console/${place.path}/payload-versions`}>Payload versions</a>
  );
  return page(
    "Endpoints",
    <>
      <Head
        title="Endpoints"
        lead={portal &&
          `Where ${
            look && look.name !== PLAIN.name ? `${look.name} sends your events` : "your events are sent"
          }.`}
      >
        {versions ? [versions, add] : add}
      </Head>
      {c.query.get("done") === "deleted" && <Note tone="ok" title="The endpoint is deleted." />}
      <ResendNote c={c} />
      {atLimit}
      {(all.length >= SEARCHED_FROM || filter !== "all" || words !== "" || incident !== null) && (
        <form class="toolbar" role="search" aria-label="Endpoints">
          <SearchBox label={`Search ${wide ? "tenant, " : ""}name, URL or external ID`} value={words} />
          <Hidden values={incident === null ? { state: filter } : { incident }} />
          <Tabs label="Status" as="segments" tabs={tabs} />
        </form>
      )}
      <div class="stack" id="endpoints" data-live={portal ? "10000" : undefined}>
        {portal && [
          <OwnFaultNotes c={c} faults={await faultsMet(c, all.map(({ id }) => id))} />,
          <StorageWarning stored={await storedAt(c.services, place, key)} />,
          banners.slice(0, MAX_BANNERS).map((one, i) => (
            <Banner before={changes[i]!} incident={one} place={place} now={c.now} />
          )),
          banners.length > MAX_BANNERS && (
            <p class="muted">The list shows {plural(banners.length - MAX_BANNERS, "more incident")}.</p>
          ),
        ]}
        <Card
          flush
          footer={(fits.length > PAGE || isCutOff || incident !== null) && [
            plural(fits.length, "endpoint") + (incident === null ? "" : " of one incident") +
            (isCutOff ? ". Older endpoints without an incident are left out: open their tenant." : ""),
            pager(c.url, from + PAGE < fits.length ? String(from + PAGE) : null),
          ]}
        >
          {all.length === 0
            ? <NoEndpoints c={c} place={place} />
            : shown.length > 0
            ? await endpointTable(c, place, shown, now)
            : (
              <Empty
                title="No endpoint matches"
                action={<a class="button" href={c.url.pathname}>Clear the filter</a>}
              />
            )}
        </Card>
      </div>
      <Shortcuts c={c} place={place} />
    </>,
    { place, nav: "endpoints" },
  );
}

/** The endpoints of a tab, or of the incident with the key `incident`. Troubled endpoints come first, the newest trouble on top. */
function select(
  all: readonly ListedEndpoint[],
  now: Now,
  filter: Filter,
  incident: string | null,
): ListedEndpoint[] {
  const listed = ({ row }: Surveyed): ListedEndpoint => ({
    ...row,
    url: maskedUrl(row),
    tenant: row.tenant_id,
    partner: row.partner_id,
  });
  if (incident !== null) {
    return now.incidents.find(({ key }) => key === incident)?.endpoints.map(listed) ?? [];
  }
  if (filter === "waiting") return now.found.map(listed);
  if (filter !== "all") {
    return now.surveyed.filter(({ status }) => status === (filter === "off" ? "disabled" : filter)).map(
      listed,
    );
  }
  const ids = new Set(now.found.filter(isIncident).map(({ row }) => row.id));
  for (const { row, status, reason } of now.surveyed) {
    if (INDEXED_STATUSES.includes(status) && reason !== "disabled_manually") ids.add(row.id);
  }
  return [
    ...now.surveyed.filter(({ row }) => ids.has(row.id)).map(listed),
    ...all.filter(({ id }) => !ids.has(id)),
  ];
}

/** The API makes an endpoint in a tenant, or in the calling key's own scope. */
export const mayCreate = (place: Place, { key }: Visitor): boolean =>
  holds(key, "webhooks:manage") && key.level !== "identity" &&
  (place.scope.level === "tenant" || place.scope.level === key.level);

const AddEndpoint = ({ c, place }: { c: ConsoleContext; place: Place }): Html =>
  mayCreate(place, c.visitor)
    ? (
      <a class="button primary" href={`/console/${place.path}/endpoints/new`}>
        <Icon name="plus" />Add endpoint
      </a>
    )
    : null;

export const NoEndpoints = ({ c, place }: { c: ConsoleContext; place: Place }): Html => (
  <Empty title="No endpoints yet" icon="globe" action={<AddEndpoint c={c} place={place} />}>
    {place.partner !== null && !mayCreate(place, c.visitor)
      ? "A partner's endpoints are added with a key of the partner."
      : "An endpoint receives events as they happen."}
  </Empty>
);

function Banner(
  { incident, place, now, before }: {
    before: IncidentChange | null;
    incident: Incident;
    place: Place;
    now: number;
  },
): Html {
  const [status, what] = explain(incident, now), failure = failureOf(incident), tone = toneOf(status);
  const types = incident.endpoints[0]?.degraded?.types.map(({ type }) => type) ?? [],
    events = eventsOf(incident);
  const subject = types.length > 0
    ? typesText(types)
    : status === "failing"
    ? "all requests"
    : "some requests";
  return (
    <section class={`card incident ${tone}`} data-incident={status}>
      <div class="incident-head">
        <Icon name={TONE_ICONS[tone]} />
        <div class="grow">
          <h2>
            {endpointsText(incident)}: {failure && incident.fault !== "sender" &&
                (incident.cause === "failing" || incident.cause === "degraded")
              ? (
                <Prose
                  text={`${subject} ${types.length === 1 ? "fails" : "fail"} with ${outcomeText(failure)}`}
                />
              )
              : what}
          </h2>{" "}
          {events > 0 && (
            <p>{count(events)} undelivered{incident.since && ` since ${moment(incident.since, now)}`}</p>
          )}
          {before && <div class="change-note">{changeNote(incident, before, now)}</div>}
        </div>
        <a class="button small" href={linkOf(incident, place)}>
          View endpoint{incident.endpoints.length > 1 && "s"}
        </a>
      </div>
    </section>
  );
}

function Shortcuts({ c, place }: { c: ConsoleContext; place: Place }): Html {
  const base = `/console/${place.path}`, addresses = c.services.config.egressAddresses ?? [];
  return (
    <div class="shortcuts">
      {place.tenant && c.visitor.key.level !== "identity" && advertises(c, "email_alerts") && (
        <Shortcut href={`${base}/email-alerts`} icon="bell" title="E-mail alerts">
          Be told when an endpoint fails
        </Shortcut>
      )}
      <Shortcut href={`${base}/verify`} icon="shieldCheck" title="Verify signatures">
        Code samples for your server
      </Shortcut>
      <Shortcut href={`${base}/attempts`} icon="circleX" title="Failed attempts">
        What went wrong, and when
      </Shortcut>
      {addresses.length > 0 && (
        <Shortcut href={`${base}/verify#source-addresses`} icon="server" title="IP addresses">
          {addresses.join(", ")}
        </Shortcut>
      )}
    </div>
  );
}
