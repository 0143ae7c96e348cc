/**
 * Keeps the tenants of releases up to 0.11.0 on the standard delivery rules. From store version 8 on, a policy without
 * `delivery_rules` may mean Svix's (`deliveryRulesOf`), so the field is written before the version rises.
 */
import { CONFLICT, retryOnConflict } from "../../lib/store/commit/change.ts";
import { getAll, type Kv } from "../../lib/store/kv.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { deliveryRulesOf, tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";

/** Each tenant needs a check, and every store takes this many in a commit. */
const TENANTS_PER_COMMIT = 9;

const needsPin = ({ policy }: TenantRow): boolean =>
  policy.delivery_rules === undefined && deliveryRulesOf(policy) === "svix";

export async function pinDeliveryRules(kv: Kv): Promise<void> {
  const ids: TenantRow["id"][] = [];
  for await (const { value } of kv.list({ prefix: tenantKeys.tenants() })) {
    if (needsPin(value)) ids.push(value.id);
  }
  while (ids.length > 0) {
    const batch = ids.splice(0, TENANTS_PER_COMMIT);
    await retryOnConflict(async () => {
      // Any new revision makes the running instances drop their cached tenants.
      const commit = kv.atomic().set(endpointKeys.endpointsRevision(), batch[0]!);
      for (const { key, value, versionstamp } of await getAll(kv, batch.map(tenantKeys.tenant))) {
        if (value === null || !needsPin(value)) continue;
        const pinned: TenantRow = { ...value, policy: { ...value.policy, delivery_rules: "standard" } };
        commit.check({ key, versionstamp }).set(key, pinned);
      }
      return (await commit.commit()).ok || CONFLICT;
    });
  }
}
