/** Rows in the forms of early releases: written for a test, and found again. */
import { idOfKey, ulidFrom } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { DIALECT_CALLER } from "../../../lib/store/rows/control.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";

export interface OldBacklog {
  tenant: string;
  endpoint: string;
  count: number;
  /** When the deliveries are due, Unix ms. */
  due: number;
}

const TYPE = "old.event", EVENTS_PER_COMMIT = 100, ITEMS_PER_JOB = 5;

/**
 * Writes events as objects, older than any other, and their deliveries into a shard. The store then counts as one whose
 * migrations have not run.
 * @returns each event's body by its id
 */
export async function writeOldBacklog(
  kv: Kv,
  { tenant, endpoint, count, due }: OldBacklog,
): Promise<Map<string, string>> {
  const bodies = new Map<string, string>(), first = Date.now() - 3_600_000;
  for (let from = 0; from < count; from += EVENTS_PER_COMMIT) {
    const commit = kv.atomic(), items = [];
    for (let n = from; n < Math.min(count, from + EVENTS_PER_COMMIT); n++) {
      const at = first + n, key = ulidFrom(at, new Uint8Array(10)), id = idOfKey(key);
      const body = JSON.stringify({ id, type: TYPE, tenant_id: tenant, data: { n } });
      const row = {
        type: TYPE,
        tenant,
        identity: null,
        partner: null,
        kind: "custom",
        owner: "old",
        seq: n + 1,
        at,
      };
      commit.set(["ev", key], { ...row, body: new TextEncoder().encode(body) });
      commit.set(["ev_tenant", tenant, key], { type: TYPE, identity: null, owner: "old" });
      items.push({ event: key, id, type: TYPE, attempt: 1, first: 1, replay: false });
      bodies.set(id, body);
    }
    while (items.length > 0) {
      const job = { v: 1, kind: "deliver", endpoint, items: items.splice(0, ITEMS_PER_JOB) };
      commit.set(["job", 0, due, job.items[0].event], job);
    }
    await commit.commit();
  }
  const { job_shards = 1 } = (await kv.get(storeKeys.schema())).value ?? {};
  await kv.atomic().set(storeKeys.schema(), { version: 8, job_shards, raised_at: Date.now() })
    .delete(storeKeys.migrations()).commit();
  return bodies;
}

const IS_OLD: Record<string, (key: readonly unknown[], value) => boolean> = {
  ev: (_, value) => !(value instanceof Uint8Array),
  job: ([, place], { kind, by }) => typeof place === "number" && kind === "deliver" && by === undefined,
  parked: ([, holder], { endpoint }) => holder !== endpoint,
  idem: ([, caller]) => caller !== DIALECT_CALLER,
};

/** The keys of the rows that no reader understands any more, as text. */
export async function oldRowsIn(kv: Kv): Promise<string[]> {
  const found: string[] = [];
  for await (const { key, value } of kv.list({ prefix: [] }, { batchSize: 500 })) {
    const family = String(key[0]);
    if (IS_OLD[family]?.(key, value) || family.endsWith("_backfill")) found.push(key.join(" "));
  }
  return found;
}
