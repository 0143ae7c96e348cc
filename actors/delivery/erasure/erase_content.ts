/** Erases what holds the content of events: payloads, transformation outputs and stored responses. Safe to repeat. */
import { type EndpointId, type EventKey, type Ids, type TenantId, ulidTime } from "../../../lib/ids.ts";
import { CONFLICT, retryOnConflict } from "../../../lib/store/commit/change.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import { erasePayloads } from "../../../lib/store/events/payload/erase_payload.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import { getAll, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { attemptKeys, type DeliveryState } from "../../../lib/store/rows/attempts.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { scopeNamed } from "../../../lib/store/rows/tenants.ts";
import type { Exchanges } from "../attempts/responses/exchange_store.ts";
import type { Directory } from "../endpoints/directory.ts";
import { inBatches } from "../history/list_attempts.ts";
import { announceErasure } from "../matching/erased_events.ts";
import type { Target } from "../model/target.ts";

export interface ContentDeps {
  kv: Kv;
  committer: Committer;
  ids: Ids;
  directory: Directory;
  exchanges: Pick<Exchanges, "eraseOfEvent">;
}

/** Events of one tenant. Never empty. */
export type Events = ReadonlyMap<EventKey, StoredRow>;

/**
 * No attempt begins afterwards, also from an instance's memory.
 * @param events as many as one commit can check, less two
 * @param extra rows for the commit that erases the payloads. Not written if all were erased already.
 */
export async function eraseContent(
  d: ContentDeps,
  tenant: TenantId,
  events: Events,
  extra: Write[] = [],
): Promise<void> {
  const keys = [...events.keys()].sort();
  const erased = await erasePayloads(d, tenant, keys, async () => {
    const { checks, writes } = await announceErasure(d, keys.at(-1)!);
    return { checks, writes: [...writes, ...extra] };
  });
  if (erased) d.directory.invalidate();
  await eraseResponses(d, events);
}

/** The endpoints that a tenant's events may go to: its own, its partner's and the platform's. */
export async function targetsOf(
  { directory }: Pick<ContentDeps, "directory">,
  { tenant, partner }: Pick<StoredRow, "tenant" | "partner">,
): Promise<readonly Target[]> {
  await directory.refresh();
  return await directory.candidates({ tenant, partner });
}

/** At every endpoint that may have received the events, deleted ones included. Call it once their payloads are erased. */
export async function eraseResponses(d: ContentDeps, events: Events): Promise<void> {
  const keys = [...events.keys()].sort(), oldest = events.get(keys[0]!)!;
  // The live ones first, so that one that is deleted meanwhile is in either list.
  const endpoints = (await targetsOf(d, oldest)).map(({ row }) => row.id);
  const scopes = ["platform" as const, oldest.partner, oldest.tenant].filter((name) => name !== null);
  for (const scope of scopes.map(scopeNamed)) {
    for await (const { key, value } of d.kv.list({ prefix: endpointKeys.deletedEndpoints(scope) })) {
      if (value >= Math.min(oldest.at, ulidTime(keys[0]!))) endpoints.push(key.at(-1) as EndpointId);
    }
  }
  // Every delivery with a stored response has a state row.
  const found = await inBatches(endpoints, async (endpoint) => {
    const states = await getAll(d.kv, keys.map((key) => attemptKeys.deliveryState(endpoint, key)));
    return states.flatMap(({ value: state }, i) =>
      state === null ? [] : { endpoint, event: keys[i]!, state }
    );
  });
  await inBatches(found.flat(), ({ endpoint, event, state }) => eraseOfDelivery(d, endpoint, event, state));
}

async function eraseOfDelivery(
  d: ContentDeps,
  endpoint: EndpointId,
  event: EventKey,
  state: DeliveryState,
): Promise<void> {
  const attempts = await getAll(d.kv, state.ids.map((id) => attemptKeys.attempt(endpoint, id)));
  await d.exchanges.eraseOfEvent(endpoint, event, attempts.flatMap(({ value }) => value ?? []));
  await inBatches(attempts, (entry) =>
    retryOnConflict(async () => {
      const { key, value: row } = entry;
      if (row?.exchange?.request_ids === undefined) return;
      const { request_ids: _, ...exchange } = row.exchange;
      if (
        (await d.committer.commit({ checks: [entry], writes: [setRow(key, { ...row, exchange })] })).ok
      ) return;
      entry = await d.kv.get(attemptKeys.attempt(endpoint, row.id)); // a key rotation may have rewritten it
      return CONFLICT;
    }));
}
