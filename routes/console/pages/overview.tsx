/** The first page of a place: what needs a person, what happens now, and the figures of the last 24 hours. */
import { bucketOf, quantile } from "../../../lib/histogram.ts";
import { DEADLINE_MS, MAX_DEADLINE_MS } from "../../../lib/limits.ts";
import {
  ALL_ENDPOINTS,
  type Hour,
  minutesOf,
  readHours,
  sumHours,
  totalOf,
} from "../../../actors/delivery/operator/stats.ts";
import { headlineOf } from "../backlog/headline.ts";
import { RetryNote } from "../backlog/retry_now.tsx";
import { NOT_COUNTED, totalText } from "../backlog/words.ts";
import { chartsOfPlace } from "../charts/card.tsx";
import { recentHours } from "../../../actors/delivery/operator/charts/recent_hours.ts";
import { count, share, span } from "../format.ts";
import { incidentsFor, type Now, nowOf } from "../../../actors/incidents/incidents.ts";
import { faultsMet, OwnFaultNotes } from "../own_faults.tsx";
import { endpointsOf, placeOf, tenantNames } from "../reach.ts";
import { type ConsoleContext, page, type PageView } from "../table.ts";
import { type Cause, needsPerson, type Trouble } from "../../../actors/incidents/trouble.ts";
import { Card, Empty, LiveBar, Table, Th } from "../ui/kit.ts";
import { EndpointRows, mayCreate } from "./endpoint/list.tsx";
import { IncidentRows } from "./incident_rows.tsx";
import { StorageCard, StorageWarning, storedAt } from "./storage.tsx";

const MAX_ENDPOINTS_SHOWN = 20;

export async function overview(c: ConsoleContext): Promise<PageView> {
  const reach = { kv: c.services.kv, key: c.visitor.key };
  const place = await placeOf(reach, c.params.scope!);
  const wide = place.scope.level !== "tenant";
  const [all, stored, endpoints] = await Promise.all([
    nowOf(c.services, place),
    storedAt(c.services, place, reach.key),
    wide ? [] : endpointsOf(reach, place),
  ]);
  const now = { ...all, incidents: incidentsFor(reach.key, all) };
  const names = await tenantNames(reach, now.found.map(({ row }) => row.tenant_id));
  const lists = await Promise.all(endpoints.map(({ row }) => recentHours(c.services, row.id, c.now)));
  const subject = place.scope.level === "platform" ? ALL_ENDPOINTS : place.path;
  const hours = wide ? await readHours(reach.kv, subject, c.now) : sumHours(lists, c.now);
  const faults = await faultsMet(
    c,
    place.scope.level === "platform" ? null : endpoints.map(({ row }) => row.id),
  );
  const calm = now.incidents.length === 0;
  const known = { now, hours, endpoints: wide ? null : endpoints, hasOwnFault: faults.length > 0 };
  const [title, lead] = headlineOf(known, c.now);
  const isAcute = now.incidents.some(({ cause }) => cause !== "retrying") &&
    minutesOf(hours, c.now).some(({ succeeded, failed }) => succeeded + failed > 0);
  const charts = await chartsOfPlace(c, place, endpoints, { hours, usual: isAcute ? "hour" : "day" });
  return page(
    title,
    <>
      <div class="head">
        <div id="headline" data-with="now">
          <h1>{title}</h1>
          <p>{lead}</p>
        </div>
        <LiveBar id="now" refresh={c.url.pathname + c.url.search} />
      </div>
      <RetryNote query={c.query} />
      <div class="stack" id="now" data-live="10000">
        <OwnFaultNotes c={c} faults={faults} />
        <StorageWarning stored={stored} />
        {calm ? null : <IncidentRows c={c} now={now} place={place} names={names} />}
        {charts}
        {hours.every(({ succeeded, failed }) => succeeded + failed === 0)
          ? null
          : <Figures hours={hours} known={wide ? now.found : endpoints} />}
        {wide && now.found.length > 0 ? <Tenants now={now} names={names} /> : null}
        {wide ? null : (
          <Card
            title="Endpoints"
            hint={endpoints.length > MAX_ENDPOINTS_SHOWN
              ? `The newest ${MAX_ENDPOINTS_SHOWN} of ${endpoints.length}`
              : undefined}
            flush
            footer={<a href={`/console/${place.path}/endpoints`}>All endpoints</a>}
          >
            {endpoints.length === 0
              ? (
                <Empty
                  title="No endpoints yet"
                  action={mayCreate(place, c.visitor)
                    ? <a class="button primary" href={`/console/${place.path}/endpoints/new`}>New endpoint</a>
                    : null}
                >
                  Create one to have events delivered to your server.
                </Empty>
              )
              : (
                <EndpointRows
                  endpoints={endpoints.slice(0, MAX_ENDPOINTS_SHOWN)}
                  lists={lists}
                  backlog={now.counted}
                  now={c.now}
                />
              )}
          </Card>
        )}
        <StorageCard stored={stored} />
      </div>
    </>,
    { place, nav: "dashboard", needs: now.incidents.filter(needsPerson).length },
  );
}

