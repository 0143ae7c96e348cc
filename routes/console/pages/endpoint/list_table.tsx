/** Endpoints as a table, each with its status and its last 24 hours. */
import { endpointStatus } from "../../../../actors/delivery/endpoints/status.ts";
import { NOTHING } from "../../../../actors/delivery/stats/backlog.ts";
import { recentHours } from "../../../../actors/delivery/stats/charts/recent_hours.ts";
import { totalOf } from "../../../../actors/delivery/stats/stats.ts";
import type { Now } from "../../../../actors/incidents/incidents.ts";
import { eventsOf } from "../../../../actors/incidents/trouble.ts";
import { kindNameOf, kindTitle } from "../../../../lib/destinations/kinds.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { AudienceMark } from "../../parts/audience.tsx";
import { isUncounted, NOT_COUNTED, totalText } from "../../parts/count_age.ts";
import { Spark } from "../../charts/sparkline.tsx";
import { count } from "../../format.ts";
import { KindIcon } from "../../parts/kind_icon.tsx";
import { type Endpoint, type Place, tenantNames } from "../../reach.ts";
import { EndpointBadge } from "../../status.tsx";
import type { ConsoleContext, Html } from "../../table.ts";
import { Table, Th, toneOf } from "../../ui/kit.ts";
import { firstOf } from "../dashboard/causes.ts";
import { rankAt, versionOfRank } from "../../../../lib/events/payload_versions.ts";
import { readVersions } from "../../../../lib/store/events/version_list.ts";

export async function endpointTable(
  c: ConsoleContext,
  place: Place,
  endpoints: readonly Endpoint[],
  { counted, found }: Now,
): Promise<Html> {
  const [listed, lists, tenants] = await Promise.all([
    readVersions(c.services.kv),
    Promise.all(endpoints.map(({ row }) => recentHours(c.services, row.id, c.now))),
    tenantNames(
      { kv: c.services.kv, key: c.visitor.key },
      place.tenant ? [] : endpoints.map(({ row }) => row.tenant_id),
    ),
  ]);
  return (
    <Table
      label="Endpoints"
      layout="list roomy"
      head={[
        ["Endpoint", "Status", "Event types"].map((name) => <Th>{name}</Th>),
        <Th optional>Last 24 hours</Th>,
        <Th num>Delivered</Th>,
        <Th num>Undelivered</Th>,
      ]}
    >
      {endpoints.map((endpoint, i) => {
        const { row, health } = endpoint, hours = lists[i]!, kind = row.destination?.kind ?? row.integration;
        const undelivered = eventsOf(
          found.find((one) => one.row.id === row.id) ??
            { ...counted.endpoints.get(row.id) ?? NOTHING, given_up: 0 },
        );
        const version = !row.source && versionOfRank(listed, rankAt(row));
        const owner = row.tenant_id && tenants.get(row.tenant_id);
        const url = row.url.replace(/^https?:\/\//, ""),
          tone = toneOf(endpointStatus(endpoint, c.now).status);
        return (
          <tr>
            <td class="fill" data-at="title">
              <div class="row loose">
                <span class="tile">
                  <KindIcon kind={kindNameOf(row)} />
                </span>
                <div class="grow">
                  <a class="row-link clip" href={`/console/endpoints/${row.id}`}>
                    <b>{nameOf(row)}</b>
                  </a>
                  <small class="clip">
                    {[owner, kind && kindTitle(row), url !== nameOf(row) && url].filter(Boolean)
                      .join(" · ")}
                  </small>
                  <AudienceMark row={row} />
                </div>
              </div>
            </td>
            <td data-at="status">
              <EndpointBadge endpoint={endpoint} now={c.now} quiet />
            </td>
            <td data-at="detail">
              <div class="row types">
                {row.events[0] === "*"
                  ? <span class="tag">All types</span>
                  : <code class="tag clip">{row.events[0]}</code>}
                {row.events.length > 1 && <span class="muted">+{row.events.length - 1}</span>}
              </div>
              {version && <small class="clip">Version {version.name}</small>}
              {row.channels && <small class="clip">Channels: {firstOf(row.channels)}</small>}
            </td>
            <td class="optional">
              <Spark hours={hours} />
            </td>
            <td class="num">
              {totalText(totalOf(hours).succeeded, health?.last_success_at, hours[0]!.hour)}
            </td>
            {undelivered === 0
              ? <td class="num muted">{isUncounted(counted, endpoint) ? NOT_COUNTED : 0}</td>
              : (
                <td
                  class={`num toned ${tone === "ok" ? "idle" : tone}`}
                  data-at="aside"
                  data-unit="undelivered"
                >
                  {count(undelivered)}
                </td>
              )}
          </tr>
        );
      })}
    </Table>
  );
}
