/** Reads attempts by their status. Failures come from the failure index, so no success is read for them. */
import type { AttemptId, EndpointId } from "../../../../lib/ids.ts";
import { merged } from "../../../../lib/merged.ts";
import { type Range, rowsIn } from "../../../../lib/store/events/blocks.ts";
import type { Prefix } from "../../../../lib/store/key.ts";
import { getAll, type Kv, type KvListSelector, MAX_GET_MANY_KEYS } from "../../../../lib/store/kv.ts";
import { attemptKeys, type AttemptRow, type AttemptStatus } from "../../../../lib/store/rows/attempts.ts";
import { failureKeys } from "../../../../lib/store/rows/failures.ts";
import { attemptsIn } from "../../attempts/attempt_store.ts";
import { isFailure } from "../../attempts/failure_index.ts";

export interface AttemptSourceDeps {
  kv: Kv;
}

/** The ids that end the keys of an index, as a stream for `merged`. */
export async function* idsIn<Id extends string>(
  kv: Kv,
  index: Prefix<unknown>,
  range: Range,
): AsyncGenerator<{ key: Id }> {
  for await (const { position } of rowsIn(kv, index, range)) yield { key: position as Id };
}

/**
 * An endpoint's attempts that may have one of the statuses, in the order of their ids. Where the index cannot serve,
 * these are all attempts, so the caller filters them and bounds its scan.
 * @param statuses undefined: any
 */
export async function* candidateAttempts(
  d: AttemptSourceDeps,
  endpoint: EndpointId,
  statuses: readonly AttemptStatus[] | undefined,
  range: Range,
): AsyncGenerator<AttemptRow> {
  if (!statuses?.every(isFailure)) return yield* attemptsIn(d.kv, endpoint, range);
  const indexes = statuses.map((status) =>
    idsIn<AttemptId>(d.kv, failureKeys.failuresWith(endpoint, status), range)
  );
  const batch: AttemptId[] = [];
  const load = async (): Promise<AttemptRow[]> => {
    const rows = await getAll(d.kv, batch.splice(0).map((id) => attemptKeys.attempt(endpoint, id)));
    return rows.flatMap(({ value }) => value ?? []); // retention may have come between the two reads
  };
  for await (const { key } of merged(indexes, range.reverse ?? false)) {
    if (batch.push(key) === MAX_GET_MANY_KEYS) yield* await load();
  }
  yield* await load();
}

/** The endpoints that have a failed attempt, newest first, by a skip scan. */
export async function* endpointsWithFailures(kv: Kv): AsyncGenerator<EndpointId> {
  const prefix = failureKeys.failures();
  for (let selector: KvListSelector<true> = { prefix };;) {
    const [row] = await Array.fromAsync(kv.list(selector, { reverse: true, limit: 1 }));
    if (row === undefined) return;
    const endpoint = row.key[1] as EndpointId;
    yield endpoint;
    selector = { prefix, end: failureKeys.failuresOf(endpoint) };
  }
}
