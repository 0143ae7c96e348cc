import { attemptWrite } from "../../actors/delivery/attempts/attempt_store.ts";
import { failureWrites } from "../../actors/delivery/attempts/failure_index.ts";
import type { EndpointId } from "../../lib/ids.ts";
import { writeAll } from "../../lib/store/commit/commit_batch.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";

/** Stores an attempt that no pipeline made, so that every list of attempts has it. */
export async function storeAttempt(
  kv: Kv,
  endpoint: EndpointId,
  row: AttemptRow,
): Promise<void> {
  const operation = kv.atomic();
  writeAll(operation, [
    attemptWrite(endpoint, row),
    ...failureWrites(endpoint, row),
  ]);
  await operation.commit();
}
