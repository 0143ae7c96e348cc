/**
 * The page of one event: its envelope, and what became of it at
 * every endpoint in reach.
 */
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import { serviceOf } from "../../../lib/destinations/chat/services.ts";
import { pretty } from "../../../lib/json/json.ts";
import { rateWords } from "../../../lib/rate_words.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { holds } from "../../../actors/accounts/reach.ts";
import type { EndpointTrace, TraceRule, TraceState } from "../../../actors/delivery/operator/trace.ts";
import { plural } from "../format.ts";
import { nameOf } from "../incident_words.ts";
import { endpointRows, homeOf, placeOf } from "../reach.ts";
import type { Delivery } from "../shapes.ts";
import { outcomeText } from "../status.tsx";
import { type ConsoleContext, page, type PageView } from "../table.ts";
import { attemptsMade, TracePicture } from "../trace_picture.tsx";
import { Card, Code, Empty, Head, Note, Pill, Table, Th, Time, type Tone } from "../ui/kit.ts";
import { eraseCard } from "./erasure/links.tsx";
import { typePath } from "./types.ts";
import { Act } from "./endpoint/frame.tsx";
import { AudienceMark } from "../parts/audience.tsx";

interface Traced {
  event: {
    id: string;
    event_id: string | null;
    type: string;
    tenant_id: string | null;
    identity_id: string | null;
    owner_id: string | null;
    sequence: number | null;
    channels: string[] | null;
    occurred_at: string;
    erased: boolean;
  };
  endpoints: {
    webhook_id: string;
    scope: string;
    rule: EndpointTrace["rule"];
    state: TraceState;
    attempts: Delivery[];
    next: { attempt: number; at: string | null; error: string | null } | null;
    waits_for: EndpointTrace["waitsFor"];
    holds_up: boolean;
    replayable_until: string | null;
    clause?: string;
    code_error?: string;
    throttled_until?: string;
    rate_limit?: number;
  }[];
}

const STATES: Record<TraceState, { tone: Tone; word: string }> = {
  not_matched: { tone: "idle", word: "Not matched" },
  waiting_for_fan_out: { tone: "idle", word: "Waiting" },
  queued: { tone: "idle", word: "Queued" },
  in_flight: { tone: "idle", word: "In flight" },
  retrying: { tone: "warn", word: "Retrying" },
  held: { tone: "warn", word: "Held" },
  waiting_in_order: { tone: "warn", word: "Waiting in order" },
  missed: { tone: "bad", word: "Missed" },
  waiting_for_code: { tone: "warn", word: "Code fails" },
  succeeded: { tone: "ok", word: "Delivered" },
  skipped: { tone: "idle", word: "Skipped" },
  dead: { tone: "bad", word: "Failed" },
  dead_lettered: { tone: "bad", word: "Dead letter" },
  forgotten: { tone: "idle", word: "Expired" },
  unknown: { tone: "idle", word: "Unknown" },
};

const STATE_TEXT: Partial<Record<TraceState, string>> = {
  held: "Its endpoint is paused or unverified, or its partner suspended. Delivery resumes afterwards.",
  missed: "The endpoint was disabled. Recover its missed events on the endpoint's page.",
  waiting_for_code: "It waits for the next version of the endpoint's transformation.",
  dead_lettered: "Processing failed repeatedly in the service. An operator can redrive it.",
  forgotten: "Its attempts are past the retention period.",
  unknown: "The backlog is too large to check. Try again in a moment.",
};

const RULES: Record<TraceRule, string> = {
  deleted: "The endpoint is deleted.",
  disabled: "The endpoint is disabled.",
  test_events_are_never_fanned_out: "A test event goes only to the endpoint that was tested.",
  other_scope: "The event is outside the endpoint's scope.",
  about_itself: "An endpoint receives no events about itself.",
  event_type: "The endpoint is not subscribed to this event type.",
  tenant_policy: "The tenant's policy keeps the service's own events from its endpoints.",
  identity_filter: "The endpoint is not subscribed to this identity.",
  channels: "The event has none of this endpoint's channels.",
  filter: "The endpoint's filter excludes this event.",
  created_after_event: "The endpoint was created after the event.",
  changed_since: "It did not match when the event occurred, and was changed since.",
};

