/** The pages of the event types: what each one tells, its schema, an example, and which endpoints take it. */
import * as z from "zod";
import { HelpLink } from "../help/links.tsx";
import { catalogue } from "../../../actors/owner_kinds.ts";
import { notFound } from "../../../lib/errors.ts";
import { isFamily, isOf, SERVICE_TYPES, takes } from "../../../lib/events/match.ts";
import { countTakers } from "../../../actors/accounts/subscriptions/sorted_types.ts";
import { shortened } from "../../../actors/event_types/custom_types.ts";
import { typeSeen } from "../../../actors/event_types/seen_types.ts";
import { documented, versionsOf } from "../../../actors/event_types/documented.ts";
import { isShownTo } from "../../../actors/event_types/labels.ts";
import { indentJson } from "../../../lib/json/layout.ts";
import type { StoredType } from "../../../lib/store/events/type_row.ts";
import { plural } from "../format.ts";
import { nameOf } from "../incident_words.ts";
import { type Endpoint, endpointsOf, type Place, placeOf } from "../reach.ts";
import { HealthPill } from "../status.tsx";
import { type ConsoleContext, type Html, page, type PageView } from "../table.ts";
import { Card, Code, Empty, Head, Note, Pill, Prose, Table, Th } from "../ui/kit.ts";
import { holds } from "../../../actors/accounts/reach.ts";
import { type Family, typePath, typesFor } from "./types.ts";
import { mayCreateType, newTypePath, typeActionPath, typeRouteOf } from "./event_type/access.ts";
import { TypeActions, TypeNotes } from "./event_type/actions.tsx";
import { MailGroup } from "./mail_group.tsx";
import { AudienceMark } from "../parts/audience.tsx";

const listens = ({ row }: Endpoint, type: string): boolean =>
  row.enabled && takes(row.events, type) && type !== "webhook.test";

async function listeners(c: ConsoleContext, place: Place): Promise<Endpoint[]> {
  if (!holds(c.visitor.key, "webhooks:read")) return [];
  return await endpointsOf({ kv: c.services.kv, key: c.visitor.key }, place);
}

