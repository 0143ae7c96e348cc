/**
 * A cancellation's selection in the audit log. Each entry holds a whole selection, so that it can be repeated from an
 * export after a restore. Other entries mask and cut their values, but these have only type names and our own event ids.
 *
 *   [{ field: "types", old: null, new: ["order.*"] }, { field: "since", old: null, new: "2027-01-10T05:00:00.000Z" }]
 */
import { idOfKey } from "../../../lib/ids.ts";
import { keysOfIds } from "../../../lib/store/events/event_ids.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { type CancelChoice, isInRange } from "../model/cancellations.ts";
import { seenBy } from "../resend/select/sendable.ts";
import { inChunks } from "./stored.ts";

/** A `CancelChoice` that names its events by ids. */
export interface CancelSelection extends Omit<CancelChoice, "keys"> {
  event_ids?: string[] | undefined;
}

/** A producer's id may name many events. An entry with so many ids fits one value. */
const MAX_IDS_PER_ENTRY = 1_000;

/** An id that names no stored event of the endpoint's scope selects nothing. @throws ApiError 400 if one names too many */
export async function choiceOf(
  kv: Kv,
  row: EndpointRow,
  { event_ids, ...range }: CancelSelection,
): Promise<CancelChoice> {
  const keys = event_ids && new Set(await keysOfIds(kv, event_ids, scopeOfEndpoint(row), seenBy({ row })));
  // Names that follow `*` are not validated, and select nothing more.
  return { ...range, ...range.types?.[0] === "*" && { types: ["*"] }, keys };
}

/**
 * Splits a choice into those that one entry holds. There is none for named events of which it takes none, because an
 * entry without ids says that all were cancelled.
 */
export async function auditedParts(
  kv: Kv,
  choice: CancelChoice,
): Promise<{ choice: CancelChoice; changes: FieldChange[] }[]> {
  const { keys, since, until } = choice;
  if (keys === undefined) return [{ choice, changes: changesOfSelection(choice) }];
  // The types are applied here, so that they take no room beside the ids.
  const events = [...await readRows(kv, [...keys])].filter(([event, { type }]) =>
    isInRange(choice, { event, type })
  );
  return inChunks(events, MAX_IDS_PER_ENTRY).map((some) => ({
    choice: { ...choice, keys: new Set(some.map(([key]) => key)) },
    changes: changesOfSelection({ since, until, event_ids: some.map(([key, { id }]) => id ?? idOfKey(key)) }),
  }));
}

export function changesOfSelection({ event_ids, types, since, until }: CancelSelection): FieldChange[] {
  const timeOf = (ms?: number): string | undefined => ms === undefined ? ms : new Date(ms).toISOString();
  return Object.entries({ event_ids, types, since: timeOf(since), until: timeOf(until) })
    .flatMap(([field, value]) => value === undefined ? [] : { field, old: null, new: value });
}

/**
 * The selection of an entry `webhook.deliveries_cancelled` or `webhook.event_skipped`. Whoever repeats it also bounds it
 * by the entry's time. A stored entry may continue a list in `event_ids.2` and so on. Pure.
 * @returns null if the entry is truncated, redacted or malformed
 */
export function selectionOfChanges(changes: readonly FieldChange[]): CancelSelection | null {
  const selection: CancelSelection = {};
  for (const { field, new: value, truncated, redacted } of changes) {
    const name = field.split(".")[0];
    if (truncated || redacted) return null;
    if (name === "since" || name === "until") {
      if (typeof value !== "string" || Number.isNaN(selection[name] = Date.parse(value))) return null;
    } else if ((name === "event_ids" || name === "types") && isTexts(value)) {
      selection[name] = [...selection[name] ?? [], ...value];
    } else return null;
  }
  return selection;
}

const isTexts = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((item) => typeof item === "string");
