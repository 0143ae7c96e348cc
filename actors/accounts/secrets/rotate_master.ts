/**
 * `pylota-webhooks secrets rotate-master`: seals every sealed value of every endpoint and source again under the next master key.
 * Stored responses follow. After that, the old key opens nothing any more.
 *
 * - A killed run can go on where it was: each commit holds the rows and how far the run has come.
 * - Services that have both keys may run meanwhile. A row that one of them changed is read and sealed again.
 *   Every commit writes the endpoints' revision, so that no service keeps a stale copy.
 * - Passes repeat until one finds nothing. So a value that a service sealed under the old key
 *   meanwhile is found, too.
 */
import { ApiError } from "../../../lib/errors.ts";
import type { EndpointId, SourceId } from "../../../lib/ids.ts";
import { after, within } from "../../../lib/store/key.ts";
import { getAll, LEAST_CHECKS_PER_COMMIT, setRow, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type MasterRotationRow, storeKeys } from "../../../lib/store/rows/store.ts";
import { type Sealer, SealError } from "../../../lib/runtime/seal.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { type AuditedDeps, auditWrites } from "../../audit/write.ts";
import { SEALED_COLUMNS, type SealedColumn, secretAad } from "../../delivery/endpoints/secrets.ts";
import { resealResponses } from "../../delivery/attempts/responses/reseal.ts";
import { sourceKeys } from "../../../lib/store/rows/sources.ts";
import { sourceAad } from "../../delivery/endpoints/source_cache.ts";

export interface RotateDeps extends AuditedDeps {
  /** Opens values of both keys and seals under the next one. */
  sealer: Sealer;
  /** Called after every batch of endpoints. */
  progress?(done: Progress): void;
  /** Called with the number of stored responses that are sealed again so far. */
  responseProgress?(count: number): void;
}

export interface Progress {
  /** Endpoints looked at in this pass. */
  endpoints: number;
  /** Values sealed again in this run. */
  resealed: number;
}

/** A value nobody can open any more; it stays as it is. */
export interface Unopenable {
  endpoint: EndpointId | SourceId;
  column: SealedColumn | "secrets_enc";
  code: string;
}

export interface Rotated extends Progress {
  /** Stored responses sealed again in this run. */
  responses: number;
  /** The last endpoint that an earlier, killed run had done, or null. */
  resumedAfter: EndpointId | null;
  /** Values of deleted endpoints are left out: nothing asks for them again. */
  unopenable: Unopenable[];
}

/** Endpoints sealed again in one commit. It checks each, and holds so many of any size. */
const BATCH = LEAST_CHECKS_PER_COMMIT;
/** If so many passes find something, a service still seals under the old key: it lacks the next one. */
const MAX_PASSES = 5;

/** @throws ApiError 409 `invalid_state` when values under another key keep appearing. */
export async function rotateMaster(d: RotateDeps): Promise<Rotated> {
  const found = (await d.kv.get(storeKeys.masterRotation())).value;
  const resumedAfter = found?.kid === d.sealer.kid ? found.after : null;
  const done: Rotated = { endpoints: 0, resealed: 0, responses: 0, resumedAfter, unopenable: [] };
  for (let pass = 0, from = resumedAfter;; pass++, from = null) {
    const before = done.resealed;
    done.endpoints = 0;
    done.unopenable = [];
    await onePass(d, from, done);
    await resealSources(d, done);
    // Only a whole pass that found nothing ends the run. One that began in the middle saw only a part.
    if (from === null && done.resealed === before) break;
    if (pass === MAX_PASSES) throw keepsAppearing();
  }
  done.responses = await resealResponses(d, (count) => d.responseProgress?.(count));
  const writes: Write[] = [{ op: "delete", key: storeKeys.masterRotation() }];
  if (done.resealed > 0 || resumedAfter !== null) {
    const entry = { action: "master_key.rotated", by: null, tenant: null, partner: null };
    writes.push(...auditWrites(d, { ...entry, subject: d.sealer.kid }));
  }
  await d.committer.commit({ checks: [], writes });
  return done;
}

