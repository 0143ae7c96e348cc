/** The page of one event: what became of it at every endpoint in reach, and its envelope. */
import { inBatches } from "../../../../actors/delivery/history/list_attempts.ts";
import { typeSent } from "../../../../lib/events/bare_body.ts";
import { isInternalId } from "../../../../lib/search/excerpt.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import type { Traced } from "../../../api/events/trace.ts";
import { escapeBidi, plural } from "../../format.ts";
import { endpointRows, homeOf, type Place, placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, page, type PageView } from "../../table.ts";
import {
  Card,
  Code,
  Copy,
  CopyId,
  Empty,
  Facts,
  Fold,
  Head,
  Note,
  StatusBadge,
  statusWord,
  Time,
  toneOf,
} from "../../ui/kit.ts";
import { firstOf } from "../dashboard/causes.ts";
import { eraseMenu } from "../erasure/links.tsx";
import { TypeName } from "../events/cells.tsx";
import { typePath } from "../types.ts";
import { DeliveryTable, type NamedDelivery } from "./deliveries.tsx";
import { readLastResponse } from "./last_response.tsx";
import { isOpen, statusOf } from "./states.ts";
import { overallStatus } from "../../../../actors/delivery/history/status.ts";
import { STATUS_OF } from "../events/cells.tsx";
import { TracePicture } from "./trace_picture.tsx";
import { listInScope } from "../../session/chosen_scope.ts";
import { chosenForm, type ShownForm } from "./forms.tsx";
import { isTooLargeToShow, payloadCode } from "../../parts/payload.tsx";
import { sourceLink } from "../../parts/source.tsx";

const LIVE_MS = 2_000;
/** The start of an envelope, which has its type. */
const HEAD_CHARS = 1_024;

export async function eventPage(c: ConsoleContext): Promise<PageView> {
  const reach = { kv: c.services.kv, key: c.visitor.key }, params = { event_id: c.params.event_id! };
  const { event, endpoints } = await c.api.call<Traced>("GET /v1/events/{event_id}/trace", { params });
  const [envelope, place, rows, erase] = await Promise.all([
    event.erased ? null : c.api.text("GET /v1/events/{event_id}", { params }),
    placeOf(reach, event.tenant_id ?? homeOf(reach.key)),
    endpointRows(reach, endpoints.map((one) => one.webhook_id)),
    eraseMenu(c, event.id),
  ]);
  const deliveries = (await inBatches([...endpoints.entries()], async ([i, one]): Promise<NamedDelivery> => {
    const row = rows[i] ?? null, response = row && await readLastResponse(c, row, one, event.erased);
    return { ...one, row, response, name: row ? nameOf(row) : one.webhook_id };
  })).sort((a, b) => Number(a.rule !== null) - Number(b.rule !== null));
  const matched = deliveries.filter(({ rule }) => rule === null),
    status = matched.length > 0 && !matched.some(statusOf) ? null : STATUS_OF[overallStatus(matched)];
  const lanes = deliveries.map((one) => {
    const status = statusOf(one);
    return { ...one, tone: toneOf(status ?? "skipped"), word: status ? statusWord(status) : "Expired" };
  });
  const head = envelope === null ? null : new TextEncoder().encode(envelope.slice(0, HEAD_CHARS));
  const form = event.versions
    ? await chosenForm(c, matched)
    : envelope === null
    ? null
    : { envelope, matched };
  const headers = Object.entries(event.headers ?? {}).map(([name, value]) => `${name}: ${value}`).join("\n");
  return page(
    event.type,
    <>
      <Head
        title={<TypeName type={event.type} sent={typeSent({ type: event.type, body: head })} />}
        badge={
          <span id="event-status" data-with="deliveries">{status && <StatusBadge status={status} />}</span>
        }
        lead={<code>{event.id}</code>}
        back={[listInScope(c, place, "events"), "Events"]}
      >
        <CopyId id={event.id} />
        {erase}
      </Head>
      <EventFacts c={c} event={event} place={place} />
      <div class="stack" id="deliveries" data-live={deliveries.some(isOpen) ? LIVE_MS : undefined}>
        {matched.length === 0 && (
          <Note tone="info" title="No endpoint matched this event.">
            An endpoint that was deleted since may have received it.
          </Note>
        )}
        {deliveries.length > 0 && (
          <Card title="Deliveries" flush>
            <DeliveryTable c={c} event={event.id} deliveries={deliveries} />
          </Card>
        )}
      </div>
      {form === null
        ? (
          <Card flush>
            <Empty title="The payload was erased">
              The event cannot be resent. Its ID, type and attempts are kept.
            </Empty>
          </Card>
        )
        : <Payload {...form} at={Date.parse(event.occurred_at)} />}
      {headers && <Code id="event-headers" label="Event headers" text={escapeBidi(headers)} wrap />}
      <div id="trace" data-with="deliveries">
        {lanes.length > 1 && (
          <Card title="Trace">
            <TracePicture type={event.type} lanes={lanes} now={c.now} />
          </Card>
        )}
      </div>
    </>,
    { place, nav: "events" },
  );
}