const NO_REPLAY = "The payload was erased, so the event cannot be replayed.";

function ruleText(rule: TraceRule, erased: boolean): string {
  if (rule !== "created_after_event" && rule !== "changed_since") return RULES[rule];
  return `${RULES[rule]} ${erased ? NO_REPLAY : "A replay delivers it."}`;
}

const stateDetail = (state: TraceState, erased: boolean): string | undefined =>
  erased && state === "missed" ? `The endpoint was disabled. ${NO_REPLAY}` : STATE_TEXT[state];

export async function eventPage(c: ConsoleContext): Promise<PageView> {
  const { kv } = c.services, params = { event_id: c.params.event_id! };
  const { event, endpoints } = await c.api.call<Traced>(
    "GET /v1/events/{event_id}/trace",
    { params },
  );
  const sent = event.erased ? null : await c.api.text("GET /v1/events/{event_id}", { params });
  const reach = { kv, key: c.visitor.key };
  const place = await placeOf(reach, event.tenant_id ?? homeOf(c.visitor.key));
  const rows = await endpointRows(reach, endpoints.map((one) => one.webhook_id));
  const labels = rows.map((row, i) => labelOf(row, endpoints[i]!.webhook_id));
  const transformed = labels.filter((_, i) => {
    const code = rows[i]?.transformation;
    return code !== undefined &&
      (code.removed_at ?? Infinity) > Date.parse(event.occurred_at) &&
      endpoints[i]!.state !== "not_matched";
  });
  const bare = labels.filter((_, i) => rows[i]?.body === "data" && endpoints[i]!.state !== "not_matched");
  const manage = holds(c.visitor.key, "webhooks:manage") &&
    c.visitor.key.level !== "identity";
  const { portal } = c.visitor;
  const live = endpoints.some(({ state }) => !OVER.has(state));
  return page(
    event.type,
    <>
      <Head
        title={event.type}
        lead={<span class="mono">{event.id}</span>}
        crumbs={place.tenant === null ? [] : [[`/console/${place.path}`, place.name], [
          `/console/${place.path}/events`,
          "Events",
        ]]}
      />
      <div class="stack">
        {endpoints.some(({ state }) => state !== "not_matched")
          ? null
          : (
            <Note tone="warn" title="No endpoint matched this event.">
              <p>
                {endpoints.length === 0
                  ? `There is no endpoint for it. ${
                    event.erased ? NO_REPLAY : "Create one, then replay the event."
                  }`
                  : endpoints.length === 1
                  ? `${labels[0]!.name}: ${ruleText(endpoints[0]!.rule!, event.erased)}`
                  : "The table below gives the reason for each endpoint."}{" "}
                Endpoints that were deleted since are not considered, and may have received it.
              </p>
            </Note>
          )}
        <Card title="Details">
          <dl class="facts">
            <dt>Occurred</dt>
            <dd>
              <Time full at={Date.parse(event.occurred_at)} now={c.now} />
            </dd>
            {event.event_id === null ? null : (
              <>
                <dt>Event id</dt>
                <dd class="mono wrap">{event.event_id}</dd>
              </>
            )}
            {portal ? null : (
              <>
                <dt>Tenant</dt>
                <dd>
                  {event.tenant_id === null ? "None: a platform event" : (
                    <>
                      {place.name === event.tenant_id ? "" : place.name}{" "}
                      <span class="mono muted">{event.tenant_id}</span>
                    </>
                  )}
                </dd>
              </>
            )}
            {event.identity_id === null ? null : (
              <>
                <dt>Identity</dt>
                <dd class="mono">{event.identity_id}</dd>
              </>
            )}
            {event.owner_id === null ? null : (
              <>
                <dt>Owner</dt>
                <dd>
                  <a
                    href={`/console/${place.path}/events?${new URLSearchParams({
                      owner_id: event.owner_id,
                    })}`}
                  >
                    {event.owner_id}
                  </a>
                </dd>
              </>
            )}
            {event.sequence === null ? null : (
              <>
                <dt>Sequence</dt>
                <dd>{event.sequence}</dd>
              </>
            )}
            {event.channels === null ? null : (
              <>
                <dt>Channels</dt>
                <dd>
                  <ul class="tags">
                    {event.channels.map((name) => <li class="tag wrap">{name}</li>)}
                  </ul>
                </dd>
              </>
            )}
            <dt>Type</dt>
            <dd>
              <a class="mono" href={typePath(place, event.type)}>
                {event.type}
              </a>
            </dd>
          </dl>
        </Card>
        <Card
          title="Deliveries"
          hint={portal ? undefined : "Endpoints that your key can access"}
          flush
        >
          <div id="trace" {...(live ? { "data-live": "3000" } : {})}>
            {endpoints.length === 0
              ? (
                <Empty title="No endpoints">
                  {event.erased ? NO_REPLAY : "A new endpoint can receive this event by a replay."}
                </Empty>
              )
              : (
                <>
                  <TracePicture
                    type={event.type}
                    lanes={endpoints.map((one, i) => ({
                      ...one,
                      ...stateOf(one),
                      name: labels[i]!.name,
                    }))}
                    now={c.now}
                  />
                  <Table
                    label="Endpoints and this event"
                    head={
                      <>
                        <Th>Endpoint</Th>
                        <Th>Status</Th>
                        <Th>Details</Th>
                        <Th>Attempts</Th>
                      </>
                    }
                  >
                    {endpoints.map((one, i) => (
                      <TraceRow
                        one={one}
                        event={event.id}
                        erased={event.erased}
                        manage={manage}
                        portal={portal}
                        label={labels[i]!}
                        c={c}
                      />
                    ))}
                  </Table>
                </>
              )}
          </div>
        </Card>
        <Card
          title="Envelope"
          hint={sent === null ? undefined : `${new TextEncoder().encode(sent).length} bytes`}
        >
          {sent === null
            ? (
              <Empty title="The payload was erased">
                The event's id, type and attempts are kept.
              </Empty>
            )
            : (
              <>
                {transformed.length === 0 ? null : (
                  <p class="small muted above">
                    A transformation decides what is sent to{" "}
                    {[...new Set(transformed.map(({ name }) => name))].join(
                      ", ",
                    )}. Each attempt shows its own request.
                  </p>
                )}
                {bare.length === 0 ? null : (
                  <p class="small muted above">
                    Only its <code>data</code> is sent to{" "}
                    {[...new Set(bare.map(({ name }) => name))].join(", ")}.
                  </p>
                )}
                <Code
                  id="pretty"
                  text={pretty(sent)}
                  label="Envelope, indented"
                />
                <details class="more">
                  <summary>
                    {transformed.length > 0
                      ? "Its exact bytes, before any transformation"
                      : bare.length > 0
                      ? "Its exact bytes"
                      : "The exact bytes that are signed and sent"}
                  </summary>
                  <Code id="exact" text={sent} label="Envelope, exact" wrap />
                </details>
              </>
            )}
        </Card>
        {await eraseCard(c, event.id)}
      </div>
    </>,
    { place, nav: "events" },
  );
}

