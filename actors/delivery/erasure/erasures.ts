/**
 * Erases payloads on request: of one event, or of all events that an owner has at that moment.
 *
 *   first pass ─▶ completed ─▶ wait for attempts in flight ─▶ second pass ─▶ row deleted
 *
 * The second pass ends the retries of attempts that were in flight during the first, and the deliveries deep in a
 * backlog, which a request does not read. A tenant's single events share that scan. A pass over an owner runs in bounded
 * steps. Each is safe to repeat and then commits its progress, so any instance resumes it after a crash.
 */
import { createHmac } from "node:crypto";
import {
  type EventKey,
  OWNER_KIND_NAMES,
  type OwnerKind,
  type TenantId,
  ulidFloor,
} from "../../../lib/ids.ts";
import { SECOND_MS, VISIBILITY_MS } from "../../../lib/limits.ts";
import { PAYLOAD_ERASURE_KEPT_MS } from "../../../lib/store/ends.ts";
import { BUCKET_CHARS, rowsIn } from "../../../lib/store/events/blocks.ts";
import { scrubPayloads } from "../../../lib/store/events/payload/erase_payload.ts";
import { eventsIn } from "../../../lib/store/events/event_index.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import {
  erasureKeys,
  type OwnerErasureRow,
  type PayloadErasureId,
  type PayloadErasureRow,
} from "../../../lib/store/rows/erasures.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { ownerKeys } from "../../../lib/store/rows/owners.ts";
import { withdrawEvents } from "../../outbox/relay/withdrawals.ts";
import type { LineDeps } from "../order/changes.ts";
import type { WaitingDeps } from "../scheduling/make_due.ts";
import type { Target } from "../model/target.ts";
import { endJobs, leaveLines } from "./end_deliveries.ts";
import { type ContentDeps, eraseContent, eraseResponses, targetsOf } from "./erase_content.ts";

export interface ErasuresDeps extends ContentDeps, LineDeps, WaitingDeps {
  /** Begins the chore that calls `resume`. */
  wake(): void;
  hashKey: Uint8Array;
}

/** The owner's events that a step erases, the tenant's that it looks through, and the waiting deliveries it reads. */
interface StepLimits {
  erased: number;
  scanned: number;
  waiting: number;
}
const IN_REQUEST: StepLimits = { erased: 500, scanned: 20_000, waiting: 1_000 };
const IN_BACKGROUND: StepLimits = { erased: 2_000, scanned: 50_000, waiting: Infinity };
/** With their chunks they stay far below a commit's limits. */
const EVENTS_PER_COMMIT = 40;
/** By then every claim from before the erasure has ended (J3). */
export const SECOND_PASS_AFTER_MS = VISIBILITY_MS + 5 * SECOND_MS;

export class Erasures {
  constructor(readonly d: ErasuresDeps) {}

  /**
   * Safe to repeat.
   * @param audit rows for the commit that erases the payload
   */
  async eraseEvent(tenant: TenantId, event: EventKey, audit: Write[]): Promise<void> {
    const secondPass = setRow(erasureKeys.event(tenant, event), this.d.now() + SECOND_PASS_AFTER_MS);
    await this.#erase(tenant, [event], { extra: [secondPass, ...audit], waiting: IN_REQUEST.waiting });
  }

  /**
   * Begins the erasure, and takes its first step.
   * @param auditOf rows for the commit that begins it
   * @param before Unix ms. Events that occurred then or later are spared.
   * @throws ApiError 409 as `eraseEvent` does
   */
  async eraseOwner(
    tenant: TenantId,
    owner: string,
    auditOf: (id: PayloadErasureId) => Write[],
    before?: number,
  ): Promise<PayloadErasureRow> {
    const { d } = this;
    // The sequence decides what came before the request, whatever the clocks of instances say.
    const sequence = (await d.kv.get(ownerKeys.ownerMeta({ kind: "custom", tenant, id: owner }))).value ?? 0;
    const newest = await rowsIn(d.kv, eventKeys.eventsOfTenant(tenant), { reverse: true }).next();
    const last = newest.done || sequence === 0 ? "" : newest.value.position.slice(0, BUCKET_CHARS) + "~";
    const end = before === undefined || last < ulidFloor(before) ? last : ulidFloor(before);
    const id = d.ids.next("payloadErasure"), key = erasureKeys.owner(tenant, id);
    const erasure = { id, tenant_id: tenant, events: 0, requested_at: d.now(), completed_at: null };
    // Not due yet, so that the chore leaves the first step to this request.
    const value = { erasure, owner, sequence, end, position: end, found: 0, due: d.now() + VISIBILITY_MS };
    const writes = [setRow(key, value), setRow(erasureKeys.status(tenant, id), erasure), ...auditOf(id)];
    const settled = await d.committer.commit({ checks: [], writes });
    const next = settled.ok
      ? await this.#step({ key, value, versionstamp: settled.versionstamp }, IN_REQUEST)
      : null;
    if (next === null || next.completed_at === null) d.wake();
    return next ?? erasure;
  }

  /** Stands for an owner in the audit log, because an owner's id may be personal data. */
  hashOfOwner(tenant: TenantId, owner: string): string {
    return createHmac("sha256", this.d.hashKey).update(`erased owner\n${tenant}\n${owner}`).digest("hex");
  }

  /** Reads through the tenant's owners. Null: none has this hash. */
  async ownerOfHash(tenant: TenantId, hash: string): Promise<string | null> {
    for await (const { key } of this.d.kv.list({ prefix: ownerKeys.ownerMetasOf("custom", tenant) })) {
      if (this.hashOfOwner(tenant, key.at(-1) as string) === hash) return key.at(-1) as string;
    }
    return null;
  }

