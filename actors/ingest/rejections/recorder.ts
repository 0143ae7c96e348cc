/**
 * Records rejected events with a write-behind buffer. Its write resolves the tenants, and merges the entries into the rows.
 */
import { createHash } from "node:crypto";
import { ApiError } from "../../../lib/errors.ts";
import type { Ids, TenantId } from "../../../lib/ids.ts";
import { DAY_MS, SECOND_MS } from "../../../lib/limits.ts";
import { makeLru } from "../../../lib/lru.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { setRow } from "../../../lib/store/kv.ts";
import {
  type Rejection,
  REJECTION_SHARDS,
  rejectionKeys,
  REJECTIONS_KEPT_MS,
} from "../../../lib/store/rows/rejections.ts";
import { scopeName, scopeNamed } from "../../../lib/store/rows/tenants.ts";
import { partnerOf, type Principal } from "../../accounts/model/principal.ts";
import { WriteBehind, type WriteBehindDeps } from "../../core/write_behind.ts";
import { refusal } from "../append_events.ts";
import { findTenant, type TenantDeps } from "../resolve_tenants.ts";
import { RejectionBuffer } from "./buffer.ts";
import type { Description } from "./describe.ts";
import { type DuplicateDeps, writeDuplicates } from "./duplicates.ts";
import { evictToFit, signatureOf } from "./eviction.ts";

export const REJECTIONS_FLUSH_MS = 2 * SECOND_MS;
const MAX_REMEMBERED_RELAYED = 10_000;

export interface RecorderDeps extends CommitDeps, DuplicateDeps, TenantDeps, WriteBehindDeps {
  ids: Ids;
}

/** How an event arrived. */
export interface Arrival extends Pick<Rejection, "route" | "request_id"> {
  principal: Principal;
  /** A relay offers a rejected event again and again. It is recorded once a day. */
  isRelayed: boolean;
}

const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");
/** Repeats of an error share a row, so a flood of them rewrites only that one. */
const shardOf = (entry: Rejection): number =>
  parseInt(digestOf(signatureOf(entry)).slice(0, 6), 16) % REJECTION_SHARDS;

export class RejectionRecorder {
  readonly #buffer: WriteBehind<Rejection, RejectionBuffer>;
  readonly #relayedAt = makeLru<string, number>(MAX_REMEMBERED_RELAYED);

  constructor(readonly d: RecorderDeps) {
    this.#buffer = new WriteBehind(d, {
      name: "rejections",
      merge: (buffer = new RejectionBuffer(), entry) => buffer.add(entry),
      write: (batch) => writeBatch(d, batch),
    });
  }

  /** @returns false for a relayed event that is on record already */
  record({ principal, route, request_id, isRelayed }: Arrival, description: Description): boolean {
    const at = this.d.now();
    if (isRelayed) {
      const digest = digestOf(JSON.stringify(description));
      if (at - (this.#relayedAt.get(digest) ?? -Infinity) < DAY_MS) return false;
      this.#relayedAt.set(digest, at);
    }
    this.#buffer.add({
      id: this.d.ids.next("rejection"),
      at,
      first_at: at,
      count: 1,
      key_id: principal.id,
      sender: scopeName(principal.scope),
      route,
      request_id,
      tenant_id: null,
      partner_id: partnerOf(principal),
      ...description,
    }, REJECTIONS_FLUSH_MS);
    return true;
  }

  /** Writes the buffer now, so that a reader sees what this instance has just rejected. Never rejects. */
  flush(): Promise<void> {
    return this.#buffer.flush();
  }
}

async function writeBatch(d: RecorderDeps, batch: RejectionBuffer): Promise<void> {
  const resolved: Rejection[] = [];
  for (
    const entries of Map.groupBy(batch.entries(), ({ sender, tenant }) => `${sender} ${tenant ?? ""}`)
      .values()
  ) {
    resolved.push(...await withTenant(d, entries));
  }
  for (const [shard, added] of Map.groupBy(resolved.filter(({ id }) => !batch.written.has(id)), shardOf)) {
    await change(d.committer, "rejections", async () => {
      const key = rejectionKeys.shard(shard), { value, versionstamp } = await d.kv.get(key), now = d.now();
      const kept = value?.entries.filter(({ at }) => at > now - REJECTIONS_KEPT_MS) ?? [];
      // A commit that threw may have been applied.
      if (kept.some(({ id }) => added.some((entry) => entry.id === id))) {
        return { unit: null, result: undefined };
      }
      const { entries, droppedAt } = evictToFit([...kept, ...added].sort((a, b) => a.id < b.id ? -1 : 1));
      const dropped_at = Math.max(droppedAt, batch.droppedAt, value?.dropped_at ?? 0);
      const row = { entries, dropped_at, expires_at: now + REJECTIONS_KEPT_MS };
      const writes = [setRow(key, row, { expireIn: REJECTIONS_KEPT_MS })];
      return { unit: { checks: [{ key, versionstamp }], writes }, result: undefined };
    });
    for (const { id } of added) batch.written.add(id);
  }
  await writeDuplicates(d, resolved);
}

/**
 * Files entries under the tenant that they name, if their sender reaches it. A tenant's key files only under its own.
 * @param entries with the same sender and the same `tenant`
 */
async function withTenant(d: TenantDeps, entries: Rejection[]): Promise<Rejection[]> {
  const { key_id: id, sender, tenant: name } = entries[0]!, scope = scopeNamed(sender);
  const named = scope.level === "tenant" || name === null ? undefined : name as TenantId;
  const tenant = await findTenant(d, { id, scope, mayCreateTenants: true }, named).catch(refusal);
  if (tenant === null) return entries;
  if (tenant instanceof ApiError) return tenant.details?.deleted || scope.level === "tenant" ? [] : entries;
  return entries.map((entry) => ({ ...entry, tenant_id: tenant.id, partner_id: tenant.partner_id }));
}
