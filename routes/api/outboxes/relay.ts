/** What `pylota-webhooks relay` calls to send an outbox's events with receipts (`actors/ingest/receipts.ts`). */
import * as z from "zod";
import { deliveriesOff } from "../../../actors/delivery/deliveries_off.ts";
import { acceptWithReceipt, checkReceipt, type ReceiptDeps } from "../../../actors/ingest/receipts.ts";
import { StaleReceipt } from "../../../actors/outbox/relay/service.ts";
import type { Receipt } from "../../../actors/outbox/relay/session.ts";
import { BATCH_DATA } from "../../../lib/json/reader/payloads.ts";
import { MAX_SENT_EVENTS } from "../../../lib/limits.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";
import {
  BATCH_ITEMS,
  batchEvents,
  batchResults,
  emittedTimes,
  readBatch,
  showBatch,
} from "../events/send_events.ts";

const receiptId = z.string().regex(/^[0-9A-Z]{26}\.[0-9A-Z]{26}$/, "must be a receipt of this service");

const common = {
  method: "POST",
  permission: "events:send",
  scope: "platform",
  tag: "outboxes",
  status: 200,
  whileHeld: false,
} as const;

export const relayRoutes: Route<ReceiptDeps & Uses<"budgetOf" | "isDelivering" | "config">>[] = [
  route({
    ...common,
    path: "/v1/relay/events",
    summary:
      "Send an outbox's events in order, unless the store has lost earlier ones. The relay calls this.",
    body: z.strictObject({
      after: receiptId.nullable().meta({
        description: "The receipt for the previous events, if there is one.",
      }),
      events: batchEvents,
      emitted_at_ms: emittedTimes,
    }),
    payloads: BATCH_DATA,
    items: BATCH_ITEMS,
    response: z.object({
      stale: z.boolean().meta({
        description: "There are no results: check the receipt, and send the events again.",
      }),
      receipt: z.string().nullable().meta({ description: "Null if no event was accepted." }),
      data: batchResults,
    }),
    events: { atMost: MAX_SENT_EVENTS },
    handler: async (context) => {
      const { services, admission, refusedItems: refused, body: { after } } = context;
      context.intake.isRelayed = true;
      if (!services.isDelivering) throw deliveriesOff("take events from an outbox");
      const { events, ...batch } = await readBatch(context);
      const request = { admission: admission!, ...batch, inOrder: true, refused };
      let receipt: string | null = null;
      const issued = ({ id }: Receipt): void => void (receipt = id);
      try {
        const results = await acceptWithReceipt(services, request, events, { after, issued });
        context.intake.results = results;
        return { body: { stale: false, receipt, data: showBatch(results) } };
      } catch (error) {
        if (!(error instanceof StaleReceipt)) throw error;
        return { body: { stale: true, receipt: null, data: [] } };
      }
    },
  }),
  route({
    ...common,
    path: "/v1/relay/check",
    summary: "Check whether the store still has the events of a receipt. The relay calls this.",
    body: z.strictObject({
      receipt: receiptId,
      tenants: z.array(idOf("tenant")).max(MAX_SENT_EVENTS),
      withdrawn_after: z.int().nonnegative().optional().meta({
        description:
          "The last `withdrawn.cursor`. Without it, `withdrawn` is empty and gives the first cursor.",
      }),
    }),
    response: z.object({
      surviving: z.array(z.string()).meta({
        description: "The outbox's newest receipts that the store has.",
      }),
      deleted_tenants: z.array(idOf("tenant")).meta({ description: "Those of `tenants` that were deleted." }),
      keep_ms: z.int().meta({
        description: "How long the outbox keeps the copy of a relayed event (`PM_OUTBOX_KEEP_MINUTES`).",
      }),
      withdrawn: z.object({
        cursor: z.int(),
        has_more: z.boolean(),
        tenants: z.array(idOf("tenant")).meta({ description: "Tenants that were deleted." }),
        events: z.array(z.object({ tenant: idOf("tenant"), digest: z.string() })).meta({
          description:
            "Events that were erased or cancelled. A digest is the SHA-256 of three lines: the tenant's id, " +
            "the `event_id` and the owner.",
        }),
      }).meta({ description: "The outbox must remove its copies of these events." }),
    }),
    handler: async ({ body, services }) => {
      // A restored copy lacks the newest receipts, so the relay would send their events again.
      if (!services.isDelivering) throw deliveriesOff("check a receipt");
      const { surviving, deletedTenants, keepMs, withdrawn: { hasMore, ...page } } = await checkReceipt(
        services.kv,
        body.receipt,
        body.tenants,
        { keepMs: services.config.outboxKeepMs, withdrawnAfter: body.withdrawn_after },
      );
      return {
        body: {
          surviving,
          deleted_tenants: deletedTenants,
          keep_ms: keepMs,
          withdrawn: { ...page, has_more: hasMore },
        },
      };
    },
  }),
];