async function onePass(d: RotateDeps, from: EndpointId | null, done: Rotated): Promise<void> {
  for (let at = from;;) {
    const start = at === null ? within(endpointKeys.endpoints(), "") : after(endpointKeys.endpoint(at));
    const ids: EndpointId[] = [];
    const rows = d.kv.list({ prefix: endpointKeys.endpoints(), start }, { limit: BATCH });
    for await (const entry of rows) ids.push(entry.key[1] as EndpointId);
    if (ids.length === 0) return;
    at = ids.at(-1)!;
    const batch = await resealBatch(d, ids, at);
    done.endpoints += ids.length;
    done.resealed += batch.resealed;
    done.unopenable.push(...batch.unopenable);
    d.progress?.({ endpoints: done.endpoints, resealed: done.resealed });
  }
}

/**
 * Seals a batch of endpoints again, in one commit with how far the pass has come. No commit when all are
 * sealed already.
 */
async function resealBatch(d: RotateDeps, ids: readonly EndpointId[], at: EndpointId) {
  return await change(d.committer, "master rotation", async () => {
    const result = { resealed: 0, unopenable: [] as Unopenable[] };
    const checks = [], writes: Write[] = [];
    for (const { key, value, versionstamp } of await getAll(d.kv, ids.map(endpointKeys.endpoint))) {
      if (value === null) continue;
      const row = { ...value };
      const resealed = await resealRow(d, row, result.unopenable);
      if (resealed === 0) continue;
      result.resealed += resealed;
      checks.push({ key, versionstamp });
      writes.push(setRow(key, row));
    }
    // A token is bound to the sealed credentials, which change here. The next attempt fetches another.
    for (const { key, value } of await getAll(d.kv, ids.map(endpointKeys.token))) {
      if (value !== null && !d.sealer.isCurrent(value.sealed)) writes.push({ op: "delete", key });
    }
    if (writes.length === 0) return { unit: null, result };
    const cursor: MasterRotationRow = { kid: d.sealer.kid, after: at };
    writes.push(
      setRow(endpointKeys.endpointsRevision(), d.ids.ulid()),
      setRow(storeKeys.masterRotation(), cursor),
    );
    return { unit: { checks, writes }, result };
  });
}

/** Seals the row's values again, in place. Returns how many there were. */
async function resealRow(d: RotateDeps, row: EndpointRow, unopenable: Unopenable[]): Promise<number> {
  let resealed = 0;
  for (const column of SEALED_COLUMNS) {
    const sealed = row[column];
    if (typeof sealed !== "string" || d.sealer.isCurrent(sealed)) continue;
    const aad = secretAad(column, row.id);
    try {
      row[column] = await d.sealer.seal(await d.sealer.open(sealed, aad), aad);
      resealed++;
    } catch (error) {
      if (!(error instanceof SealError)) throw error;
      if (row.deleted_at === null) unopenable.push({ endpoint: row.id, column, code: error.code });
    }
  }
  return resealed;
}

async function resealSources(d: RotateDeps, done: Rotated): Promise<void> {
  for await (const { key, value: row, versionstamp } of d.kv.list({ prefix: sourceKeys.sources() })) {
    if (d.sealer.isCurrent(row.secrets_enc)) continue;
    try {
      const aad = sourceAad(row.id),
        secrets_enc = await d.sealer.seal(await d.sealer.open(row.secrets_enc, aad), aad);
      // After a conflict, the next pass finds the row again.
      await d.committer.commit({
        checks: [{ key, versionstamp }],
        writes: [setRow(key, { ...row, secrets_enc })],
      });
      done.resealed++;
    } catch (error) {
      if (!(error instanceof SealError)) throw error;
      done.unopenable.push({ endpoint: row.id, column: "secrets_enc", code: error.code });
    }
  }
}

const keepsAppearing = () =>
  new ApiError(
    "invalid_state",
    "Cannot finish the rotation: values under the old master key keep appearing.",
    "Restart every service with PM_MASTER_KEY_NEXT set, then run this again.",
  );
