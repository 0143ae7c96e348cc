/** The event types of a place: their list, and one type with its fields, example and subscribers. */
import * as z from "zod";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { shortened } from "../../../../actors/event_types/custom_types.ts";
import { documented, type DocumentedType, versionsOf } from "../../../../actors/event_types/documented.ts";
import { isShownTo } from "../../../../actors/event_types/labels.ts";
import { type SeenType, typeSeen } from "../../../../actors/event_types/seen_types.ts";
import { notFound } from "../../../../lib/errors.ts";
import { OPT_IN_EVENTS, SERVICE_TYPES, subscribesTo } from "../../../../lib/events/match.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { count } from "../../format.ts";
import { HelpLink } from "../../help/links.tsx";
import { type Endpoint, endpointsOf, type Place, placeOf } from "../../reach.ts";
import { type ConsoleContext, type Html, page, type View } from "../../table.ts";
import { Card, Empty, Fold, Head, Icon, Menu, Note, Pill, Prose } from "../../ui/kit.ts";
import { typePath, typesFor } from "../types.ts";
import { mayCreateType, newTypePath, typesPath } from "./access.ts";
import { TypeActions, TypeNotes } from "./actions.tsx";
import { namesOf, TypeList } from "./list.tsx";
import { fieldsCard, JsonCode, MAX_SHOWN_CHARS } from "./schema.tsx";
import { Subscribers } from "./subscribers.tsx";
import { rankAt } from "../../../../lib/events/payload_versions.ts";
import {
  askedVersion,
  type ChosenVersion,
  chosenVersion,
  VersionMenu,
  withVersion,
} from "../versions/choice.tsx";

interface ShownType extends DocumentedType {
  name: string;
  description: string;
  /** Null for a built-in type. */
  seen: SeenType | null;
}

/** @throws ApiError 404 for a type that the visitor is not shown */
async function readShownType(
  c: ConsoleContext,
  place: Place,
  name: string,
  chosen: ChosenVersion,
): Promise<ShownType> {
  const seen = await typeSeen(c.services.kv, place.scope, name);
  if (seen !== null) {
    if (!isShownTo(c.visitor.key, seen.row) || seen.row.archived && c.visitor.portal) {
      throw notFound("event_type");
    }
    return { name, seen, description: seen.row.description, ...documented(seen.row, chosen) };
  }
  const known = c.services.catalogue.get(name);
  const isWithheld = place.tenant?.policy.endpoint_events === false && SERVICE_TYPES.has(name) ||
    place.tenant && OPT_IN_EVENTS.has(name);
  if (known === undefined || isWithheld) throw notFound("event_type");
  const schemaText = JSON.stringify(z.toJSONSchema(known.data, { io: "output", unrepresentable: "any" }));
  return {
    name,
    seen,
    description: known.description,
    exampleText: JSON.stringify(known.example),
    schemaText,
  };
}

/** Without a name in the path it shows the first type, and on a phone only the list. */
export async function typesPage(c: ConsoleContext): Promise<View> {
  const reach = { kv: c.services.kv, key: c.visitor.key }, place = await placeOf(reach, c.params.scope!);
  const endpoints = holds(reach.key, "webhooks:read") ? await endpointsOf(reach, place) : null;
  // A customer reads the oldest version that one of their endpoints receives.
  const ranks = (endpoints ?? []).flatMap(({ row }) =>
    place.tenant && row.deleted_at === null ? rankAt(row) : []
  );
  const chosen = await chosenVersion(c, Math.min(...ranks));
  const named = c.params.name && await readShownType(c, place, decodeURIComponent(c.params.name), chosen);
  if (named && c.query.has("download")) {
    const file = `${named.name.replace(/[^\w.-]/g, "_")}.schema.json`;
    const headers = {
      "content-type": "application/schema+json",
      "content-disposition": `attachment; filename="${file}"`,
    };
    return { kind: "download", response: new Response(named.schemaText, { headers }) };
  }
  const types = await typesFor(c, place);
  const [first] = namesOf(types.own),
    type = named || (first ? await readShownType(c, place, first, chosen) : null);
  const mayCreate = mayCreateType(c, place);
  return page(
    named ? named.name : "Event types",
    <>
      {c.query.get("done") === "deleted" && <Note tone="ok" title="The type is deleted." />}
      <div class="catalogue">
        <div class={named ? "stack tight desktop-only" : "stack tight"}>
          {!named && <h1 class="phone-only">Event types</h1>}
          {mayCreate && (
            <a class="button primary" href={newTypePath(place)}>
              <Icon name="plus" />Add event type
            </a>
          )}
          <TypeList c={c} place={place} types={types} current={type?.name} />
          <HelpLink topic="eventTypes" visitor={c.visitor} />
        </div>
        <div class={named ? "stack" : "stack desktop-only"}>
          {type ? await details(c, place, type, endpoints, chosen) : (
            <Card flush>
              <h1 class="sr">Event types</h1>
              <Empty title="Only built-in types so far" icon="braces">
                {mayCreate && "Add a type for each kind of event that you send. A schema is optional."}
              </Empty>
            </Card>
          )}
        </div>
      </div>
    </>,
    { place, nav: "event-types" },
  );
}

