/**
 * A replay or a recovery puts past events into lines, in many commits. Until the last one nobody knows whose they are. So meanwhile it holds
 * the endpoint's lines, and nothing of them is sent (Q1).
 *
 *   ["endpoint", "whk_1"]   { holds: { "rcv_01K6…": 1790000060000 }, … }   by whom, and until when at the latest
 */
import { type EndpointId, type Ids, ulidTime } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { CommitDeps, Unit } from "../../../lib/store/commit/committer.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Directory } from "../endpoints/directory.ts";

export interface HoldDeps extends CommitDeps {
  ids: Ids;
  directory: Directory;
}

/** What is held is looked at again after as long as the hold has lasted, within these bounds. */
const FIRST_LOOK_MS = SECOND_MS / 10, LAST_LOOK_MS = 10 * SECOND_MS;

const lasting = ({ holds = {} }: EndpointRow, now: number) =>
  Object.entries(holds).filter(([, until]) => until > now);

/** When to look again at a delivery of a line, Unix ms. Null: nobody holds it. */
export function heldUntil(row: EndpointRow, now: number): number | null {
  if (row.holds === undefined) return null;
  const lasted = lasting(row, now).map(([by]) => now - ulidTime(by));
  return lasted.length === 0 ? null : now + Math.min(LAST_LOOK_MS, Math.max(FIRST_LOOK_MS, ...lasted));
}

/**
 * A unit that also sets a hold. After its commit the directory has to be told.
 * @param by ends in a ULID of its beginning
 * @param until Unix ms. 0 ends the hold.
 */
export async function withHold(
  unit: Unit,
  endpoint: EndpointId,
  by: string,
  until: number,
  d: HoldDeps,
): Promise<Unit> {
  const { key, value, versionstamp } = await d.kv.get(endpointKeys.endpoint(endpoint));
  const { holds, ...row } = value!, left = lasting({ ...row, holds: { ...holds, [by]: until } }, d.now());
  return {
    checks: [...unit.checks, { key, versionstamp }],
    writes: [
      ...unit.writes,
      setRow(key, left.length === 0 ? row : { ...row, holds: Object.fromEntries(left) }),
      setRow(endpointKeys.endpointsRevision(), d.ids.ulid()),
    ],
  };
}

/** The same in a commit of its own. */
export async function setHold(endpoint: EndpointId, by: string, until: number, d: HoldDeps): Promise<void> {
  await change(d.committer, endpoint, async () => ({
    unit: await withHold({ checks: [], writes: [] }, endpoint, by, until, d),
    result: null,
  }));
  d.directory.invalidate();
}
