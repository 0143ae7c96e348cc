/** Who may change a tenant's `policy.internal_targets`. Every write of a policy passes this check. */
import { ApiError } from "../../../lib/errors.ts";
import type { Policy } from "../../../lib/store/rows/tenants.ts";
import type { By } from "../../audit/actor.ts";

/**
 * Any caller may write the stored value back.
 * @param before undefined for a new tenant
 * @throws ApiError 403 without a platform key
 */
export function checkInternalTargets(
  before: Policy | undefined,
  after: Policy,
  by: By,
): void {
  if (before?.internal_targets === after.internal_targets) return;
  if (by !== null && (by.key ?? by).level !== "platform") {
    throw new ApiError(
      "scope_denied",
      "Cannot change internal_targets with this key.",
      "Use a platform key.",
    );
  }
}