export async function cataloguePage(c: ConsoleContext): Promise<PageView> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const [types, endpoints] = await Promise.all([typesFor(c, place), listeners(c, place)]);
  const table = (label: string, families: readonly Family[]) => (
    <TypeTable
      label={label}
      families={families}
      place={place}
      endpoints={endpoints}
    />
  );
  return page(
    "Event types",
    <>
      <Head
        title="Event types"
        lead={`The events that endpoints can subscribe to. ${
          place.tenant === null
            ? `The counts are of the ${place.scope.level}'s own enabled endpoints, not those of tenants.`
            : "The counts are of enabled endpoints."
        }`}
      >
        {mayCreateType(c, place)
          ? <a class="button primary" href={newTypePath(place)}>New event type</a>
          : null}
        <HelpLink topic="eventTypes" visitor={c.visitor} />
      </Head>
      <div class="stack">
        {c.query.get("done") === "deleted" ? <Note tone="ok" title="The type is deleted." /> : null}
        <Card title="Application" hint={countOf(types.own)} flush>
          {types.own.length > 0 ? table("Application", types.own) : (
            <Empty title="None yet">
              {mayCreateType(c, place)
                ? "Create a type for each kind of event that you send. A schema and an example are optional."
                : "The application has not registered any."}
            </Empty>
          )}
        </Card>
        {types.archived.length === 0 ? null : (
          <details class="card">
            <summary>
              Archived <span class="muted">{countOf(types.archived)}</span>
            </summary>
            {table("Archived", types.archived)}
          </details>
        )}
        <Card title="This service" hint={countOf(types.service)} flush>
          {table("This service", types.service)}
        </Card>
        {types.mail.length === 0 ? null : (
          <MailGroup open={types.mailInUse} card hint={countOf(types.mail)}>
            {table("Mail", types.mail)}
          </MailGroup>
        )}
      </div>
    </>,
    { place, nav: "event-types" },
  );
}

const countOf = (families: readonly Family[]): string =>
  plural(families.reduce((sum, { types }) => sum + types.length, 0), "type");

function TypeTable({ label, families, place, endpoints }: {
  label: string;
  families: readonly Family[];
  place: Place;
  endpoints: readonly Endpoint[];
}) {
  const listening = countTakers(
    endpoints.filter(({ row }) => row.enabled).map(({ row }) => row.events),
    families.flatMap(({ types }) => types.map(({ name }) => name)),
  );
  listening.delete("webhook.test");
  return (
    <Table
      label={label}
      head={
        <>
          <Th>Type</Th>
          <Th num>
            {place.tenant === null ? `Subscribed ${place.scope.level} endpoints` : "Subscribed endpoints"}
          </Th>
        </>
      }
    >
      {families.map((family) => (
        <>
          {family.name === null ? null : (
            <tr class="family">
              <th scope="rowgroup" colspan={2}>{family.name}</th>
            </tr>
          )}
          {family.types.map(({ name, description, deprecated }) => (
            <tr>
              <th scope="row">
                <a class="mono wrap" href={typePath(place, name)}>{name}</a>
                {deprecated
                  ? (
                    <>
                      {" "}
                      <Pill tone="warn">Deprecated</Pill>
                    </>
                  )
                  : null}
                {description === "" ? null : (
                  <span class="sub">
                    <Prose text={description} />
                  </span>
                )}
              </th>
              <td class="num">{listening.get(name) ?? 0}</td>
            </tr>
          ))}
        </>
      ))}
    </Table>
  );
}

const TENANTS_NOT_LISTED =
  "Tenants' endpoints may subscribe to this type. Each tenant's page of the type lists them.";

export async function typePage(c: ConsoleContext): Promise<PageView> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const name = decodeURIComponent(c.params.name!);
  const seen = await typeSeen(c.services.kv, place.scope, name);
  if (seen !== null && (!isShownTo(c.visitor.key, seen.row) || seen.row.archived && c.visitor.portal)) {
    throw notFound("event_type");
  }
  const type = seen === null
    ? builtInType(name, place)
    : { ...seen.row, exampleText: documented(seen.row).exampleText };
  const versions = seen === null ? [] : versionsOf(seen.row);
  const listening = (await listeners(c, place)).filter((endpoint) => listens(endpoint, name));
  const isBare = place.tenant?.policy.endpoint_defaults?.body === "data";
  return page(
    name,
    <>
      <Head
        title={name}
        lead={type.description === "" ? undefined : <Prose text={type.description} />}
        crumbs={[[`/console/${place.path}`, place.name], [`/console/${place.path}/catalogue`, "Event types"]]}
      >
        {seen?.row.group === undefined ? null : <span class="muted wrap">Group: {seen.row.group}</span>}
        {seen === null || typeRouteOf(c, seen.whose, name) === null
          ? null
          : <a class="button" href={typeActionPath(place, "edit", name)}>Edit</a>}
      </Head>
      <div class="stack">
        {seen === null ? null : <TypeNotes c={c} seen={seen} />}
        <Card
          title="Subscribed endpoints"
          hint={`Enabled endpoints of ${place.name}${
            place.tenant === null ? ", excluding tenants' endpoints" : ""
          }`}
          flush
        >
          {listening.length === 0
            ? (
              <Empty
                title={`No endpoint of ${
                  place.tenant === null ? `the ${place.scope.level} itself` : place.name
                } is subscribed`}
              >
                {place.tenant === null
                  ? TENANTS_NOT_LISTED
                  : c.visitor.portal
                  ? "Choose this type in an endpoint's settings to receive it."
                  : "Platform or partner endpoints may be subscribed."}
              </Empty>
            )
            : (
              <Table
                label="Endpoints"
                head={
                  <>
                    <Th>Endpoint</Th>
                    <Th>State</Th>
                  </>
                }
              >
                {listening.map((endpoint) => (
                  <tr>
                    <th scope="row" class="wrap">
                      <a href={`/console/endpoints/${endpoint.row.id}`}>{nameOf(endpoint.row)}</a>
                      <AudienceMark row={endpoint.row} />
                      <span class="sub">{takenBy(endpoint.row.events, name)}</span>
                    </th>
                    <td>
                      <HealthPill endpoint={endpoint} now={c.now} />
                    </td>
                  </tr>
                ))}
              </Table>
            )}
        </Card>
        <Card
          title="Example"
          hint={isBare
            ? "The request's body, unless the endpoint asks for the envelope"
            : "The data field of the envelope"}
        >
          {type.exampleText === "null"
            ? <p class="muted">This type has no example.</p>
            : <JsonCode id="example" json={type.exampleText} label="Example" />}
        </Card>
        {type.schemaText === "{}" && versions.length > 0
          ? null
          : (
            <Card title="Schema" hint={`JSON Schema of the ${isBare ? "body" : "data field"}`}>
              {type.schemaText === "{}"
                ? <p class="muted">This type has no schema: its data can be any JSON.</p>
                : <JsonCode id="schema" json={type.schemaText} label="Schema" />}
            </Card>
          )}
        {versions.map(([version, json], i) => (
          <Card title={`Schema, version ${shortened(version, 40)}`} hint="Events are not checked against it">
            <JsonCode
              id={`schema-${i}`}
              json={json}
              label={`Schema ${i + 1}`}
              maxChars={MAX_SHOWN_CHARS / versions.length}
            />
          </Card>
        ))}
        {seen === null ? null : <TypeActions c={c} place={place} seen={seen} />}
      </div>
    </>,
    { place, nav: "event-types" },
  );
}

function takenBy(events: readonly string[], name: string): Html {
  if (events[0] === "*") return "All types";
  const family = events.find((one) => isFamily(one) && isOf(one, name));
  return family === undefined ? "This type by name" : (
    <>
      All of <code>{family}</code>
    </>
  );
}

function builtInType(
  name: string,
  place: Place,
): Pick<StoredType, "description" | "exampleText" | "schemaText"> {
  const known = catalogue.get(name);
  const isWithheld = place.tenant?.policy.endpoint_events === false && SERVICE_TYPES.has(name);
  if (known === undefined || isWithheld) throw notFound("event_type");
  const { description, example, data } = known;
  const schema = z.toJSONSchema(data, { io: "output", unrepresentable: "any" });
  return { description, exampleText: JSON.stringify(example), schemaText: JSON.stringify(schema) };
}

/** A longer text takes too long to lay out and to escape (L1). */
const MAX_SHOWN_CHARS = 320_000;

function JsonCode(
  { id, json, label, maxChars = MAX_SHOWN_CHARS }: {
    id: string;
    json: string;
    label: string;
    maxChars?: number;
  },
): Html {
  const text = indentJson(json, maxChars);
  if (text !== null) return <Code id={id} text={text} label={label} />;
  return (
    <p class="muted">
      It is too long for this page. The API returns it: <code>GET /v1/event-types/{"{name}"}</code>
    </p>
  );
}
