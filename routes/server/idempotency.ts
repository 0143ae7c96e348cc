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
 * - A request of several commands has a row for what each came to (`idempotent_parts.ts`). A retry goes on with
 *   the rest.
 * - Otherwise a retry takes the row over after two minutes and runs again. A change of something else than an
 *   owner may then be made twice, and a key never stays blocked.
 */
import { createHmac } from "node:crypto";
import { ApiError, invalidRequest } from "../../lib/errors.ts";
import type { KvKey } from "../../lib/store/key.ts";
import { setRow } from "../../lib/store/kv.ts";
import { controlKeys, type IdempotencyRow } from "../../lib/store/rows/control.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import { storedBytes } from "../../lib/store/measure.ts";
import type { Owners, Tx } from "../../actors/outbox/owner.ts";
import { IDEMPOTENCY_RUNNING_MS, IDEMPOTENCY_TTL_MS } from "../../lib/limits.ts";
import type { Services } from "./services.ts";

/** A larger result is not kept beside its command. */
const MAX_RESULT_BYTES = 50_000;
/** Characters of a body in one row. Even at two bytes each they stay below the limit of a value. */
const CHUNK_CHARS = 25_000;

/** A claimed `Idempotency-Key`: where its row is, which request it is for, and the row's version. */
export interface Claimed {
  id: readonly [keyId: string, scope: string, idempotencyKey: string];
  fingerprint: string;
  versionstamp: string;
  /** Unix ms. Two minutes later another request may take the key over. */
  startedAt: number;
  /** The request's command on an owner is written, with what it came to. The row has another version then. */
  ran: { result?: unknown } | null;
  /** Rows of what its commands came to, where it has several. They go when the response is stored. */
  parts: Set<KvKey>;
}

export type Begun = { kind: "run"; claim: Claimed } | { kind: "replay"; status: number; body: string };

type Deps = Pick<Services, "kv" | "committer" | "now">;

/**
 * The header's value, checked.
 * @throws ApiError 400 at path `Idempotency-Key`
 */
export function idempotencyKeyOf(headers: Headers): string | null {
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

/** Claims the key for this request, or finds the response it had. */
export async function begin(deps: Deps, id: Claimed["id"], fingerprint: string): Promise<Begun> {
  for (;;) {
    const now = deps.now();
    const { value: row, versionstamp } = await deps.kv.get(controlKeys.idempotency(...id));
    if (row !== null && row.expires_at > now) {
      if (row.fingerprint !== fingerprint) throw conflict();
      if (row.response !== null) return await replay(deps, id, row.response);
      if (row.ran) {
        const { started_at: startedAt, ran } = row;
        return {
          kind: "run",
          claim: { id, fingerprint, versionstamp: versionstamp!, startedAt, ran, parts: new Set() },
        };
      }
      if (row.started_at + IDEMPOTENCY_RUNNING_MS > now) throw inProgress();
    }
    const value = running(fingerprint, now);
    const settled = await deps.committer.commit({
      tenant: id[1],
      checks: [{ key: controlKeys.idempotency(...id), versionstamp }],
      writes: [setRow(controlKeys.idempotency(...id), value, { expireIn: IDEMPOTENCY_TTL_MS })],
    });
    if (settled.ok) {
      const { versionstamp } = settled;
      return {
        kind: "run",
        claim: { id, fingerprint, versionstamp, startedAt: now, ran: null, parts: new Set() },
      };
    }
  }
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
      const ran = await owners.run(owner, async (tx) => {
        await holdKey(tx, claim, runs++ > 0);
        const result = await command(tx);
        if (storedBytes(result) > MAX_RESULT_BYTES) return { result, kept: false };
        tx.set(
          controlKeys.idempotency(...claim.id),
          { ...running(claim.fingerprint, now()), ran: { result } },
          IDEMPOTENCY_TTL_MS,
        );
        return { result, kept: true };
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
    if (row?.started_at !== claim.startedAt) throw inProgress();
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
 */
export async function finish(
  deps: Deps,
  claim: Claimed,
  status: number,
  body: string,
  oneTime: readonly string[],
): Promise<void> {
  const kept = oneTime.length === 0 ? body : withoutSecrets(body, oneTime);
  const chunks = kept.length > CHUNK_CHARS ? Math.ceil(kept.length / CHUNK_CHARS) : undefined;
  const value: IdempotencyRow = {
    ...running(claim.fingerprint, deps.now()),
    response: { status, body: chunks === undefined ? kept : "", ...(chunks === undefined ? {} : { chunks }) },
  };
  const expireIn = IDEMPOTENCY_TTL_MS;
  await deps.committer.commit({
    tenant: claim.id[1],
    // Where the command ran, whoever else answers from its result writes the same.
    checks: claim.ran === null
      ? [{ key: controlKeys.idempotency(...claim.id), versionstamp: claim.versionstamp }]
      : [],
    writes: [
      setRow(controlKeys.idempotency(...claim.id), value, { expireIn }),
      ...Array.from(
        { length: chunks ?? 0 },
        (
          _,
          i,
        ) => (setRow(
          controlKeys.idempotencyChunk(...claim.id, i),
          kept.slice(i * CHUNK_CHARS, (i + 1) * CHUNK_CHARS),
          { expireIn },
        )),
      ),
      ...Array.from(claim.parts, (key) => ({ op: "delete" as const, key })),
    ],
  });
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

async function replay(deps: Deps, id: Claimed["id"], response: NonNullable<IdempotencyRow["response"]>) {
  let body = response.body;
  for (let i = 0; i < (response.chunks ?? 0); i++) {
    body += (await deps.kv.get(controlKeys.idempotencyChunk(...id, i))).value ?? "";
  }
  return { kind: "replay" as const, status: response.status, body };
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
    "Cannot answer yet: the first request under this Idempotency-Key is still running.",
    "Send the same request again in a moment.",
    undefined,
    { "retry-after": "1" },
  );