function EventFacts({ c, event, place }: { c: ConsoleContext; event: Traced["event"]; place: Place }): Html {
  const { owner_id, identity_id, event_id, tenant_id } = event, base = `/console/${place.path}`;
  const listed = (filter: string, value: string): Html => (
    <a href={`${base}/events?${new URLSearchParams({ [filter]: value })}`}>{value}</a>
  );
  const facts = {
    Time: <Time full at={Date.parse(event.occurred_at)} now={c.now} />,
    Tenant: !c.visitor.portal && (tenant_id === null ? "None" : <a href={base}>{place.name}</a>),
    Type: <a href={typePath(place, event.type)}>{event.type}</a>,
    Owner: owner_id && !(c.visitor.portal && isInternalId(owner_id)) && listed("owner_id", owner_id),
    Source: event.sequence === null && owner_id?.startsWith("src_") &&
      sourceLink(c.visitor, { id: owner_id, name: event.type.split(".")[0]! }),
    Sequence: event.sequence,
    "Sender's ID": event_id,
    Identity: identity_id && listed("identity_id", identity_id),
    Channels: event.channels?.map((name, i) => [i > 0 && ", ", listed("channel", name)]),
  };
  return <Facts of={facts} />;
}

/** @param p.at when the event occurred, Unix ms */
function Payload(
  { envelope, at, matched, tabs }: ShownForm & { at: number },
): Html {
  const namesOf = (fits: (row: EndpointRow) => boolean): string =>
    [...new Set(matched.filter(({ row }) => row && fits(row)).map(({ name }) => name))].join(", ");
  const transformed = namesOf(({ transformation: code }) =>
    code !== undefined && (code.removed_at ?? Infinity) > at
  );
  const bare = namesOf(({ body, source }) => body === "data" && !source);
  const forwarded = namesOf(({ source }) => source !== undefined);
  const size = <small>{plural(new TextEncoder().encode(envelope).length, "byte")}</small>;
  return (
    <div class="stack tight" id={tabs && "forms"}>
      {tabs}
      <Code id="pretty" label="Payload" note={size} {...payloadCode(envelope)}>
        {!isTooLargeToShow(envelope) && (
          <Fold
            summary={transformed || bare || forwarded || tabs && matched.length === 0
              ? "Exact bytes, as stored"
              : "Exact bytes, as signed and sent"}
          >
            <pre class="break"><code id="exact">{envelope}</code></pre>
            <Copy of="exact">Copy exact bytes</Copy>
          </Fold>
        )}
      </Code>
      {isTooLargeToShow(envelope) && (
        <small>For the whole payload, export the event with payloads under Events.</small>
      )}
      {tabs && (
        <small>
          This form is for{" "}
          {matched.length === 0 ? "none of the endpoints" : firstOf(matched.map(({ name }) => name))}.
        </small>
      )}
      {transformed && <small>A transformation decides what is sent to {transformed}.</small>}
      {forwarded && <small>The provider's original body is sent to {forwarded}.</small>}
      {bare && (
        <small>
          Only its <code>data</code> is sent to {bare}.
        </small>
      )}
    </div>
  );
}
