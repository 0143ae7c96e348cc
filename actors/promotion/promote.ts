/**
 * The service's side of `pylota-webhooks store promote` (H1). The command asks for the store's standing, has later changes
 * repeated, has sessions or a staging copy's ways out cut off, and then finishes. Until that last commit the store stays
 * held, so a promotion that is interrupted can be run again.
 */
import { parseKey } from "../../lib/api_key_text.ts";
import { ApiError, invalidRequest, invalidState } from "../../lib/errors.ts";
import type { Id } from "../../lib/ids.ts";
import { change } from "../../lib/store/commit/change.ts";
import type { JobRange } from "../../lib/store/jobs/pending_jobs.ts";
import { getAll, setRow, type Write } from "../../lib/store/kv.ts";
import { causeOfHold, promoted } from "../../lib/store/live/hold.ts";
import { lastActivityOf, lastEntryOf } from "../../lib/store/live/last_activity.ts";
import { isOwnEnvironment } from "../../lib/store/live/recognise.ts";
import { controlKeys } from "../../lib/store/rows/control.ts";
import { erasureKeys } from "../../lib/store/rows/erasures.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { deletionKeys } from "../../lib/store/rows/tenants.ts";
import { liveHeartbeats } from "../../lib/store/versions/live_instances.ts";
import { ensureKey } from "../accounts/keys/api_keys.ts";
import { ROLES } from "../accounts/keys/roles.ts";
import { auditWrites } from "../audit/write.ts";
import { countBacklog } from "../delivery/stats/backlog.ts";
import { rowsOfAll } from "../delivery/stats/backlog_rows.ts";
import { runDueRequests } from "../mail/erasure/requests.ts";
import { addWithdrawal } from "../outbox/relay/withdrawals.ts";
import { SESSIONS, STAGING } from "./cut_off.ts";
import type { PromotionDeps } from "./deps.ts";
import type {
  FinishRequest,
  LaterChange,
  Outcome,
  Standing,
  Waiting,
  WalkCursor,
  Withdrawals,
} from "./protocol.ts";
import { repeatChange } from "./repeat.ts";
import { walk } from "./walk.ts";

export async function standingOf(d: PromotionDeps): Promise<Standing> {
  const hold = d.hold(), recorded = hold !== null && "as_of" in hold ? hold.as_of : undefined;
  const as_of = recorded ?? await lastActivityOf(d.kv);
  // A copy has the heartbeats of the live store's instances.
  const delivering = (await liveHeartbeats(d.kv, d.now)).flatMap(({ value }) =>
    value.deliveries_off || value.at <= (recorded ?? 0) ? [] : value.at
  );
  if (d.isDelivering) delivering.push(d.now());
  const { environment, repeated_until = 0 } = (await d.kv.get(storeKeys.schema())).value!;
  return {
    hold: hold && { reason: hold.reason, cause: causeOfHold(hold) },
    as_of,
    last_entry_at: await lastEntryOf(d.kv, as_of),
    repeated_until,
    environment: {
      recorded: isOwnEnvironment(environment, d.environment) ? null : environment!,
      present: d.environment,
    },
    now: d.now(),
    delivering_at: delivering.length === 0 ? null : Math.max(...delivering),
    key_mode: d.mode,
    outboxes: (await d.outboxes.list()).map(({ name }) => name),
  };
}

export async function waitingIn(d: PromotionDeps): Promise<Waiting> {
  const all = rowsOfAll(d.kv);
  const { endpoints, unrouted } = await countBacklog(d.kv, d.now(), {
    ...all,
    jobs: all.jobs.map(withoutCancelled),
  });
  const rows = await Promise.all([...endpoints].map(async ([id, { waiting }]) => {
    const row = (await d.directory.endpoint(id))?.row;
    return row?.enabled && row.deleted_at === null ? waiting : 0;
  }));
  const counts = rows.filter((count) => count > 0);
  return {
    deliveries: counts.reduce((sum, count) => sum + count, 0),
    endpoints: counts.length,
    unrouted_events: unrouted.events,
  };
}