const OVER = new Set<TraceState>([
  "not_matched",
  "succeeded",
  "skipped",
  "dead",
  "dead_lettered",
  "forgotten",
]);

interface Label {
  name: string;
  /** Null: it is the name. */
  url: string | null;
  row?: EndpointRow;
}

function labelOf(row: EndpointRow | null, id: string): Label {
  if (row === null) return { name: id, url: null };
  const url = maskedUrl(row);
  return row.description || serviceOf(row) ? { name: nameOf(row), url, row } : { name: url, url: null, row };
}

function stateOf(
  { state, next, rate_limit }: Traced["endpoints"][number],
): { tone: Tone; word: string } {
  if (next?.error === "endpoint_disabled") {
    return { tone: "warn", word: "Endpoint disabled" };
  }
  return STATES[state === "in_flight" && rate_limit ? "queued" : state];
}

const outlook = (error: string | null): string =>
  error === null
    ? ""
    : error === "endpoint_disabled"
    ? ". If the endpoint is still disabled then, the event counts as missed, and can be delivered later."
    : ", but its payload will be gone by then.";

function WaitsFor(
  { id, sequence, stopped }: NonNullable<EndpointTrace["waitsFor"]>,
) {
  return (
    <div>
      Waits for{" "}
      {id === null ? "an earlier event" : <a class="mono wrap" href={`/console/events/${id}`}>{id}</a>}
      <span class="sub">
        That is number {sequence} of its owner{stopped ? ", and has stopped it" : ""}.
      </span>
    </div>
  );
}

