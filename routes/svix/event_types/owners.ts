/** Whose event types a caller reads and changes: those of its key's scope, and those of its organization's import. */
import { importViewOf } from "../../../actors/accounts/tenants/imports/import_view.ts";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { sourcesOf, typeAmong } from "../../../actors/event_types/seen_types.ts";
import { invalidRequest } from "../../../lib/errors.ts";
import type { PartnerId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { ScopeName } from "../../../lib/store/rows/tenants.ts";

/** The nearest first. */
export const typeSourcesOf = async (kv: Kv, key: KeyRow): Promise<ScopeName[]> => [
  ...importViewOf(key)?.partners ?? [],
  ...await sourcesOf(kv, scopeOf(key)),
];

/**
 * The partner whose type a platform or partner key changes. Null: the platform.
 * @param name undefined for a change of many types
 * @throws ApiError 400 when several of the caller's imports are concerned
 */
export async function partnerOfType(kv: Kv, key: KeyRow, name?: string): Promise<PartnerId | null> {
  const view = importViewOf(key);
  if (view === undefined || view.partners.length === 0) return key.partner_id;
  const holders: (PartnerId | null)[] = [];
  for (const partner of view.partners) {
    if (name === undefined || await typeAmong(kv, [partner], name) !== null) holders.push(partner);
  }
  if (holders.length > 1) {
    throw invalidRequest(
      [{
        path: name === undefined ? "body" : "name",
        message: `is ambiguous among the partners ${holders.join(", ")}`,
      }],
      "Use a key of one of them.",
    );
  }
  if (holders.length === 1) return holders[0]!;
  return !view.foreign.has("platform") && await typeAmong(kv, ["platform"], name!) !== null
    ? null
    : view.home;
}
