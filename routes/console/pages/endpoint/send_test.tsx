/** "Send test": sends the example of a chosen event type, and shows the response in the same form. */
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { takes } from "../../../../lib/events/match.ts";
import { hasRequest } from "../../../../lib/failures/attempt_errors.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { span, zonedMoment } from "../../format.ts";
import { type ConsoleContext, type Html, page, type PageView, redirect, type View } from "../../table.ts";
import {
  described,
  Dialog,
  Field,
  Form,
  Hidden,
  Icon,
  Moment,
  Note,
  StatusBadge,
  withQuery,
} from "../../ui/kit.ts";
import { type AttemptProps, NotSent, ResponseBlock } from "../delivery/exchange.tsx";
import { STATUS_OF } from "../events/cells.tsx";
import { readSent } from "../delivery/sent.ts";
import { typesFor } from "../types.ts";
import { baseOf, type EndpointProps } from "./frame.tsx";
import { deliveryAt, endpointOfPath } from "./lookup.ts";

const PLAIN_TEST = "webhook.test";

/** With `?event=` it shows the result of that test. */
export async function testDialog(c: ConsoleContext): Promise<PageView> {
  const endpoint = await endpointOfPath(c), id = c.query.get("event") ?? "";
  const delivery = await deliveryAt(c, endpoint.row, id), attempt = delivery?.attempts[0];
  const isTest = delivery && attempt?.event_type === PLAIN_TEST;
  return dialogPage(
    { c, endpoint },
    isTest && <TestResult c={c} endpoint={endpoint} delivery={delivery} attempt={attempt} />,
  );
}

export async function sendTest(c: ConsoleContext): Promise<View> {
  const endpoint = await endpointOfPath(c), type = c.form.get("type") || PLAIN_TEST;
  try {
    const { event_id } = await c.api.call<{ event_id: string }>("POST /v1/webhooks/{webhook_id}/test", {
      params: c.params,
      body: type === PLAIN_TEST ? {} : { type },
      once: c.form.getAll("once").at(-1) ?? null,
    });
    return redirect(withQuery(c.url, { type, event: event_id }));
  } catch (error) {
    // These leave no attempt to show: an unknown type, a failing transformation, or a fault on our side.
    if (!(error instanceof ApiError) || ![400, 409].includes(error.status) && !error.details?.reason) {
      throw error;
    }
    const note = <Note tone="bad" title={error.message}>{error.fix}</Note>;
    return { ...dialogPage({ c, endpoint }, note), status: error.status };
  }
}

function dialogPage({ c, endpoint }: EndpointProps, result: Html): PageView {
  const { row, place } = endpoint;
  return page(
    "Send test",
    <Dialog
      c={c}
      title="Send test"
      lead={`To ${nameOf(row)}`}
      action={`${baseOf(row)}/test`}
      into="test-result"
      back={baseOf(row)}
      dismiss="Done"
      buttons={<SendButton />}
    >
      <TypeSelect c={c} endpoint={endpoint} />
      <ResultSlot c={c}>{result}</ResultSlot>
    </Dialog>,
    { place, nav: "endpoints" },
  );
}

/** For a page that must stay open because it shows a secret. Without a script the result opens in a new tab. */
export const TestForm = ({ c, endpoint }: EndpointProps): Html => (
  <Form c={c} action={`${baseOf(endpoint.row)}/test`} into="test-result">
    <TypeSelect c={c} endpoint={endpoint} />
    <div>
      <SendButton target="_blank" />
    </div>
    <ResultSlot c={c} />
  </Form>
);

const SendButton = ({ target }: { target?: string }): Html => (
  <button type="submit" class="button primary" formtarget={target} data-busy="Sending…">
    <Icon name="send" />Send test
  </button>
);

/** Each result brings a new `once`, so that the same form can send another test. */
const ResultSlot = ({ c, children }: { c: ConsoleContext; children?: Html }): Html => (
  <div class="stack tight" id="test-result" aria-live="polite">
    {children
      ? (
        <>
          <Hidden values={{ once: c.services.ids.ulid() }} />
          {children}
        </>
      )
      : null}
  </div>
);

async function TypeSelect({ c, endpoint: { row, place, degraded } }: EndpointProps): Promise<Html> {
  const { own, service, mail, mailInUse } = await typesFor(c, place);
  const asked = c.form.get("type") ?? c.query.get("type") ?? degraded?.types[0]?.type;
  const namesOf = (families: typeof own): string[] =>
    families.flatMap(({ types }) => types.map(({ name }) => name)).filter((name) =>
      name === asked || takes(row.events, name)
    );
  const names = new Set([
    ...namesOf(own),
    ...namesOf(mailInUse ? mail : []),
    PLAIN_TEST,
    ...namesOf(service),
  ]);
  const hint = (
    <>
      Sends the type's example once, marked <code>webhook-test: true</code>.
    </>
  );
  return (
    <Field id="test-type" label="Event type" hint={hint}>
      <select id="test-type" name="type" {...described("test-type", undefined)}>
        {Array.from(names, (name) => <option selected={name === asked}>{name}</option>)}
      </select>
    </Field>
  );
}

async function TestResult(p: AttemptProps): Promise<Html> {
  const { c, endpoint: { row, health }, delivery, attempt } = p, throttled = throttledUntil(row, c.now);
  const followsFailures = attempt.status === "succeeded" && (health?.consecutive_failures ?? 0) > 0;
  return (
    <>
      <div class="row">
        <StatusBadge status={STATUS_OF[delivery.status]} />
        <small class="grow">
          {span(attempt.duration_ms)} · <Moment at={attempt.created_at} now={c.now} seconds />
        </small>
        <a class="link" href={`${baseOf(row)}?event=${delivery.id}#detail`}>View request</a>
      </div>
      {hasRequest(attempt)
        ? <ResponseBlock {...p} sent={await readSent(p)} id="test-response" />
        : <NotSent {...p} />}
      {followsFailures && <small>The endpoint counts as healthy again once an event is delivered.</small>}
      {throttled !== null && (
        <small>Events wait until {zonedMoment(throttled, c.now)}, as the receiver asked (Retry-After).</small>
      )}
    </>
  );
}
