/** `GET /v1/rejected-events`: the events that the service did not accept. */
import * as z from "zod";
import {
  matchesSearch,
  readRejections,
  type RejectionReadDeps,
  searchGap,
  seesRejections,
} from "../../../actors/ingest/rejections/read.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../lib/events/type_names.ts";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import { listScanned } from "../../../lib/store/listing.ts";
import type { Rejection } from "../../../lib/store/rows/rejections.ts";
import { each, page, type PageDeps } from "../../server/cursor.ts";
import { instantShown, iso, listQuery, windowEnd, windowStart } from "../../server/schemas.ts";
import { scopeDenied } from "../../server/scope.ts";
import { windowedListOf, windowWarning, withWarnings } from "../../server/selectors.ts";
import { idOf, type Route, route } from "../../server/table.ts";
import { namedScope } from "../api_keys.ts";

const text = (description: string): z.ZodType<string | null> => z.string().nullable().meta({ description });

const rejectionShown = z.object({
  id: idOf("rejection"),
  at: instantShown,
  first_at: instantShown,
  count: z.int().meta({
    description:
      "Above 1, the entry stands for repeats of one error since `first_at`, and has the ids of the latest.",
  }),
  key_id: text(
    "The API key that sent it, or the source that received it. Null: the outbox relay inside the service.",
  ),
  route: text("Such as `/v1/events/batch`. Null: the outbox relay inside the service."),
  request_id: idOf("request").nullable(),
  tenant_id: idOf("tenant").nullable().meta({
    description: "Null: it names no tenant that its key can access.",
  }),
  tenant: text("The tenant as the sender named it."),
  type: text("Null: the type is missing, or the body could not be read."),
  owner: z.string().nullable(),
  event_id: text("The sender's own id of the event."),
  status: z.int().meta({ description: "The HTTP status of the error." }),
  code: z.string(),
  field: text("The first invalid field, such as `data.currency`. `*` replaces a key that may be data."),
  reason: z.string(),
});

const show = ({ sender: _, partner_id: __, ...entry }: Rejection): unknown => ({
  ...entry,
  at: iso(entry.at),
  first_at: iso(entry.first_at),
  key_id: entry.key_id === "outbox" ? null : entry.key_id,
});

export const rejectedEventRoutes: Route<PageDeps & RejectionReadDeps>[] = [
  route({
    method: "GET",
    path: "/v1/rejected-events",
    permission: "events:read",
    scope: { by: "caller" },
    summary:
      "List the events that were rejected in the last 7 days, with the reason and without their payloads.",
    tag: "events",
    query: {
      ...listQuery,
      tenant_id: tenantRef.optional(),
      partner_id: idOf("partner").optional(),
      type: z.string().min(1).max(MAX_TYPE_NAME_CHARS).optional(),
      q: z.string().max(400).optional().meta({
        description: "Words that must all occur in an entry's ids, type, field or reason.",
      }),
      since: windowStart.optional(),
      until: windowEnd.optional(),
    },
    response: windowedListOf(rejectionShown),
    status: 200,
    handler: async (ctx) => {
      const { query, key, services } = ctx, { type, q = "", until = Infinity } = query;
      if (!seesRejections(key)) {
        throw scopeDenied("rejected events need a tenant-level API key or a wider one");
      }
      const { scope } = await namedScope(services, key, query);
      const { entries, isPartial } = await readRejections(services, key, scope, query.since);
      const searched = entries.filter((one) =>
        one.first_at < until && (type === undefined || one.type === type)
      );
      const found = searched.filter((one) => one.at < until && matchesSearch(one, q));
      const list = listScanned<Rejection>(async function* ({ to }) {
        for (const value of found) if (to === undefined || value.id < to) yield { id: value.id, value };
      });
      const body = await page(ctx, { list, show: each(show) });
      const gap = q !== "" && found.length === 0 ? searchGap(searched, isPartial) : null;
      const ofSearch = gap === null ? null : { path: "q", message: `may miss a rejected event. ${gap}` };
      return { body: withWarnings(body, [windowWarning(query, "since", "until"), ofSearch]) };
    },
  }),
];
