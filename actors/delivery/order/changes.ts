/** Changes of lines from outside the pipeline: by a replay, a person or the sweep. */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { CommitDeps, Unit } from "../../../lib/store/commit/committer.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { deliverWrites, type Jobs } from "../../../lib/store/jobs/jobs.ts";
import type { Prefix } from "../../../lib/store/key.ts";
import { type Kv, type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import type { InLine } from "../../../lib/store/rows/jobs.ts";
import type { LineRef, PlaceRow } from "../../../lib/store/rows/order.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import { newLine } from "../../../lib/store/orders.ts";
import type { LineRead } from "../model/delivery.ts";
import { inLine, isLive, LineEdit, lineName, lineOf, ownerOf, readLine } from "./line.ts";
import { LINES_CHANGED } from "./revision.ts";

export interface LineDeps extends CommitDeps {
  jobs: Jobs;
  /** Rows due now were written. */
  poke(): void;
  /** Runs it between two records of this instance. They change a busy line so often that nobody else would get a commit in. */
  betweenRecords<T>(work: () => Promise<T>): Promise<T>;
}

/** The commit of edits of one endpoint's lines, with a job for each delivery whose turn has come. */
export async function unitOf(endpoint: EndpointId, edits: Iterable<LineEdit>, d: LineDeps): Promise<Unit> {
  const ended = await Promise.all(Array.from(edits, (edit) => edit.end())), now = d.now();
  const writes = ended.flatMap(({ writes }) => writes), next = ended.flatMap(({ next }) => next ?? []);
  for (const [due, places] of Map.groupBy(next, ({ not_before = 0 }) => Math.max(now, not_before))) {
    writes.push(...deliverWrites(d.jobs, { endpoint, items: places.map(({ item }) => item) }, due));
  }
  if (ended.length > 0) writes.push(LINES_CHANGED);
  return { checks: ended.map(({ check }) => check), writes };
}

/**
 * Changes one line, and again when somebody else was faster.
 * @param edit answers what else the commit writes, or null when there is nothing to do.
 * @returns whether something was done. @throws ApiError 503
 */
export async function changeLine(
  ref: LineRef,
  d: LineDeps,
  edit: (line: LineEdit) => Promise<Write[] | null>,
): Promise<boolean> {
  const build = async () => {
    const read = await readLine(d.kv, ref), line = isLive(read.row) ? new LineEdit(d.kv, read) : null;
    const more = line && await edit(line);
    if (more === null) return { unit: null, result: false };
    const { checks, writes } = await unitOf(ref.endpoint, [line!], d);
    return { unit: { checks, writes: [...writes, ...more] }, result: true };
  };
  const { unit } = await build();
  if (unit === null) return false;
  const done = (await d.committer.commit(unit)).ok ||
    await d.betweenRecords(() => change(d.committer, lineName(ref), build));
  d.poke();
  return done;
}

/** The lines of past events, by event. An owner that has none yet gets one. Events without an owner are left out. */
export async function editsOf(
  endpoint: EndpointId,
  order: number | null,
  events: readonly StoredEvent[],
  d: LineDeps,
): Promise<Map<EventKey, { edit: LineEdit; line: InLine }>> {
  const found = new Map<EventKey, { edit: LineEdit; line: InLine }>();
  const ordered = events.flatMap((event) => {
    const line = inLine(event, order);
    return line === null ? [] : { event, line };
  });
  await Promise.all(Array.from(Map.groupBy(ordered, ({ line }) => line.owner).values(), async (ofOwner) => {
    const read = await begun(lineOf(endpoint, ofOwner[0]!.line), ownerOf(ofOwner[0]!.event), d);
    if (!isLive(read.row)) return;
    const edit = new LineEdit(d.kv, read);
    for (const { event, line } of ofOwner) found.set(event.key, { edit, line });
  }));
  return found;
}

async function begun(ref: LineRef, owner: OwnerRef, d: LineDeps): Promise<LineRead> {
  const read = await readLine(d.kv, ref);
  if (read.row !== null) return read;
  await change(d.committer, `begin ${lineName(ref)}`, async () => {
    // The counter is written as it is. So an append under way finds the line, and begins no other one.
    const { key, value, versionstamp } = await d.kv.get(ownerKeys.ownerMeta(owner)), seq = value ?? 0;
    if ((await readLine(d.kv, ref)).row !== null) return { unit: null, result: null };
    const writes: Write[] = [setRow(key, seq), newLine(ref, seq)];
    return { unit: { checks: [{ key, versionstamp }], writes }, result: null };
  });
  return await readLine(d.kv, ref);
}

/** A place as it was listed. `first`: it is the head of its line. */
export interface Listed {
  ref: LineRef;
  place: PlaceRow;
  first: boolean;
}

/** Places, line by line and in their order. */
export const placesIn = (kv: Kv, prefix: Prefix<PlaceRow>): AsyncGenerator<Listed> =>
  listPlaces(kv.list({ prefix }, { batchSize: 500 }));

export async function* listPlaces(rows: AsyncIterable<KvEntry<PlaceRow>>): AsyncGenerator<Listed> {
  let before = "";
  for await (const { key, value: place } of rows) {
    const ref = lineOf(key[1] as EndpointId, place.item.line!), name = lineName(ref);
    yield { ref, place, first: name !== before };
    before = name;
  }
}
