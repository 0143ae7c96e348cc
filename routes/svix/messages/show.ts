/** An event as Svix's API shows a message. The `id` of one that was sent here is the one that receivers get. */
import * as z from "zod";
import { bareBody } from "../../../lib/events/bare_body.ts";
import { rfc3339 } from "../../../lib/events/envelope.ts";
import type { EventId } from "../../../lib/ids.ts";
import { JsonText } from "../../../lib/json/json.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { svixIdOf } from "../../../lib/svix/ids.ts";
import { uidShown } from "../dialect/schemas.ts";

export const messageShown = z.object({
  id: z.string(),
  eventType: z.string(),
  eventId: z.string().nullable(),
  channels: z.array(z.string()).nullable(),
  payload: z.record(z.string(), z.unknown()),
  timestamp: z.string(),
});

export type ShownMessage = Omit<z.infer<typeof messageShown>, "payload"> & { payload: object };

/** An event's id in the shape of this API, also where it was sent through /v1. */
export const messageIdOf = (id: EventId): string => svixIdOf("msg", id);

/** A `StoredEvent`, or an event's row with its id. */
export type MessageHead =
  & Pick<StoredEvent, "id" | "type" | "at" | "channels">
  & Partial<Pick<StoredEvent, "body">>;

/**
 * @param eventId what `givenIds` has for the event
 * @param payload from `payloadOf`. The default is for `with_content=false`: typed SDKs require the field.
 */
export function showMessage(
  event: MessageHead,
  eventId: string | null | undefined,
  payload: object = {},
): ShownMessage {
  return {
    id: messageIdOf(event.id),
    eventType: typeOf(event),
    // An `event_id` from /v1 may be any text, and a computed one is the id itself.
    eventId: eventId === event.id ? null : uidShown(eventId ?? undefined),
    channels: event.channels ? [...event.channels] : null,
    payload,
    timestamp: rfc3339(event.at),
  };
}

const decoder = new TextDecoder();

/** An example is stored as a `webhook.test`. Only its envelope has the type that it was sent as. */
function typeOf({ type, body }: MessageHead): string {
  if (type !== "webhook.test" || !body) return type;
  return /,"type":"([^"]+)"/.exec(decoder.decode(body))?.[1] ?? type;
}

/** The payload of a stored event, with the producer's own bytes. */
export function payloadOf({ body, raw_type }: Pick<StoredEvent, "body" | "raw_type">): object {
  if (body === null) return { expired: true };
  return showPayload(decoder.decode(bareBody(body)), raw_type);
}

/**
 * A payload is an object to typed SDKs, so any other is shown as `{"raw": "<the body that receivers get>"}`.
 * @param data the JSON text of an event's data
 */
export function showPayload(data: string, rawType: string | undefined): object {
  if (rawType !== undefined) return { raw: new JsonText(data, undefined) };
  return data.startsWith("{") ? new JsonText(data, undefined) : { raw: data };
}
