/** What the policy of an event's tenant says about the event. Policies are cached, and a change in this isolate clears them. */
import type { TenantId } from "../../../lib/ids.ts";
import { DAY_MS, REPLAY_WINDOW_MS } from "../../../lib/limits.ts";
import { fitted } from "../../../lib/memory.ts";
import { Cache, MAX_ENTRIES } from "../../../lib/runtime/cache.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type Policy, tenantKeys } from "../../../lib/store/rows/tenants.ts";
import type { Core } from "../../core/wire.ts";
import { TENANT_CACHE_MS } from "../../outbox/owner.ts";

export function makeEventPolicies(d: Pick<Core, "kv" | "now" | "memoryBytes" | "watched">) {
  const policies = new Cache<TenantId, Policy | undefined>(d.now, TENANT_CACHE_MS, fitted(MAX_ENTRIES, d));
  d.watched.onWrite(tenantKeys.tenants(), () => policies.clear());
  const policyOf = ({ tenant }: Pick<StoredEvent, "tenant">): Promise<Policy | undefined> =>
    tenant === null
      ? Promise.resolve(undefined)
      : policies.get(tenant, async () => (await d.kv.get(tenantKeys.tenant(tenant))).value?.policy);
  return {
    /** How long an event stays replayable, from `occurred_at` (R1). */
    async windowOf(event: Pick<StoredEvent, "tenant">): Promise<number> {
      const days = (await policyOf(event))?.retention.events_days ?? Infinity;
      return Math.min(REPLAY_WINDOW_MS, days * DAY_MS);
    },
    keepsAnswers: async (event: Pick<StoredEvent, "tenant">): Promise<boolean> =>
      (await policyOf(event))?.keep_answers ?? true,
  };
}
