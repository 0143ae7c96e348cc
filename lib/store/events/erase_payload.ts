/**
 * Erases one event's payload, and what endpoints' code made of it. The event's row stays, so it is still listed,
 * and its open deliveries end as `event_unavailable`.
 */
import type { EventKey, TenantId } from "../../ids.ts";
import { change } from "../change.ts";
import type { Committer, Unit } from "../committer.ts";
import { within } from "../key.ts";
import { type Kv, setRow, type Write } from "../kv.ts";
import { eventKeys } from "../rows/events.ts";
import { tenantKeys } from "../rows/tenants.ts";
import { transformationKeys } from "../rows/transformations.ts";
import { encodeEventRow, eventRowOf } from "./event_row.ts";
import { bodyBytesOf, without } from "./usage.ts";

export interface EraseDeps {
  kv: Kv;
  committer: Committer;
}

/** Output rows may be large, so few are read at once. */
const OUTPUTS_PER_COMMIT = 100;

/**
 * Safe to repeat, and a repeat completes an erasure that was interrupted.
 * @param extra builds what joins the commit that erases the payload
 * @returns false if the payload was already gone
 */
export async function erasePayload(
  d: EraseDeps,
  tenant: TenantId,
  event: EventKey,
  extra: () => Promise<Unit> = () => Promise.resolve({ checks: [], writes: [] }),
): Promise<boolean> {
  const erased = await change(d.committer, `payloads of ${tenant}`, async () => {
    const [stored, usage] = await d.kv.getMany([eventKeys.event(event), tenantKeys.usage(tenant)]);
    const row = eventRowOf(event, stored.value);
    if (row === null || row.erased) return { unit: null, result: false };
    const { checks, writes } = await extra();
    checks.push({ key: stored.key, versionstamp: stored.versionstamp });
    writes.push(setRow(eventKeys.event(event), encodeEventRow(event, { ...row, body: null })));
    for (let i = 0; i < row.chunks; i++) writes.push({ op: "delete", key: eventKeys.eventChunk(event, i) });
    const smaller = usage.value && without(usage.value, event, bodyBytesOf(row));
    if (smaller) {
      checks.push({ key: usage.key, versionstamp: usage.versionstamp });
      writes.push(setRow(tenantKeys.usage(tenant), smaller));
    }
    return { unit: { checks, writes }, result: true };
  });
  await deleteOutputs(d, tenant, event);
  return erased;
}

/** An output is written under a check of the event's row, so no new one can follow. */
async function deleteOutputs(d: EraseDeps, tenant: TenantId, event: EventKey): Promise<void> {
  const prefix = within(transformationKeys.outputsOf(tenant), event);
  for (;;) {
    const rows = d.kv.list({ prefix }, { limit: OUTPUTS_PER_COMMIT });
    const writes = await Array.fromAsync(rows, ({ key }): Write => ({ op: "delete", key }));
    if (writes.length === 0) return;
    await d.committer.commit({ checks: [], writes });
  }
}
