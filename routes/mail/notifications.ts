/** Routes of notifications: what a user wants to be told of, and the notifications as they would be sent. */
import * as z from "zod";
import { type DeskDeps, listNotifications, listPreferences } from "../../actors/mail/notifier/desk.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import { NOTIFICATION_SHOWN_MS } from "../../lib/store/ends.ts";
import { type NotificationPref, notificationPref, type NotificationRow } from "../../lib/store/rows/mail.ts";
import { setPreference } from "../../actors/mail/notifier/notifier.ts";
import { each, page, type PageDeps } from "../server/cursor.ts";
import { instantShown, iso, listOf, listQuery } from "../server/schemas.ts";
import { idOf, type Route, route } from "../server/table.ts";

const { kind, mode, filter } = notificationPref.shape;

const preferenceShown = z.object({ user_id: idOf("user"), kind, mode, filter, updated_at: instantShown });
const showPreference = (row: NotificationPref, user: string) => ({
  user_id: user,
  kind: row.kind,
  mode: row.mode,
  filter: row.filter,
  updated_at: iso(row.updated_at),
});

const notificationShown = z.object({
  id: idOf("notification"),
  user_id: idOf("user"),
  kind,
  count: z.int(),
  needs_reply_count: z.int(),
  messages: z.array(z.object({ identity_id: idOf("identity"), message_id: idOf("message") })).meta({
    description: "The first of them, at most 20.",
  }),
  created_at: instantShown,
});
const showNotification = (row: NotificationRow) => ({
  id: row.id,
  user_id: row.user,
  kind: row.kind,
  count: row.count,
  needs_reply_count: row.needs_reply_count,
  messages: row.messages.map(({ identity, message }) => ({ identity_id: identity, message_id: message })),
  created_at: iso(row.created_at),
});

const scope = { by: "tenant", param: "tenant_id" } as const;
const tenant_id = tenantRef;

export const notificationRoutes: Route<DeskDeps & PageDeps>[] = [
  route({
    method: "PUT",
    path: "/v1/tenants/{tenant_id}/notification-preferences/{user_id}",
    permission: "events:write",
    scope,
    tag: "notifications",
    summary: "Set a user's notification preferences: new mail, all of it or what needs a reply.",
    params: { tenant_id, user_id: idOf("user") },
    body: z.strictObject({ kind, mode, filter: filter.optional() }),
    response: preferenceShown,
    status: 200,
    events: null,
    handler: async ({ tenant, params, body, key, services }) => ({
      body: showPreference(await setPreference(services, tenant, params.user_id, body, key), params.user_id),
    }),
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}/notification-preferences",
    permission: "events:read",
    scope,
    tag: "notifications",
    summary: "List notification preferences, newest users first.",
    params: { tenant_id },
    query: listQuery,
    response: listOf(preferenceShown),
    status: 200,
    handler: async (ctx) => ({
      body: await page(ctx, {
        list: listPreferences(ctx.services, ctx.tenant.id),
        show: each(showPreference),
      }),
    }),
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}/notifications",
    permission: "events:read",
    scope,
    tag: "notifications",
    summary: "List the notifications of new mail as they would be sent, newest first, for 30 days.",
    params: { tenant_id },
    query: listQuery,
    response: listOf(notificationShown),
    status: 200,
    handler: async (ctx) => ({
      body: await page(ctx, {
        list: listNotifications(ctx.services, ctx.tenant.id),
        show: each((row: NotificationRow) =>
          row.created_at + NOTIFICATION_SHOWN_MS > ctx.services.now() ? showNotification(row) : null
        ),
      }),
    }),
  }),
];
