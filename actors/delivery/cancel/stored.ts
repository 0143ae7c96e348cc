/** Adds and removes an endpoint's stored cancellations. Each commit also writes its row and the directory's revision. */
import type { EndpointId, EventKey, Ids } from "../../../lib/ids.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { getAll, setRow, type Write } from "../../../lib/store/kv.ts";
import {
  type CancellationCounts,
  cancellationKeys,
  MAX_KEYS_PER_CANCELLATION,
} from "../../../lib/store/rows/cancellations.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import type { Directory } from "../endpoints/directory.ts";
import type { CancelChoice } from "../model/cancellations.ts";

export interface StoredDeps extends CommitDeps {
  ids: Ids;
  directory: Pick<Directory, "invalidate">;
}

const ADDED_PER_COMMIT = 8, REMOVED_PER_COMMIT = 200;

/** @param made a ULID of the cancellation's time */
export async function storeCancellation(
  endpoint: EndpointId,
  { types, since, until, keys }: CancelChoice,
  made: string,
  d: StoredDeps,
): Promise<void> {
  const range = { made, ...types && { types }, ...since && { since }, ...until !== undefined && { until } };
  const parts: { keys?: EventKey[] }[] = keys === undefined
    ? [{}]
    : inChunks([...keys], MAX_KEYS_PER_CANCELLATION).map((keys) => ({ keys }));
  for (const some of inChunks(parts, ADDED_PER_COMMIT)) {
    await changeStored(endpoint, d, ({ last, stored }, isLive) =>
      !isLive ? null : {
        counts: { last: last + some.length, stored: stored + some.length },
        writes: some.map((part, i) => {
          const number = last + i + 1;
          return setRow(cancellationKeys.cancellation(endpoint, number), { number, ...range, ...part });
        }),
      });
  }
}

export async function removeCancellations(
  endpoint: EndpointId,
  numbers: readonly number[],
  d: StoredDeps,
): Promise<void> {
  for (const some of inChunks(numbers, REMOVED_PER_COMMIT)) {
    await changeStored(endpoint, d, async ({ last, stored }) => {
      // Another instance may have removed some. The check of the endpoint's row covers this read.
      const rows = await getAll(d.kv, some.map((number) => cancellationKeys.cancellation(endpoint, number)));
      const writes = rows.flatMap(({ key, value }): Write[] => value === null ? [] : [{ op: "delete", key }]);
      return writes.length === 0 ? null : { counts: { last, stored: stored - writes.length }, writes };
    });
  }
}

type Edit = { counts: CancellationCounts; writes: Write[] } | null;

async function changeStored(
  endpoint: EndpointId,
  d: StoredDeps,
  edit: (counts: CancellationCounts, isLive: boolean) => Edit | Promise<Edit>,
): Promise<void> {
  await change(d.committer, endpoint, async () => {
    const { key, value: row, versionstamp } = await d.kv.get(endpointKeys.endpoint(endpoint));
    const edited = await edit(row?.cancellations ?? { last: 0, stored: 0 }, row?.deleted_at === null);
    if (edited === null) return { unit: null, result: null };
    const { counts: cancellations, writes } = edited;
    if (row !== null) {
      writes.push(
        setRow(key, { ...row, cancellations }),
        setRow(endpointKeys.endpointsRevision(), d.ids.ulid()),
      );
    }
    return { unit: { checks: [{ key, versionstamp }], writes }, result: null };
  });
  d.directory.invalidate();
}

export const inChunks = <T>(all: readonly T[], size: number): T[][] =>
  Array.from({ length: Math.ceil(all.length / size) }, (_, i) => all.slice(i * size, (i + 1) * size));
