/**
 * Moves the idempotency keys of `/v1` that store format 7 kept under their full text, in the family of the dialects' keys.
 * A row keeps its value and its end. Its chunks and parts stay, because their keys do not depend on its place.
 */
import { change } from "../../lib/store/commit/change.ts";
import { endOfRequest } from "../../lib/store/ends.ts";
import { after, type KvKey } from "../../lib/store/key.ts";
import { setRow, type Write } from "../../lib/store/kv.ts";
import type { RequestId } from "../../lib/store/response_chunks.ts";
import { controlKeys, DIALECT_CALLER } from "../../lib/store/rows/control.ts";
import type { Migration, MigrationDeps } from "../runner.ts";

const ROWS_PER_STEP = 200;

/** The cursor is where the next page starts. Callers' ids begin with `key_`, so they sort after the dialects' rows. */
export const moveRequestKeys: Migration<KvKey> = {
  name: "request_keys",
  async step(d, start) {
    const prefix = controlKeys.idempotencies();
    const range = { prefix, start: start ?? after([...prefix, DIALECT_CALLER]) };
    const keys = await Array.fromAsync(d.kv.list(range, { limit: ROWS_PER_STEP }), ({ key }) => key);
    if (keys.length === 0) return null;
    await Promise.all(keys.map((key) => move(d, key.slice(1) as unknown as RequestId)));
    return { next: after(keys.at(-1)!), rows: keys.length };
  },
};

function move({ kv, committer, now }: MigrationDeps, id: RequestId): Promise<void> {
  const from = controlKeys.idempotency(...id),
    to = controlKeys.timedRequest(...id) ?? controlKeys.request(...id);
  return change(committer, from.join(" "), async () => {
    const [old, taken] = await kv.getMany([from, to]);
    if (old.value === null) return { unit: null, result: undefined };
    const writes: Write[] = [{ op: "delete", key: from }];
    // A key is used again only after its earlier row has ended, so the row that ends later is the one that counts.
    if (taken.value === null || endOfRequest(taken.value) < old.value.expires_at) {
      writes.push(setRow(to, old.value, { expireIn: Math.max(1, old.value.expires_at - now()) }));
    }
    return { unit: { checks: [old, taken], writes }, result: undefined };
  });
}
