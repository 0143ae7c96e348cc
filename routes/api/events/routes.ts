/** Events as they were sent, and the list of a tenant's events. */
import * as z from "zod";
import { invalidRequest, invalidState, notFound } from "../../../lib/errors.ts";
import { type EventKey, type TenantId, ulidFloor } from "../../../lib/ids.ts";
import { givenId, tenantRef } from "../../../lib/json/id_schemas.ts";
import { isOptIn, takes, takesChannels } from "../../../lib/events/match.ts";
import { reachesEvent } from "../../../actors/accounts/model/reach.ts";
import { givenIdsOf, newestNamed } from "../../../lib/store/events/event_ids.ts";
import { type IndexEntry, newestOf } from "../../../lib/store/events/event_index.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { listScanned } from "../../../lib/store/listing.ts";
import { page } from "../../server/cursor.ts";
import { instantShown } from "../../server/schemas.ts";
import { listedTypeWarning, windowedListOf, windowWarning, withWarnings } from "../../server/selectors.ts";
import { idOf, type Reply, type Route, route } from "../../server/table.ts";
import { eventNamed, eventShown, showEventRow } from "./event_named.ts";
import { foundFields, searchProgress, searchQuery } from "../search/schemas.ts";
import { type SearchDeps, searchPage } from "../search/search_page.ts";
import { missingFormAt } from "../../../lib/events/missing_forms.ts";
import { inVersion, versionName, versionNamed } from "../../../lib/events/payload_versions.ts";
import { readVersions } from "../../../lib/store/events/version_list.ts";

const envelope = z.object({
  id: idOf("event"),
  type: z.string(),
  api_version: z.string(),
  occurred_at: instantShown,
  tenant_id: idOf("tenant").nullable(),
  identity_id: idOf("identity").nullable(),
  owner: z.string().nullable().optional().meta({
    description: "Whose events `sequence` counts. Absent: an earlier release stored the event.",
  }),
  sequence: z.int().nullable(),
  test: z.boolean().optional().meta({ description: "True in a test event, and otherwise absent." }),
  data: z.unknown(),
});

/** What the list filters by. */
type Listed = Omit<IndexEntry, "key">;

export const eventRoutes: Route<SearchDeps>[] = [
  route({
    method: "GET",
    path: "/v1/events/{event_id}",
    permission: "events:read",
    scope: { by: "event", param: "event_id" },
    summary:
      "Read an event's envelope: the bytes that are sent, unless an endpoint's `body` or code changes them. " +
      "The header `event-id` has its producer's id, percent-encoded.",
    params: { event_id: givenId },
    response: envelope,
    status: 200,
    handler: async ({ params, key, services }) => {
      const { event: { body }, event_id } = await eventNamed(services.kv, params.event_id, key);
      if (body === null) throw notFound("event");
      const reply: Reply = { bytes: body };
      if (event_id !== null) reply.headers = { "event-id": encodeURIComponent(event_id) };
      return reply;
    },
  }),
  route({
    method: "GET",
    path: "/v1/events/{event_id}/versions/{payload_version}",
    permission: "events:read",
    scope: { by: "event", param: "event_id" },
    summary: "Read an event's envelope as an endpoint on this payload version gets it.",
    tag: "events",
    params: { event_id: givenId, payload_version: versionName },
    response: envelope,
    status: 200,
    handler: async ({ params, key, services: { kv } }) => {
      const { event } = await eventNamed(kv, params.event_id, key);
      if (event.body === null) throw notFound("event");
      const known = [...event.extras?.forms ?? [], ...await readVersions(kv)];
      const { rank } = versionNamed(known, params.payload_version), missing = missingFormAt(event, rank);
      if (missing !== undefined) {
        throw invalidState(
          `Cannot show the event in that version: its sender left out the form for ${missing.version}.`,
          "Read the event without a version.",
        );
      }
      return { bytes: inVersion(event, rank).body! };
    },
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}/events",
    permission: "events:read",
    scope: { by: "tenant", param: "tenant_id", identityKeys: true },
    summary: "List a tenant's events, newest first. An identity-level key sees its identity's alone. " +
      "With `q` or `delivery_status` it searches and responds as `GET /v1/events` does. " +
      "An event can appear after newer ones, so overlap each poll by 5 minutes and deduplicate by `id`.",
    params: { tenant_id: tenantRef },
    query: {
      ...searchQuery,
      event_id: givenId.optional(),
    },
    response: windowedListOf(eventShown.extend(z.object(foundFields).partial().shape)).extend({
      search: searchProgress.optional(),
    }),
    status: 200,
    handler: async (ctx) => {
      const { query, key, services } = ctx;
      const tenant: TenantId = ctx.tenant.id;
      const searchedBy = (["q", "delivery_status"] as const).find((name) => query[name] !== undefined);
      if (searchedBy !== undefined) {
        if (query.event_id !== undefined) {
          throw invalidRequest(
            [{ path: "event_id", message: `cannot be combined with "${searchedBy}"` }],
            "Send one of the two.",
          );
        }
        return { body: await searchPage(ctx, { level: "tenant", tenant }) };
      }
      const channels = query.channel === undefined ? undefined : [query.channel];
      const fits = (row: Listed) =>
        (query.type === undefined || takes([query.type], row.type)) &&
        (query.identity_id === undefined || row.identity === query.identity_id) &&
        (query.owner_id === undefined || row.owner === query.owner_id) &&
        takesChannels(channels, row.channels) &&
        (key.tenant_id === null || !isOptIn(row)) &&
        (key.level !== "identity" || row.identity === key.identity_id);
      const body = await page(ctx, {
        list: listScanned<Listed>((bounds) =>
          query.event_id === undefined
            ? newestOf(services.kv, tenant, bounds)
            : newestNamed(services.kv, query.event_id, tenant, (row) => reachesEvent(key, row), bounds)
        ),
        // An event's key carries its occurred_at, so the bounds are exact.
        from: query.since === undefined ? undefined : ulidFloor(query.since),
        to: query.until === undefined ? undefined : ulidFloor(query.until),
        show: async (rows) => {
          const wanted = rows.filter(({ value }) => fits(value)).map(({ id }) => id as EventKey);
          const found = await readRows(services.kv, wanted);
          const given = await givenIdsOf(services.kv, found);
          return rows.map(({ id }) => {
            const row = found.get(id as EventKey); // pruned since, or refused by a filter
            return row === undefined ? null : showEventRow(id as EventKey, row, given);
          });
        },
      });
      const ofType = await listedTypeWarning(ctx, body, {
        scope: { level: "tenant", tenant },
        path: "type",
        type: query.type,
      });
      return { body: withWarnings(body, [ofType, windowWarning(query, "since", "until")]) };
    },
  }),
];
