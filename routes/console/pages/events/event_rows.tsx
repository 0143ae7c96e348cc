/** The table of events: each with its worst status, what tells it from the others, and how many endpoints have it. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { FoundEvent } from "../../../api/search/schemas.ts";
import { escapeBidi, zoneLabel } from "../../format.ts";
import { HttpStatus } from "../../parts/attempt_status.tsx";
import type { ConsoleContext, Html } from "../../table.ts";
import { Moment, StatusBadge, Table, Th } from "../../ui/kit.ts";
import { deliveryPath, ExcerptText, ShortId, STATUS_OF, TypeName } from "./cells.tsx";
import type { Results } from "./results.ts";

export function EventRows(
  { c, results: { page, tenants, excerpts } }: { c: ConsoleContext; results: Results },
): Html {
  const head = (
    <>
      <Th>Status</Th>
      <Th>Event type</Th>
      {tenants && <Th>Tenant</Th>}
      <Th>Payload</Th>
      <Th>Endpoints</Th>
      <Th optional>ID</Th>
      <Th num>Time ({zoneLabel(c.now)})</Th>
    </>
  );
  return (
    <Table label="Events" layout="list" head={head}>
      {page!.data.map((event) => (
        <tr id={event.id}>
          <td data-at="status">
            <StatusBadge status={STATUS_OF[event.delivery.status]} quiet />
          </td>
          <td data-at="title">
            <a class="row-link clip" href={`/console/events/${event.id}`} title={event.type}>
              <b>
                <TypeName type={event.type} sent={excerpts.get(event.id)?.typeSent} />
              </b>
            </a>
          </td>
          {tenants && (
            <td data-at="detail">
              <span class="clip tenant-name">{tenants.get(event.tenant_id ?? "") ?? "–"}</span>
            </td>
          )}
          <td class="fill" data-at={tenants ? "note" : "detail"}>
            <span class="clip muted">
              <ExcerptText {...excerpts.get(event.id) ?? { lead: "", rest: "" }} />
            </span>
            <Match event={event} />
          </td>
          <td>
            <Endpoints event={event} isLinked={holds(c.visitor.key, "webhooks:read")} />
          </td>
          <td class="optional">
            <ShortId id={event.id} />
          </td>
          <td class="num muted" data-at="aside">
            <Moment at={Date.parse(event.occurred_at)} now={c.now} seconds />
          </td>
        </tr>
      ))}
    </Table>
  );
}

/** More would push the match out of a narrow cell. */
const CHARS_BEFORE_MATCH = 14;

/** What a search has found, unless the row shows it anyway. */
function Match({ event: { matched, event_id } }: { event: FoundEvent }): Html {
  if (matched?.field !== "payload" && matched?.field !== "event_id") return null;
  const { before, match, after } = matched.snippet ?? { before: "", match: event_id ?? "", after: "" };
  return (
    <code class="snippet muted clip" title={escapeBidi(before + match + after)}>
      {before.length > CHARS_BEFORE_MATCH && "…"}
      {escapeBidi([...before].slice(-CHARS_BEFORE_MATCH).join(""))}
      <mark>{escapeBidi(match)}</mark>
      {escapeBidi(after)}
    </code>
  );
}

/** `1 of 2`, and the response of the delivery that gives the event its status, which opens that attempt. */
function Endpoints({ event: { id, delivery }, isLinked }: { event: FoundEvent; isLinked: boolean }): Html {
  const { endpoints } = delivery;
  if (endpoints.length === 0) return <span class="muted">None</span>;
  const worst = endpoints.find(({ status, last_attempt }) =>
    status === delivery.status && last_attempt?.error
  );
  const response = worst && <HttpStatus attempt={worst.last_attempt!} />;
  return (
    <span class="row num">
      {endpoints.filter(({ status }) => status === "succeeded").length} of {endpoints.length}
      {worst && isLinked
        ? <a class="link" href={deliveryPath(worst.webhook_id, id, worst.last_attempt!)}>{response}</a>
        : response}
    </span>
  );
}
