/** A table of attempts. */
import type { ScheduleOf } from "../../../actors/delivery/attempts/retry_schedule.ts";
import { UNSENT } from "../../../lib/failures/attempt_errors.ts";
import type { TenantId } from "../../../lib/ids.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { scheduledAttemptOf } from "../../../actors/delivery/attempts/early_retries.ts";
import { ownersOfAttempts } from "../../api/endpoints/delivery_shown.ts";
import { span } from "../format.ts";
import { nameOf } from "../incident_words.ts";
import { type Endpoint, type Reach } from "../reach.ts";
import { attemptText, outcomeText } from "../status.tsx";
import { attemptStatus, type FollowUp, readFollowUps } from "../parts/attempt_status.tsx";
import { Pill, Table, Th, Time } from "../ui/kit.ts";
import { AudienceMark } from "../parts/audience.tsx";

interface Tailed {
  attempt: AttemptRow;
  /** Of its event. */
  owner: string | null;
  endpoint: Pick<Endpoint, "row">;
  followUp: FollowUp;
}
type Listed = Pick<Tailed, "attempt" | "endpoint">;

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
