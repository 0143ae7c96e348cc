/** Corrects the times in rows that were written while the clock was ahead, where such a time holds up work (K1). */
import { isDeepStrictEqual } from "node:util";
import type { Ids } from "../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../lib/limits.ts";
import { MIN_STEP_MS } from "../../lib/store/clock/clock_state.ts";
import type { Unit } from "../../lib/store/commit/committer.ts";
import { endOf, endsByItself } from "../../lib/store/ends.ts";
import { firstDue } from "../../lib/store/jobs/jobs.ts";
import type { Prefix } from "../../lib/store/key.ts";
import { setRow, type Write } from "../../lib/store/kv.ts";
import { alertKeys } from "../../lib/store/rows/alerts.ts";
import { catchUpKeys } from "../../lib/store/rows/catch_up.ts";
import { consoleKeys } from "../../lib/store/rows/console.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { erasureKeys } from "../../lib/store/rows/erasures.ts";
import { incidentKeys } from "../../lib/store/rows/incidents.ts";
import { deletionKeys } from "../../lib/store/rows/tenants.ts";
import type { WaitingDeps } from "../delivery/scheduling/make_due.ts";

export type RewindDeps = WaitingDeps & { ids: Ids };

/** The numbers under these names say when something happened, so none of them can be in the future. */
const PAST =
  /^(at|since|\w+_since|failing|disabled|(began|created|dead|degraded|deleted|failed|failing|last|last_failure|last_success|paused|requested|saved|succeeded|updated)_at)$/;
/** No purge or erasure waits longer for its next step. */
const LONGEST_PAUSE_MS = 10 * MINUTE_MS;

/** One change for each row. Null: the row stays as it is. */
export async function* rewindRows(d: RewindDeps): AsyncGenerator<Unit | null> {
  // An event that waits for its fan-out must not look older than its endpoint.
  const createdAt = Math.min(d.now(), await firstDue(d.kv, d.jobs.shards)) - MINUTE_MS;
  for await (
    const unit of rewind(d, endpointKeys.endpoints(), (row, now) => rewindEndpoint(row, now, createdAt))
  ) {
    const revision: Write = setRow(endpointKeys.endpointsRevision(), d.ids.ulid());
    yield unit && { ...unit, writes: [...unit.writes, revision] };
  }
  yield* rewind(
    d,
    catchUpKeys.all(),
    (row, now) =>
      "until" in row
        ? { ...row, until: capped(row.until, now), not_before: capped(row.not_before, now, HOUR_MS) }
        : row,
  );
  yield* rewind(
    d,
    alertKeys.queues(),
    (emails, now) =>
      emails.map((email) => ({
        ...email,
        due: capped(email.due, now, isAhead(email.created_at, now) ? 0 : DAY_MS),
      })),
  );
  const past: Prefix<unknown>[] = [
    endpointKeys.healths(),
    incidentKeys.incidents(),
    incidentKeys.allEvidence(),
    alertKeys.notices(),
    alertKeys.histories(),
    alertKeys.limits(),
    deletionKeys.deletions(),
  ];
  for (const family of past) yield* rewind(d, family);
  yield* rewind(d, deletionKeys.purges(), (row, now) => ({ ...row, due: dueSoon(row.due, now) }));
  yield* rewind(
    d,
    erasureKeys.unfinished(),
    (row, now) => typeof row === "number" ? dueSoon(row, now) : { ...row, due: dueSoon(row.due, now) },
  );
  yield* rewind(d, consoleKeys.sessions(), keepLifetime);
  yield* rewind(d, consoleKeys.portalLinks(), keepLifetime);
}

/** @param correct changes the times that may rightly be in the future */
async function* rewind<T>(
  { kv, now }: RewindDeps,
  prefix: Prefix<T>,
  correct: (row: T, now: number) => T = (row) => row,
): AsyncGenerator<Unit | null> {
  for await (const { key, value: stored, versionstamp } of kv.list({ prefix })) {
    const at = now(), value = withPastCapped(correct(stored, at), at) as T;
    if (isDeepStrictEqual(value, stored)) {
      yield null;
      continue;
    }
    const options = endsByItself(key)
      ? { expireIn: Math.max(1, await endOf({ key, value }, kv, at) - at) }
      : {};
    yield { checks: [{ key, versionstamp }], writes: [setRow(key, value, options)] };
  }
}

const isAhead = (time: number, now: number): boolean => time > now + MIN_STEP_MS;
const capped = (time: number, now: number, maxAheadMs: number = 0): number =>
  isAhead(time, now + maxAheadMs) ? now : time;
const dueSoon = (due: number, now: number): number => Math.min(due, now + LONGEST_PAUSE_MS);

function withPastCapped(value: unknown, now: number, name: string = ""): unknown {
  if (typeof value === "number") return PAST.test(name) ? capped(value, now) : value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => withPastCapped(item, now, name));
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, withPastCapped(field, now, name)]),
  );
}

function rewindEndpoint(row: EndpointRow, now: number, createdAt: number): EndpointRow {
  const { throttle } = row;
  return {
    ...row,
    ...isAhead(row.created_at, now) && { created_at: createdAt },
    ...throttle && isAhead(throttle.since, now) &&
      { throttle: { ...throttle, until: now + throttle.until - throttle.since } },
  };
}

/** A session or a link must not stay valid for as long as the clock was ahead. */
const keepLifetime = <T extends { created_at: number; expires_at: number }>(row: T, now: number): T =>
  isAhead(row.created_at, now) ? { ...row, expires_at: now + row.expires_at - row.created_at } : row;
