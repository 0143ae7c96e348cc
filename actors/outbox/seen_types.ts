/**
 * Which event types a scope sees: its own, its partner's and the platform's. Of one name the nearest counts: a
 * tenant's own type hides the partner's, and that one the platform's.
 */
import { getAll, type Kv } from "../../lib/store/kv.ts";
import { eventKeys, type EventTypeRow } from "../../lib/store/rows/events.ts";
import { type Scope, type ScopeName, tenantKeys } from "../../lib/store/rows/tenants.ts";

export interface SeenType {
  row: EventTypeRow;
  whose: ScopeName;
}

/** Whose types a scope sees, the nearest first. */
export async function sourcesOf(kv: Kv, scope: Scope): Promise<ScopeName[]> {
  if (scope.level === "platform") return ["platform"];
  if (scope.level === "partner") return [scope.partner, "platform"];
  const { value } = await kv.get(tenantKeys.tenant(scope.tenant));
  return [scope.tenant, ...value?.partner_id ? [value.partner_id] : [], "platform"];
}

/** The type of a name, as a scope sees it. */
export async function typeSeen(kv: Kv, scope: Scope, name: string): Promise<SeenType | null> {
  const sources = await sourcesOf(kv, scope);
  const rows = await getAll(kv, sources.map((whose) => eventKeys.eventType(whose, name)));
  const nearest = rows.findIndex(({ value }) => value !== null);
  return nearest === -1 ? null : { row: rows[nearest]!.value!, whose: sources[nearest]! };
}

/** All types that a scope sees, by name from the last. Only those before the name `to`, if there is one. */
export async function* typesSeen(
  kv: Kv,
  scope: Scope,
  to?: string,
): AsyncGenerator<{ id: string; value: SeenType }> {
  const lists = (await sourcesOf(kv, scope)).map((whose) => {
    const prefix = eventKeys.eventTypes(whose);
    const selector = to === undefined ? { prefix } : { prefix, end: eventKeys.eventType(whose, to) };
    return { whose, rows: kv.list(selector, { reverse: true, batchSize: 50 }) };
  });
  const heads = await Promise.all(lists.map(({ rows }) => rows.next()));
  const nameAt = (i: number): string => heads[i]!.done ? "" : heads[i]!.value.value.name;
  for (;;) {
    const names = lists.map((_, i) => nameAt(i));
    const last = names.reduce((a, b) => a > b ? a : b);
    if (last === "") return;
    const nearest = names.indexOf(last);
    yield { id: last, value: { row: heads[nearest]!.value!.value, whose: lists[nearest]!.whose } };
    for (const [i, name] of names.entries()) if (name === last) heads[i] = await lists[i]!.rows.next();
  }
}
