/** The outboxes in applications' databases that need a person: nothing goes on there, or events were refused. */
import type { Kv } from "../../lib/store/kv.ts";
import { whyStopped } from "../outbox/relay/outboxes.ts";
import { isForUnknownType } from "../event_types/catalogue.ts";
import { typeSeen } from "../event_types/seen_types.ts";
import type { OutboxRow } from "../../lib/store/rows/outboxes.ts";
import type { IncidentDeps } from "./deps.ts";

export type OutboxCause = "outbox_stopped" | "outbox_refused";

export interface OutboxTrouble {
  cause: OutboxCause;
  row: OutboxRow;
  /** Its fault, or `silent`. Null: it goes on. */
  stopped: string | null;
  /** How many wait, or were refused. */
  events: number;
  /** Types that events were refused for, and that nobody has registered yet. */
  unknown: string[];
}

/** Those that stand still come first. */
export async function outboxesInTrouble(
  { outboxes, kv, now }: Pick<IncidentDeps, "outboxes" | "kv" | "now">,
): Promise<OutboxTrouble[]> {
  const found: OutboxTrouble[] = [];
  for (const row of await outboxes.list()) {
    const stopped = whyStopped(row, now()), refused = row.refused.count;
    if (stopped !== null) {
      found.unshift({ cause: "outbox_stopped", row, stopped, events: row.waiting, unknown: [] });
    }
    if (refused > 0) {
      const unknown = await unknownTypes(kv, row);
      found.push({ cause: "outbox_refused", row, stopped, events: refused, unknown });
    }
  }
  return found;
}

/** The types that a person may register, so that the events go out. */
export async function unknownTypes(kv: Kv, { refused }: OutboxRow): Promise<string[]> {
  const types = new Set(
    refused.events.filter(({ message }) => isForUnknownType(message)).map(({ type }) => type),
  );
  const seen = await Promise.all(Array.from(types, (type) => typeSeen(kv, { level: "platform" }, type)));
  return [...types].filter((_, i) => seen[i] === null);
}
