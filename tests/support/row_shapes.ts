/** What a store holds has the shapes that `lib/store/rows/` declares. */
import assert from "node:assert/strict";
import type { EventKey } from "../../lib/ids.ts";
import { eventRowOf } from "../../lib/store/events/event_row.ts";
import { eventAlias, eventGiven, eventIndex, eventRow, eventTypeRow } from "../../lib/store/rows/events.ts";
import { deadLetter, deliverJob, heartbeat, job } from "../../lib/store/rows/jobs.ts";
import { auditRow, keyRow } from "../../lib/store/rows/control.ts";
import { deliveryState, exchangeRow, pastUrlRow, storedAttempt } from "../../lib/store/rows/attempts.ts";
import { partnerRow, tenantRow } from "../../lib/store/rows/tenants.ts";
import { schemaRow } from "../../lib/store/rows/store.ts";
import { endpointRow, healthRow } from "../../lib/store/rows/endpoints.ts";
import { searchBatch, searchState } from "../../lib/store/rows/search.ts";
import { ownerMeta } from "../../lib/store/rows/owners.ts";
import { certificatesRow } from "../../lib/store/rows/endpoint_auth.ts";
import { transformationRow } from "../../lib/store/rows/transformations.ts";
import { isDamaged } from "../../lib/store/damage/families.ts";

/** By the first part of the key. */
const SHAPES = {
  seq: ownerMeta,
  ev: eventRow,
  ev_alias: eventAlias,
  ev_given: eventGiven,
  ev_id: eventAlias.shape.key,
  ev_tenant: eventIndex,
  search_state: searchState,
  search_batch: searchBatch,
  ev_partner: eventIndex,
  job: job,
  parked: deliverJob,
  dlq: deadLetter,
  instance: heartbeat,
  endpoint: endpointRow,
  health: healthRow,
  certificates: certificatesRow,
  transformation: transformationRow,
  attempt: storedAttempt,
  exchange: exchangeRow,
  past_url: pastUrlRow,
  pair: deliveryState,
  partner: partnerRow,
  tenant: tenantRow,
  event_type: eventTypeRow,
  key: keyRow,
  audit: auditRow,
  schema: schemaRow,
};

export const FAMILIES = Object.keys(SHAPES);

/** Checks every row of these families, and answers which of them there are. */
export async function checkShapes(kv: Deno.Kv): Promise<Set<string>> {
  const seen = new Set<string>();
  for await (const { key, value } of kv.list({ prefix: [] })) {
    assert.ok(!isDamaged(key, value), `K3: ${key.join(" ")} is taken for damaged`);
    const family = String(key[0]);
    if (!Object.hasOwn(SHAPES, family)) continue;
    const shape = SHAPES[family as keyof typeof SHAPES];
    const result = shape.safeParse(family === "ev" ? eventRowOf(key[1] as EventKey, value) : value);
    assert.ok(result.success, `${key.join(" ")}: ${result.error}`);
    seen.add(family);
  }
  return seen;
}
