/** One delivery: its status, its attempts, and the request and response of the chosen attempt. */
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { scheduledAttemptOf } from "../../../../actors/delivery/attempts/early_retries.ts";
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import type { DeliveryHistory } from "../../../../actors/delivery/history/read_delivery.ts";
import { hasRequest } from "../../../../lib/failures/attempt_errors.ts";
import { relative, span } from "../../format.ts";
import { payloadCode } from "../../parts/payload.tsx";
import { offers } from "../../offers.ts";
import { HttpStatus } from "../../parts/attempt_status.tsx";
import type { Html } from "../../table.ts";
import { Code, Form, Icon, Moment, StatusBadge } from "../../ui/kit.ts";
import { mayOperate } from "../endpoint/acts.tsx";
import { baseOf, type EndpointProps } from "../endpoint/frame.tsx";
import { STATUS_OF, TypeName } from "../events/cells.tsx";
import { AttemptDetails, type AttemptProps, unsentAdvice } from "./exchange.tsx";
import { paneHref } from "./links.ts";
import { envelopeOf } from "./sent.ts";
import { rankAt } from "../../../../lib/events/payload_versions.ts";

export interface DeliveryProps extends EndpointProps {
  delivery: DeliveryHistory;
}

export function DeliveryPane(p: DeliveryProps & { typeSent: string | undefined }): Html {
  const { c, endpoint, delivery } = p, { id, givenId, row: event, attempts } = delivery;
  const status = STATUS_OF[delivery.status];
  const chosen = attempts.find(({ attempt }) => String(attempt) === c.query.get("attempt")) ??
    attempts.at(-1);
  const mayPassThrottle = !endpoint.row.ordering && throttledUntil(endpoint.row, c.now) !== null;
  const mayResend = mayOperate(c.visitor, endpoint) && offers(c, "resend") && endpoint.row.enabled &&
    event.type !== "webhook.test" && !event.erased &&
    (status !== "pending" || mayPassThrottle);
  const ids = <code class="muted clip">{givenId === null || givenId === id ? id : `${givenId} · ${id}`}
  </code>;
  return (
    <>
      <div class="row wrap">
        <div class="grow">
          <div class="row wrap">
            <h2>
              <TypeName type={event.type} sent={p.typeSent} />
            </h2>
            <span role="status">
              <StatusBadge status={status} />
            </span>
          </div>
          {holds(c.visitor.key, "events:read") ? <a href={`/console/events/${id}`}>{ids}</a> : ids}
        </div>
        {mayResend && (
          <Form
            c={c}
            inline
            into="endpoint"
            action={`${baseOf(endpoint.row)}/events/${id}/resend${c.url.search}`}
          >
            <button type="submit" class="button" data-follow>Resend</button>
          </Form>
        )}
      </div>
      <ol class="timeline" aria-label="Attempts">
        {(status === "pending" || status === "retrying") && <NextAttempt {...p} />}
        {attempts.toReversed().map((one) => <PastAttempt {...p} attempt={one} isChosen={one === chosen} />)}
      </ol>
      {delivery.status === "missed" && !chosen && (
        <small>The endpoint was disabled when this event occurred. {unsentAdvice(p)}</small>
      )}
      {chosen ? <AttemptDetails {...p} attempt={chosen} /> : <Payload {...p} />}
    </>
  );
}

function PastAttempt({ c, delivery, attempt, isChosen }: AttemptProps & { isChosen: boolean }): Html {
  const isSent = hasRequest(attempt), isOk = attempt.status === "succeeded", number = attempt.attempt;
  const reason = attempt.early ? "early" : number > 1 && number === attempt.first_attempt ? "resent" : null;
  return (
    <li id={`attempt-${number}`}>
      <a
        href={paneHref(c, delivery.id, number)}
        data-into="endpoint"
        aria-current={isChosen ? "true" : undefined}
      >
        {isSent
          ? <Icon name={isOk ? "circleCheck" : "circleX"} class={isOk ? "toned ok" : "toned bad"} />
          : <Icon name="circleMinus" />}
        <span>
          {isSent ? `Attempt ${number}` : "Not sent"} {reason && <span class="muted">· {reason}</span>}
        </span>
        <HttpStatus attempt={attempt} />
        <small class="num">{isSent && span(attempt.duration_ms)}</small>
        <small class="num">
          <Moment at={attempt.created_at} now={c.now} seconds />
        </small>
      </a>
    </li>
  );
}

function NextAttempt({ c, endpoint: { row }, delivery }: DeliveryProps): Html {
  const last = delivery.attempts.at(-1), number = (last?.attempt ?? 0) + 1;
  const at = delivery.nextAttemptAt ?? throttledUntil(row, c.now), isLater = at !== null && at > c.now;
  // Early attempts and those of earlier runs use none of the schedule, which may have been shortened since.
  const further = Math.max(0, c.services.scheduleOf(row).length - (last ? scheduledAttemptOf(last) : 0));
  return (
    <li id="next-attempt">
      <div class="muted">
        <Icon name="clock" />
        <span>Attempt {number} {delivery.isQueued ? "· resent" : `of ${number + further}`}</span>
        <span>
          <a class="link without-script" href={paneHref(c, delivery.id).replace("#", `&at=${c.now}#`)}>
            Refresh
          </a>
        </span>
        <small class="num">{row.paused_at ? "Paused" : isLater ? relative(at, c.now) : "Now"}</small>
        <small class="num">{isLater && !row.paused_at && <Moment at={at} now={c.now} seconds />}</small>
      </div>
    </li>
  );
}

async function Payload({ c, endpoint, delivery }: DeliveryProps): Promise<Html> {
  const envelope = await envelopeOf(c, delivery.id, (at) => rankAt(endpoint.row, at));
  return <>{envelope !== null && <Code id="payload" label="Event" {...payloadCode(envelope)} />}</>;
}
