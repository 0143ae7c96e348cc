/** `POST /v1/events` and its batch form: a translation between HTTP and `actors/ingest/accept_events.ts`. */
import * as z from "zod";
import { acceptEvents, type IngestDeps, type IngestRequest } from "../../../actors/ingest/accept_events.ts";
import type { AcceptedEvent, IngestResult } from "../../../actors/ingest/append_events.ts";
import { eventBudgets } from "../../../actors/ingest/event_budgets.ts";
import { sentEvent } from "../../../actors/ingest/event_schema.ts";
import { ApiError, invalidRequest } from "../../../lib/errors.ts";
import { MAX_EMITTED_AT } from "../../../lib/events/emitted_id.ts";
import { elementsOf, type JsonText, membersOf } from "../../../lib/json/json.ts";
import { cuttingMs } from "../../../lib/json/large.ts";
import { BATCH_DATA, EVENT_DATA } from "../../../lib/json/reader/payloads.ts";
import { MAX_SENT_EVENTS } from "../../../lib/limits.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { shownError } from "../../server/errors.ts";
import { scopeDenied } from "../../server/scope.ts";
import { type BaseContext, idOf, type Reply, type Route, route, type Uses } from "../../server/table.ts";
import { eventCaused, eventWarnings } from "../owners.ts";

const taken = z.object({
  tenant_id: idOf("tenant"),
  event: eventCaused.extend({ sequence: z.int().nullable() }),
  duplicate: z.boolean(),
  warnings: eventWarnings,
});
const refused = z.object({
  error: z.object({
    code: z.string(),
    message: z.string(),
    retryable: z.boolean(),
    fix: z.string(),
    details: z.record(z.string(), z.unknown()),
  }),
});

/** Each is judged by itself, so that one which does not fit refuses no other. */
export const batchEvents = z.array(z.unknown().meta(z.toJSONSchema(sentEvent, { io: "input" }))).min(1).max(
  MAX_SENT_EVENTS,
);
export const emittedTimes = z.array(z.int().min(0).max(MAX_EMITTED_AT)).max(MAX_SENT_EVENTS).optional().meta({
  description:
    "For an outbox: when each event was emitted, in Unix ms. Every event then needs an `event_id`. " +
    "It keeps its `webhook-id` if the store loses it and you send it again with the same time and content.",
});
export const batchResults = z.array(z.union([taken, refused]));
/** The owner of an unreadable event tells which later ones `in_order` holds back. The rest names it in the log of rejections. */
export const BATCH_ITEMS = {
  key: "events",
  maxItems: MAX_SENT_EVENTS,
  keeps: ["tenant", "owner", "type", "event_id"],
};

type Context = Pick<
  BaseContext<unknown, unknown, unknown, KeyRow, IngestDeps & Uses<"budgetOf">>,
  "key" | "services" | "admission" | "refusedItems" | "json" | "budget" | "keyedEvent"
>;

export const sendingRoutes: Route<IngestDeps & Uses<"budgetOf">>[] = [
  route({
    method: "POST",
    path: "/v1/events",
    permission: "events:send",
    scope: { by: "caller" },
    summary: "Send an event.",
    tag: "events",
    payloads: EVENT_DATA,
    body: sentEvent,
    eventReply,
    response: taken,
    status: 201,
    otherSuccesses: {
      200: { description: "An event with this `event_id` exists already. Nothing is written." },
    },
    events: { atMost: 1, in: () => 1 },
    handler: async (context) => {
      const [answer] = await send([context.json!], context, { newBudget: () => context.budget });
      if (answer instanceof ApiError) throw answer;
      return eventReply(answer!);
    },
  }),
  route({
    method: "POST",
    path: "/v1/events/batch",
    permission: "events:send",
    scope: { by: "caller" },
    summary:
      `Send up to ${MAX_SENT_EVENTS} events of any tenants and owners. The response has a result for each, in the same order.`,
    tag: "events",
    body: z.strictObject({
      events: batchEvents,
      emitted_at_ms: emittedTimes,
      in_order: z.boolean().optional().meta({
        description: "After a refused event, later ones of its owner are refused as `held_back`. So each " +
          "owner's events are accepted only in their order.",
      }),
    }),
    payloads: BATCH_DATA,
    items: BATCH_ITEMS,
    response: z.object({ data: batchResults }),
    status: 200,
    events: { atMost: MAX_SENT_EVENTS },
    handler: async (context) => {
      const { body, parts } = context, { events, ...batch } = await readBatch(context);
      const results = await send(events, context, { ...batch, inOrder: body.in_order, checkpoints: parts });
      context.intake.results = results;
      return { body: { data: showBatch(results) } };
    },
  }),
];

/** The events of a batch as they were written, and the budgets for work on them. */
export async function readBatch(
  { json, budget, services, key, body }: Context & { body: { emitted_at_ms?: number[] | undefined } },
): Promise<{ events: JsonText[] } & Pick<IngestRequest, "newBudget" | "emittedAt">> {
  const events = await budget.run(
    cuttingMs(2 * json!.parsedChars),
    () => elementsOf(membersOf(json!)!.get("events")!)!,
  );
  const emittedAt = body.emitted_at_ms;
  if (emittedAt !== undefined && emittedAt.length !== events.length) {
    throw invalidRequest([{ path: "emitted_at_ms", message: "must have one time for each event" }]);
  }
  return {
    events,
    emittedAt,
    newBudget: eventBudgets(() => services.budgetOf(key.tenant_id ?? key.id, true), services.now),
  };
}

export const showBatch = (results: readonly IngestResult[]): unknown[] =>
  results.map((one) => one instanceof ApiError ? { error: shownError(one) } : shown(one));

/** Accepts the events for the request's key. */
async function send(
  events: readonly JsonText[],
  { key, services, admission, refusedItems: refused, keyedEvent }: Context,
  { newBudget, inOrder, emittedAt, checkpoints = null }: Omit<IngestRequest, "admission">,
): Promise<IngestResult[]> {
  if (key.level === "identity") throw scopeDenied("an identity-level key is too narrow");
  const request = { admission: admission!, newBudget, inOrder, emittedAt, checkpoints, keyedEvent, refused };
  return await acceptEvents(services, request, events);
}

function eventReply(event: AcceptedEvent): Reply<200 | 201> {
  return { status: event.duplicate ? 200 : 201, body: shown(event) };
}

function shown(result: AcceptedEvent): z.input<typeof taken> {
  const { tenant, id, event_id, type, sequence, duplicate, warnings } = result;
  return {
    tenant_id: tenant,
    event: { id, event_id, type, sequence },
    duplicate,
    ...warnings && { warnings },
  };
}
