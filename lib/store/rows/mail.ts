/** Mail: the indexes of addresses and domains, and notifications. Mailboxes and domains are owners' state. */
import * as z from "zod";
import type { Id, IdentityId, TenantId } from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";
import type { OwnerRef } from "./owners.ts";

/** Which identity of a tenant has an address, and the id of that address. */
export const mailAddressRow = z.object({ identity: z.string(), address: z.string() });
export type MailAddressRow = z.infer<typeof mailAddressRow>;

/** What a user of a tenant wants to be told. `needs_reply`: only mail that was found to need a reply. */
export const notificationPref = z.object({
  kind: z.literal("new_mail"),
  mode: z.enum(["off", "on"]),
  filter: z.enum(["all", "needs_reply"]),
  updated_at: ms,
});
export type NotificationPref = z.infer<typeof notificationPref>;

const mailRef = { identity: id<IdentityId>(), message: id<Id<"message">>() };
/**
 * What is gathered for a user until it is sent. `counted`: mail to tell of. `held`: mail that waits for its
 * triage.
 */
export const notifyRow = z.object({
  counted: z.array(z.object(mailRef)),
  held: z.array(z.object({ ...mailRef, until: ms })),
  /** Times of the first and the last mail in `counted`. Null while there is none. */
  first_at: ms.nullable(),
  last_at: ms.nullable(),
  /** When to look at it next. The same time is in its `notify_due` row. */
  due: ms.nullable(),
});
export type NotifyRow = z.infer<typeof notifyRow>;

/** A notification as it would be sent: counts and ids, never content (P1). */
export const notificationRow = z.object({
  id: id<Id<"notification">>(),
  user: id<Id<"user">>(),
  kind: z.literal("new_mail"),
  count: z.int().positive(),
  needs_reply_count: z.int().nonnegative(),
  messages: z.array(z.object(mailRef)),
  created_at: ms,
});
export type NotificationRow = z.infer<typeof notificationRow>;

export const mailKeys = {
  /** Which identity and address take a tenant's mail for an address (lower case). */
  mailAddress: (tenant: TenantId, address: string): Key<MailAddressRow> => ["mail_address", tenant, address],
  mailAddresses: (tenant: TenantId): Prefix<MailAddressRow> => ["mail_address", tenant],
  /** A former primary address, by when to retire it (Unix ms). The value is the mailbox's `OwnerRef`. */
  retireDue: (
    at: number,
    address: string,
    o: OwnerRef,
  ): Key<OwnerRef> => ["retire_due", at, address, o.tenant, o.id],
  retireDues: (): Prefix<OwnerRef> => ["retire_due"],
  /** Which domain of a tenant has a name. */
  domainName: (tenant: TenantId, name: string): Key<string> => ["domain_name", tenant, name],
  domainNames: (tenant: TenantId): Prefix<string> => ["domain_name", tenant],
  notificationPref: (
    tenant: TenantId,
    user: Id<"user">,
  ): Key<NotificationPref> => ["notify_pref", tenant, user],
  notificationPrefs: (tenant: TenantId): Prefix<NotificationPref> => ["notify_pref", tenant],
  /** What is gathered for a user. */
  notify: (tenant: TenantId, user: Id<"user">): Key<NotifyRow> => ["notify", tenant, user],
  notifiesOf: (tenant: TenantId): Prefix<NotifyRow> => ["notify", tenant],
  /** A user, by when to look next at what is gathered (Unix ms). */
  notifyDue: (
    due: number,
    tenant: TenantId,
    user: Id<"user">,
  ): Key<true> => ["notify_due", due, tenant, user],
  notifyDues: (): Prefix<true> => ["notify_due"],
  notification: (
    tenant: TenantId,
    notification: Id<"notification">,
  ): Key<NotificationRow> => ["notification", tenant, notification],
  notificationsOf: (tenant: TenantId): Prefix<NotificationRow> => ["notification", tenant],
};
