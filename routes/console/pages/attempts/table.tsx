/** A page of attempts at one endpoint or several, and its cursor. */
import type { IntervalPage, Position } from "../../../../actors/delivery/history/interval_attempts.ts";
import { parseId } from "../../../../lib/ids.ts";
import { ownersOfAttempts } from "../../../api/endpoints/delivery_shown.ts";
import { HttpStatus } from "../../parts/attempt_status.tsx";
import { type Place, readEndpoints, tenantNames } from "../../reach.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { span } from "../../format.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Moment, Table, Th } from "../../ui/kit.ts";

export async function attemptsTable(
  c: ConsoleContext,
  place: Place,
  attempts: IntervalPage["attempts"],
): Promise<Html> {
  const { kv } = c.services;
  const found = await readEndpoints(kv, [...new Set(attempts.map(({ endpoint }) => endpoint))]);
  const byId = new Map(found.map((one) => [one.row.id, one]));
  const rows = attempts.flatMap(({ endpoint, row }) =>
    byId.has(endpoint) ? { attempt: row, endpoint: byId.get(endpoint)! } : []
  );
  const owners = await ownersOfAttempts(kv, rows.map(({ attempt }) => attempt), c.visitor.key);
  const tenants = place.tenant === null
    ? await tenantNames({ kv, key: c.visitor.key }, found.map(({ row }) => row.tenant_id))
    : null;
  return (
    <Table
      label="Attempts"
      layout="list"
      head={["Event", "Endpoint", "Response", "Duration", "Time"].map((name) => <Th>{name}</Th>)}
    >
      {rows.map(({ attempt, endpoint: { row } }) => (
        <tr>
          <td class="fill" data-at="title">
            <a class="row-link clip" href={`/console/endpoints/${row.id}/deliveries/${attempt.id}`}>
              <code>{attempt.event_type}</code>
            </a>
            <small class="clip">{owners.get(attempt.event)}</small>
          </td>
          <td class="fill" data-at="detail">
            <span class="clip">{nameOf(row)}</span>
            <small class="clip">
              {row.tenant_id === null ? "All customers" : tenants?.get(row.tenant_id)}
            </small>
          </td>
          <td data-at="status">
            <HttpStatus attempt={attempt} />
          </td>
          <td>{span(attempt.duration_ms)}</td>
          <td data-at="aside">
            <Moment at={attempt.created_at} now={c.now} seconds />
          </td>
        </tr>
      ))}
    </Table>
  );
}

export const cursorOf = (next: Position | null): string | null =>
  next && `${next.endpoint}.${next.before ?? ""}`;

/** `whk_….dlv_…`. Anything else is the first page. */
export function positionOf(cursor: string): Position | null {
  const [id = "", attempt = ""] = cursor.split("."), endpoint = parseId("endpoint", id);
  return endpoint === null ? null : { endpoint, before: parseId("delivery", attempt) ?? undefined };
}
