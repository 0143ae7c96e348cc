/** Rejected events in a terminal, for the commands that would otherwise show no trace of them. */
import { onOneLine } from "../../clients/cli/text.js";
import { type Api, type Json, nullIfRefused, searchOf } from "../api.ts";

const MAX_PRINTED = 10;
export const REJECTED_HINT =
  "Events › Rejected in the console lists each cause, as does GET /v1/rejected-events.";

/** The latest entries that a search finds. None if the key may not read them. */
export async function findRejections(api: Api, q: string): Promise<Json[]> {
  const path = `/v1/rejected-events?${searchOf({ q, limit: String(MAX_PRINTED) })}`;
  return (await api.call("GET", path).catch(nullIfRefused))?.data ?? [];
}

/** `2027-01-31T09:00:00.000Z 413 ×2 (id 72d3): Cannot accept the body: …` */
export function rejectionLine({ at, status, count, event_id, field, reason }: Json): string {
  const facts = [at, status, count > 1 && `×${count}`, event_id && `(id ${event_id})`].filter(Boolean);
  return onOneLine(`${facts.join(" ")}: ${field ? `${field}: ` : ""}${reason}`);
}
