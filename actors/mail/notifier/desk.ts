/**
 * The rows of one user's notifications. News is noted there until a notification is due.
 * Each change is one commit.
 * A notification is made from the mailbox as it is then. So mail that was erased meanwhile is not in it.
 */
import type { Id, Ids, TenantId } from "../../../lib/ids.ts";
import { NOTIFICATION_SHOWN_MS } from "../../../lib/store/ends.ts";
import { getAll, setRow, type Write } from "../../../lib/store/kv.ts";
import { type Listing, listRows } from "../../../lib/store/listing.ts";
import {
  mailKeys,
  type NotificationPref,
  type NotificationRow,
  type NotifyRow,
} from "../../../lib/store/rows/mail.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import {
  expired,
  type MailNews,
  needsReply,
  noted,
  NOTHING,
  rewound,
  ripe,
  told,
  visible,
} from "./notify.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { stateKey } from "../mailbox/store.ts";

export interface DeskDeps extends CommitDeps {
  ids: Ids;
}

/** A notification names this many messages at most. Its counts are of all. */
const MAX_NAMED = 20;

/**
 * Notes news for a user, forgets mail that waited too long for its triage, and makes a notification if due.
 */
export async function updateNotifications(
  d: DeskDeps,
  tenant: TenantId,
  user: Id<"user">,
  news: readonly MailNews[],
): Promise<void> {
  const key = mailKeys.notify(tenant, user);
  await change(d.committer, `notify ${tenant} ${user}`, async () => {
    const [found, pref] = await d.kv.getMany([key, mailKeys.notificationPref(tenant, user)]);
    const before = found.value ?? NOTHING;
    const wanted = pref.value;
    const now = d.now();
    const writes: Write[] = [];
    let row = rewound(before, now);
    if (wanted === null || wanted.mode === "off") row = NOTHING;
    else {
      for (const one of news) row = noted(row, one, wanted.filter, now);
      row = expired(row, now);
      if (ripe(row, now)) {
        const notification = await compose(d, tenant, user, row, wanted);
        if (notification !== null) {
          const at = mailKeys.notification(tenant, notification.id);
          writes.push(setRow(at, notification, { expireIn: NOTIFICATION_SHOWN_MS }));
        }
        row = told(row);
      }
    }
    if (row === before) return { unit: null, result: undefined };
    writes.push(...moved(tenant, user, before.due, row.due));
    writes.push(row.due === null ? { op: "delete", key } : setRow(key, row));
    return { unit: { checks: [{ key, versionstamp: found!.versionstamp }], writes }, result: undefined };
  });
}

function moved(tenant: TenantId, user: Id<"user">, from: number | null, to: number | null): Write[] {
  if (from === to) return [];
  const writes: Write[] = [];
  if (from !== null) writes.push({ op: "delete", key: mailKeys.notifyDue(from, tenant, user) });
  if (to !== null) writes.push(setRow(mailKeys.notifyDue(to, tenant, user), true));
  return writes;
}

/** The notification of the counted mail. Null if none of it is visible any more. */
async function compose(
  d: DeskDeps,
  tenant: TenantId,
  user: Id<"user">,
  { counted }: NotifyRow,
  { filter }: NotificationPref,
): Promise<NotificationRow | null> {
  const rows = await getAll(
    d.kv,
    counted.map(({ identity, message }) => {
      const mailbox: OwnerRef = { kind: "mailbox", tenant, id: identity };
      return stateKey(mailbox, "message", message);
    }),
  );
  const seen = counted.flatMap((mail, i) => {
    const row = rows[i]!.value;
    if (row === null || !visible(row)) return [];
    return filter === "all" || needsReply(row) ? [{ mail, needs: needsReply(row) }] : [];
  });
  if (seen.length === 0) return null;
  return {
    id: d.ids.next("notification"),
    user,
    kind: "new_mail",
    count: seen.length,
    needs_reply_count: seen.filter(({ needs }) => needs).length,
    messages: seen.slice(0, MAX_NAMED).map(({ mail }) => mail),
    created_at: d.now(),
  };
}

/** The positions are the users' ids. */
export const listPreferences = ({ kv }: DeskDeps, tenant: TenantId): Listing<NotificationPref> =>
  listRows(kv, mailKeys.notificationPrefs(tenant));

/** It may include expired ones, which the store removes late. */
export const listNotifications = ({ kv }: DeskDeps, tenant: TenantId): Listing<NotificationRow> =>
  listRows(kv, mailKeys.notificationsOf(tenant));