  /** Null: there is no such erasure of an owner, or its status has expired. */
  async status(tenant: TenantId, id: PayloadErasureId): Promise<PayloadErasureRow | null> {
    return (await this.d.kv.get(erasureKeys.status(tenant, id))).value;
  }

  /** The kinds of which the tenant has an owner with this id. */
  async kindsOfOwner(tenant: TenantId, id: string): Promise<OwnerKind[]> {
    const counters = await this.d.kv.getMany(
      OWNER_KIND_NAMES.map((kind) => ownerKeys.ownerMeta({ kind, tenant, id })),
    );
    return OWNER_KIND_NAMES.filter((_, i) => counters[i]!.value !== null);
  }

  /** Does all that is due. Owners take turns, one step each. */
  async resume(stopping: () => boolean): Promise<void> {
    for (let isLeft = true; isLeft && !stopping();) {
      isLeft = false;
      const single: KvEntry<unknown>[] = [];
      for await (const row of this.d.kv.list({ prefix: erasureKeys.unfinished() })) {
        const { value } = row;
        if (stopping()) return;
        if ((typeof value === "number" ? value : value.due) > this.d.now()) continue;
        if (typeof value !== "number") {
          // Null: another instance is ahead, and goes on.
          if (await this.#step(row as KvEntry<OwnerErasureRow>, IN_BACKGROUND, stopping) !== null) {
            isLeft = true;
          }
        } else if (single.length < IN_BACKGROUND.erased) single.push(row);
        else isLeft = true;
      }
      for (const [tenant, rows] of Map.groupBy(single, ({ key }) => key[1] as TenantId)) {
        await this.#erase(tenant, rows.map(({ key }) => key[2] as EventKey), { stopping });
        if (stopping()) return;
        await Promise.all(
          rows.map(({ key }) => this.d.committer.commit({ checks: [], writes: [{ op: "delete", key }] })),
        );
      }
    }
  }

  /** For a payload that retention has erased. */
  async eraseResponses(event: EventKey): Promise<void> {
    const events = await readRows(this.d.kv, [event]);
    if (events.size > 0) await eraseResponses(this.d, events);
  }

  /** @returns the status after the step. Null: its progress was not committed. */
  async #step(
    { key, value: work, versionstamp }: KvEntry<OwnerErasureRow>,
    limits: StepLimits,
    stopping = () => false,
  ): Promise<PayloadErasureRow | null> {
    const { d } = this, { erasure, owner, sequence } = work, tenant = erasure.tenant_id;
    const { keys, position } = await this.#nextEvents(work, limits);
    const erased = await this.#erase(tenant, keys, { stopping, upTo: sequence, waiting: limits.waiting });
    if (stopping()) return null;
    // Sequences may have holes, so the last one is only an upper bound of the owner's events.
    const found = work.found + erased, isEnd = position === null || found >= sequence;
    const isFirstPass = erasure.completed_at === null, now = d.now();
    const status = isFirstPass ? { ...erasure, events: found, completed_at: isEnd ? now : null } : erasure;
    const next = isEnd
      ? { position: work.end, found: 0, due: now + SECOND_PASS_AFTER_MS }
      : { position, found, due: now };
    const writes: Write[] = [
      isEnd && (!isFirstPass || found === 0)
        ? { op: "delete", key }
        : setRow(key, { erasure: status, owner, sequence, end: work.end, ...next }),
    ];
    if (isFirstPass) {
      const expiry = isEnd ? { expireIn: PAYLOAD_ERASURE_KEPT_MS } : {};
      writes.push(setRow(erasureKeys.status(tenant, erasure.id), status, expiry));
    }
    return (await d.committer.commit({ checks: [{ key, versionstamp }], writes })).ok ? status : null;
  }

  /** The tenant's index commits with its events, so it is complete. `position` null: it is read to its end. */
  async #nextEvents(
    { erasure, owner, position: to, sequence, found }: OwnerErasureRow,
    limits: StepLimits,
  ): Promise<{ keys: EventKey[]; position: string | null }> {
    const family = eventKeys.eventsOfTenant(erasure.tenant_id), keys: EventKey[] = [];
    const wanted = Math.min(limits.erased, sequence - found);
    let scanned = 0;
    for await (const entry of eventsIn(this.d.kv, family, { to, reverse: true })) {
      if (entry.owner === owner) keys.push(entry.key);
      if (keys.length >= wanted || ++scanned === limits.scanned) return { keys, position: entry.key };
    }
    return { keys, position: null };
  }

  /**
   * @param upTo only an application's events up to this sequence are erased
   * @returns how many of the events have no payload now
   */
  async #erase(
    tenant: TenantId,
    keys: readonly EventKey[],
    { extra, upTo, waiting, stopping }: {
      waiting?: number;
      extra?: Write[];
      upTo?: number;
      stopping?: () => boolean;
    },
  ): Promise<number> {
    const { d } = this,
      size = Math.min(EVENTS_PER_COMMIT, d.checksPerCommit - 2),
      erased = new Set<EventKey>();
    let targets: readonly Target[] = [];
    for (let i = 0; i < keys.length && !stopping?.(); i += size) {
      const rows = [...await readRows(d.kv, keys.slice(i, i + size))];
      const events = new Map(
        rows.filter(([, { kind, seq }]) => upTo === undefined || kind === "custom" && seq! <= upTo),
      );
      const [first] = events.values();
      if (first === undefined) continue;
      await eraseContent(d, tenant, events, extra);
      targets = await targetsOf(d, first);
      await leaveLines(d, targets, events);
      for (const key of events.keys()) erased.add(key);
    }
    await withdrawEvents(d, erased);
    if (!stopping?.()) await endJobs(d, targets, erased, waiting);
    if (!stopping?.()) await scrubPayloads(d.kv, tenant, erased);
    return erased.size;
  }
}
