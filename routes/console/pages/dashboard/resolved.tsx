/** The incidents of a place that a successful delivery or new code has ended, in pages. */
import { listResolved } from "../../../../actors/delivery/endpoints/resolved_incidents.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import type { DelayCause } from "../../../../lib/store/rows/delays.ts";
import { RESOLVED_KEPT_DAYS } from "../../../../lib/store/rows/resolved_incidents.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { span } from "../../format.ts";
import { HttpStatus } from "../../parts/attempt_status.tsx";
import { endpointRows, placeOf, tenantNames } from "../../reach.ts";
import { type ConsoleContext, page, type View } from "../../table.ts";
import { Card, Empty, Head, Moment, pager, Prose, Table, Th } from "../../ui/kit.ts";
import { typesText } from "./causes.ts";

const PAGE_ROWS = 50;
/** No position in the list is longer. */
const MAX_CURSOR_CHARS = 100;

const DELAYS: Readonly<Record<DelayCause, string>> = {
  blocked: "A failed event blocked later ones",
  throttled: "The receiver asked to wait",
  rate_limited: "Events waited for the rate limit",
  slow: "Events arrived faster than they were delivered",
  retrying: "Events waited for their retries",
  outage: "Events waited for their retries",
  service: "The service delayed events",
};

export async function resolvedIncidents(c: ConsoleContext): Promise<View> {
  const reach = { kv: c.services.kv, key: c.visitor.key }, place = await placeOf(reach, c.params.scope!);
  const to = c.query.get("cursor")?.slice(0, MAX_CURSOR_CHARS).toWellFormed() || undefined;
  const { rows, more } = await listResolved(reach.kv, place.scope)({ to })(PAGE_ROWS);
  const [endpoints, names] = await Promise.all([
    endpointRows(reach, rows.map(({ value }) => value.endpoint)),
    tenantNames(reach, rows.map(({ value }) => value.tenant)),
  ]);
  const head = [
    ["Endpoint", "Was", "Cause", "Began", "Resolved"].map((name) => <Th>{name}</Th>),
    <Th num>Duration</Th>,
  ];
  return page(
    "Resolved incidents",
    <>
      <Head
        title="Resolved incidents"
        lead={`Endpoints that were failing or degraded, and recovered within the last ${RESOLVED_KEPT_DAYS} days.`}
        back={[`/console/${place.path}`, c.visitor.portal ? "Endpoints" : "Dashboard"]}
      />
      <Card id="resolved" flush footer={pager(c.url, more ? rows.at(-1)!.id : null)}>
        {rows.length === 0
          ? <Empty icon="circleCheck" title="No resolved incidents recorded" />
          : (
            <Table label="Resolved incidents" head={head}>
              {rows.map(({ value: { tenant, status, failure, types, delay, since, ended_at } }, i) => (
                <tr>
                  <td>
                    <div>
                      {endpoints[i]
                        ? (
                          <a class="row-link break" href={`/console/endpoints/${endpoints[i].id}`}>
                            <b>{nameOf(endpoints[i])}</b>
                          </a>
                        )
                        : "Deleted endpoint"}
                      {place.tenant === null && (
                        <small class="break">{tenant === null ? "All customers" : names.get(tenant)}</small>
                      )}
                    </div>
                  </td>
                  <td>{status === "failing" ? "Failing" : "Degraded"}</td>
                  <td>
                    {failure && <HttpStatus attempt={failure} />}{" "}
                    <span class="break">
                      <Prose
                        text={delay !== undefined
                          ? DELAYS[delay]
                          : failure === null
                          ? "The transformation failed"
                          : status === "failing"
                          ? "All requests"
                          : types.length > 0
                          ? `Only ${typesText(types)}`
                          : "A share of requests"}
                      />
                    </span>
                  </td>
                  <td>
                    <Moment at={since} now={c.now} />
                  </td>
                  <td>
                    <Moment at={ended_at} now={c.now} />
                  </td>
                  <td class="num">{span(Math.max(SECOND_MS, ended_at - since))}</td>
                </tr>
              ))}
            </Table>
          )}
      </Card>
    </>,
    { place, nav: "dashboard" },
  );
}
