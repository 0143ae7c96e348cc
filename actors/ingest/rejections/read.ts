/** Reads the log of rejected events. That takes one read of the store, whatever its size. */
import { invariant } from "../../../lib/errors.ts";
import { parseId, type SourceId } from "../../../lib/ids.ts";
import { getValues, type Kv, MAX_GET_MANY_KEYS } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { type Rejection, REJECTION_KEYS, REJECTIONS_KEPT_MS } from "../../../lib/store/rows/rejections.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { readAudited } from "../../accounts/audit/read.ts";
import { holds, reachesKey } from "../../accounts/model/reach.ts";
import { errorOf } from "./eviction.ts";
import type { RejectionRecorder } from "./recorder.ts";
import { DUPLICATE } from "./describe.ts";
import { sourceKeys } from "../../../lib/store/rows/sources.ts";

invariant(REJECTION_KEYS.length <= MAX_GET_MANY_KEYS, "the rejected events take one read");

export interface RejectionReadDeps {
  kv: Kv;
  now(): number;
  rejections: Pick<RejectionRecorder, "flush">;
}

export interface Rejections {
  /** Newest first. */
  entries: Rejection[];
  /** How many events the entries stand for. */
  count: number;
  /** A flood has exceeded the log's limits, so there may have been more. */
  isPartial: boolean;
}

/** Rejections are the sender's business, so a visitor of the portal sees none. */
export const seesRejections = (key: KeyRow): boolean =>
  holds(key, "events:read") && key.level !== "identity" && parseId("portalLink", key.id) === null;

export const countOf = (entries: readonly Rejection[]): number =>
  entries.reduce((sum, { count }) => sum + count, 0);

export const isInScope = (entry: Pick<Rejection, "tenant_id" | "partner_id">, scope: Scope): boolean =>
  scope.level === "platform" ||
  (scope.level === "partner" ? entry.partner_id === scope.partner : entry.tenant_id === scope.tenant);

/**
 * @param scope one that the key reaches
 * @param since Unix ms
 * @returns none for a key that may not see them
 */
export async function readRejections(
  d: RejectionReadDeps,
  key: KeyRow,
  scope: Scope,
  since: number = 0,
): Promise<Rejections> {
  if (!seesRejections(key)) return { entries: [], count: 0, isPartial: false };
  return await rejectionsIn(d, scope, since);
}

/**
 * The caller checks with `seesRejections` who gets the result.
 * @param source only this source's entries, with its duplicates. Those are no rejections anywhere else
 */
export async function rejectionsIn(
  d: RejectionReadDeps,
  scope: Scope,
  since: number,
  source?: SourceId,
): Promise<Rejections> {
  await d.rejections.flush();
  const from = Math.max(since, d.now() - REJECTIONS_KEPT_MS);
  const rows = (await getValues(d.kv, REJECTION_KEYS)).filter((row) => row !== null);
  const entries = rows.flatMap((row) => row.entries)
    .filter((entry) => entry.at >= from && isInScope(entry, scope))
    .filter((entry) => source ? entry.key_id === source : entry.code !== DUPLICATE)
    .sort((a, b) => a.id < b.id ? 1 : -1);
  const isPartial = entries.length > 0 && rows.some(({ dropped_at }) => dropped_at >= from);
  return { entries, count: countOf(entries), isPartial };
}

/** What the entries' keys are called, by id, where the API would tell the reader those names. */
export async function senderNames(
  kv: Kv,
  reader: KeyRow,
  entries: readonly Rejection[],
): Promise<Map<string, string>> {
  const names = new Map<string, string>([["outbox", "Outbox relay"]]);
  const sources = new Set(entries.flatMap(({ key_id }) => parseId("source", key_id) ?? []));
  for (const row of await getValues(kv, Array.from(sources, sourceKeys.source))) {
    if (row !== null) names.set(row.id, `Source ${row.name}`);
  }
  if (!holds(reader, "keys:manage") && !holds(reader, "audit:read")) return names;
  const ids = [...new Set(entries.flatMap(({ key_id, sender }) => [key_id, sender]))];
  const { keys, tenants } = await readAudited(kv, (kind) => ids.flatMap((id) => parseId(kind, id) ?? []));
  for (const key of keys) {
    const tenant = tenants.find(({ id }) => id === key.tenant_id) ?? null;
    if (reachesKey(reader, key, tenant)) names.set(key.id, key.name);
  }
  return names;
}

/** How often an entry's error occurs among the entries, for any tenant, and since when (Unix ms). */
export function repeatsOf(entry: Rejection, entries: readonly Rejection[]): { count: number; since: number } {
  const error = errorOf(entry), same = entries.filter((other) => errorOf(other) === error);
  return { count: countOf(same), since: Math.min(...same.map(({ first_at }) => first_at)) };
}

/** `data.currency is required`, or a reason that is a sentence by itself. */
export const summaryOf = ({ field, reason }: Rejection): string =>
  field === null || /^(Cannot|unknown) /.test(reason)
    ? reason[0]!.toUpperCase() + reason.slice(1)
    : `${field} ${reason.replace("the values the schema lists: ", "")}`;

/** Why a search of these entries may miss an event that was rejected. Null: each event has its own entry. */
export function searchGap(entries: readonly Rejection[], isPartial: boolean): string | null {
  const merged = countOf(entries) - entries.length;
  if (merged === 0) return isPartial ? "The list was full, so some rejected events have no entry." : null;
  return `Repeats of one error share an entry, so the ids of ${merged} rejected event${
    merged === 1 ? "" : "s"
  } are not stored. Search by type or reason instead.`;
}

/** Whether each word of a search occurs in an entry or in the names that go with it, in any case. */
export function matchesSearch(entry: Rejection, search: string, names: readonly string[] = []): boolean {
  const { id, key_id, request_id, tenant_id, tenant, type, owner, event_id, status, code, field, reason } =
    entry;
  const text = [tenant, type, owner, event_id, status, code, field, reason, ...names].join(" ").toLowerCase();
  const ids: (string | null)[] = [id, key_id, request_id, tenant_id];
  return search.split(/\s+/).every((word) => text.includes(word.toLowerCase()) || ids.includes(word));
}
