/** The shape of an event as a producer sends it. The API's documentation is generated from these schemas. */
import * as z from "zod";
import { eventChannels } from "../../lib/events/channels.ts";
import { type ApiError, invalidRequest } from "../../lib/errors.ts";
import { type JsonText, membersOf } from "../../lib/json/json.ts";
import { givenId, idText, tenantRef } from "../../lib/json/id_schemas.ts";
import { fieldErrors, validateRequest } from "../../lib/json/validate.ts";
import { MAX_TYPE_NAME_CHARS } from "../../lib/events/type_names.ts";

/** This limit counts characters. The actor checks the one that counts bytes. */
export const ownerKey = idText.min(1).max(256);

export const newEvent = z.strictObject({
  type: z.string().min(1).max(MAX_TYPE_NAME_CHARS),
  data: z.unknown().meta({ description: "What the type's schema accepts. Sent on exactly as written." }),
  event_id: givenId.optional().meta({
    description:
      "Your own id, for deduplication. If this owner has it already, nothing is appended and the " +
      "first event is returned. Receivers do not see it.",
  }),
  channels: eventChannels,
});

export const sentEvent = newEvent.extend({
  tenant: tenantRef.optional().meta({
    description:
      "The tenant: its id (`ten_…`) or your own id of it. An unknown one is created, if the key may create tenants and the id has no " +
      "white space at an end and no invisible character. A tenant's " +
      "own key can leave it out.",
  }),
  owner: ownerKey.optional().meta({
    description:
      "What the event happened to, such as an order. Its events are numbered. Without it there is no order.",
  }),
});
export type ParsedEvent = z.output<typeof sentEvent>;

/** Validates one event. Its `data` stays the text that the producer wrote (O3). */
export function parseEvent(json: JsonText): ParsedEvent | ApiError {
  const result = validateRequest(sentEvent, json.value);
  if (!result.success) {
    return invalidRequest(
      fieldErrors(result.error, "", sentEvent).map(({ path, message }) => ({
        path: path || "body",
        message,
      })),
    );
  }
  const data = membersOf(json)!.get("data");
  if (data === undefined) return invalidRequest([{ path: "data", message: "is required" }]);
  const event = result.data as ParsedEvent; // zod's copy
  event.data = data;
  return event;
}
