/**
 * `Idempotency-Key`: the same request under the same key gets the first response again,
 * without its one-time secrets.
 *
 * Another request under the key gets 409 `idempotency_conflict`. While the first one still runs, a
 * repeat gets 409 `request_in_progress`. A 4xx or 5xx frees the key. Responses are kept for 30 days,
 * per calling key and scope.
 *
 * A process may die between its change and the stored response. Its row then still says "running".
 *
 * - What a command on an owner came to is on the row, too: the command's own commit wrote it. So a retry answers
 *   from it at once, and there is one event.
 * - A request of several commands has a row for what each came to (`parts.ts`). A retry goes on with
 *   the rest at once, unless the first request still runs in the same process or began in release 0.5.0.
 *   So does the retry of a request for one event: only the key's holder can commit it.
 * - Otherwise a retry takes the row over after two minutes and runs again. A change of something else than an
 *   owner may then be made twice, and a key never stays blocked.
 */
import { createHmac } from "node:crypto";
import { ApiError, invalidRequest } from "../../../lib/errors.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { controlKeys, type IdempotencyRow } from "../../../lib/store/rows/control.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import { storedBytes } from "../../../lib/store/measure.ts";
import type { Owners, Tx } from "../../../actors/outbox/owner.ts";
import { IDEMPOTENCY_RUNNING_MS, IDEMPOTENCY_TTL_MS } from "../../../lib/limits.ts";
import {
  type Claimed,
  hasLostCommit,
  MAX_RESULT_BYTES,
  readParts,
  readResponse,
  writeParts,
  writeResponse,
} from "./rows.ts";
import type { Services } from "../services.ts";
import type { HeaderReader } from "../../../lib/listen/plain_messages.ts";

export type Begun = { kind: "run"; claim: Claimed } | { kind: "replay"; status: number; body: string };

/** Each failed try means that another request changed the key's row. */
const MAX_CLAIM_TRIES = 10;

type Deps = Pick<Services, "kv" | "committer" | "now">;

/**
 * The header's value, checked.
 * @throws ApiError 400 at path `Idempotency-Key`
 */
export function idempotencyKeyOf(headers: HeaderReader): string | null {
  const value = headers.get("idempotency-key");
  if (value === null) return null;
  if (!/^[\x20-\x7e]{1,255}$/.test(value)) {
    throw invalidRequest([{
      path: "Idempotency-Key",
      message: "must be 1 to 255 printable ASCII characters",
    }]);
  }
  return value;
}

/**
 * Two requests are the same when method, path with query, media type and body bytes are. The hash is keyed,
 * so that a row tells nothing of its request.
 */
export function fingerprintOf(
  hashKey: Uint8Array,
  method: string,
  target: string,
  contentType: string,
  body: Uint8Array,
): string {
  const mac = createHmac("sha256", hashKey).update(JSON.stringify(["idem", method, target, contentType]));
  return mac.update(body).digest("hex");
}

/**
 * Claims the key for this request, or finds the response it had.
 * @param resumable see `Route.resumable`. A repeat may take over at once: each commit of the first one
 *   checks the row, and fails then
 * @param isAlone no other request under this key was running in this service when it came
 */
export async function begin(
  deps: Deps,
  id: Claimed["id"],
  fingerprint: string,
  { resumable, isAlone }: { resumable: boolean; isAlone: boolean },
): Promise<Begun> {
  const key = controlKeys.idempotency(...id);
  for (let tries = 0; tries < MAX_CLAIM_TRIES; tries++) {
    const now = deps.now();
    const { value: row, versionstamp } = await deps.kv.get(key);
    if (row !== null && row.expires_at > now) {
      if (row.fingerprint !== fingerprint) throw conflict();
      if (row.response !== null) {
        return {
          kind: "replay",
          status: row.response.status,
          body: await readResponse(deps.kv, id, row.response),
        };
      }
      const claim = claimOf(id, row, versionstamp!);
      claim.ran = row.ran ?? await listInParts(deps, claim, row.ran_items);
      if (claim.ran !== null) {
        claim.commits.set(versionstamp!, key);
        return { kind: "run", claim };
      }
      if (!(row.resumable && isAlone) && row.started_at + IDEMPOTENCY_RUNNING_MS > now) throw inProgress();
    } else if (resumable && !isAlone) {
      // The other one may have lost the key without knowing. In a shared turn it would pass on this one's check.
      throw inProgress();
    }
    // `holdKey` tells two claims apart by their start.
    const value = running(fingerprint, Math.max(now, (row?.started_at ?? 0) + 1));
    if (resumable) value.resumable = true;
    const settled = await deps.committer.commit({
      tenant: id[1],
      checks: [{ key, versionstamp }],
      writes: [setRow(key, value, { expireIn: IDEMPOTENCY_TTL_MS })],
    });
    if (settled.ok) return { kind: "run", claim: claimOf(id, value, settled.versionstamp) };
  }
  throw inProgress();
}

/** Of each service: how many requests are running under each key. */
const RUNNING = new WeakMap<Deps, Map<string, number>>();

