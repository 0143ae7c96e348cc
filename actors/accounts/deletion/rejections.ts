/** Removes a deleted tenant's entries from the rows of rejected events and of missing forms, which all tenants share. */
import { change } from "../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { getValues, setRow } from "../../../lib/store/kv.ts";
import { type Rejection, REJECTION_KEYS } from "../../../lib/store/rows/rejections.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { remove } from "./progress.ts";
import type { Key } from "../../../lib/store/key.ts";

/** An event that was rejected before its tenant existed has only the application's own id. */
export const isOfTenant = (entry: Rejection, { id, partner_id, external_id, svix_id }: TenantRow): boolean =>
  entry.tenant_id === null
    ? entry.partner_id === partner_id && (entry.tenant === external_id || entry.tenant === svix_id)
    : entry.tenant_id === id;

export const removeRejections = (d: CommitDeps, isRemoved: (entry: Rejection) => boolean): Promise<void> =>
  removeEntries(d, REJECTION_KEYS, isRemoved);

export async function removeEntries<Row extends { entries: unknown[]; expires_at: number }>(
  d: CommitDeps,
  keys: readonly Key<Row>[],
  isRemoved: (entry: Row["entries"][number]) => boolean,
): Promise<void> {
  const rows = await getValues(d.kv, keys);
  for (const key of keys.filter((_, i) => rows[i]?.entries.some(isRemoved))) {
    await change(d.committer, String(key[0]), async () => {
      const { value, versionstamp } = await d.kv.get(key);
      if (value === null) return { unit: null, result: undefined };
      const entries = value.entries.filter((entry) => !isRemoved(entry)),
        expireIn = value.expires_at - d.now();
      const write = entries.length > 0 && expireIn > 0
        ? setRow(key, { ...value, entries }, { expireIn })
        : remove(key);
      return { unit: { checks: [{ key, versionstamp }], writes: [write] }, result: undefined };
    });
  }
}
