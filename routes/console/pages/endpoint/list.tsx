/** The endpoints of a place and below it, each with its health and its last 24 hours. */
import { hasReadableSecrets } from "../../../../actors/accounts/endpoints/credentials/read_back.ts";
import { serviceOf } from "../../../../lib/destinations/chat/services.ts";
import type { TenantId } from "../../../../lib/ids.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { type Hour, totalOf } from "../../../../actors/delivery/operator/stats.ts";
import type { Backlog } from "../../../../actors/delivery/operator/backlog.ts";
import { holds } from "../../../../actors/accounts/reach.ts";
import { Spark } from "../../charts/sparkline.tsx";
import { recentHours } from "../../../../actors/delivery/operator/charts/recent_hours.ts";
import { EgressAddresses } from "../../egress_addresses.tsx";
import { isAged, isUncounted, totalText } from "../../backlog/words.ts";
import { count, plural, relative } from "../../format.ts";
import { nameOf } from "../../incident_words.ts";
import { nowOf } from "../../../../actors/incidents/incidents.ts";
import { listedIn, named, textsOf } from "../../listing.ts";
import { type Endpoint, endpointsOf, type Place, placeOf, readEndpoints, tenantNames } from "../../reach.ts";
import { FAILING_FROM, HealthPill } from "../../status.tsx";
import { type ConsoleContext, page, type PageView, type Visitor } from "../../table.ts";
import { Card, Empty, Head, Note, pager, Table, Th, Time } from "../../ui/kit.ts";
import { AddChatLinks } from "../chat/parts.tsx";
import { limitNote } from "./add/limit.tsx";
import { AudienceMark } from "../../parts/audience.tsx";

const STATES = {
  all: "All",
  failing: "Failing",
  waiting: "With undelivered events",
  off: "Disabled",
} as const;
type State = keyof typeof STATES;

const PAGE = 50;

export async function endpointList(c: ConsoleContext): Promise<PageView> {
  const { kv } = c.services, reach = { kv, key: c.visitor.key };
  const place = await placeOf(reach, c.params.scope!), wide = place.tenant === null;
  const asked = c.query.get("state") ?? "all";
  const state: State = Object.hasOwn(STATES, asked) ? asked as State : "all";
  const words = (c.query.get("q") ?? "").trim();
  const [{ endpoints: all, complete }, { found: troubled, counted }] = await Promise.all([
    listedIn(c.services, reach, place),
    nowOf(c.services, place),
  ]);
  const worst = new Map(troubled.map(({ row, cause }) => [row.id, cause]));
  // A tenant has few endpoints, so those that fail with nothing waiting are found, too.
  if (!wide && state === "failing") {
    for (const { row, health } of await endpointsOf(reach, place)) {
      if (row.enabled && !row.paused_at && (health?.consecutive_failures ?? 0) >= FAILING_FROM) {
        worst.set(row.id, "failing");
      }
    }
  }
  const inState = state === "all"
    ? all
    : state === "off"
    ? all.filter(({ enabled }) => !enabled)
    : all.filter(({ id }) => state === "failing" ? worst.get(id) === "failing" : worst.has(id));
  const fits = words === "" ? inState : await named(c.services, inState, words, textsOf);
  const from = Math.max(0, Number(c.query.get("cursor")) || 0);
  const shown = await readEndpoints(kv, fits.slice(from, from + PAGE).map(({ id }) => id));
  const lists = await Promise.all(shown.map(({ row }) => recentHours(c.services, row.id, c.now)));
  const owners = wide ? await tenantNames(reach, shown.map(({ row }) => row.tenant_id)) : null;
  const atLimit = mayCreate(place, c.visitor) && !wide ? await limitNote(c, place) : null;
  const create = mayCreate(place, c.visitor) && atLimit === null
    ? <a class="button primary" href={`/console/${place.path}/endpoints/new`}>New endpoint</a>
    : null;
  return page(
    "Endpoints",
    <>
      <Head
        title="Endpoints"
        lead={wide ? "Of all tenants, newest first." : "Where events are delivered, newest first."}
      >
        {create === null ? null : (
          <>
            {create}
            <AddChatLinks place={place} />
          </>
        )}
      </Head>
      <div class="stack">
        {c.query.get("done") === "deleted"
          ? <Note tone="ok" title="Deleted. What was pending for it is dropped." />
          : null}
        {atLimit}
        {all.length === 0 ? null : (
          <form class="filters" method="get" role="search" aria-label="Endpoints">
            <div class="field">
              <label for="q">Name, URL or external id</label>
              <input id="q" name="q" type="search" value={words} size={30} />
            </div>
            <div class="field">
              <label for="state">Which</label>
              <select id="state" name="state">
                {Object.entries(STATES).map(([value, text]) => (
                  <option value={value} selected={value === state}>{text}</option>
                ))}
              </select>
            </div>
            <button type="submit">Filter</button>
          </form>
        )}
        <Card
          title={STATES[state] === "All" ? "All endpoints" : STATES[state]}
          hint={`${count(fits.length)} of ${plural(all.length, "endpoint")}${complete ? "" : ", the newest"}`}
          flush
          footer={pager(c.url, from + PAGE < fits.length ? String(from + PAGE) : null)}
        >
          {all.length === 0
            ? (
              <Empty title="No endpoints yet" action={create}>
                {emptyText(place, create !== null)}
              </Empty>
            )
            : shown.length === 0
            ? (
              <Empty
                title="No endpoint matches"
                action={<a class="button" href={`/console/${place.path}/endpoints`}>Clear the filter</a>}
              >
                Try another word or state.
              </Empty>
            )
            : <EndpointRows endpoints={shown} lists={lists} backlog={counted} now={c.now} owners={owners} />}
        </Card>
        <EgressAddresses addresses={c.services.config.egressAddresses} />
      </div>
    </>,
    { place, nav: "endpoints" },
  );
}

