/** The live tail: the newest events and the newest attempts of a place, renewed every two seconds. */
import type { ScheduleOf } from "../../../actors/delivery/attempts/retry_schedule.ts";
import { UNSENT } from "../../../lib/failures/attempt_errors.ts";
import type { TenantId } from "../../../lib/ids.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { scheduledAttemptOf } from "../../../actors/delivery/attempts/early_retries.ts";
import { holds } from "../../../actors/accounts/reach.ts";
import { newestAttempts } from "../../../actors/delivery/attempts/attempt_store.ts";
import { ownersOfAttempts } from "../../api/endpoints/delivery_shown.ts";
import type { SearchPage } from "../../api/search/schemas.ts";
import { span } from "../format.ts";
import { nameOf } from "../incident_words.ts";
import { type Endpoint, endpointsOf, placeOf, type Reach } from "../reach.ts";
import { attemptText, outcomeText } from "../status.tsx";
import { attemptStatus, type FollowUp, readFollowUps } from "../parts/attempt_status.tsx";
import { type ConsoleContext, page, type PageView } from "../table.ts";
import { Card, Empty, Head, LiveBar, Pill, Table, Th, Time } from "../ui/kit.ts";
import { scopeFilter } from "./export/download.ts";
import { EventRows } from "./search/event_rows.tsx";
import { namesOf } from "./search/results.ts";
import { AudienceMark } from "../parts/audience.tsx";

const SHOWN = 20;

/** The page renews itself, so of many endpoints it reads only those that were tried last. */
const lastAttempt = ({ health }: Endpoint): number =>
  Math.max(health?.last_success_at ?? 0, health?.last_failure_at ?? 0);

export async function livePage(c: ConsoleContext): Promise<PageView> {
  const reach = { kv: c.services.kv, key: c.visitor.key };
  const place = await placeOf(reach, c.params.scope!);
  const endpoints = holds(reach.key, "webhooks:read") ? await endpointsOf(reach, place) : [];
  const active = endpoints.toSorted((a, b) => lastAttempt(b) - lastAttempt(a)).slice(0, 2 * SHOWN);
  const [{ data: events }, attempts] = await Promise.all([
    c.api.call<SearchPage>("GET /v1/events", { query: { ...scopeFilter(place), limit: String(SHOWN) } }),
    newestOf(reach, active, SHOWN),
  ]);
  const wide = place.tenant === null;
  const names = await namesOf(c, place, events);
  return page(
    "Live tail",
    <>
      <Head
        title="Live tail"
        lead={wide
          ? `The newest events of all tenants of ${place.name}, and the newest attempts to its own endpoints.`
          : "The newest events, and the newest attempts to deliver them."}
      >
        <LiveBar id="tail" refresh={c.url.pathname} />
      </Head>
      <div class="stack" id="tail" data-live="2000">
        <Card title="Events" hint={`Newest ${SHOWN}`} flush>
          {events.length === 0
            ? (
              <Empty title="Waiting for the first event">
                It appears here within two seconds of being sent.
              </Empty>
            )
            : <EventRows events={events} now={c.now} names={names} />}
        </Card>
        <Card title="Attempts" hint={`Newest ${SHOWN}`} flush>
          {attempts.length === 0
            ? (
              <Empty title="No attempts yet">
                {endpoints.length === 0
                  ? "There is no endpoint here."
                  : "Nothing has been sent to an endpoint yet."}
              </Empty>
            )
            : (
              <AttemptRows
                attempts={attempts.slice(0, SHOWN)}
                now={c.now}
                scheduleOf={c.services.scheduleOf}
              />
            )}
        </Card>
      </div>
    </>,
    { place, nav: "events" },
  );
}

interface Tailed {
  attempt: AttemptRow;
  /** Of its event. */
  owner: string | null;
  endpoint: Pick<Endpoint, "row">;
  followUp: FollowUp;
}
type Listed = Pick<Tailed, "attempt" | "endpoint">;