/** A cancelled job stays in the store until the pipeline has written its dead attempts. */
async function* withoutCancelled(jobs: JobRange): JobRange {
  for await (const row of jobs) if (row.value.kind !== "deliver" || !row.value.cancelled) yield row;
}

/** Those of the entries that the store's audit log has. */
export async function knownEntries(d: PromotionDeps, ids: readonly Id<"audit">[]): Promise<Id<"audit">[]> {
  const rows = await getAll(d.kv, ids.map((id) => controlKeys.audit({ level: "platform" }, id)));
  return ids.filter((_, i) => rows[i]!.value !== null);
}

export async function repeatChanges(d: PromotionDeps, changes: readonly LaterChange[]): Promise<Outcome[]> {
  requireStill(d);
  const outcomes: Outcome[] = [];
  for (const entry of changes) outcomes.push(await repeatChange(d, entry));
  return outcomes;
}

export async function withdrawCopies(d: PromotionDeps, { tenants, events }: Withdrawals): Promise<void> {
  requireStill(d);
  for (const tenant of tenants) await addWithdrawal(d, { tenant });
  if (events.length > 0) await addWithdrawal(d, { digests: events });
}

export function cutOff(d: PromotionDeps, isStaging: boolean, cursor: WalkCursor): Promise<WalkCursor | null> {
  requireStill(d);
  return walk(d, isStaging ? STAGING : SESSIONS, cursor);
}

/** @throws ApiError 503 while a deletion or an erasure has yet to reach all its events */
export async function finishPromotion(
  d: PromotionDeps,
  { staging_key, repeated_until }: FinishRequest,
): Promise<void> {
  if (d.isDelivering) return; // The response was lost.
  await finishRemovals(d);
  const writes: Write[] = [];
  if (staging_key !== undefined) {
    const key = parseKey(staging_key);
    if (key?.mode !== d.mode) throw invalidRequest([{ path: "staging_key", message: "must be an API key" }]);
    await ensureKey(d, key, { name: "staging", permissions: [...ROLES.admin] });
    // With another id, this store takes a copy of production's outbox for a copy.
    writes.push(setRow(storeKeys.id(), d.ids.ulid()));
  }
  const action = staging_key === undefined ? "store.promoted" : "store.promoted_to_staging";
  await change(d.committer, "promotion", async () => {
    const { key, value, versionstamp } = await d.kv.get(storeKeys.schema());
    if (value!.transfer !== undefined) throw inTransfer();
    const row = { ...promoted(value!, d.now()), environment: d.environment };
    if (repeated_until !== undefined) row.repeated_until = repeated_until;
    if (staging_key !== undefined) row.staging_since = d.now();
    const audit = auditWrites(d, { action, by: null, tenant: null, partner: null, subject: "platform" });
    return {
      unit: { checks: [{ key, versionstamp }], writes: [setRow(key, row), ...writes, ...audit] },
      result: null,
    };
  });
}

/** An event is sent until its deletion or erasure has reached it. That includes those that the backup has interrupted. */
async function finishRemovals(d: PromotionDeps): Promise<void> {
  await Promise.all(["tenant_deletions", "payload_erasures"].map((task) => d.background.request(task)));
  await runDueRequests({ ...d, stopping: () => false });
  const [purges, erasures] = await Promise.all([
    Array.fromAsync(d.kv.list({ prefix: deletionKeys.purges() })),
    Array.fromAsync(d.kv.list({ prefix: erasureKeys.unfinished() })),
  ]);
  const isLeft = purges.some(({ value }) => value.round === 1) ||
    erasures.some(({ value }) => typeof value !== "number" && value.erasure.completed_at === null);
  if (!isLeft) return;
  throw new ApiError(
    "unavailable",
    "Cannot promote the store yet: a deletion or an erasure is under way.",
    "Run the command again.",
    undefined,
    { "retry-after": "1" },
  );
}

function requireStill({ isDelivering }: PromotionDeps): void {
  if (!isDelivering) return;
  throw invalidState(
    "Cannot promote this store: its service is delivering.",
    "Check that you have named the right store.",
  );
}

export const inTransfer = (): ApiError =>
  invalidState(
    "Cannot promote this store: it is frozen, or an import into it has not finished.",
    "Finish the copy, or run: pylota-webhooks store thaw",
  );
