/**
 * Where the attempts at an endpoint are stored.
 *
 *   ["attempt", "whk_1", "dlv_A"]    { id: "dlv_A", event: "E", attempt: 1, status: "failed", … }
 *   ["pair", "whk_1", "E"]           { status: "failed", attempt: 1, ids: ["dlv_A"], … }
 *
 * An attempt is a row under its id, and the delivery's state row names it. First attempts that succeed at once have a shorter form
 * (first_attempts.ts).
 */
import { notFound } from "../../../lib/errors.ts";
import { type AttemptId, type EndpointId, type EventKey, PREFIX } from "../../../lib/ids.ts";
import { getAll, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import {
  attemptKeys,
  type AttemptRow,
  type DeliveryState,
  type StoredAttempt,
} from "../../../lib/store/rows/attempts.ts";
import { type Blocks, BUCKET_CHARS, entriesIn, type Range } from "../../../lib/store/events/blocks.ts";
import { pointersOf } from "./late_attempts.ts";
import { attemptsOfRow } from "./first_attempts.ts";

export const attemptWrite = (
  endpoint: EndpointId,
  row: AttemptRow,
): Write => (setRow(attemptKeys.attempt(endpoint, row.id), row));

/** The state row once the attempt is on record. @param before the state until then. */
export const stateWrite = (
  endpoint: EndpointId,
  event: EventKey,
  before: DeliveryState | null,
  attempt: AttemptSummary,
): Write => (setRow(attemptKeys.deliveryState(endpoint, event), stateAfter(before, attempt)));

export const stateAfter = (
  before: DeliveryState | null,
  { id, status, attempt, first_attempt, error, event_type }: AttemptSummary,
): DeliveryState => ({
  status,
  attempt,
  first: first_attempt,
  succeeded: status === "succeeded" || (before?.succeeded ?? false),
  dead: status === "dead" || (before?.dead ?? false),
  ...((status === "skipped" || error === "cancelled" || error === "event_unavailable" ||
    error === "missing_form" ||
    event_type === "webhook.test") &&
    { final: true }),
  ids: [...before?.ids ?? [], id],
});

/** What an attempt tells of its delivery's state. */
export type AttemptSummary = Pick<AttemptRow, "id" | "status" | "attempt" | "first_attempt"> & {
  error?: AttemptRow["error"];
  event_type?: string;
};

/** The events that a row tells of. When none of their deliveries has a state row any more, it may leave. */
export const eventsOfRow = (endpoint: EndpointId, position: string, value: StoredAttempt): EventKey[] =>
  [...attemptsOfRow(endpoint, position, value), ...pointersOf(position, value)].map(({ event }) => event);

/** An endpoint's attempts in the order of their ids, read as far as they are asked for. */
export function attemptsIn(kv: Kv, endpoint: EndpointId, range: Range = {}): AsyncGenerator<AttemptRow> {
  const blocks: Blocks<StoredAttempt, AttemptRow> = {
    family: attemptKeys.attemptsOf(endpoint),
    prefix: PREFIX.delivery.length + 1,
    entries: (position, value) => attemptsOfRow(endpoint, position, value),
    at: (row) => row.id,
  };
  return entriesIn(kv, blocks, range);
}

/** Attempts by id, in order; null for one that is not there. */
export async function readAttempts(
  kv: Kv,
  endpoint: EndpointId,
  ids: readonly AttemptId[],
  read: typeof getAll = getAll,
): Promise<(AttemptRow | null)[]> {
  const found = await read(kv, ids.map((id) => attemptKeys.attempt(endpoint, id)));
  // The others may be in blocks. Those of one bucket are decoded once.
  const others = ids.filter((_, i) => found[i]!.value === null).sort(),
    inBlocks = new Map<AttemptId, AttemptRow>();
  const buckets = Map.groupBy(others, (id) => id.slice(0, PREFIX.delivery.length + 1 + BUCKET_CHARS));
  await Promise.all(Array.from(buckets.values(), async (some) => {
    const range = { from: some[0]!, to: some.at(-1)! + "0" };
    for await (const row of attemptsIn(kv, endpoint, range)) inBlocks.set(row.id, row);
  }));
  return ids.map((id, i) => found[i]!.value ?? inBlocks.get(id) ?? null);
}

/** Throws `not_found` (404). */
export async function attemptOf(kv: Kv, endpoint: EndpointId, id: AttemptId): Promise<AttemptRow> {
  const [row] = await readAttempts(kv, endpoint, [id]);
  if (row === null || row === undefined) throw notFound("delivery");
  return row;
}
