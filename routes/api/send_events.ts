/** `POST /v1/events` and its batch form: a translation between HTTP and `actors/ingest/accept_events.ts`. */
import * as z from "zod";
import { acceptEvents, type IngestRequest } from "../../actors/ingest/accept_events.ts";
import type { IngestResult } from "../../actors/ingest/append_events.ts";
import { eventBudgets } from "../../actors/ingest/event_budgets.ts";
import { sentEvent } from "../../actors/ingest/event_schema.ts";
import { ApiError } from "../../lib/errors.ts";
import { elementsOf, type JsonText, membersOf } from "../../lib/json.ts";
import { cuttingMs } from "../../lib/json/large.ts";
import { MAX_SENT_EVENTS } from "../../lib/limits.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { shownError } from "../server/errors.ts";
import { scopeDenied } from "../server/scope.ts";
import { type BaseContext, idOf, type Route, route } from "../server/table.ts";
import { eventCaused } from "./owners.ts";

const taken = z.object({
  tenant_id: idOf("tenant"),
  event: eventCaused.extend({ sequence: z.int().nullable() }),
  duplicate: z.boolean(),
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

type Context = Pick<
  BaseContext<unknown, unknown, unknown, KeyRow>,
  "key" | "services" | "admission" | "refusedItems"
>;
type Answer = z.input<typeof taken> | ApiError;

export const sendingRoutes: Route[] = [
  route({
    method: "POST",
    path: "/v1/events",
    permission: "events:write",
    scope: { by: "caller" },
    summary: "Send an event.",
    tag: "events",
    body: sentEvent,
    response: taken,
    status: 201,
    otherSuccesses: {
      200: { description: "An event with this `event_id` exists already. Nothing is written." },
    },
    events: { atMost: 1, in: () => 1 },
    handler: async (context) => {
      const [answer] = await send([context.json!], context, { newBudget: () => context.budget });
      if (answer instanceof ApiError) throw answer;
      return { status: answer!.duplicate ? 200 : 201, body: answer };
    },
  }),
  route({
    method: "POST",
    path: "/v1/events/batch",
    permission: "events:write",
    scope: { by: "caller" },
    summary:
      `Send up to ${MAX_SENT_EVENTS} events of any tenants and owners. The response has a result for each, in the same order.`,
    tag: "events",
    body: z.strictObject({
      // Each is judged by itself, so that one which does not fit refuses no other.
      events: z.array(z.unknown().meta(z.toJSONSchema(sentEvent, { io: "input" }))).min(1).max(
        MAX_SENT_EVENTS,
      ),
      in_order: z.boolean().optional().meta({
        description: "After a refused event, later ones of its owner are refused as `held_back`. So each " +
          "owner's events are accepted only in their order.",
      }),
    }),
    // The owner of an unreadable event tells which later ones `in_order` holds back.
    items: { key: "events", maxItems: MAX_SENT_EVENTS, keeps: ["tenant", "owner"] },
    response: z.object({ data: z.array(z.union([taken, refused])) }),
    status: 200,
    events: { atMost: MAX_SENT_EVENTS, in: (body) => body.events.length },
    handler: async (context) => {
      const { json, body, budget, services, key, parts } = context;
      const events = await budget.run(
        cuttingMs(2 * json!.text.length),
        () => elementsOf(membersOf(json!)!.get("events")!)!,
      );
      const newBudget = eventBudgets(() => services.budgetOf(key.tenant_id ?? key.id, true), services.now);
      const answers = await send(events, context, { newBudget, inOrder: body.in_order, checkpoints: parts });
      const data = answers.map((one) => one instanceof ApiError ? { error: shownError(one) } : one);
      return { body: { data } };
    },
  }),
];

/** Accepts the events for the request's key, and shows each result as the API does. */
async function send(
  events: readonly JsonText[],
  { key, services, admission, refusedItems: refused }: Context,
  { newBudget, inOrder, checkpoints = null }: Omit<IngestRequest, "admission">,
): Promise<Answer[]> {
  if (key.level === "identity") throw scopeDenied("an identity-level key is too narrow");
  const request = { admission: admission!, newBudget, inOrder, checkpoints, refused };
  return (await acceptEvents(services, request, events)).map(shown);
}

function shown(result: IngestResult): Answer {
  if (result instanceof ApiError) return result;
  const { tenant, id, event_id, type, sequence, duplicate } = result;
  return { tenant_id: tenant, event: { id, event_id, type, sequence }, duplicate };
}
