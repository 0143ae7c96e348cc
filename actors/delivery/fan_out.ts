/**
 * Stage 1, fan-out: the events of a Fanout job → a delivery to every endpoint that receives them. Keeps J1 (the job row answers for all of
 * it), S1 (one match function) and O3 (the stored bytes go on).
 */
import type { EventKey } from "../../lib/ids.ts";
import { filtered } from "../../lib/match.ts";
import { getAll, loadEvents, type StoredEvent } from "../../lib/store/events/event_store.ts";
import { type FanoutJob, keys } from "../../lib/store/keys.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { orderOf } from "../../lib/store/orders.ts";
import { fillStates, fillStatesOfNewJob } from "./attempts/delivery_state.ts";
import type { Delivery, OpenClaim } from "./delivery.ts";
import type { Directory } from "./directory.ts";
import { leaveOutDeleted } from "./erased.ts";
import { inLine } from "./order/line.ts";

export interface FanOutDeps {
  kv: Kv;
  directory: Directory;
  /** Told of every event that was fanned out, once all of its deliveries are made. */
  fanned(event: StoredEvent): void;
  /** Told of an event whose fan-out threw. */
  failed(event: EventKey, error: unknown): void;
}

/** The events of a commit of this isolate. `refreshed`: the directory's refresh that began with the commit, so nothing older is read. */
export interface Hot {
  events: readonly StoredEvent[];
  /** The directory's, from before the commit. */
  generation: number;
  refreshed: Promise<void>;
}

/**
 * Makes the deliveries of a Fanout job. A disabled endpoint gets one, too: it is recorded as missed. On the hot path the events come in
 * memory and nothing can have been tried yet. Else they are read, and so is what became of them. An event that throws goes on alone, so it
 * holds up no neighbour.
 */
export async function fanOut(
  claim: OpenClaim<FanoutJob>,
  hot: Hot | null,
  d: FanOutDeps,
): Promise<Delivery[]> {
  await (hot?.refreshed ?? d.directory.refresh());
  const { generation } = hot ?? d.directory;
  const events = hot?.events ?? [...(await loadEvents(d.kv, claim.job.events)).values()];
  const deliveries: Delivery[] = [];
  for (const event of events) {
    try {
      const ofEvent: Delivery[] = [];
      for (const target of await d.directory.candidates(event)) {
        // An endpoint made after the event occurred gets it through replay only.
        const wanted = target.row.deleted_at === null && target.row.created_at <= event.at &&
          filtered(event, target.row) === null;
        const line = inLine(event, orderOf(target.row));
        if (!wanted && line === null) continue;
        const { key, id, type } = event;
        const delivery: Delivery = {
          claim,
          target,
          item: { event: key, id, type, attempt: 1, first: 1, replay: false },
          event: event.body === null ? null : event,
          generation,
          state: null,
          started: false,
        };
        if (line !== null) delivery.item.line = line;
        if (!wanted) delivery.unwanted = true;
        ofEvent.push(delivery);
      }
      if (event.kind === "platform") claim.platform.push(event.key);
      deliveries.push(...ofEvent);
      d.fanned(event);
    } catch (error) {
      claim.again.push({ v: 1, kind: "fanout", events: [event.key], throws: (claim.job.throws ?? 0) + 1 });
      d.failed(event.key, error);
    }
  }
  if (hot !== null) return deliveries;
  const left = claim.untouched ? deliveries : await withoutMissed(d.kv, deliveries);
  const fill = claim.untouched ? fillStatesOfNewJob : fillStates;
  await Promise.all([fill(d.kv, left), leaveOutDeleted(d.kv, left)]);
  return left;
}

/** What was missed stays missed when the job is done once more, though its endpoint may be enabled by now. */
async function withoutMissed(kv: Kv, deliveries: readonly Delivery[]): Promise<Delivery[]> {
  const missed = await getAll(
    kv,
    deliveries.map(({ target, item }) => keys.missed(target.row.id, item.event)),
  );
  return deliveries.filter((_, i) => missed[i]!.value === null);
}
