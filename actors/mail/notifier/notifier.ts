/**
 * The Notifier tells users of new mail, several mails at once.
 * In: the events that fan-out hands over (`take`), and time (`sweep`).
 * Out: notification rows, which `GET /v1/tenants/{tenant_id}/notifications` lists.
 *
 * It never changes or delays a delivery. `take` returns at once and throws nothing; the reads come later.
 * When one fails, `failed` is called and the mail is not counted.
 * What was noted is in rows (`desk.ts`). If the isolate dies, only events that wait in memory are lost.
 * A tenant where nobody follows new mail costs one read a minute. A tenant without a mailbox costs nothing.
 * A changed preference reaches other instances within a minute. A mail that is reprocessed or has left the inbox is not counted.
 */
import { type ApiError, invalidRequest } from "../../../lib/errors.ts";
import type { Id, TenantId } from "../../../lib/ids.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import { within } from "../../../lib/store/key.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { mailKeys, type NotificationPref } from "../../../lib/store/rows/mail.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { preferenceChanges } from "../../accounts/model/audit_fields.ts";
import { auditWrites } from "../../audit/write.ts";
import { type DeskDeps, updateNotifications } from "./desk.ts";
import { isMailNews, newsOf } from "./news.ts";
import { isUnexpired } from "../../../lib/runtime/cache.ts";
import { FURTHEST_DUE_MS } from "./notify.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export interface NotifierDeps extends DeskDeps {
  background: BackgroundRunner;
  /** A hand-off failed, and its mail is not counted. */
  failed(event: StoredEvent, error: unknown): void;
}

export interface Notifier {
  /** Takes an event from fan-out. Returns at once, never throws. */
  take(event: StoredEvent): void;
  /** To be called when a preference of the tenant was changed in this isolate. */
  forget(tenant: TenantId): void;
  /** Makes the notifications that are due. With `afterRewind`, it reschedules those from a clock that was ahead. */
  sweep(afterRewind?: boolean): Promise<void>;
}

const PREF_CACHE_MS = 60 * SECOND_MS;
const MAX_TENANTS = 10_000;
/** Most followers of a tenant. */
const MAX_FOLLOWERS = 100;
/** Most events that wait in memory, of all tenants. */
const MAX_WAITING = 10_000;
const EVENTS_PER_TURN = 50;
const DUE_PER_SWEEP = 1_000;

interface Inbox {
  waiting: StoredEvent[];
  /** Who follows new mail. Null: not known yet. Valid until `until`. */
  followers: Id<"user">[] | null;
  until: number;
  /** Counts the changes of preferences in this isolate. */
  revision: number;
  busy: Promise<void> | null;
}

