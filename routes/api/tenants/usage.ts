/** `GET /v1/usage`: events and deliveries by tenant and UTC day. */
import * as z from "zod";
import { readDeletion } from "../../../actors/accounts/deletion/delete_tenant.ts";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { readTenants } from "../../../actors/accounts/tenants/lists.ts";
import { dayOf } from "../../../actors/delivery/stats/charts/slots.ts";
import {
  type Coverage,
  listUsage,
  readCoverage,
  type UsageOwner,
} from "../../../actors/delivery/stats/usage/read.ts";
import { type FieldError, invalidRequest } from "../../../lib/errors.ts";
import { parseId, ulidTime } from "../../../lib/ids.ts";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import { DAY_MS, MINUTE_MS } from "../../../lib/limits.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { USAGE_KEPT_DAYS, USAGE_KEPT_MS } from "../../../lib/store/rows/counts.ts";
import { page, type PageDeps } from "../../server/cursor.ts";
import { instant, instantShown, iso, listOf, listQuery } from "../../server/schemas.ts";
import { scopeDenied } from "../../server/scope.ts";
import { selectorWarnings, withWarnings } from "../../server/selectors.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";
import { namedScope } from "../api_keys.ts";

const DEFAULT_DAYS = 30;
/** By then the last events of a day have been routed, also if their instance crashed. */
const ROUTED_MS = 2 * MINUTE_MS;

const dayText = (day: number): string => new Date(day).toISOString().slice(0, 10);
const dayQuery = (description: string): z.ZodOptional<typeof instant> =>
  instant.refine(
    (at) => at % DAY_MS === 0,
    "must be a date or 00:00 UTC, because usage is counted by UTC day",
  )
    .meta({ type: "string", format: "date", description }).optional();

const usageShown = z.object({
  day: z.string().meta({
    description: "The UTC day on which the events were accepted, such as `2026-10-01`.",
  }),
  tenant_id: idOf("tenant"),
  external_id: z.string().nullable().meta({
    description: "Your own id of the tenant. A deleted tenant has none.",
  }),
  partner_id: idOf("partner").nullable(),
  events: z.int().meta({
    description: "Accepted events, without duplicates, tests and the service's own events.",
  }),
  deliveries: z.int().meta({
    description:
      "One for each event and each of the tenant's endpoints that it matched, even if the delivery waits, was missed or was cancelled. Retries add none.",
  }),
  delivered: z.int().meta({ description: "The deliveries that have arrived so far, also on a later day." }),
  complete: z.boolean().meta({
    description: "False: the day is still being counted, or it began before `counted_since`.",
  }),
});

/** @returns the starts of the first day and of the day after the last. @throws ApiError 400 */
function rangeOf(
  query: { since?: number | undefined; until?: number | undefined },
  now: number,
): [number, number] {
  const today = dayOf(now), oldest = today - USAGE_KEPT_MS;
  const until = Math.min(today + DAY_MS, query.until ?? Infinity);
  const since = query.since ?? Math.max(oldest, until - DEFAULT_DAYS * DAY_MS);
  if (since > today) {
    throw invalidRequest(
      [{ path: "since", message: "is in the future" }],
      `Days are UTC, and today is ${dayText(today)}.`,
    );
  }
  if (since < oldest || until <= oldest) {
    throw invalidRequest(
      [{
        path: since < oldest ? "since" : "until",
        message: `is too early: usage is kept for ${USAGE_KEPT_DAYS} days`,
      }],
      `The first day that you can ask for is ${dayText(oldest)}.`,
    );
  }
  if (until <= since) {
    throw invalidRequest(
      [{ path: "until", message: 'must be later than "since"' }],
      `The range does not include "until". For ${dayText(since)} alone, set it to ${
        dayText(since + DAY_MS)
      }.`,
    );
  }
  return [since, until];
}

function gapWarning({ since }: Coverage, from: number): FieldError | null {
  if (since !== null && since <= from) return null;
  const began = since === null
    ? "Counting begins with the first event after all instances are upgraded"
    : `Counting began at ${iso(since)}`;
  return { path: "since", message: `is before the counts. ${began}. Earlier usage is unknown, not zero.` };
}

/** A deleted tenant's usage stays for its last bill, under its `ten_…` id. @throws ApiError 400, 404 */
async function ownerOf(
  services: Uses<"kv">,
  key: KeyRow,
  query: Parameters<typeof namedScope>[2],
): Promise<UsageOwner & { created_at?: number | undefined }> {
  const id = query.partner_id === undefined ? parseId("tenant", query.tenant_id) : null;
  const deletion = id && await readDeletion(services.kv, id, scopeOf(key));
  if (deletion) return { tenant: id, partner: deletion.partner_id, created_at: ulidTime(id) };
  const { scope, tenant } = await namedScope(services, key, query);
  const partner = scope.level === "partner" ? scope.partner : tenant?.partner_id ?? null;
  return { tenant: tenant?.id ?? null, partner, created_at: tenant?.created_at };
}

export const usageRoutes: Route<PageDeps & Uses<"kv" | "usageCounter">>[] = [
  route({
    method: "GET",
    path: "/v1/usage",
    permission: "tenants:read",
    scope: { by: "caller" },
    summary: "List events and deliveries by tenant and UTC day, newest first. Days without any are left out.",
    tag: "tenants",
    query: {
      ...listQuery,
      tenant_id: tenantRef.optional(),
      partner_id: idOf("partner").optional(),
      since: dayQuery(
        `The first day, at most ${USAGE_KEPT_DAYS} days ago. By default the range has ${DEFAULT_DAYS} days.`,
      ),
      until: dayQuery(
        "The day after the last one. By default the range ends with today. The same date as `since` selects that day.",
      ),
    },
    response: listOf(usageShown).extend({
      counted_since: instantShown.nullable().meta({
        description: "Usage before this time is unknown, not zero. Null: counting has not begun.",
      }),
      counted_until: instantShown.meta({ description: "Later events may not be included yet." }),
      warnings: selectorWarnings.meta({
        description: "Present when the range begins before `counted_since`.",
      }),
    }),
    status: 200,
    handler: async (ctx) => {
      const { query, key, services } = ctx, { kv } = services, now = services.now();
      if (key.level === "identity") throw scopeDenied("usage needs a tenant-level API key or a wider one");
      const owner = await ownerOf(services, key, query), [since, until] = rangeOf(query, now);
      if (query.cursor === undefined) await services.usageCounter?.refresh();
      const coverage = await readCoverage(kv, now); // before the rows, which then have at least that much
      const body = await page(ctx, {
        list: listUsage(kv, owner, since, until),
        async show(rows) {
          const tenants = await readTenants(kv, rows.map(({ value }) => value.tenant));
          return rows.map(({ value: { day, tenant, partner, ...volume } }, i) => ({
            day: dayText(day),
            tenant_id: tenant,
            external_id: tenants[i]?.external_id ?? null,
            partner_id: partner,
            ...volume,
            complete:
              (coverage.since ?? Infinity) <= Math.max(day, tenants[i]?.created_at ?? ulidTime(tenant)) &&
              day + DAY_MS + ROUTED_MS <= coverage.until,
          }));
        },
      });
      const counted = {
        counted_since: coverage.since === null
          ? null
          : iso(Math.max(coverage.since, dayOf(now) - USAGE_KEPT_MS)),
        counted_until: iso(coverage.until),
      };
      return {
        body: withWarnings({ ...body, ...counted }, [
          gapWarning(coverage, Math.max(since, owner.created_at ?? 0)),
        ]),
      };
    },
  }),
];
