/** The outboxes in applications' databases. `pylota-webhooks relay` says how each is doing, and the console shows it. */
import * as z from "zod";
import { changesOf } from "../../../actors/audit/changes.ts";
import { auditWrites } from "../../../actors/audit/write.ts";
import { deliveriesOff } from "../../../actors/delivery/deliveries_off.ts";
import { MAX_REFUSED_SHOWN, showOutbox } from "../../../actors/outbox/relay/outboxes.ts";
import { OUTBOX_VERSION } from "../../../lib/postgres/outbox_version.ts";
import { outboxIdentity, type OutboxRow } from "../../../lib/store/rows/outboxes.ts";
import { each, page, type PageDeps } from "../../server/cursor.ts";
import { instant, instantShown, iso, listOf, listQuery, text } from "../../server/schemas.ts";
import { type Route, route, type Uses } from "../../server/table.ts";

const name = text(300).meta({
  description: "The database's address without a password: `db.example.com:5432/shop`.",
});
const amount = z.int().nonnegative();
const words = z.string().max(2_000);

/** @param time how a time is given or shown */
const fieldsOf = <T extends z.ZodType>(time: T) => ({
  waiting: amount.meta({ description: "Committed events that are still to be sent." }),
  oldest_at: time.nullable(),
  refused: z.strictObject({
    count: amount,
    events: z.array(z.strictObject({
      id: z.string().max(100),
      tenant: words,
      owner: words.nullable(),
      type: words,
      since: time,
      code: z.string().max(100),
      message: words,
      fix: words,
    })).max(MAX_REFUSED_SHOWN).meta({ description: "The first of them." }),
  }),
  fault: z.string().max(100).nullable().meta({
    description: "Why the outbox has stopped, such as `connection_refused` or `not_installed`.",
  }),
  sql_version: z.int().positive().optional().meta({
    description: "The version of the outbox SQL in the database, if the relay knows it.",
  }),
});

const told = z.strictObject({
  ...fieldsOf(instant),
  identity: z.strictObject(outboxIdentity.shape).optional().meta({
    description: "Lets the service recognise the outbox at a new address, and forget the old one.",
  }),
});
const shown = z.object({ name, ...fieldsOf(instantShown), told_at: instantShown });

const common = { scope: "platform", tag: "outboxes" } as const;

export const outboxRoutes: Route<PageDeps & Uses<"outboxes" | "isDelivering" | "ids" | "config">>[] = [
  route({
    ...common,
    method: "PUT",
    path: "/v1/outboxes/{name}",
    permission: "events:send",
    summary: "Report the state of an application's outbox. The relay calls this.",
    params: { name },
    body: told,
    response: z.object({
      service: z.string().meta({
        description: "This service's id. An outbox gives its events to one service.",
      }),
      sql_version: z.int().meta({
        description: "The version of the outbox SQL that this release installs.",
      }),
      store: z.string().meta({
        description: "The id of the service's store, by which a relay recognises a copy of a database.",
      }),
      environment: z.string().meta({ description: "`PM_ENV_NAME`, or else `PM_ENV`." }),
    }),
    status: 200,
    handler: async (
      { params, body, services: { outboxes, isDelivering, config } },
    ) => {
      if (!isDelivering) throw deliveriesOff("take events from an outbox");
      await outboxes.tell({ ...body, name: params.name });
      const store = await outboxes.storeId(), environment = config.environmentName ?? "";
      return { body: { service: outboxes.service, sql_version: OUTBOX_VERSION, store, environment } };
    },
  }),
  route({
    ...common,
    method: "GET",
    path: "/v1/outboxes",
    permission: "platform:read",
    summary: "List the outboxes in applications' databases, with what waits and what was refused.",
    query: listQuery,
    response: listOf(shown),
    status: 200,
    handler: async (ctx) => ({
      body: await page(ctx, {
        list: ctx.services.outboxes.listing,
        show: each((row: OutboxRow) => ({ name: row.name, ...showOutbox(row), told_at: iso(row.told_at) })),
      }),
    }),
  }),
  route({
    ...common,
    method: "DELETE",
    path: "/v1/outboxes/{name}",
    permission: "platform:ops",
    summary: "Remove an outbox from the list. The application's database is not touched.",
    params: { name },
    status: 204,
    handler: async ({ params, key, services }) => {
      const changes = changesOf({ name: params.name }, null, ["name"]);
      const entry = {
        action: "outbox.removed",
        by: key,
        tenant: null,
        partner: null,
        subject: "platform",
        changes,
      };
      await services.outboxes.forget(params.name, auditWrites(services, entry));
      return {};
    },
  }),
  route({
    ...common,
    method: "GET",
    scope: "any",
    permission: "events:send",
    status: 200,
    path: "/v1/service",
    summary:
      "Identify this service, so that a relay of your own can refuse a copy of another service's table.",
    response: z.object({
      id: z.string().meta({
        description:
          "The environment's name and the store's id, such as `production/01K6H0Q2V9ZC3M5N7P9R1S3T5V`.",
      }),
    }),
    handler: async ({ services: { outboxes, isDelivering, config } }) => {
      // A restored copy still has the id of its original.
      if (!isDelivering) throw deliveriesOff("take events from an outbox");
      return { body: { id: `${config.environmentName ?? ""}/${await outboxes.storeId()}` } };
    },
  }),
];
