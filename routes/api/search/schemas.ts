/** The parameters and the response of an event search. */
import * as z from "zod";
import { MAX_OWNER_KEY_BYTES } from "../../../actors/outbox/custom_owner.ts";
import { DELIVERY_STATUSES, STATUS_FILTERS } from "../../../lib/events/statuses.ts";
import { MATCHED_FIELDS } from "../../../actors/search/search_run.ts";
import { channelName } from "../../../lib/events/channels.ts";
import { attemptError } from "../../../lib/store/rows/attempts.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../lib/events/type_names.ts";
import { instantShown, listQuery, windowEnd, windowStart } from "../../server/schemas.ts";
import { windowedListOf } from "../../server/selectors.ts";
import { idOf } from "../../server/table.ts";
import { eventShown } from "../events/event_named.ts";

/** The longest search text. */
export const MAX_SEARCH_CHARS = 500;

export const searchQuery = {
  ...listQuery,
  q: z.string().max(MAX_SEARCH_CHARS).optional().meta({
    description:
      "An owner, an event's id (ours or your own), a tenant's id or slug, an event type, or words in the payload.",
  }),
  match: z.enum(["auto", "id", "text"]).optional().meta({
    description:
      "How `q` is used. `id`: as an exact id, by index. `text`: as words, by a scan; a number alone also matches inside longer ones. " +
      "`auto` (default): as an id, and as words if no event has that id or if it is a number.",
  }),
  type: z.string().min(1).max(MAX_TYPE_NAME_CHARS).optional(),
  identity_id: idOf("identity").optional(),
  owner_id: z.string().min(1).max(MAX_OWNER_KEY_BYTES).optional(),
  channel: channelName.optional().meta({ description: "Only events that have this channel." }),
  delivery_status: z.enum(STATUS_FILTERS).optional().meta({
    description:
      "Only events with this `delivery.status`. `undelivered`: `failed`, `missed`, `retrying` or `waiting`. " +
      "`failed_or_missed`: those that only a resend delivers.",
  }),
  since: windowStart.optional(),
  until: windowEnd.optional(),
};

export type SearchQuery = z.output<z.ZodObject<typeof searchQuery>>;

const matched = z.object({
  field: z.enum(MATCHED_FIELDS),
  exact: z.boolean().meta({
    description: "True: `q` is this id. False: the field contains `q`, or resembles it.",
  }),
  snippet: z.object({ before: z.string(), match: z.string(), after: z.string() }).nullable().meta({
    description: "The matching text and its surroundings, as plain text. Null for an exact match.",
  }),
}).nullable().meta({ description: "What `q` matched. Null without `q`." });

const delivery = z.object({
  status: z.enum([...DELIVERY_STATUSES, "none"]).meta({
    description:
      "The first of these values that one of `endpoints` has. `none`: the event was for none of them.",
  }),
  endpoints: z.array(z.object({
    webhook_id: idOf("endpoint"),
    status: z.enum(DELIVERY_STATUSES).meta({
      description:
        "`waiting`: no attempt yet. `retrying`: another attempt follows. `failed`: none follows. " +
        "`missed`: the endpoint was disabled.",
    }),
    next_attempt_at: instantShown.nullable(),
    last_attempt: z.object({
      id: idOf("delivery"),
      attempt: z.int(),
      http_status: z.int().nullable(),
      error: attemptError.nullable(),
      created_at: instantShown,
    }).nullable(),
  })).meta({ description: "The event's deliveries to the endpoints that this key reaches." }),
});

export const foundFields = { matched, delivery };

export const searchProgress = z.object({
  method: z.enum(["list", "id", "text"]).meta({
    description: "`list`: no `q`. `id`: payloads were not searched; `match=text` does that. `text`: a scan.",
  }),
  complete: z.boolean().meta({ description: "False: `next_cursor` continues, also after an empty page." }),
  scanned: z.int().meta({ description: "Events whose text was searched, over all pages so far." }),
  searched_back_to: instantShown.nullable().meta({
    description: "Every newer event was searched. When the search is complete: `since`, or null without it.",
  }),
  since: instantShown.nullable(),
  until: instantShown.nullable(),
}).meta({ description: "How far the search has looked." });

const foundEvent = eventShown.extend(foundFields);

export const searchResponse = windowedListOf(foundEvent).extend({
  data: z.array(foundEvent),
  search: searchProgress,
});

export type FoundEvent = z.output<typeof foundEvent>;
export type SearchPage = z.output<typeof searchResponse>;
