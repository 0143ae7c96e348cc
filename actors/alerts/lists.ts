/** Reads and writes of recipient lists. An address's consent holds for a whole scope, so it spans several lists. */
import type { Ids } from "../../lib/ids.ts";
import { change, CONFLICT, retryOnConflict } from "../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../lib/store/commit/committer.ts";
import type { Key } from "../../lib/store/key.ts";
import { type Kv, type KvEntry, setRow, type Write } from "../../lib/store/kv.ts";
import { alertKeys, type AlertRecipient, type AlertSubject } from "../../lib/store/rows/alerts.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";
import { addressKey } from "./tokens.ts";

export interface AlertDeps extends CommitDeps {
  ids: Ids;
  horizon(): number;
  hashKey: Uint8Array;
}

/** Names a recipient list, and a queue. */
export interface AlertTarget {
  scope: ScopeName;
  subject: AlertSubject;
}

/** An empty list has no row. */
export const listWrite = <T>(key: Key<T[]>, items: T[]): Write =>
  items.length === 0 ? { op: "delete", key } : setRow(key, items);

export const listsOfScope = (kv: Kv, scope: ScopeName): Promise<KvEntry<AlertRecipient[]>[]> =>
  Array.fromAsync(kv.list({ prefix: alertKeys.recipientsOf(scope) }));

/** An endpoint's confirmed recipients and its tenant's. An address may be among both. */
export async function confirmedRecipients(
  kv: Kv,
  { scope, subject }: AlertTarget,
): Promise<AlertRecipient[]> {
  const lists = await kv.getMany([alertKeys.recipients(scope, subject), alertKeys.recipients(scope, scope)]);
  return lists.flatMap(({ value }) => value ?? []).filter(({ status }) => status === "confirmed");
}

/** Every entry of the address with this key in a scope, with the list that has it. */
export async function entriesOfAddress(
  d: Pick<AlertDeps, "kv" | "hashKey">,
  scope: ScopeName,
  to: string,
): Promise<{ list: Key<AlertRecipient[]>; recipient: AlertRecipient }[]> {
  const found = [];
  for await (const { key, value } of d.kv.list({ prefix: alertKeys.recipientsOf(scope) })) {
    const recipient = value.find(({ address }) => addressKey(d.hashKey, address) === to);
    if (recipient !== undefined) found.push({ list: key, recipient });
  }
  return found;
}

/**
 * Changes every entry of an address in a scope.
 * @param patchOf null for an entry that needs no change, which must hold for one that it has changed
 * @param writesOf what else the commit of an entry's change holds
 */
export async function updateAddress(
  d: AlertDeps,
  scope: ScopeName,
  to: string,
  patchOf: (recipient: AlertRecipient) => Partial<AlertRecipient> | null,
  writesOf?: (target: AlertTarget, recipient: AlertRecipient) => Promise<Write[]>,
): Promise<void> {
  await retryOnConflict(async () => {
    const stale = (await entriesOfAddress(d, scope, to)).filter(({ recipient }) =>
      patchOf(recipient) !== null
    );
    if (stale.length === 0) return;
    for (const { list, recipient } of stale) {
      const { id } = recipient,
        also = await writesOf?.({ scope, subject: list[2] as AlertSubject }, recipient);
      await change(d.committer, `alerts ${scope}`, async () => {
        const found = await d.kv.get(list);
        const changed = (found.value ?? []).map((one) => one.id === id ? { ...one, ...patchOf(one) } : one);
        const writes = [listWrite(list, changed), ...also ?? []];
        return { unit: { checks: [found], writes }, result: undefined };
      });
    }
    return CONFLICT; // an entry that is added meanwhile copies the status of an old one
  });
}
