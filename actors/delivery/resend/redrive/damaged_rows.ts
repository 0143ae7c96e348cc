/** What an operator can do with the dead letter of a damaged row (`lib/store/damage/`). */
import { invalidState } from "../../../../lib/errors.ts";
import type { EventKey, Id, Ids } from "../../../../lib/ids.ts";
import type { CommitDeps } from "../../../../lib/store/commit/committer.ts";
import { SALVAGE_ADVICE, skipDamaged } from "../../../../lib/store/damage/damaged_row.ts";
import { holdsJob } from "../../../../lib/store/damage/families.ts";
import { loadEvent } from "../../../../lib/store/events/event_store.ts";
import { type Kv, setRow, type Write } from "../../../../lib/store/kv.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { type Damage, type DeadLetter, jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { staysBehind } from "../../../../lib/store/transfer/page.ts";
import { rebuildRow } from "./rebuild_row.ts";

const AFTER_DISCARD: Record<string, string> = {
  endpoint: " Discarding deletes the endpoint and its waiting deliveries.",
  tenant: " Discarding resets the tenant's name, metadata and policy.",
  partner: " Discarding leaves the partner suspended, and resets its name.",
};

/** What became of the row, and what is left to do. */
export function adviceOn({ key, state }: Damage): string {
  if (state === "page") return `A page of the store's file is damaged. ${SALVAGE_ADVICE}`;
  if (state === "kept") {
    return "Whatever needs the row fails. Restore it from a backup and run doctor --deep, or discard it." +
      (AFTER_DISCARD[key[0] as string] ?? "");
  }
  if (key[0] === "line" || key[0] === "orders") {
    return "Some owners' events are now sent without order. To begin a new order, turn ordering off and on at the endpoint.";
  }
  if (state === "rebuilt") return "The row was rebuilt, and nothing is lost.";
  return holdsJob(key)
    ? "The row was removed. The check for dropped deliveries queues its deliveries again."
    : "The row was removed, and the service works without it.";
}

async function isStillDamaged(kv: Kv, { key, state }: Damage): Promise<boolean> {
  if (state !== "kept") return false;
  const row = await kv.get(key).catch(skipDamaged);
  if (row === undefined) return true;
  return row.value !== null && key[0] === eventKeys.events()[0] &&
    await loadEvent(kv, key[1] as EventKey) === null;
}

/** @throws ApiError 409 if the letter's row has not been restored */
export async function requireRestored(kv: Kv, { id, damage }: DeadLetter): Promise<void> {
  if (damage === undefined || !await isStillDamaged(kv, damage)) return;
  throw invalidState(
    "Cannot clear this dead letter: its row is still damaged.",
    `Restore the row from a backup, or give up its content: pylota-webhooks dlq discard ${id}`,
  );
}

/**
 * Deletes the dead letter. A row that is still damaged is rebuilt or deleted. `extra` rows (audit) join the commit.
 * @returns null when there is no such dead letter
 * @throws ApiError 409 for the dead letter of a job, and for a row without which the store does not open
 */
export async function discard(
  id: Id<"deadLetter">,
  d: CommitDeps & { ids: Ids; now(): number },
  extra: Write[],
): Promise<DeadLetter | null> {
  const { key, value, versionstamp } = await d.kv.get(jobKeys.deadLetter(id));
  if (value === null) return null;
  const { damage } = value, writes: Write[] = [{ op: "delete", key }, ...extra];
  if (damage === undefined) {
    throw invalidState(
      "Cannot discard this dead letter: it holds deliveries, not a damaged row.",
      "Redrive it.",
    );
  }
  if (await isStillDamaged(d.kv, damage)) {
    if (staysBehind(damage.key)) {
      throw invalidState("Cannot discard this row: the store needs it.", SALVAGE_ADVICE);
    }
    const rebuilt = await rebuildRow(d.kv, damage.key, d.now());
    writes.push(
      rebuilt === null ? { op: "delete", key: damage.key } : setRow<unknown>(damage.key, rebuilt),
      setRow(endpointKeys.endpointsRevision(), d.ids.ulid()),
    );
  }
  return (await d.committer.commit({ checks: [{ key, versionstamp }], writes })).ok ? value : null;
}
