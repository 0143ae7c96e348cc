/** "Send test": sends the example of a chosen event type, and shows the response in the same form. */
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { takes } from "../../../../lib/events/match.ts";
import { hasRequest } from "../../../../lib/failures/attempt_errors.ts";
import { JsonText, stringify } from "../../../../lib/json/json.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { span, zonedMoment } from "../../format.ts";
import { type ConsoleContext, type Html, page, type PageView, redirect, type View } from "../../table.ts";
import {
  described,
  Dialog,
  Field,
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
import { mayManage } from "./acts.tsx";
import { baseOf, type EndpointProps } from "./frame.tsx";
import { deliveryAt, endpointOfPath } from "./lookup.ts";
import { rankAt } from "../../../../lib/events/payload_versions.ts";
import { askedVersion, type ChosenVersion, chosenVersion, withVersion } from "../versions/choice.tsx";
import { UNSIGNED_TEST } from "../../../../lib/sources/handler_advice.ts";

const PLAIN_TEST = "webhook.test";

export async function testDialog(c: ConsoleContext): Promise<PageView> {
  const p = { c, endpoint: await endpointOfPath(c) };
  return await dialogPage(p, await resultOfQuery(p));
}

/** The result of the test that `?event=` names, or null. */
export async function resultOfQuery({ c, endpoint }: EndpointProps): Promise<Html> {
  const delivery = await deliveryAt(c, endpoint.row, c.query.get("event") ?? ""),
    attempt = delivery?.attempts[0];
  const isTest = delivery && attempt?.event_type === PLAIN_TEST;
  return isTest ? <TestResult c={c} endpoint={endpoint} delivery={delivery} attempt={attempt} /> : null;
}

/** Sends a test of the form's type, and returns its event's id. @param data replaces the type's example */
export async function runTest(c: ConsoleContext, data?: JsonText): Promise<string> {
  const type = c.form.get("type") || PLAIN_TEST, payload_version = askedVersion(c);
  const { event_id } = await c.api.call<{ event_id: string }>("POST /v1/webhooks/{webhook_id}/test", {
    params: c.params,
    body: new JsonText(
      stringify({
        ...type !== PLAIN_TEST && { type },
        ...data && { data },
        ...payload_version && { payload_version },
      }),
      undefined,
    ),
    once: c.form.getAll("once").at(-1) ?? null,
  });
  return event_id;
}

/** These leave no attempt to show: bad input, a failing transformation, or a fault on our side. */
export const isTestRefusal = (error: unknown): error is ApiError =>
  error instanceof ApiError && ([400, 409].includes(error.status) || Boolean(error.details?.reason));

export async function sendTest(c: ConsoleContext): Promise<View> {
  const endpoint = await endpointOfPath(c);
  try {
    return redirect(withQuery(c.url, { type: c.form.get("type") || PLAIN_TEST, event: await runTest(c) }));
  } catch (error) {
    if (!isTestRefusal(error)) throw error;
    const note = <Note tone="bad" title={error.message}>{error.fix}</Note>;
    return { ...await dialogPage({ c, endpoint }, note), status: error.status };
  }
}

async function dialogPage({ c, endpoint }: EndpointProps, result: Html): Promise<PageView> {
  const { row, place } = endpoint;
  return page(
    "Send test",
    <Dialog
      c={c}
      title="Send test"
      lead={`To ${nameOf(row)}`}
      action={withVersion(`${baseOf(row)}/test`, askedVersion(c))}
      into="test-result"
      back={baseOf(row)}
      dismiss="Done"
      buttons={<SendButton />}
    >
      {row.source && <Note tone="info" title={UNSIGNED_TEST} />}
      <TypeSelect {...await testTypes({ c, endpoint })} />
      <small>
        It carries the type's example.{" "}
        <a href={withVersion(`${baseOf(row)}/setup`, askedVersion(c))}>
          {mayManage(c.visitor, endpoint) ? "Edit the payload" : "Open the setup page"}
        </a>
      </small>
      <ResultSlot c={c}>{result}</ResultSlot>
    </Dialog>,
    { place, nav: "endpoints" },
  );
}

const SendButton = (): Html => (
  <button type="submit" class="button primary" data-busy="Sending…">
    <Icon name="send" />Send test
  </button>
);

/** Each result brings a new `once`, so that the same form can send another test. */
export const ResultSlot = ({ c, children }: { c: ConsoleContext; children?: Html }): Html => (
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

interface TestTypes {
  names: string[];
  chosen: string;
  version: ChosenVersion;
}

export async function testTypes(
  { c, endpoint: { row, place, degraded } }: EndpointProps,
): Promise<TestTypes> {
  const { own, service, mail } = await typesFor(c, place);
  const asked = c.form.get("type") ?? c.query.get("type") ?? degraded?.types[0]?.type;
  const namesOf = (families: typeof own): string[] =>
    families.flatMap(({ types }) => types.map(({ name }) => name)).filter((name) =>
      name === asked || takes(row.events, name)
    );
  const names = [...new Set([...namesOf(own), ...namesOf(mail), PLAIN_TEST, ...namesOf(service)])];
  return {
    names,
    chosen: names.find((name) => name === asked) ?? names[0]!,
    version: await chosenVersion(c, rankAt(row)),
  };
}

export function TypeSelect({ names, chosen, version }: TestTypes): Html {
  const hint = (
    <>
      A test is sent once, marked <code>webhook-test: true</code>.
      {version.name &&
        ` It is in payload version ${version.name}, and does not change the endpoint's version.`}
    </>
  );
  return (
    <Field id="test-type" label="Event type" hint={hint}>
      <select id="test-type" name="type" {...described("test-type", undefined)}>
        {names.map((name) => <option selected={name === chosen}>{name}</option>)}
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
