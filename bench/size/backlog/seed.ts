/**
 * A file store in which many tenants, with an endpoint each, have deliveries due. The rows are the pipeline's own,
 * written directly: an event, its index entry and a job for each delivery, the tenants in turn.
 */
import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { secretAad } from "../../../actors/delivery/endpoints/secrets.ts";
import { buildEnvelope } from "../../../lib/events/envelope.ts";
import type { EventId, EventKey, Ids, JobId, TenantId } from "../../../lib/ids.ts";
import { realIds, realRandom } from "../../../lib/runtime/ports.ts";
import { makeSealer } from "../../../lib/runtime/seal.ts";
import { encodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import { indexWrites } from "../../../lib/store/events/event_index.ts";
import { eventWrites, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type Kv, setRow, type SetWrite, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { type DeliverJob, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { encodeValue } from "../../../runtimes/node/store/values.ts";
import { EVENT_TYPE, invoice, MASTER_KEY, SECRET } from "../../payload.ts";
import { endpointId, endpointRow, tenantRow } from "../../world.ts";

const TENANTS_PER_COMMIT = 250;
/** An invoice with so many more lines is 1 KB larger. */
const LINES_PER_KB = 10.8;

export interface Shape {
  tenants: number;
  /** Of an envelope, roughly. */
  eventKb: number;
  pending: number;
}

const tenantId = (i: number): TenantId => `ten_01BENCH${String(i).padStart(19, "0")}` as TenantId;

/** Creates the tenants and their endpoints, or points the endpoints at other `origins`. */
export async function seedTenants(kv: Kv, { tenants }: Shape, origins: readonly string[]): Promise<void> {
  const { seal } = makeSealer(MASTER_KEY, null, realRandom);
  for (let i = 0; i < tenants;) {
    const commit = kv.atomic().set(endpointKeys.endpointsRevision(), crypto.randomUUID());
    for (const end = Math.min(tenants, i + TENANTS_PER_COMMIT); i < end; i++) {
      const tenant = tenantId(i), id = endpointId(i), url = `${origins[i % origins.length]}/hook/${i}`;
      const secret = await seal(SECRET, secretAad("secret_enc", id));
      commit.set(tenantKeys.tenant(tenant), { ...tenantRow(tenant), slug: `bench-${i}` })
        .set(endpointKeys.endpoint(id), endpointRow(id, tenant, url, secret))
        .set(endpointKeys.endpointOfScope({ level: "tenant", tenant }, id), true);
    }
    await commit.commit();
  }
}

/**
 * Adds `count` due deliveries to a store that nobody has open. It inserts into the SQLite file in one transaction,
 * since commits through the store take several times as long.
 */
export function seedPending(file: string, shape: Shape, shards: number, count: number): void {
  const ids = realIds(), tail = Buffer.from(`,"lines":${JSON.stringify(linesOf(shape))}}}`);
  const db = new DatabaseSync(file);
  try {
    db.exec("pragma journal_mode = truncate; pragma synchronous = off; pragma cache_size = -500000; begin");
    const insert = db.prepare("insert into kv (k, v, v_encoding, version) values (?, ?, ?, 1)");
    for (let i = 0; i < count; i++) {
      const event = eventOf(i, shape, tail, ids), job = jobWrite(event, i % shape.tenants, i % shards, ids);
      for (const write of [...eventWrites(event, {}, "plain", true), ...indexWrites([event]), job]) {
        const { key, value } = write as SetWrite, { bytes, encoding } = encodeValue(value);
        insert.run(Buffer.from(encodeKey(key), "latin1"), bytes, encoding);
      }
    }
    db.exec("commit; pragma journal_mode = wal");
  } finally {
    db.close();
  }
}

const linesOf = ({ eventKb }: Shape): object[] =>
  Array.from({ length: 3 + Math.round((eventKb - 1) * LINES_PER_KB) }, (_, line) => ({
    id: `il_${String(line).padStart(9, "0")}`,
    description: "Extra storage, 100 GB",
    quantity: 1 + line % 9,
    unit_amount: 1_200 + line,
  }));

/** @param tail the end of every envelope, from the invoice's lines on. It is most of the bytes, and is encoded once. */
function eventOf(i: number, { tenants }: Shape, tail: Buffer, ids: Ids): StoredEvent {
  const key = ids.ulid() as EventKey, id = `evt_${key}` as EventId, type = EVENT_TYPE;
  const tenant = tenantId(i % tenants), at = Date.now(), data = { ...invoice(i), lines: undefined };
  const owner = `order-${key}`;
  const head = buildEnvelope({ id, type, occurredAt: at, tenant, identity: null, owner, sequence: 1, data });
  const body = Buffer.concat([head.subarray(0, -"}}".length), tail]);
  const scope = { tenant, partner: null, identity: null, about: null };
  return { key, id, type, ...scope, kind: "custom", owner, seq: 1, at, body };
}

function jobWrite({ key, id, type, at }: StoredEvent, endpoint: number, shard: number, ids: Ids): Write {
  const item = { event: key, id, type, attempt: 1, first: 1, replay: false };
  const job: DeliverJob = { v: 1, kind: "deliver", endpoint: endpointId(endpoint), items: [item] };
  return setRow(jobKeys.job(shard, at, ids.ulid() as JobId), job);
}