/** Attempts are looked through as far back as this, at each endpoint. */
const MAX_READ = 200;
/** No page shows more. */
const MAX_ROWS = 50;

/** The newest attempts at endpoints that `fits` lets through, so many of each at the most. */
export async function newestOf(
  { kv, key }: Reach,
  endpoints: readonly Pick<Endpoint, "row">[],
  ofEach: number,
  fits: (attempt: AttemptRow) => boolean = () => true,
): Promise<Tailed[]> {
  const lists = await Promise.all(endpoints.map(async (endpoint) => {
    const found: Listed[] = [];
    let read = 0;
    for await (const { value } of newestAttempts(kv, endpoint.row.id)) {
      if (fits(value)) found.push({ attempt: value, endpoint });
      if (found.length === ofEach || ++read === MAX_READ) break;
    }
    return found;
  }));
  const newest = lists.flat().sort((a, b) => b.attempt.created_at - a.attempt.created_at);
  return await withDetails({ kv, key }, newest.slice(0, MAX_ROWS));
}

/** Adds the owner of each attempt's event, and what became of its delivery. */
export async function withDetails({ kv, key }: Reach, rows: Listed[]): Promise<Tailed[]> {
  const owners = await ownersOfAttempts(kv, rows.map(({ attempt }) => attempt), key);
  const groups = [...Map.groupBy(rows, ({ endpoint }) => endpoint.row.id).values()];
  const read = await Promise.all(
    groups.map((group) => readFollowUps(kv, group[0]!.endpoint.row, group.map(({ attempt }) => attempt))),
  );
  const followUps = new Map(read.flatMap((ofEndpoint) => [...ofEndpoint]));
  return rows.map((one) => ({
    ...one,
    owner: owners.get(one.attempt.event) || null,
    followUp: followUps.get(one.attempt.id) ?? null,
  }));
}

/** @param owners names of the endpoints' tenants, where there are several. */
export function AttemptRows(
  { attempts, now, scheduleOf, owners = null, fullTimes = false }: {
    attempts: Tailed[];
    now: number;
    scheduleOf: ScheduleOf;
    fullTimes?: boolean;
    owners?: ReadonlyMap<TenantId, string> | null;
  },
) {
  return (
    <Table
      label="Newest attempts"
      head={
        <>
          <Th>When</Th>
          <Th>Status</Th>
          <Th>Event type</Th>
          <Th>Endpoint</Th>
          <Th>Response</Th>
          <Th>Attempt</Th>
          <Th num>Duration</Th>
        </>
      }
    >
      {attempts.map(({ attempt, owner, followUp, endpoint: { row } }) => {
        const { tone, word } = attemptStatus(attempt, followUp), unsent = UNSENT.has(attempt.error);
        return (
          <tr>
            <td class="nowrap">
              <a href={`/console/endpoints/${row.id}/deliveries/${attempt.id}`}>
                <Time at={attempt.created_at} now={now} full={fullTimes} />
                <span class="sr">, {attempt.event_type} to {nameOf(row)}</span>
              </a>
            </td>
            <td>
              <Pill tone={tone}>{word}</Pill>
            </td>
            <td class="mono">
              <span class="type-name">{attempt.event_type}</span>
              {owner === null ? null : <span class="sub wrap">Owner: {owner}</span>}
            </td>
            <td class="wrap">
              <a href={`/console/endpoints/${row.id}`}>{nameOf(row)}</a>
              <AudienceMark row={row} />
              {owners === null || row.tenant_id === null
                ? null
                : <span class="sub">{owners.get(row.tenant_id)}</span>}
            </td>
            <td class="mono nowrap">{outcomeText(attempt)}</td>
            <td class="nowrap">
              {unsent ? "–" : attemptText({
                ...attempt,
                early: attempt.early ?? false,
                scheduled_attempts: scheduledAttemptOf(attempt),
              }, scheduleOf(row))}
            </td>
            <td class="num nowrap">{unsent ? "–" : span(attempt.duration_ms)}</td>
          </tr>
        );
      })}
    </Table>
  );
}
