/**
 * Erases events' payloads, and what endpoints' code made of them. An event's row stays, so it is still listed,
 * and its open deliveries end as `event_unavailable`.
 */
import type { EventKey, TenantId } from "../../../ids.ts";
import { change } from "../../commit/change.ts";
import type { Committer, Unit } from "../../commit/committer.ts";
import { within } from "../../key.ts";
import { getAll, type Kv, setRow, type Write } from "../../kv.ts";
import { eventKeys } from "../../rows/events.ts";
import { tenantKeys } from "../../rows/tenants.ts";
import { transformationKeys } from "../../rows/transformations.ts";
import { encodeEventRow, eventRowOf } from "../event_row.ts";
import { bodyBytesOf, without } from "../usage.ts";

export interface EraseDeps {
  kv: Kv;
  committer: Committer;
}

/** Output rows may be large, so few are read at once. */
const OUTPUTS_PER_COMMIT = 100;

/**
 * Erases in one commit, which checks each event. Safe to repeat, and a repeat completes an erasure that was interrupted.
 * @param extra builds what joins the commit that erases the payloads
 * @returns false if all payloads were already gone
 */
export async function erasePayloads(
  d: EraseDeps,
  tenant: TenantId,
  events: readonly EventKey[],
  extra: () => Promise<Unit> = () => Promise.resolve({ checks: [], writes: [] }),
): Promise<boolean> {
  const erased = await change(d.committer, `payloads of ${tenant}`, async () => {
    const found = (await getAll(d.kv, events.map(eventKeys.event))).flatMap(
      ({ key, value, versionstamp }, i) => {
        const event = events[i]!, row = eventRowOf(event, value);
        return row === null || row.erased ? [] : { event, row, check: { key, versionstamp } };
      },
    );
    if (found.length === 0) return { unit: null, result: false };
    const [{ checks, writes }, usage] = await Promise.all([extra(), d.kv.get(tenantKeys.usage(tenant))]);
    let smaller = usage.value;
    for (const { event, row, check } of found) {
      checks.push(check);
      writes.push(setRow(eventKeys.event(event), encodeEventRow(event, { ...row, body: null })));
      for (let i = 0; i < row.chunks; i++) writes.push({ op: "delete", key: eventKeys.eventChunk(event, i) });
      smaller &&= without(smaller, event, bodyBytesOf(row)) ?? smaller;
    }
    if (smaller !== null && smaller !== usage.value) {
      checks.push({ key: usage.key, versionstamp: usage.versionstamp });
      writes.push(setRow(tenantKeys.usage(tenant), smaller));
    }
    return { unit: { checks, writes }, result: true };
  });
  const anyOutput = await d.kv.list({ prefix: transformationKeys.outputsOf(tenant) }, { limit: 1 }).next();
  if (!anyOutput.done) await Promise.all(events.map((event) => deleteOutputs(d, tenant, event)));
  return erased;
}

/** Removes erased payloads and outputs from the store's free space and log, where the store can. */
export async function scrubPayloads(kv: Kv, tenant: TenantId, events: Iterable<EventKey>): Promise<void> {
  const outputs = transformationKeys.outputsOf(tenant);
  await kv.scrub?.(
    [...events].flatMap((
      event,
    ) => [eventKeys.event(event), eventKeys.eventChunk(event, 0), within(outputs, event)]),
  );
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
