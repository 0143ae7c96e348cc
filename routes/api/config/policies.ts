/**
 * The section `policies`, by tenant. Only the fields that an entry states are set, because a retention that fell back to
 * its default would delete events. A tenant that does not exist is created, and none is ever deleted.
 */
import { isDeepStrictEqual } from "node:util";
import { tenantNamed } from "../../../actors/accounts/tenants/claim_names.ts";
import { patchedPolicy, startingPolicy } from "../../../actors/accounts/tenants/policy.ts";
import { createTenant, updateTenant } from "../../../actors/accounts/tenants/tenancy.ts";
import { changesOf } from "../../../actors/audit/changes.ts";
import type { FieldError } from "../../../lib/errors.ts";
import { EXTERNAL_ID_RULE, type ExternalId, parseExternalId } from "../../../lib/ids.ts";
import { isObject } from "../../../lib/json_schema/run.ts";
import { DryRunCommitter } from "../../../lib/store/commit/dry_run.ts";
import { policyPatch } from "../../../lib/settings/tenant_policy.ts";
import { checkMaySet, LIMIT_FIELDS, showPolicy } from "../tenants/policy.ts";
import { checkName, claimTenantName, type EntryContext, parseSettings, type Section } from "./section.ts";
import { checkInternalTargets } from "../../../actors/accounts/tenants/internal_targets.ts";

type Fields = Record<string, unknown>;

/** A new tenant's policy, without the fields that the key may not set. */
export function defaultPolicy(
  { services, key }: Pick<EntryContext, "services" | "key">,
): Record<string, unknown> {
  const policy: Record<string, unknown> = showPolicy(startingPolicy(services, key.partner_id));
  for (const name of key.level === "platform" ? [] : [...LIMIT_FIELDS, "internal_targets"]) {
    delete policy[name];
  }
  return policy;
}

/** The paths of the values that differ from their default, although the entry does not state them. */
const unstatedFields = (defaults: Fields, stored: Fields, stated: Fields): string[] =>
  Object.entries(defaults).flatMap(([field, usual]) => {
    if (!(field in stated)) return isDeepStrictEqual(stored[field], usual) ? [] : [field];
    if (!isObject(usual)) return [];
    return unstatedFields(usual, stored[field] as Fields, stated[field] as Fields).map((inner) =>
      `${field}.${inner}`
    );
  });

export const policies: Section = {
  permissions: { diff: "tenants:read", apply: "tenants:manage" },
  async plan(entry) {
    const { services, partner, key } = entry, name = entry.name as ExternalId;
    checkName(parseExternalId(name) === null ? EXTERNAL_ID_RULE : null);
    const policy = await parseSettings(policyPatch, entry);
    checkMaySet(key, policy);
    const old = await tenantNamed(services.kv, partner, name);
    if (old === null) {
      const tenant = { external_id: name, partner, policy };
      await createTenant({ ...services, committer: new DryRunCommitter() }, tenant, key);
      return {
        action: "create",
        quotas: [await claimTenantName(entry, name)],
        write: () => createTenant(services, tenant, key),
      };
    }
    const patched = patchedPolicy(old.policy, policy);
    checkInternalTargets(old.policy, patched, key);
    const before = showPolicy(old.policy),
      after = showPolicy(patched);
    const warnings: FieldError[] = unstatedFields(defaultPolicy(entry), after, policy).map((path) => ({
      path,
      message: "is set on the service and not in the file, so it stays as it is",
    }));
    const fields = changesOf(before, after, ["*"]);
    if (fields.length === 0) return { action: "none", warnings };
    return {
      action: "update",
      fields,
      warnings,
      write: () => updateTenant(services, old.id, { policy }, key),
    };
  },
};