export function makeNotifier(d: NotifierDeps): Notifier {
  const inboxes = new Map<TenantId, Inbox>();
  // This is an activity and not a task, because events that are fanned out during a stop must still be noted.
  const draining = d.background.activity("mail_news");
  let waiting = 0;

  function take(event: StoredEvent): void {
    if (!isMailNews(event) || event.tenant === null) return;
    const inbox = inboxOf(event.tenant);
    if (inbox.followers?.length === 0 && isUnexpired(inbox.until, d.now(), PREF_CACHE_MS)) return;
    if (waiting >= MAX_WAITING) return d.failed(event, new Error("too much is waiting"));
    waiting++;
    inbox.waiting.push(event);
    inbox.busy ??= drain(event.tenant, inbox);
  }

  function inboxOf(tenant: TenantId): Inbox {
    let inbox = inboxes.get(tenant);
    if (inbox === undefined) {
      if (inboxes.size >= MAX_TENANTS) {
        for (const [name, { busy }] of inboxes) if (busy === null) inboxes.delete(name);
      }
      inboxes.set(tenant, inbox = { waiting: [], followers: null, until: 0, revision: 0, busy: null });
    }
    return inbox;
  }

  async function drain(tenant: TenantId, inbox: Inbox): Promise<void> {
    const operation = draining.begin();
    await undefined; // events of one commit are taken together, and the pipeline goes first
    while (inbox.waiting.length > 0) {
      const events = inbox.waiting.splice(0, EVENTS_PER_TURN);
      waiting -= events.length;
      operation.progress();
      try {
        const followers = await followersOf(tenant, inbox);
        if (followers.length === 0) continue;
        const news = events.map(newsOf).filter((one) => one !== null);
        if (news.length > 0) {
          await Promise.all(followers.map((user) => updateNotifications(d, tenant, user, news)));
        }
      } catch (error) {
        for (const event of events) d.failed(event, error);
      }
    }
    inbox.busy = null; // no `await` since the last look at `waiting`, so no event is left there
    operation.end();
  }

  async function followersOf(tenant: TenantId, inbox: Inbox): Promise<Id<"user">[]> {
    if (inbox.followers !== null && isUnexpired(inbox.until, d.now(), PREF_CACHE_MS)) return inbox.followers;
    const { revision } = inbox;
    const followers: Id<"user">[] = [];
    for await (
      const { key, value } of d.kv.list({ prefix: mailKeys.notificationPrefs(tenant) })
    ) {
      if (value.mode !== "off") followers.push(key[2] as Id<"user">);
    }
    if (revision === inbox.revision) { // else a preference changed during the read
      inbox.followers = followers;
      inbox.until = d.now() + PREF_CACHE_MS;
    }
    return followers;
  }

  function forget(tenant: TenantId): void {
    const inbox = inboxes.get(tenant);
    if (inbox === undefined) return;
    inbox.followers = null;
    inbox.revision++;
  }

  async function sweep(afterRewind: boolean = false): Promise<void> {
    const due: [TenantId, Id<"user">][] = [];
    const dues = mailKeys.notifyDues();
    const rows = afterRewind
      ? d.kv.list({ prefix: dues, start: within(dues, d.now() + FURTHEST_DUE_MS) })
      : d.kv.list({ prefix: dues, end: within(dues, d.now() + 1) }, { limit: DUE_PER_SWEEP });
    for await (const { key } of rows) due.push([key[2] as TenantId, key[3] as Id<"user">]);
    for (const [tenant, user] of due) await updateNotifications(d, tenant, user, []).catch(skipDamaged);
  }

  return { take, forget, sweep };
}

/** Sets what a user of a tenant is told. @throws ApiError 400 for one follower too many. */
export async function setPreference(
  d: DeskDeps,
  tenant: TenantRow,
  user: Id<"user">,
  pref: Pick<NotificationPref, "kind" | "mode"> & Partial<Pick<NotificationPref, "filter">>,
  by: Pick<KeyRow, "id"> | null,
): Promise<NotificationPref> {
  return await change(d.committer, `notification-preferences ${tenant.id}`, async () => {
    const key = mailKeys.notificationPref(tenant.id, user);
    const prefix = mailKeys.notificationPrefs(tenant.id);
    const rows = await Array.fromAsync(d.kv.list({ prefix }, { limit: MAX_FOLLOWERS + 1 }));
    const mine = await d.kv.get(key);
    if (mine.value === null && rows.length >= MAX_FOLLOWERS) throw tooMany();
    const filter = pref.filter ?? mine.value?.filter ?? "all";
    const value: NotificationPref = { ...pref, filter, updated_at: d.now() };
    const writes: Write[] = [
      setRow(key, value),
      ...auditWrites(d, {
        action: "notification_preference.set",
        by,
        tenant: tenant.id,
        partner: tenant.partner_id,
        subject: user,
        changes: preferenceChanges(mine.value, value),
      }),
    ];
    return { unit: { checks: [{ key, versionstamp: mine.versionstamp }], writes }, result: value };
  });
}

const tooMany = (): ApiError =>
  invalidRequest([{ path: "user_id", message: `a tenant has at most ${MAX_FOLLOWERS} preferences` }]);
