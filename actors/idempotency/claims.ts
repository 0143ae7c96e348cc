/**
 * The lease on an idempotency key, for a request that may need several commits. The request claims the key, runs, and
 * stores its response. A 4xx or 5xx frees the key. A repeat that finds the lease:
 *
 * - continues at once if the commits so far have recorded their results (`parts.ts`)
 * - runs again once the holder's instance has died, or the lease has ended, unless its change is made (`change_marker.ts`)
 * - gets 409 `request_in_progress` when the holder shows that it lives. In a dialect it waits for the response.
 */
import { ApiError } from "../../lib/errors.ts";
import { MAX_DEADLINE_MS, SECOND_MS } from "../../lib/limits.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { setRow } from "../../lib/store/kv.ts";
import { IDEMPOTENCY_RUNNING_MS, type IdempotencyRow } from "../../lib/store/rows/control.ts";
import { jobKeys } from "../../lib/store/rows/jobs.ts";
import { type IdempotencyDeps, isClaimRow, type KeyState, lookUp, type RequestKey } from "./lookup.ts";
import { changeLost, type Claimed, hasLostCommit, readParts, rowFor, writeResponse } from "./rows.ts";

export type Begun<Reply> = { kind: "run"; claim: Claimed } | { kind: "replay"; reply: Reply };

/** A repeat waits so long there for a first request that may have died. That one may be a test delivery. */
export const FIRST_RESPONSE_LEASE_MS = MAX_DEADLINE_MS + 5 * SECOND_MS;
const FIRST_POLL_MS = 25, MAX_POLL_MS = SECOND_MS / 2;
const MAX_WAIT_MS = FIRST_RESPONSE_LEASE_MS + SECOND_MS;

export interface Claiming {
  /** The request commits in parts, so a repeat can resume it at any time. */
  resumable: boolean;
  /** No other request under this key was running in this service when it came. */
  isAlone: boolean;
  /** The request is safe to repeat, so it writes no lease. */
  isSafe: boolean;
}

/**
 * Claims the key for this request, or finds the response it had.
 * @param replyOf the stored response of a row. Null: it has none that is of use
 * @throws ApiError 409, or 503 in a dialect
 */
export async function begin<Reply>(
  d: IdempotencyDeps,
  key: RequestKey,
  { resumable, isAlone, isSafe }: Claiming,
  replyOf: (row: IdempotencyRow) => Promise<Reply | null>,
): Promise<Begun<Reply>> {
  const isDialect = key.secret !== null;
  let firstBeat: string | undefined;
  for (let waitedMs = 0; waitedMs <= MAX_WAIT_MS;) {
    const [state, ownBeat] = await Promise.all([lookUp(d, key), isSafe ? null : beatOf(d, d.jobs.instance)]);
    const { row } = state;
    if (row !== null && !isClaimRow(row)) throw inProgress(); // only a request for one event can replay it
    const reply = row && await replyOf(row);
    if (reply !== null) return { kind: "replay", reply };
    const claim = claimOf(key, state, row?.started_at ?? 0);
    if (isSafe || row !== null && await resumeFrom(d, claim, row)) return { kind: "run", claim };
    // The other one may have lost the key without knowing. In a shared turn it would pass on this one's check.
    if (row === null && resumable && !isAlone) throw inProgress();

    let isHeld = row?.response === null && !(row.resumable && isAlone) &&
      Math.abs(d.now() - row.started_at) < IDEMPOTENCY_RUNNING_MS;
    if (isHeld) {
      const beat = row!.by === undefined || row!.by === d.jobs.instance
        ? undefined
        : await beatOf(d, row!.by);
      if (beat === null) isHeld = false;
      else if (!isDialect && (beat === undefined || beat !== (firstBeat ??= beat))) throw inProgress();
    }
    if (!isHeld) {
      // `holdKey` tells two claims apart by their start.
      const lease = rowFor(key, claim.startedAt = Math.max(d.now(), claim.startedAt + 1));
      if (isDialect) lease.expires_at = lease.started_at + FIRST_RESPONSE_LEASE_MS;
      if (resumable) lease.resumable = true;
      if (ownBeat !== null) lease.by = d.jobs.instance;
      const writes = [setRow(state.location, lease, { expireIn: key.ttlMs })];
      const settled = await d.committer.commit({ tenant: key.id[1], checks: state.checks, writes });
      if (settled.ok) return { kind: "run", claim: { ...claim, versionstamp: settled.versionstamp } };
    }
    const ms = Math.min(FIRST_POLL_MS + waitedMs, MAX_POLL_MS);
    if (isHeld) await pause(ms, d.timers);
    waitedMs += ms;
  }
  throw inProgress(isDialect ? "unavailable" : "request_in_progress");
}

