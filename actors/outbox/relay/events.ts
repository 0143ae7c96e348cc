/** The events of a relay's turn, and what becomes of those that the service refuses. */
import { ID_CONFLICT, SEND_AGAIN } from "../../../lib/errors.ts";
import { elementsOf, JsonText } from "../../../lib/json/json.ts";
import { MAX_BODY_BYTES, MAX_ENVELOPE_BYTES, MAX_SENT_EVENTS } from "../../../lib/limits.ts";
import { splitTypeColumn } from "./type_column.ts";

/** A turn is one request. */
export const MAX_TURN_BYTES = MAX_BODY_BYTES - 1_000;
const MAX_EVENT_BYTES = MAX_ENVELOPE_BYTES + 10_000;

/** Why the service does not take an event. */
export interface Refusal {
  code: string;
  message: string;
  fix: string;
}

/** What to do where the event waits. Nobody can send it again. */
export const refusalThere = ({ code, message, fix }: Refusal): Refusal => ({
  code,
  message,
  fix: code === ID_CONFLICT
    ? "Give the event another event_id in the outbox, or drop it."
    : fix === SEND_AGAIN
    ? "Correct the event in the outbox, or drop it."
    : fix,
});

/** The same, or null for an event of a deleted tenant. That one leaves the outbox like an accepted one. */
export const refusalToKeep = (
  error: Refusal & { details?: Record<string, unknown> | undefined },
): Refusal | null => error.code === "tenant_not_found" && error.details?.deleted ? null : refusalThere(error);

/** Whether it ends soon, and nobody has to do anything about it. */
export const isPassing = ({ code }: Refusal): boolean => code === "rate_limited" || code === "held_back";

/** A row of `pylota.outbox`. Whole numbers are text. */
export interface Waiting {
  id: string;
  tenant: string;
  owner: string | null;
  /** With its channels: see `type_column.ts`. */
  type: string;
  data: string;
  event_id: string | null;
  /** Unix ms. */
  emitted_at: string;
  batch: string;
  place: string;
  /** In the order of commits. */
  position: string;
  /** `t`: an earlier event of its owner could not go out. So it has to wait, too. */
  held: "t" | "f";
  /** Bytes of a request with the events up to this one, at the most. */
  upto: string;
  /** Where it was emitted (`claim/origin.ts`). */
  stamp?: string | null;
}

/** Whether nothing can be behind these events of a turn. */
export const isAll = (events: readonly Waiting[]): boolean =>
  events.length < MAX_SENT_EVENTS && Number(events.at(-1)!.upto) + MAX_EVENT_BYTES < MAX_TURN_BYTES;

/** What becomes of an event that stays. Null: it waits for an earlier one of its owner. */
export type Kept = { event: Waiting; refusal: Refusal | null };

/** As an element of `events`. Its data goes as it was written. */
export const jsonOf = ({ id, tenant, owner, type, event_id, data }: Waiting): string => {
  const { hasExtras, ...named } = splitTypeColumn(type);
  const head = JSON.stringify({
    tenant,
    ...owner !== null && { owner },
    ...named,
    event_id: event_id ?? id,
  });
  if (!hasExtras || !/^\s*\[/.test(data)) return `${head.slice(0, -1)},"data":${data}}`;
  const parts = elementsOf(new JsonText(data, []))!.map(({ text }) => text);
  const [current = "null", headers = "null", versions = "null", priority] = parts;
  const extras = `"headers":${headers},"versions":${versions}${priority ? `,"priority":${priority}` : ""}`;
  return `${head.slice(0, -1)},${extras},"data":${current}}`;
};

/** What stays, in order. Behind an event that was refused the later ones of its owner wait, unless its id was the cause. */
export function keptOf(events: readonly Waiting[], refusals: ReadonlyMap<Waiting, Refusal | null>): Kept[] {
  const kept: Kept[] = [], owners = new Set<string>();
  for (const event of events) {
    const refusal = refusals.get(event);
    if (refusal === null) continue; // the service has it
    const owner = event.owner === null || refusal?.code === ID_CONFLICT
      ? null
      : JSON.stringify([event.tenant, event.owner]);
    const isFirst = owner === null || !owners.has(owner);
    kept.push({ event, refusal: isFirst && refusal !== undefined ? refusal : null });
    if (owner !== null) owners.add(owner);
  }
  return kept;
}
