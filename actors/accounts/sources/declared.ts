/** What a configuration file needs of the store for its sources. Nothing here writes. */
import { DryRunCommitter } from "../../../lib/store/commit/dry_run.ts";
import { type Kv, setRow } from "../../../lib/store/kv.ts";
import { sourceKeys, type SourceRow } from "../../../lib/store/rows/sources.ts";
import { tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { patchedPolicy } from "../tenants/policy.ts";
import { tenantOf } from "../tenants/tenancy.ts";

/** Without those of deleted tenants. */
export async function* allSources(kv: Kv): AsyncGenerator<[SourceRow, TenantRow]> {
  for await (const { value } of kv.list({ prefix: sourceKeys.sources() })) {
    const tenant = await tenantOf(kv, value.tenant_id);
    if (tenant !== null) yield [value, tenant];
  }
}

/**
 * Runs `save` as a dry run, and returns the store as it would then be, in which the source's endpoints can be checked.
 * @param patch what the policy of the source's tenant is about to say
 */
export async function previewSource(
  stored: Kv,
  save: (committer: DryRunCommitter) => Promise<SourceRow>,
  patch: Parameters<typeof patchedPolicy>[1],
): Promise<{ planned: SourceRow; kv: Kv }> {
  const committer = new DryRunCommitter(), planned = await save(committer), kv = committer.preview(stored);
  const tenant = (await tenantOf(kv, planned.tenant_id))!,
    policy = patchedPolicy(tenant.policy, patch);
  committer.writes.push(setRow(tenantKeys.tenant(tenant.id), { ...tenant, policy }));
  return { planned, kv };
}