/** @param known endpoints whose health may be ahead of the statistics. */
function Figures({ hours, known }: { hours: readonly Hour[]; known: readonly Pick<Trouble, "health">[] }) {
  const last = (at: "last_success_at" | "last_failure_at") =>
    Math.max(0, ...known.map(({ health }) => health?.[at] ?? 0));
  const total = totalOf(hours);
  const attempts = total.succeeded + total.failed;
  const failed = totalText(total.failed, last("last_failure_at"), hours[0]!.hour);
  return (
    <dl class="figures">
      <Figure
        name="Delivered in 24 h"
        value={totalText(total.succeeded, last("last_success_at"), hours[0]!.hour)}
        sub={attempts === 0 ? "no attempts yet" : `${share(total.succeeded, attempts)} of attempts`}
      />
      <Figure
        name="Failed attempts"
        value={failed}
        sub="retries included"
      />
      <Figure
        name="Dead deliveries"
        value={failed === NOT_COUNTED ? failed : count(total.dead)}
        sub="replayable until 30 days old"
      />
      <Figure name="Latency p50" value={shown(quantile(total.latency, 0.5))} sub="from event to delivery" />
      <Figure name="Latency p95" value={shown(quantile(total.latency, 0.95))} sub="retries included" />
      <Figure
        name="Response time p95"
        value={shown(responseMs(total.took, 0.95))}
        sub={`p50 ${shown(responseMs(total.took, 0.5))}`}
      />
    </dl>
  );
}

const shown = (ms: number | null): string => ms === null ? "–" : span(ms);

export function Figure({ name, value, sub }: { name: string; value: string; sub: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>
        {value}
        <small>{sub}</small>
      </dd>
    </div>
  );
}

const IN_WORDS: Record<Cause, string> = {
  failing: "failing",
  code: "with a failing transformation",
  backoff: "in backoff",
  retrying: "with retries scheduled",
  catching_up: "catching up",
  behind: "delayed",
  own_fault: "delayed on our side",
  stopped: "with stopped owners",
  throttled: "throttled",
  rate_limited: "at the rate limit",
  held: "held",
  paused: "paused",
  off: "disabled",
  missed: "with missed events",
  given_up: "with dead deliveries",
};

const FIGURES = { waiting: "Waiting", missed: "Missed", given_up: "Dead" } as const;

/** Tenants with endpoints in trouble, worst first. */
function Tenants({ now, names }: { now: Now; names: ReadonlyMap<string, string> }) {
  const tenants = Map.groupBy(now.found, ({ row }) => row.tenant_id);
  const sum = (list: readonly Trouble[], what: keyof typeof FIGURES) =>
    list.reduce((total, one) => total + one[what], 0);
  const columns = (Object.keys(FIGURES) as (keyof typeof FIGURES)[]).filter((what) =>
    sum(now.found, what) > 0
  );
  return (
    <Card title="Affected tenants" hint="Worst first" flush>
      <Table
        label="Tenants with undelivered events"
        head={
          <>
            <Th>Tenant</Th>
            <Th>Endpoints</Th>
            {columns.map((what) => <Th num>{FIGURES[what]}</Th>)}
          </>
        }
      >
        {[...tenants].slice(0, MAX_TENANTS).map(([id, list]) => (
          <tr>
            <th scope="row">
              {id === null ? "All customers" : <a href={`/console/${id}`}>{names.get(id)}</a>}
            </th>
            <td>
              {Array.from(
                Map.groupBy(list, ({ cause }) => cause),
                ([cause, some]) => `${count(some.length)} ${IN_WORDS[cause]}`,
              ).join(", ")}
            </td>
            {columns.map((what) => <td class="num">{count(sum(list, what))}</td>)}
          </tr>
        ))}
      </Table>
    </Card>
  );
}
const MAX_TENANTS = 20;

/** No attempt outlasts its timeout. That is the default one, unless the histogram shows a longer attempt. */
const responseMs = (took: readonly number[], q: number): number | null =>
  quantile(took, q, took.length > bucketOf(DEADLINE_MS) + 1 ? MAX_DEADLINE_MS : DEADLINE_MS);