function TraceRow(
  { one, event, erased, label: { name, url, row }, manage, portal, c }: {
    one: Traced["endpoints"][number];
    event: string;
    erased: boolean;
    label: Label;
    manage: boolean;
    portal: boolean;
    c: ConsoleContext;
  },
) {
  const { tone, word } = stateOf(one),
    base = `/console/endpoints/${one.webhook_id}`;
  const last = one.attempts.at(-1);
  return (
    <tr>
      <th scope="row" class="wrap">
        {row ? <a href={base}>{name}</a> : name}
        {url === null ? null : <span class="sub">{url}</span>}
        {portal ? null : <span class="sub">{one.scope} endpoint</span>}
        <AudienceMark row={row} />
      </th>
      <td>
        <Pill tone={tone}>{word}</Pill>
      </td>
      <td class="text">
        {one.rule !== null ? ruleText(one.rule, erased) : stateDetail(one.state, erased) ??
          (last === undefined ? "" : outcomeText(last))}
        {one.clause ? <span class="sub mono wrap">{one.clause}</span> : null}
        {one.code_error
          ? (
            <a class="sub wrap" href={`${base}/transformation`}>
              {one.code_error}
            </a>
          )
          : null}
        {one.waits_for !== null
          ? <WaitsFor {...one.waits_for} />
          : one.next === null
          ? null
          : (
            <span class="sub">
              Attempt {one.next.attempt}{" "}
              {one.next.at === null ? (one.rate_limit ? "comes soon" : "comes at any moment") : (
                <>
                  is due <Time at={Date.parse(one.next.at)} now={c.now} />
                </>
              )}
              {outlook(one.next.error)}
            </span>
          )}
        {one.throttled_until
          ? (
            <span class="sub">
              It waits because the receiver asked to, with Retry-After.
            </span>
          )
          : null}
        {one.rate_limit
          ? (
            <span class="sub">
              It is queued: the endpoint's rate limit is {rateWords(one.rate_limit)}.
            </span>
          )
          : null}
        {one.holds_up ? <span class="sub">Later events of its owner wait for it.</span> : null}
        {one.holds_up && manage
          ? (
            <Act c={c} action={`${base}/skip`} fields={{ event_id: event }}>
              Skip<span class="sr">{` it at ${name}`}</span>
            </Act>
          )
          : null}
      </td>
      <td class="nowrap" data-label="Attempts">
        {last === undefined
          ? <span class="muted">none</span>
          : row === undefined
          ? plural(attemptsMade(one.attempts).length, "attempt")
          : (
            <a href={`${base}/deliveries/${(attemptsMade(one.attempts).at(-1) ?? last).id}`}>
              {plural(attemptsMade(one.attempts).length, "attempt")}
              <span class="sr">{` to ${name}`}</span>
            </a>
          )}
        {last !== undefined && one.replayable_until !== null && manage
          ? <a class="sub" href={`${base}/replay?event_id=${event}`}>Replay</a>
          : null}
      </td>
    </tr>
  );
}
