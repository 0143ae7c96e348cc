/** Tells a repeat of an event from another event under the same `event_id`, which is refused (O4). Pure. */
import { ApiError } from "../../lib/errors.ts";
import { bareBody } from "../../lib/events/bare_body.ts";
import { dataText, rfc3339 } from "../../lib/events/envelope.ts";
import { isSameValue } from "../../lib/json/same_value.ts";
import { dataChecksum } from "../../lib/store/events/event_store.ts";
import type { Appended, NewEvent } from "./owner.ts";

/** The event that has the `event_id` already. */
export interface FirstEvent extends Pick<Appended, "id" | "type" | "occurred_at"> {
  /** As JSON. Null: its payload is erased. */
  data: string | null;
  /** See `EventAlias`. */
  checksum?: number | undefined;
}

const decoder = new TextDecoder();

export const dataOfEnvelope = (body: Uint8Array<ArrayBuffer> | null): string | null =>
  body && decoder.decode(bareBody(body));

/** @throws ApiError 409 `event_id_conflict` unless `sent` has the first event's type and data */
export function requireRepeat(first: FirstEvent, sent: Pick<NewEvent, "type" | "data">): void {
  // The type is empty once retention has removed the event.
  const differs = first.type !== "" && first.type !== sent.type
    ? "type"
    : hasData(first, dataText(sent.data))
    ? null
    : "data";
  if (differs === null) return;
  const occurred_at = rfc3339(first.occurred_at), { id, type } = first;
  throw new ApiError(
    "event_id_conflict",
    `Cannot accept the event: its event_id belongs to the event ${id} of ${occurred_at}, which has ${
      differs === "type" ? `the type ${type}` : "other data"
    }.`,
    "Give each event an event_id of its own, and repeat an event with the same type and data.",
    { event: { id, type, occurred_at }, differs },
  );
}

function hasData({ data, checksum }: FirstEvent, text: string): boolean {
  if (data !== null) return isSameValue(data, text);
  return checksum === undefined || checksum === dataChecksum(text);
}
