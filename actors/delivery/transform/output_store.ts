/**
 * Where outputs are kept. Version 3 of an endpoint's code has made one, and every attempt sends it:
 *
 *   ["output", "ten_1", "01K6…E", "whk_1", 3]          { headers: {}, chunks: 1 }    or { error: "TypeError: …" }, { skipped: true }
 *   ["output", "ten_1", "01K6…E", "whk_1", 3, 0]       bytes
 *   ["output", "ten_1", "01K6…E", "whk_1", "sent"]     { version: 3, since: 1 }
 *
 * No row is ever changed (O3), except `sent` by a resend, and an error that no longer holds (`runsAfterAll`). They are content, and lie under their event. They are written under a check of the event's row, and
 * deleted after its payload is gone. So none is left behind, and none is missing while the event can be sent.
 */
import { Buffer } from "node:buffer";
import type { EndpointId, EventKey, TenantId } from "../../../lib/ids.ts";
import { type KvKey, within } from "../../../lib/store/key.ts";
import { getAll, type Kv, MAX_CHUNK_BYTES, setRow, type Write } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import {
  CODE_RULES_VERSION,
  type OutputRef,
  type OutputSent,
  transformationKeys,
} from "../../../lib/store/rows/transformations.ts";
import type { Made, Output } from "./made.ts";

export function outputWrites(ref: OutputRef, sent: OutputSent, made: Made): Write[] {
  const key = transformationKeys.output(ref, sent.version);
  // An error or a skip is no output: it holds for its version, and another version may make one.
  if ("error" in made) return [setRow(key, { ...made, rules: CODE_RULES_VERSION })];
  if ("skipped" in made) return [setRow(key, made)];
  const { headers, spellings, body } = made, chunks = Math.ceil(body.length / MAX_CHUNK_BYTES);
  const parts = Array.from({ length: chunks }, (_, i): Write => {
    const value = body.slice(i * MAX_CHUNK_BYTES, (i + 1) * MAX_CHUNK_BYTES);
    return setRow(transformationKeys.outputChunk(ref, sent.version, i), value);
  });
  return [
    setRow(key, { headers, ...spellings && { spellings }, chunks }),
    ...parts,
    setRow(transformationKeys.outputSent(ref), sent),
  ];
}

/** Null: it was not made, or has left with its event. */
export async function readOutput(kv: Kv, ref: OutputRef, version: number): Promise<Made | null> {
  const key = transformationKeys.output(ref, version), { value: row } = await kv.get(key);
  if (row === null || !("chunks" in row)) return row;
  const found = await getAll(
    kv,
    Array.from({ length: row.chunks }, (_, i) => transformationKeys.outputChunk(ref, version, i)),
  );
  const parts = found.map(({ value }) => value).filter((part) => part !== null);
  return parts.length < row.chunks ? null : {
    headers: row.headers,
    ...row.spellings && { spellings: row.spellings },
    body: new Uint8Array(Buffer.concat(parts)),
  };
}

/** What an attempt sent. Null: the envelope, or it has left with its event. */
export async function outputOfAttempt(
  kv: Kv,
  endpoint: EndpointId,
  { tenant_id: tenant, event, attempt }: AttemptRow,
): Promise<Output & { version: number } | null> {
  const ref = { tenant, event, endpoint };
  const { value: latest } = await kv.get(transformationKeys.outputSent(ref));
  const sent = latest && [...latest.earlier ?? [], latest].findLast(({ since }) => since <= attempt);
  if (!sent || sent.envelope) return null;
  const { version } = sent, made = await readOutput(kv, ref, version);
  return made === null || !("body" in made) ? null : { ...made, version };
}

/** Rows may be large, so few are read at once. */
const PAGE = 100;

export const hasOutputs = async (kv: Kv, prefix: KvKey): Promise<boolean> =>
  (await Array.fromAsync(kv.list({ prefix }, { limit: 1 }))).length > 0;

/** Some hundred rows of what was made of these events. An erasure deletes them, and asks again. */
export async function outputRowsOf(kv: Kv, tenant: TenantId, events: readonly EventKey[]): Promise<KvKey[]> {
  const rows: KvKey[] = [];
  if (events.length === 0 || !await hasOutputs(kv, transformationKeys.outputsOf(tenant))) return rows;
  for (const event of events) {
    const prefix = within(transformationKeys.outputsOf(tenant), event);
    for await (const { key } of kv.list({ prefix }, { limit: PAGE })) rows.push(key);
    if (rows.length >= 3 * PAGE) break;
  }
  return rows;
}
