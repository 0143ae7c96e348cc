/**
 * Deliveries on whose event the code has failed. They are parked under their endpoint, and the key ends in the version that failed:
 *
 *   ["parked", "whk_1", "01K6…E01K6…J", 3]   { kind: "deliver", items: [{ event: "01K6…E", attempt: 1, … }], … }
 *
 * So they are counted (T1), cancelled and ended with their replay window as all that is parked. They go on with the next version,
 * after an upgrade that relaxes the rules, or when the store moves from a host that refused the code to one that runs it.
 */
import type { EventKey } from "../../../lib/ids.ts";
import type { Sandbox } from "../../../lib/runtime/ports.ts";
import { readRows, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type KvKey, within } from "../../../lib/store/key.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import {
  CODE_RULES_VERSION,
  codeVersionOf,
  type OutputRow,
  transformationKeys,
} from "../../../lib/store/rows/transformations.ts";

/** The version that failed. Undefined: the row is parked for another reason. */
export const failedVersionOf = (parked: KvKey): number | undefined => parked[3] as number | undefined;

export const waitsForCode = (parked: KvKey, endpoint: EndpointRow): boolean =>
  failedVersionOf(parked) === codeVersionOf(endpoint);

/** Whether the row is an error that may not hold here: another host's refusal, or the verdict of earlier rules. */
export const runsAfterAll = (sandbox: Sandbox, row: OutputRow | null): boolean =>
  sandbox.whyNoOwnCode === undefined && row !== null && "error" in row &&
  ("refused" in row || (row.rules ?? 0) < CODE_RULES_VERSION);

/** The same of an event that waits for the endpoint's code. */
export async function hasStaleError(
  d: { kv: Kv; sandbox: Sandbox },
  endpoint: EndpointRow,
  event: EventKey,
): Promise<boolean> {
  if (d.sandbox.whyNoOwnCode !== undefined) return false;
  const row = (await readRows(d.kv, [event])).get(event);
  if (row === undefined) return false;
  const key = transformationKeys.output(
    { tenant: row.tenant, event, endpoint: endpoint.id },
    codeVersionOf(endpoint)!,
  );
  return runsAfterAll(d.sandbox, (await d.kv.get(key)).value);
}

/** Parked rows that are looked through. Those of a pause may lie between. */
const MAX_ROWS = 20;

/** The oldest events that wait for the endpoint's code. @param from none before this one */
export async function eventsWaiting(kv: Kv, endpoint: EndpointRow, from = ""): Promise<EventKey[]> {
  if (codeVersionOf(endpoint) === null) return [];
  const prefix = jobKeys.parkedOf(endpoint.id), found = new Set<EventKey>();
  const rows = kv.list({ prefix, start: within(prefix, from) }, { limit: MAX_ROWS });
  for await (const { key, value } of rows) if (waitsForCode(key, endpoint)) found.add(value.items[0]!.event);
  return [...found];
}

/** Why an event waits for the endpoint's code. Null: it does not. */
export async function codeErrorOf(
  kv: Kv,
  endpoint: EndpointRow,
  { key: event, tenant }: Pick<StoredEvent, "key" | "tenant">,
): Promise<string | null> {
  if ((await eventsWaiting(kv, endpoint, event))[0] !== event) return null;
  const key = transformationKeys.output({ tenant, event, endpoint: endpoint.id }, codeVersionOf(endpoint)!);
  const { value } = await kv.get(key);
  return value !== null && "error" in value ? value.error : "The error was erased with the event's payload.";
}

/** The same of the oldest event that waits. */
export async function firstCodeError(kv: Kv, endpoint: EndpointRow): Promise<string | null> {
  const [first] = await readRows(kv, (await eventsWaiting(kv, endpoint)).slice(0, 1));
  return first === undefined
    ? null
    : await codeErrorOf(kv, endpoint, { key: first[0], tenant: first[1].tenant });
}
