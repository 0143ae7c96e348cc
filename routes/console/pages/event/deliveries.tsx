/** The table of an event's deliveries: for each endpoint the status, its reason, the last response, and "Resend". */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { maskedUrl } from "../../../../lib/destinations/chat/masking.ts";
import { rateWords } from "../../../../lib/text/rate_words.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { plural } from "../../format.ts";
import { offers } from "../../offers.ts";
import { HttpStatus } from "../../parts/attempt_status.tsx";
import { AudienceMark } from "../../parts/audience.tsx";
import type { ConsoleContext, Html } from "../../table.ts";
import { Pill, StatusBadge, Table, Th, Time } from "../../ui/kit.ts";
import { Act } from "../endpoint/frame.tsx";
import { deliveryPath } from "../events/cells.tsx";
import { attemptResults } from "./attempt_results.ts";
import { type LastResponse, ResponseText } from "./last_response.tsx";
import { reasonOf, statusOf, type TracedDelivery } from "./states.ts";
import { attemptsMade } from "./trace_picture.tsx";

export interface NamedDelivery extends TracedDelivery {
  name: string;
  /** Null: the visitor may not read endpoints. */
  row: EndpointRow | null;
  response: LastResponse | null;
}

export function DeliveryTable(
  { c, event, deliveries }: { c: ConsoleContext; event: string; deliveries: NamedDelivery[] },
): Html {
  const head = (
    <>
      <Th>Endpoint</Th>
      <Th>Status</Th>
      <Th>Attempts</Th>
      <Th>Details</Th>
      <Th />
    </>
  );
  return (
    <Table label="Deliveries" head={head}>
      {deliveries.map((one) => (
        <DeliveryRow
          c={c}
          event={event}
          one={one}
          isAlone={deliveries.length === 1}
        />
      ))}
    </Table>
  );
}

/** @param p.isAlone the page has no diagram, so the row has the result of each attempt */
function DeliveryRow(
  { c, event, one, isAlone }: { c: ConsoleContext; event: string; one: NamedDelivery; isAlone: boolean },
): Html {
  const { name, row, webhook_id } = one, base = `/console/endpoints/${webhook_id}`, status = statusOf(one);
  const mayAct = holds(c.visitor.key, "webhooks:operate") && c.visitor.key.level !== "identity";
  const mayResend = mayAct && offers(c, "resend") && row?.enabled !== false &&
    one.replayable_until !== null && status !== "pending";
  const made = attemptsMade(one.attempts), last = made.at(-1) ?? one.attempts.at(-1);
  const attempts = last && (
    <>
      <HttpStatus attempt={last} /> {plural(made.length, "attempt")}
      <span class="sr">{` to ${name}`}</span>
    </>
  );
  return (
    <tr data-state={one.state} data-rule={one.rule ?? undefined}>
      <th scope="row" class="break">
        <b>{row ? <a href={base}>{name}</a> : name}</b>
        <AudienceMark row={row} />
        {row && !maskedUrl(row).includes(`//${name}`) && <small>{maskedUrl(row)}</small>}
        {one.payload_version && <small>Version {one.payload_version}</small>}
      </th>
      <td>{status ? <StatusBadge status={status} quiet /> : <Pill tone="idle">Expired</Pill>}</td>
      <td data-label="">
        {last && row ? <a class="link" href={deliveryPath(webhook_id, event, last)}>{attempts}</a> : attempts}
      </td>
      <td class="muted break" data-label="">
        <Details one={one} now={c.now} />
        {isAlone && one.attempts.length > 1 && (
          <small id="attempt-results">{attemptResults(one.attempts)}</small>
        )}
        {one.response && (
          <ResponseText response={one.response} href={deliveryPath(webhook_id, event, last!)} />
        )}
      </td>
      <td class="num">
        {mayAct && one.holds_up && holds(c.visitor.key, "webhooks:manage") && (
          <Act c={c} class="button small" action={`${base}/skip`} fields={{ event_id: event }}>
            Skip<span class="sr">{` it at ${name}`}</span>
          </Act>
        )}
        {mayResend && (
          <Act
            c={c}
            class="button small"
            action={`${base}/events/${event}/resend`}
            fields={{ back: "event" }}
          >
            Resend<span class="sr">{` to ${name}`}</span>
          </Act>
        )}
      </td>
    </tr>
  );
}

function Details({ one, now }: { one: NamedDelivery; now: number }): Html {
  const { waits_for: awaited, next, rate_limit } = one;
  return (
    <>
      {reasonOf(one)}
      {one.missing_form && <small>{one.missing_form.explanation}</small>}
      {one.clause && <small class="mono">{one.clause}</small>}
      {one.code_error && (
        <small>
          <a href={`/console/endpoints/${one.webhook_id}/settings/transformation`}>{one.code_error}</a>
        </small>
      )}
      {awaited && (
        <p>
          Waits for {awaited.id === null
            ? "an earlier event"
            : <a href={`/console/events/${awaited.id}`}>{awaited.id}</a>}
          <small>
            That is number {awaited.sequence} of its owner{awaited.stopped ? ", and has stopped it" : ""}.
          </small>
        </p>
      )}
      {next && !awaited && one.state !== "held" && (
        <p>
          <NextAttempt {...next} now={now} />
        </p>
      )}
      {one.throttled_until && <small>It waits because the receiver asked to, with Retry-After.</small>}
      {rate_limit && <small>It waits because the endpoint's rate limit is {rateWords(rate_limit)}.</small>}
      {one.holds_up && <small>Later events of its owner wait for it.</small>}
    </>
  );
}

function NextAttempt(
  { attempt, at, error, now }: NonNullable<TracedDelivery["next"]> & { now: number },
): Html {
  const time = at === null || Date.parse(at) <= now ? "soon" : <Time at={Date.parse(at)} now={now} />;
  if (error === "endpoint_disabled") {
    return <>The endpoint is disabled. If it is enabled, attempt {attempt} is due {time}.</>;
  }
  return (
    <>Attempt {attempt} is due {time}{error === null ? "." : ", but the payload will be gone by then."}</>
  );
}
