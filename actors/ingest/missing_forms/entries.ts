/** Sums up the entries of the record of missing forms, and keeps them within one row. Pure. */
import { MINUTE_MS } from "../../../lib/limits.ts";
import { MAX_BLOCK_BYTES } from "../../../lib/store/kv.ts";
import { MISSING_FORMS_KEPT_MS, type MissingFormEntry } from "../../../lib/store/rows/missing_forms.ts";

/** During a deployment some servers send the form and others do not. An entry must not come and go with each event. */
export const FIXED_AFTER_MS = MINUTE_MS;
const MAX_ENTRY_ENDPOINTS = 20;

type Named = Pick<MissingFormEntry, "partner_id" | "type" | "version">;

/** Equal for one mistake of one sender, whichever tenant it was made for. */
export const mistakeOf = ({ partner_id, type, version }: Named): string => `${partner_id} ${type} ${version}`;

export const isOpen = ({ last_at, fixed }: MissingFormEntry, now: number): boolean =>
  now - last_at < (fixed ? FIXED_AFTER_MS : MISSING_FORMS_KEPT_MS);

export function merged(
  entries: readonly MissingFormEntry[],
  maxEndpoints = MAX_ENTRY_ENDPOINTS,
): MissingFormEntry {
  const newestFirst = entries.toReversed().sort((a, b) => b.last_at - a.last_at);
  return {
    ...newestFirst[0]!,
    count: entries.reduce((sum, { count }) => sum + count, 0),
    first_at: Math.min(...entries.map(({ first_at }) => first_at)),
    endpoints: [...new Set(newestFirst.flatMap(({ endpoints }) => endpoints))].slice(0, maxEndpoints),
  };
}

const summed = (entries: readonly MissingFormEntry[]): MissingFormEntry[] =>
  Array.from(
    Map.groupBy(entries, (one) => `${one.tenant_id} ${mistakeOf(one)}`).values(),
    (same) => merged(same),
  );

/** V8 stores a string in two bytes a character if it was cut from a wide one. */
const bytesOf = (entry: MissingFormEntry): number => 2 * JSON.stringify(entry).length;

/**
 * One entry for each tenant and mistake, as far as the row has room. The tenants of the most widespread mistake are
 * summed up first, which loses no count. After that, the tenant with the most mistakes loses its oldest.
 */
export function fittedToRow(all: readonly MissingFormEntry[]): MissingFormEntry[] {
  const entries = summed(all).sort((a, b) => a.last_at - b.last_at);
  const largestGroup = (nameOf: (entry: MissingFormEntry) => unknown): MissingFormEntry[] =>
    Map.groupBy(entries, nameOf).values().reduce((most, group) => group.length > most.length ? group : most);
  const remove = (entry: MissingFormEntry): number => bytesOf(entries.splice(entries.indexOf(entry), 1)[0]!);
  for (let bytes = entries.reduce((sum, entry) => sum + bytesOf(entry), 0); bytes > MAX_BLOCK_BYTES;) {
    const same = largestGroup(mistakeOf);
    if (same.length === 1) {
      bytes -= remove(largestGroup(({ tenant_id }) => tenant_id)[0]!);
      continue;
    }
    const pair = same.sort((a, b) => Number(a.tenant_id !== null) - Number(b.tenant_id !== null)).slice(0, 2);
    const sum = { ...merged(pair), tenant_id: null };
    bytes += bytesOf(sum) - remove(pair[0]!) - remove(pair[1]!);
    entries.push(sum);
  }
  return entries;
}
