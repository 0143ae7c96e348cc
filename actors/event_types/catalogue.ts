/**
 * The event catalogue: every built-in type with the schema of its `data`, an example and a description.
 * Each kind of owner brings its own types (`actors/owner_kinds.ts`).
 * The types that a tenant registers are not here but in `event_types.ts`.
 * They may have the name of a built-in one (`types/built_in_names.ts`), so only an event's `kind` tells whose it is.
 */
import type * as z from "zod";
import type { EventSource } from "../../lib/ids.ts";
import { nearest } from "../../lib/text/nearest.ts";
import { MAX_TYPE_NAME_CHARS } from "../../lib/events/type_names.ts";

export interface EventType {
  name: string;
  owner: Exclude<EventSource, "custom">;
  /** zod schema of `data`, strict: what goes out is exactly this. */
  data: z.ZodType;
  example: unknown;
  description: string;
}

/** Built-in types by name, in the order they are shown. */
export type Catalogue = ReadonlyMap<string, EventType>;

export const catalogueOf = (types: readonly EventType[]): Catalogue =>
  new Map(types.map((type) => [type.name, type]));

/** Whether a name is one that no application may register. Delivery knows these events by their names. */
export const isReserved = (name: string, catalogue: Catalogue): boolean =>
  name !== "endpoint.degraded" && // an application's own type of this name replaces the service's
  catalogue.has(name) && (name.startsWith("webhook.") || name.startsWith("endpoint."));

/**
 * For example `unknown event type "message.recieved"; the nearest is "message.received"`.
 * @param known the names it could have been. Undefined: nobody looks for the nearest.
 */
export function unknownType(name: string, known?: readonly string[]): string {
  const unknown = `${UNKNOWN_TYPE} ${JSON.stringify(name.slice(0, MAX_TYPE_NAME_CHARS))}`;
  if (known === undefined) return unknown;
  const near = nearest(name, known);
  return unknown + (near === null ? "; none is registered yet" : `; the nearest is "${near}"`);
}

const UNKNOWN_TYPE = "unknown event type";
/** Whether an event was refused because its type is not known. @param message of the refusal */
export const isForUnknownType = (message: string): boolean => message.includes(UNKNOWN_TYPE);
