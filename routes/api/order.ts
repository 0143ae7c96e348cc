/** Ordered endpoints: which owners wait, for which event, and skipping that one. */
import * as z from "zod";
import { live } from "../../actors/accounts/endpoints/endpoints.ts";
import { MAX_HEADS } from "../../actors/delivery/stats/backlog.ts";
import { ulidTime } from "../../lib/ids.ts";
import { givenId } from "../../lib/json/id_schemas.ts";
import { readRows } from "../../lib/store/events/event_store.ts";
import { holds } from "../../actors/accounts/model/reach.ts";
import { instantShown, iso } from "../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";
import { audit, type AuditDeps } from "./deliveries.ts";
import { eventNamed } from "./events/event_named.ts";

const params = { webhook_id: idOf("endpoint") };

const orderShown = z.object({
  waiting_owners: z.int().meta({
    description: "Owners that are stopped, or whose events wait for an earlier one.",
  }),
  stopped_owners: z.int(),
  first_events: z.array(z.object({
    id: idOf("event"),
    type: z.string(),
    owner_id: z.string().nullable().meta({
      description: "Null: the key may not read events, or this one is gone.",
    }),
    sequence: z.int(),
    occurred_at: instantShown,
    stopped: z.boolean().meta({
      description: "It is dead or missed. Its owner waits until it is replayed or skipped.",
    }),
    behind: z.int().meta({ description: "Events that wait for it." }),
  })).meta({
    description: `What those owners wait for: stopped ones first, then the oldest, at most ${MAX_HEADS}.`,
  }),
});
export type OrderShown = z.output<typeof orderShown>;

export const orderRoutes: Route<AuditDeps & Uses<"backlog" | "deliveries">>[] = [
  route({
    method: "GET",
    path: "/v1/webhooks/{webhook_id}/order",
    permission: "webhooks:read",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Read which owners wait at an ordered endpoint, and for which events.",
    params,
    response: orderShown,
    status: 200,
    handler: async ({ endpoint, key, services: { kv, backlog } }) => {
      const { id } = live(endpoint);
      const { owners = 0, stopped = 0, heads = [] } = (await backlog.read(id)).lines.get(id) ?? {};
      const events = await readRows(kv, holds(key, "events:read") ? heads.map(({ item }) => item.event) : []);
      const first_events = heads.map(({ item, stopped, behind }) => ({
        id: item.id,
        type: item.type,
        owner_id: events.get(item.event)?.owner ?? null,
        sequence: item.line!.seq,
        occurred_at: iso(ulidTime(item.event)),
        stopped,
        behind,
      }));
      return { body: { waiting_owners: owners, stopped_owners: stopped, first_events } };
    },
  }),
  route({
    method: "POST",
    path: "/v1/webhooks/{webhook_id}/skip",
    permission: "webhooks:manage",
    scope: { by: "endpoint", param: "webhook_id" },
    summary:
      "Skip one event at an ordered endpoint, so that its owner's later events are sent. It can be replayed.",
    params,
    body: z.strictObject({ event_id: givenId }),
    response: z.object({
      id: idOf("event"),
      skipped: z.boolean().meta({
        description: "False: its delivery has ended, or is not ordered. Nothing was changed.",
      }),
    }),
    status: 202,
    handler: async ({ body, endpoint, key, services }) => {
      live(endpoint);
      const { event } = await eventNamed(services.kv, body.event_id, key);
      const skipped = await services.deliveries.skip(
        endpoint,
        event,
        await audit(services, "webhook.event_skipped", endpoint, key, { event_ids: [event.id] }),
      );
      return { body: { id: event.id, skipped } };
    },
  }),
];