/** The version of an instance's heartbeat. Null: it has none, as after the others have found it dead. */
const beatOf = async ({ kv }: IdempotencyDeps, instance: string): Promise<string | null> =>
  (await kv.get(jobKeys.heartbeat(instance))).versionstamp;

/** Of each service: how many requests are running under each key. */
const RUNNING = new WeakMap<IdempotencyDeps, Map<string, number>>();

/** @param request gets whether no other request under this key is running in this service */
export async function whileRunning<T>(
  service: IdempotencyDeps,
  id: Claimed["id"],
  request: (isAlone: boolean) => Promise<T>,
): Promise<T> {
  if (!RUNNING.has(service)) RUNNING.set(service, new Map());
  const counts = RUNNING.get(service)!, name = id.join(" ");
  counts.set(name, (counts.get(name) ?? 0) + 1);
  try {
    return await request(counts.get(name) === 1);
  } finally {
    if (counts.get(name) === 1) counts.delete(name);
    else counts.set(name, counts.get(name)! - 1);
  }
}

function claimOf(key: RequestKey, { location, versionstamp }: KeyState, startedAt: number): Claimed {
  return { ...key, location, versionstamp, startedAt, ran: null, parts: new Map(), commits: new Map() };
}

/** Gives the claim the result of an earlier try's command. False: there is none, or its parts are being deleted. */
async function resumeFrom(
  { kv }: IdempotencyDeps,
  claim: Claimed,
  { ran, ran_items }: IdempotencyRow,
): Promise<boolean> {
  if (ran_items !== undefined) {
    const result = (await readParts<unknown[]>(kv, claim)).flatMap((part) => part.result);
    if (result.length === ran_items) ran = { result };
    else claim.commits.clear();
  }
  if (ran === undefined) return false;
  claim.ran = ran;
  claim.commits.set(claim.versionstamp!, claim.location);
  return true;
}

/**
 * Stores the response.
 * @param body as `storedBody` returns it
 * @throws ApiError 503 when the store has lost what the response reports
 */
export async function finish(
  deps: IdempotencyDeps,
  claim: Claimed,
  status: number,
  body: string,
): Promise<void> {
  const isStored = await writeResponse(deps, claim, rowFor(claim, deps.now()), status, body)
    .catch(async (error) => {
      await refuseIfLost(deps, claim);
      throw error;
    });
  if (!isStored) await refuseIfLost(deps, claim);
}

async function refuseIfLost(deps: IdempotencyDeps, claim: Claimed): Promise<void> {
  if (!deps.kv.onFailover || !await hasLostCommit(deps.kv, claim)) return;
  await abandon(deps, { ...claim, ran: null }).catch(() => {}); // else its lease ends
  throw changeLost();
}

/** Frees the key after a refusal, unless something was written all the same. */
export async function abandon(deps: IdempotencyDeps, claim: Claimed): Promise<void> {
  if (claim.ran !== null) return;
  await deps.committer.commit({
    tenant: claim.id[1],
    checks: [{ key: claim.location, versionstamp: claim.versionstamp }],
    writes: [{ op: "delete", key: claim.location }],
  });
}

export const inProgress = (code: "request_in_progress" | "unavailable" = "request_in_progress"): ApiError =>
  new ApiError(
    code,
    "Cannot respond yet: the first request under this Idempotency-Key is still running.",
    "Send the same request again in a moment.",
    undefined,
    { "retry-after": "1" },
  );
