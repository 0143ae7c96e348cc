/** Backlogs that are written straight into the store, with one delivery in each row, as after a slow outage. */
import type { System } from "../../../../../actors/system.ts";
import type { EndpointId, TenantId } from "../../../../../lib/ids.ts";
import type { Write } from "../../../../../lib/store/kv.ts";
import { type DeliverItem, type DeliverJob, jobKeys } from "../../../../../lib/store/rows/jobs.ts";

export const QUEUE_FAMILIES = [jobKeys.jobs()[0], jobKeys.wakeups()[0], jobKeys.parkedAll()[0]];
const PER_COMMIT = 200;

/** Appends events for a tenant that has no endpoint yet. @returns their first deliveries */
export async function unsentItems(system: System, tenant: TenantId, count: number): Promise<DeliverItem[]> {
  const items: DeliverItem[] = [];
  while (items.length < count) {
    items.push(
      ...await system.owners.run({ kind: "custom", tenant, id: "backlog" }, async (tx) => {
        const some: DeliverItem[] = [];
        while (some.length < Math.min(PER_COMMIT, count - items.length)) {
          const { key, id, type } = await tx.append({ type: "order.backlogged", data: {} });
          some.push({ event: key, id, type, attempt: 1, first: 1, replay: false });
        }
        return some;
      }),
    );
  }
  return items;
}

export const jobOf = (endpoint: EndpointId, item: DeliverItem): DeliverJob => ({
  v: 1,
  kind: "deliver",
  endpoint,
  items: [item],
});

export async function commitAll(system: System, writes: readonly Write[]): Promise<void> {
  for (let i = 0; i < writes.length; i += PER_COMMIT) {
    await system.committer.commit({ checks: [], writes: writes.slice(i, i + PER_COMMIT) });
  }
}

export const enqueue = (
  system: System,
  endpoint: EndpointId,
  items: readonly DeliverItem[],
  due: number,
): Promise<void> =>
  commitAll(system, items.flatMap((item, i) => system.jobs.write(jobOf(endpoint, item), due, i > 0).writes));