/** @param all the place's own endpoints. Null: the visitor may not read them. */
async function details(
  c: ConsoleContext,
  place: Place,
  type: ShownType,
  all: Endpoint[] | null,
  chosen: ChosenVersion,
): Promise<Html> {
  const { name, seen, schemaText, exampleText } = type, { tenant } = place;
  const endpoints = (all ?? []).filter(({ row }) =>
    row.deleted_at === null && subscribesTo(row.events, name) && name !== "webhook.test"
  );
  const versions = seen === null
    ? []
    : versionsOf(seen.row).filter(([version]) => !chosen.listed.some((one) => one.name === version));
  const ownSchema = (seen?.row ?? type).schemaText;
  const where = tenant?.policy.endpoint_defaults?.body === "data" ? "the body" : (
    <>
      in <code>data</code>
    </>
  );
  const footer = (
    <>
      <span class="grow">{tenant === null && "Choose a tenant to see its endpoints."}</span>
      <a class="link" href={`/console/${place.path}/events?type=${encodeURIComponent(name)}`}>View events</a>
    </>
  );
  return (
    <>
      <a class="back phone-only" href={withVersion(typesPath(place), askedVersion(c))}>
        <Icon name="chevronLeft" />Event types
      </a>
      <Head
        title={<code>{name}</code>}
        badge={seen?.row.deprecated && <Pill tone="warn">Deprecated</Pill>}
        lead={type.description && <Prose text={type.description} />}
      >
        {seen && chosen.name && <VersionMenu c={c} chosen={chosen} label="Version" />}
        {schemaText !== "{}" && (
          <a class="button" href={withVersion(`${typePath(place, name)}?download=schema`, chosen.name)}>
            <Icon name="download" />JSON Schema
          </a>
        )}
        {endpoints.length > 0 && holds(c.visitor.key, "webhooks:operate") && (
          <Menu
            id="test-menu"
            text={
              <>
                <Icon name="send" />Send test
              </>
            }
          >
            {endpoints.map(({ row }) => (
              <a
                href={withVersion(
                  `/console/endpoints/${row.id}/test?type=${encodeURIComponent(name)}`,
                  askedVersion(c),
                )}
                data-dialog
              >
                {shortened(nameOf(row), 40)}
              </a>
            ))}
          </Menu>
        )}
        {seen && <TypeActions c={c} place={place} seen={seen} />}
      </Head>
      {seen && <TypeNotes c={c} seen={seen} />}
      <div class="columns top">
        <div class="stack">
          {await fieldsCard(c, schemaText)}
          {(chosen.name ? schemaText : ownSchema) !== "{}" && (
            <Fold summary="Show as JSON">
              <JsonCode id="schema" json={schemaText} label="JSON Schema" />
            </Fold>
          )}
          {!c.visitor.portal && ownSchema !== "{}" && ownSchema !== schemaText && (
            <Fold summary="Schema of the data that the application sends">
              <JsonCode id="own-schema" json={ownSchema} label="JSON Schema" />
            </Fold>
          )}
          {versions.map(([version, json], i) => (
            <Fold summary={`Schema version ${shortened(version, 40)} (not enforced)`}>
              <JsonCode
                id={`schema-${i}`}
                json={json}
                label="JSON Schema"
                maxChars={MAX_SHOWN_CHARS / versions.length}
              />
            </Fold>
          ))}
        </div>
        <div class="stack">
          {exampleText === "null"
            ? (
              <Card flush>
                <Empty title="No example" />
              </Card>
            )
            : (
              <JsonCode
                id="example"
                json={exampleText}
                label="Example payload"
                note={<small>{where}</small>}
              />
            )}
          {all && (
            <Subscribers
              {...{ endpoints, footer }}
              type={name}
              total={tenant && count(endpoints.length)}
              now={c.now}
            />
          )}
        </div>
      </div>
    </>
  );
}
