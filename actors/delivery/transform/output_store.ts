/**
 * Where outputs are kept. Version 3 of an endpoint's code has made one, and every attempt sends it:
 *
 *   ["output", "ten_1", "01K6…E", "whk_1", 3]          { headers: {}, chunks: 1 }    or { error: "TypeError: …" }
 *   ["output", "ten_1", "01K6…E", "whk_1", 3, 0]       bytes
 *   ["output", "ten_1", "01K6…E", "whk_1", "sent"]     { version: 3, since: 1 }
 *
 * No row is ever changed (O3). They are content, and lie under their event. They are written under a check of the event's row, and
 * deleted after its payload is gone. So none is left behind, and none is missing while the event can be sent.
 */
import { Buffer } from "node:buffer";
import type { EndpointId, EventKey, TenantId } from "../../../lib/ids.ts";
import { MAX_CHUNK_BYTES } from "../../../lib/limits.ts";
import { getAll } from "../../../lib/store/events/event_store.ts";
import {
  type AttemptRow,
  keys,
  type OutputRef,
  type OutputRow,
  type OutputSent,
  within,
} from "../../../lib/store/keys.ts";
import type { Kv, KvKey, Write } from "../../../lib/store/kv.ts";
import type { Made, Output } from "./output.ts";

export function outputWrites(ref: OutputRef, sent: OutputSent, made: Made): Write[] {
  const key = keys.output(ref, sent.version);
  if ("error" in made) return [{ op: "set", key, value: made satisfies OutputRow }];
  const { headers, body } = made, chunks = Math.ceil(body.length / MAX_CHUNK_BYTES);
  const parts = Array.from({ length: chunks }, (_, i): Write => {
    const value = body.slice(i * MAX_CHUNK_BYTES, (i + 1) * MAX_CHUNK_BYTES);
    return { op: "set", key: within(key, i), value };
  });
  return [{ op: "set", key, value: { headers, chunks } satisfies OutputRow }, ...parts, {
    op: "set",
    key: keys.outputSent(ref),
    value: sent,
  }];
}

/** Null: it was not made, or has left with its event. */
export async function readOutput(kv: Kv, ref: OutputRef, version: number): Promise<Made | null> {
  const key = keys.output(ref, version), { value: row } = await kv.get<OutputRow>(key);
  if (row === null || "error" in row) return row;
  const found = await getAll<Uint8Array>(kv, Array.from({ length: row.chunks }, (_, i) => within(key, i)));
  const parts = found.map(({ value }) => value).filter((part) => part !== null);
  return parts.length < row.chunks
    ? null
    : { headers: row.headers, body: new Uint8Array(Buffer.concat(parts)) };
}

/** What an attempt sent. Null: the envelope, or it has left with its event. */
export async function outputOfAttempt(
  kv: Kv,
  endpoint: EndpointId,
  { tenant_id: tenant, event, first_attempt }: AttemptRow,
): Promise<Output & { version: number } | null> {
  const ref = { tenant, event, endpoint };
  const { value: sent } = await kv.get<OutputSent>(keys.outputSent(ref));
  if (sent === null || first_attempt < sent.since) return null;
  const { version } = sent, made = await readOutput(kv, ref, version);
  return made === null || "error" in made ? null : { ...made, version };
}

/** Rows may be large, so few are read at once. */
const PAGE = 100;

export const hasOutputs = async (kv: Kv, prefix: KvKey): Promise<boolean> =>
  (await Array.fromAsync(kv.list({ prefix }, { limit: 1 }))).length > 0;

/** Some hundred rows of what was made of these events. An erasure deletes them, and asks again. */
export async function outputRowsOf(kv: Kv, tenant: TenantId, events: readonly EventKey[]): Promise<KvKey[]> {
  const rows: KvKey[] = [];
  if (events.length === 0 || !await hasOutputs(kv, keys.outputsOf(tenant))) return rows;
  for (const event of events) {
    const prefix = within(keys.outputsOf(tenant), event);
    for await (const { key } of kv.list({ prefix }, { limit: PAGE })) rows.push(key);
    if (rows.length >= 3 * PAGE) break;
  }
  return rows;
}
