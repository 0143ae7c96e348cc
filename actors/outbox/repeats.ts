/** Tells a repeat of an event from another event under the same `event_id`, which is refused (O4). Pure. */
import { ApiError } from "../../lib/errors.ts";
import { bareBody } from "../../lib/events/bare_body.ts";
import { dataText, rfc3339 } from "../../lib/events/envelope.ts";
import { isSameValue } from "../../lib/json/same_value.ts";
import type { PayloadForm } from "../../lib/events/payload_versions.ts";
import type { JsonText } from "../../lib/json/json.ts";
import { dataChecksum, type StoredEvent } from "../../lib/store/events/event_store.ts";
import type { Appended, NewEvent } from "./owner.ts";

/** The event that has the `event_id` already. */
export interface FirstEvent extends Pick<Appended, "id" | "type" | "occurred_at"> {
  /** Null: retention has removed it. */
  stored: Pick<StoredEvent, "body" | "channels" | "extras"> | null;
  /** It is earlier in the same commit, which may now fail as a whole. */
  isPending?: boolean;
  /** See `EventAlias`. */
  checksum?: number | undefined;
}

type Sent = Pick<NewEvent, "type" | "data" | "channels" | "extras">;

const decoder = new TextDecoder();

/** @throws ApiError 409 `event_id_conflict` unless `sent` repeats the first event. Headers and priority may differ. */
export function requireRepeat(first: FirstEvent, sent: Sent): void {
  const differs = differenceOf(first, sent);
  if (differs === null) return;
  const occurred_at = rfc3339(first.occurred_at), { id, type } = first;
  const which = first.isPending ? "an event that is being sent with it" : `the event ${id} of ${occurred_at}`;
  throw new ApiError(
    "event_id_conflict",
    `Cannot accept the event: its event_id belongs to ${which}, which has ${
      differs === "type" ? `the type ${type}` : `other ${differs}`
    }.`,
    "Give each event an event_id of its own, and repeat an event with the same type and data.",
    { event: { id, type, occurred_at }, differs },
  );
}

function differenceOf(
  { type, stored, checksum }: FirstEvent,
  sent: Sent,
): "type" | "channels" | "data" | "versions" | null {
  if (stored !== null && type !== sent.type) return "type";
  // A repeat with fewer channels is meant for no endpoint that the first event did not reach.
  if (stored !== null && !new Set(sent.channels).isSubsetOf(new Set(stored.channels))) return "channels";
  const data = dataText(sent.data);
  if (!stored?.body) return checksum === undefined || checksum === dataChecksum(data) ? null : "data";
  if (!isSameValue(decoder.decode(bareBody(stored.body)), data)) return "data";
  const hasForm = ({ name, data }: PayloadForm<JsonText>): boolean =>
    stored.extras?.forms.some((form) =>
      form.name === name && isSameValue(decoder.decode(form.data), data.text)
    ) ?? false;
  return sent.extras?.forms.every(hasForm) ?? true ? null : "versions";
}
