/**
 * The event types of a place by family, in the order in which pages show them: the application's own first, then
 * what the service tells of itself, then mail.
 */
import { isMailType } from "../../../actors/mail/types.ts";
import { shortened } from "../../../actors/event_types/custom_types.ts";
import { typesSeen } from "../../../actors/event_types/seen_types.ts";
import { OPT_IN_EVENTS, SERVICE_TYPES } from "../../../lib/events/match.ts";
import { isShownTo } from "../../../actors/event_types/labels.ts";
import { familyOf } from "../../../lib/events/type_names.ts";
import type { Place } from "../reach.ts";
import type { ConsoleContext } from "../table.ts";

export interface TypeShort {
  name: string;
  description: string;
  deprecated?: true | undefined;
}

/** The types that begin with the same word. */
export interface Family {
  /** `order.*`. Null: the types of one word, such as `push`, which have no family. */
  name: string | null;
  types: TypeShort[];
}

export interface TypesOfPlace {
  own: Family[];
  /** The application's archived types. Empty in the portal. */
  archived: Family[];
  service: Family[];
  mail: Family[];
  /** Until the platform has mail, `mail` is empty. */
  mailInUse: boolean;
  /** Whether an endpoint may name types that were not sent yet: they are registered on first use. */
  registersUnknown: boolean;
}

/** What the service sends by itself. The other built-in types come only from an application that has mail. */
const BY_ITSELF: ReadonlySet<string | null> = new Set(["webhook.*", "endpoint.*", "tenant.*"]);

export async function typesFor({ services, visitor }: ConsoleContext, place: Place): Promise<TypesOfPlace> {
  const own: TypeShort[] = [], archived: TypeShort[] = [], taken = new Set<string>();
  for await (const { value: { row } } of typesSeen(services, place.scope)) {
    taken.add(row.name);
    if (!isShownTo(visitor.key, row)) continue;
    if (!row.archived) own.push(row);
    else if (!visitor.portal) archived.push(row);
  }
  const mailInUse = await services.mail.inUse();
  const builtIn = [...services.catalogue.values()]
    .filter(({ name }) => !taken.has(name))
    .filter(({ name }) => !place.tenant || !OPT_IN_EVENTS.has(name))
    .filter(({ name }) => place.tenant?.policy.endpoint_events !== false || !SERVICE_TYPES.has(name))
    .filter(({ name }) => mailInUse || BY_ITSELF.has(familyOf(name)));
  return {
    own: byFamily(own.reverse()),
    archived: byFamily(archived.reverse()),
    service: byFamily(builtIn.filter(({ name }) => !isMailType(name))),
    mail: byFamily(builtIn.filter(({ name }) => isMailType(name))),
    mailInUse,
    registersUnknown: await services.eventTypes.registersUnknown(place.scope),
  };
}

/** The page of a type. Encoded, so that a name such as `a/../b` leads nowhere else. */
export const typePath = (place: Place, name: string): string =>
  `/console/${place.path}/event-types/view/${encodeURIComponent(name)}`;

/** Types without a family come first, so that they stand under no family's heading. */
function byFamily(types: readonly TypeShort[]): Family[] {
  const short = types.map(({ name, description, deprecated }) => ({
    name,
    description: shortened(description),
    deprecated,
  }));
  return [...Map.groupBy(short, ({ name }) => familyOf(name))]
    .map(([name, types]) => ({ name, types }))
    .sort((a, b) => Number(a.name !== null) - Number(b.name !== null));
}
