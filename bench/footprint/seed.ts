/**
 * A store with a backlog: N events delivered to the first endpoint (event, index and attempt rows), and N
 * jobs pending for a second one, one item each, all due. Rows are the pipeline's own, in commits as large as they go.
 */
import { firstWrites } from "../../actors/delivery/attempts/first_attempts.ts";
import { indexWrites } from "../../lib/store/events/event_index.ts";
import { eventWrites, type StoredEvent } from "../../lib/store/events/event_store.ts";
import { writeAll } from "../../lib/store/commit/commit_batch.ts";
import { setRow, type Write } from "../../lib/store/kv.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import { type DeliverJob, jobKeys } from "../../lib/store/rows/jobs.ts";
import { buildEnvelope } from "../../lib/events/envelope.ts";
import { type EventId, type EventKey, firstAttemptId, type Ids, type JobId } from "../../lib/ids.ts";
import { realIds } from "../../lib/runtime/ports.ts";
import { EVENT_TYPE, invoice } from "../payload.ts";
import { endpointId, openWorld, TENANT } from "../world.ts";

const SHARDS = 8;
const PER_COMMIT = 190;
/** Endpoint of the delivered past, and of the jobs. */
const DELIVERED = endpointId(0), PENDING = endpointId(9);
const PATHS: string[] = Array.from({ length: 10 }, (_, i) => `/hook/${i}`);

/** The jobs became due 1 ms apart. @param origin the receiver's */
export async function seedBacklog(file: string, origin: string, n: number): Promise<void> {
  const world = await openWorld({ file, origin, paths: PATHS }), ids = realIds(), due = Date.now() - n;
  for (let done = 0; done < n;) {
    const commit = world.kv.atomic(), events: StoredEvent[] = [];
    for (let i = 0; i < PER_COMMIT && done < n; i++, done++) {
      const event = eventOf(done, ids);
      events.push(event);
      writeAll(commit, [
        ...eventWrites(event),
        pendingWrite(event, done, due, ids),
      ]);
    }
    writeAll(commit, [
      ...indexWrites(events),
      ...firstWrites(DELIVERED, events.map(deliveredOf)),
    ]);
    await commit.commit();
  }
  await world.close();
}

function eventOf(i: number, ids: Ids): StoredEvent {
  const type = EVENT_TYPE, data = invoice(i);
  const key = ids.ulid() as EventKey, id = `evt_${key}` as EventId, owner = `old-${i % 1_000}`;
  const at = Date.now(), sequence = 1 + Math.floor(i / 1_000);
  const body = buildEnvelope({
    id,
    type,
    occurredAt: at,
    tenant: TENANT,
    identity: null,
    owner,
    sequence,
    data,
  });
  const scope = { tenant: TENANT, partner: null, identity: null, about: null };
  return { key, id, type, ...scope, kind: "custom", owner, seq: sequence, at, body };
}

function deliveredOf(event: StoredEvent): AttemptRow {
  return {
    id: firstAttemptId(DELIVERED, event.key),
    event: event.key,
    event_id: event.id,
    event_type: event.type,
    tenant_id: TENANT,
    attempt: 1,
    first_attempt: 1,
    status: "succeeded",
    http_status: 204,
    error: null,
    duration_ms: 12,
    next_attempt_at: null,
    created_at: event.at,
  };
}

function pendingWrite(event: StoredEvent, i: number, due: number, ids: Ids): Write {
  const item = { event: event.key, id: event.id, type: event.type, attempt: 1, first: 1, replay: false };
  const value: DeliverJob = { v: 1, kind: "deliver", endpoint: PENDING, items: [item] };
  return setRow(jobKeys.job(i % SHARDS, due + i, ids.ulid() as JobId), value);
}