/** The API makes an endpoint in a tenant, or in the calling key's own scope. */
export const mayCreate = (place: Place, { key }: Visitor): boolean =>
  holds(key, "webhooks:manage") && key.level !== "identity" &&
  (place.scope.level === "tenant" || place.scope.level === key.level);

const emptyText = (place: Place, may: boolean): string =>
  place.scope.level === "partner" && !may
    ? "A partner's endpoints are created with a key of the partner."
    : may
    ? `An endpoint is an https URL of yours that receives signed events. The secret to verify them is shown${
      hasReadableSecrets(place.tenant) ? "" : " once,"
    } when you create it.`
    : "Creating one needs a key with webhooks:manage.";

/** @param owners names of the endpoints' tenants, where there are several. */
export function EndpointRows(
  { endpoints, lists, backlog, now, owners = null }: {
    endpoints: Endpoint[];
    lists: Hour[][];
    backlog: Backlog;
    now: number;
    owners?: ReadonlyMap<TenantId, string> | null;
  },
) {
  return (
    <Table
      label="Endpoints"
      head={
        <>
          <Th>Endpoint</Th>
          <Th>State</Th>
          <Th>Last 24 hours</Th>
          <Th num>Delivered</Th>
          <Th num>Failed</Th>
          <Th>Last success</Th>
        </>
      }
    >
      {endpoints.map((endpoint, i) => {
        const { row, health } = endpoint, total = totalOf(lists[i]!), from = lists[i]![0]!.hour;
        const waiting = waitingText(backlog, endpoint, now);
        return (
          <tr>
            <th scope="row" class="wrap">
              <a href={`/console/endpoints/${row.id}`}>{nameOf(row)}</a>
              <AudienceMark row={row} />
              <span class="sub">{belowName(row, owners)}</span>
              {row.channels ? <span class="sub">Channels: {firstOf(row.channels)}</span> : null}
            </th>
            <td>
              <HealthPill endpoint={endpoint} now={now} />
              {waiting === "" ? null : <span class="sub">{waiting}</span>}
            </td>
            <td>
              <Spark hours={lists[i]!} />
            </td>
            <td class="num">{totalText(total.succeeded, health?.last_success_at, from)}</td>
            <td class="num">{totalText(total.failed, health?.last_failure_at, from)}</td>
            <td class="nowrap">
              {health?.last_success_at
                ? <Time at={health.last_success_at} now={now} />
                : <span class="muted">never</span>}
            </td>
          </tr>
        );
      })}
    </Table>
  );
}

/** `279 waiting`, below an endpoint's state. Empty: nothing waits. */
function waitingText(backlog: Backlog, endpoint: Endpoint, now: number): string {
  if (isUncounted(backlog, endpoint)) return "backlog not counted yet";
  const waiting = backlog.endpoints.get(endpoint.row.id)?.waiting ?? 0;
  return waiting === 0
    ? ""
    : `${count(waiting)} waiting${isAged(backlog.at, now) ? ` ${relative(backlog.at, now)}` : ""}`;
}

/** `Acme Retail · https://api.acme.com/hooks` */
function belowName(row: EndpointRow, owners: ReadonlyMap<TenantId, string> | null): string {
  const owner = row.tenant_id === null ? undefined : owners?.get(row.tenant_id);
  return [owner, row.description === null && serviceOf(row) === null ? eventsText(row.events) : row.url]
    .filter(Boolean).join(" · ");
}

export const eventsText = (events: readonly string[]): string =>
  events[0] === "*" ? "All event types" : firstOf(events);

const firstOf = (names: readonly string[]): string =>
  names.length <= 2 ? names.join(", ") : `${names.slice(0, 2).join(", ")} and ${names.length - 2} more`;