/** @param request gets whether no other request under this key is running in this service */
export async function whileRunning<T>(
  service: Deps,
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

function claimOf(id: Claimed["id"], row: IdempotencyRow, versionstamp: string): Claimed {
  const { fingerprint, started_at: startedAt } = row;
  return { id, fingerprint, versionstamp, startedAt, ran: null, parts: new Map(), commits: new Map() };
}

/** A command's result that is a list too long for the key's row. Null: there is none, or it is being deleted. */
async function listInParts({ kv }: Deps, claim: Claimed, items: number | undefined): Promise<Claimed["ran"]> {
  if (items === undefined) return null;
  const result = (await readParts<unknown[]>(kv, claim)).flatMap((part) => part.result);
  return result.length === items ? { result } : null;
}

/**
 * The owners for a request under a key. The commit of its first command also writes what the command came to on
 * the key's row. If that was done before, the command does not run again.
 */
export function ownersUnder(claim: Claimed, { owners, now }: Pick<Services, "owners" | "now">): Owners {
  let commands = 0;
  return {
    ...owners,
    async run<T>(owner: OwnerRef, command: (tx: Tx) => Promise<T> | T): Promise<T> {
      if (commands++ > 0) return await owners.run(owner, command);
      if (claim.ran !== null) return claim.ran.result as T;
      let runs = 0;
      const run = (mayUseParts: boolean): Promise<{ result: T; kept: boolean }> =>
        owners.run(owner, async (tx) => {
          await holdKey(tx, claim, runs++ > 0);
          const result = await command(tx);
          const key = controlKeys.idempotency(...claim.id), row = running(claim.fingerprint, now());
          if (storedBytes(result) <= MAX_RESULT_BYTES) {
            tx.set(key, { ...row, ran: { result } }, IDEMPOTENCY_TTL_MS);
          } else if (mayUseParts && Array.isArray(result)) {
            writeParts(tx, claim, [...result.keys()], result);
            tx.set(key, { ...row, ran_items: result.length }, IDEMPOTENCY_TTL_MS);
          } else return { result, kept: false };
          tx.onCommit((versionstamp) => claim.commits.set(versionstamp, key));
          return { result, kept: true };
        });
      const ran = await run(true).catch((error) => {
        const tooLarge = error instanceof ApiError && error.code === "payload_too_large";
        if (!tooLarge || claim.parts.size === 0) throw error;
        // The command may fit its commit without its result.
        claim.parts.clear();
        return run(false);
      }).catch((error) => {
        // Ingestion tries again with the tenant that has the name by now. That command must hold the key, too.
        if (error instanceof ApiError && error.code === "tenant_not_found") commands--;
        throw error;
      });
      if (ran.kept) claim.ran = ran;
      return ran.result;
    },
  };
}

/**
 * The command's commit fails once another request has the key.
 * @param again it failed before
 * @throws ApiError 409 when another request has it by now. That one may even be in the same turn, whose commit checks
 *   the key once.
 */
export async function holdKey(tx: Tx, claim: Claimed, again: boolean): Promise<void> {
  const key = controlKeys.idempotency(...claim.id);
  if (again || tx.now >= claim.startedAt + IDEMPOTENCY_RUNNING_MS) {
    const row = await tx.get(key);
    if (row?.started_at !== claim.startedAt || row.response !== null) throw inProgress();
  }
  tx.check({ key, versionstamp: claim.versionstamp });
}

const running = (fingerprint: string, now: number): IdempotencyRow => ({
  fingerprint,
  response: null,
  started_at: now,
  expires_at: now + IDEMPOTENCY_TTL_MS,
});

/**
 * Stores the response without the fields in `oneTime`, because a secret is never stored in the clear. The
 * stored body says so: `"secret_replayed":false`.
 * @param body the JSON text as answered, or "" for none
 * @throws ApiError 503 when the store has lost what the response reports
 */
export async function finish(
  deps: Deps,
  claim: Claimed,
  status: number,
  body: string,
  oneTime: readonly string[],
): Promise<void> {
  const kept = oneTime.length === 0 ? body : withoutSecrets(body, oneTime);
  const isStored = await writeResponse(deps, claim, running(claim.fingerprint, deps.now()), status, kept)
    .catch(async (error) => {
      await refuseIfLost(deps, claim);
      throw error;
    });
  if (!isStored) await refuseIfLost(deps, claim);
}

async function refuseIfLost(deps: Deps, claim: Claimed): Promise<void> {
  if (!deps.kv.onFailover || !await hasLostCommit(deps.kv, claim)) return;
  await abandon(deps, { ...claim, ran: null }).catch(() => {}); // else its lease ends
  throw new ApiError(
    "unavailable",
    "Cannot complete the request: the store lost its change in a failover.",
    "Send the same request again, with the same Idempotency-Key.",
    undefined,
    { "retry-after": "1" },
  );
}

/** Frees the key after a refusal, unless something was written all the same. */
export async function abandon(deps: Deps, claim: Claimed): Promise<void> {
  if (claim.ran !== null) return;
  await deps.committer.commit({
    tenant: claim.id[1],
    checks: [{ key: controlKeys.idempotency(...claim.id), versionstamp: claim.versionstamp }],
    writes: [{ op: "delete", key: controlKeys.idempotency(...claim.id) }],
  });
}

function withoutSecrets(body: string, oneTime: readonly string[]): string {
  const answer = JSON.parse(body) as Record<string, unknown>;
  for (const field of oneTime) delete answer[field];
  return JSON.stringify({ ...answer, secret_replayed: false });
}

const conflict = () =>
  new ApiError(
    "idempotency_conflict",
    "Cannot run this request: its Idempotency-Key was used for another one.",
    "Use a fresh Idempotency-Key for a different request.",
  );

const inProgress = () =>
  new ApiError(
    "request_in_progress",
    "Cannot respond yet: the first request under this Idempotency-Key is still running.",
    "Send the same request again in a moment.",
    undefined,
    { "retry-after": "1" },
  );
