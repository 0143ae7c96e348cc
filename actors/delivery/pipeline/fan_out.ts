/**
 * Stage 1, fan-out: the events of a Fanout job → a delivery to every endpoint that receives them. Keeps J1 (the job row answers for all of
 * it), S1 (one match function) and O3 (the stored bytes go on).
 */
import type { EventKey } from "../../../lib/ids.ts";
import { MAX_ENDPOINTS_PER_SCOPE_OWNER } from "../../../lib/limits.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import type { FanoutJob, Job } from "../../../lib/store/rows/jobs.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { orderOf } from "../../../lib/store/orders.ts";
import { fillStates, fillStatesOfNewJob } from "../attempts/delivery_state.ts";
import type { Delivery, OpenClaim } from "../model/delivery.ts";
import { type Directory, PREFETCHED_EVENTS } from "../endpoints/directory.ts";
import { leaveOutDeleted } from "../matching/erased_events.ts";
import { byRules, type Matcher, type Verdict } from "../matching/matcher.ts";
import { shareKeyOfEvent } from "../model/share_key.ts";
import type { Target } from "../model/target.ts";
import { inLine } from "../order/line.ts";
import { FanOutSplit } from "./fan_out_split.ts";
import { type JobEventsDeps, loadJobEvents } from "./job_events.ts";
import type { GuardedClock } from "../../../lib/store/clock/guarded_clock.ts";
import { isServiceEvent } from "../../../lib/events/match.ts";

export interface FanOutDeps extends JobEventsDeps {
  guardedClock?: Pick<GuardedClock, "rewound"> | undefined;
  directory: Directory;
  matcher: Matcher;
  /** Told of every event that was fanned out, once all of its deliveries are made. */
  fanned(event: StoredEvent, deliveries: number): void;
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

/** Some of a job's work. Its deliveries go on when they are made, and wait for no other part. */
export interface Part {
  job: Job;
  deliveries(): Promise<Delivery[]>;
}

/** An event, and the endpoints that could see it. */
interface Offered {
  event: StoredEvent;
  targets: Target[];
}

/**
 * Makes the deliveries of a Fanout job. A disabled endpoint gets one, too: it is recorded as missed. On the hot path the events come in
 * memory and nothing can have been tried yet. Else they are read, and so is what became of them. An event that throws goes on alone, so it
 * holds up no neighbour. Nor do filters (F1): the events of each tenant that has some are a part of their own.
 */
export async function fanOut(claim: OpenClaim<FanoutJob>, hot: Hot | null, d: FanOutDeps): Promise<Part[]> {
  await (hot?.refreshed ?? d.directory.refresh());
  const { generation } = hot ?? d.directory;
  const events = hot?.events ?? await eventsOf(claim, d);
  const plain: Offered[] = [], withFilters: Offered[] = [];
  let split: FanOutSplit | undefined;
  let targets: Target[] = [], listedFor: StoredEvent | undefined;
  for (const [i, event] of events.entries()) {
    if (i % PREFETCHED_EVENTS === 0 && events.length > 1) {
      for (const { tenant } of events.slice(i, i + PREFETCHED_EVENTS)) {
        if (tenant !== null) d.directory.prefetch(tenant);
      }
    }
    try {
      if (event.tenant !== listedFor?.tenant || event.partner !== listedFor.partner) {
        targets = await d.directory.candidates(event);
        listedFor = event;
      }
      const isWide = targets.length > MAX_ENDPOINTS_PER_SCOPE_OWNER;
      if (isWide && (split ??= new FanOutSplit()).defers(event, targets)) continue;
      (targets.some(({ row }) => row.filter) ? withFilters : plain).push({ event, targets });
    } catch (error) {
      goOnAlone(event, error);
    }
  }
  if (split) claim.putOff.push(...split.jobs(hot !== null || Boolean(claim.untouched)));
  const parts = plain.length === 0 ? [] : [partOf(plain, () => make(plain))];
  for (const [whose, some] of Map.groupBy(withFilters, ({ event }) => shareKeyOfEvent(event))) {
    parts.push(partOf(some, () => d.matcher.inTurn(whose, (isLate) => make(some, isLate))));
  }
  return parts;

  function partOf(some: readonly Offered[], made: () => Promise<Delivery[]>): Part {
    const deliveries = hot === null ? async () => await withStates(d.kv, claim, await made()) : made;
    return { job: { ...claim.job, events: keysOf(some) }, deliveries };
  }

  async function make(some: readonly Offered[], isLate = () => false): Promise<Delivery[]> {
    const deliveries: Delivery[] = [];
    for (const [i, { event, targets: all }] of some.entries()) {
      if (isLate()) {
        claim.putOff.push({
          v: 1,
          kind: "fanout",
          events: keysOf(some.slice(i)),
          whose: shareKeyOfEvent(event),
        });
        break;
      }
      try {
        const { targets, verdicts } = some === plain
          ? { targets: all, verdicts: all.map(({ row }) => byRules(event, row)) }
          : await d.matcher.shortlist(event, all);
        const ofEvent = targets.map((target, i) => deliveryOf(event, target, verdicts[i] ?? null));
        if (event.kind === "platform") claim.platform.push(event.key);
        const before = deliveries.length, { key, type, tenant, partner } = event, matched: Target[] = [];
        for (const delivery of ofEvent) {
          if (delivery === null) continue;
          deliveries.push(delivery);
          if (delivery.unsent !== "unwanted") matched.push(delivery.target);
        }
        (claim.routed ??= []).push({
          key,
          type,
          tenant,
          partner,
          isService: isServiceEvent(event),
          targets: matched,
        });
        d.fanned(event, deliveries.length - before);
      } catch (error) {
        goOnAlone(event, error);
      }
    }
    return deliveries;
  }

  function deliveryOf(event: StoredEvent, target: Target, verdict: Verdict): Delivery | null {
    // An endpoint made after the event occurred gets it through replay only.
    const wanted = (verdict === null || verdict.rule === "filter_too_costly") &&
      target.row.deleted_at === null && (mayHaveExisted(target, event, d) || claim.job.rewound === true);
    const line = inLine(event, orderOf(target.row));
    if (!wanted && line === null) return null;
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
    if (event.low) delivery.item.low = true;
    if (claim.job.resent) delivery.item.resent = true;
    if (!wanted) delivery.unsent = "unwanted";
    else if (verdict !== null) delivery.unsent = "filter_too_costly";
    return delivery;
  }

  function goOnAlone(event: StoredEvent, error: unknown): void {
    claim.again.push({ v: 1, kind: "fanout", events: [event.key], throws: (claim.job.throws ?? 0) + 1 });
    d.failed(event.key, error);
  }
}

/** The two dates prove nothing if the endpoint's is in the future, or while the clock has just gone back (K1). */
const mayHaveExisted = ({ row: { created_at } }: Target, event: StoredEvent, d: FanOutDeps): boolean =>
  created_at <= event.at || d.guardedClock !== undefined && (d.guardedClock.rewound || created_at > d.now());

async function eventsOf(claim: OpenClaim<FanoutJob>, d: FanOutDeps): Promise<StoredEvent[]> {
  const { events, left } = await loadJobEvents(claim, claim.job.events, d);
  for (const [whose, keys] of Map.groupBy(left.keys(), (key) => left.get(key)!)) {
    claim.putOff.push({ v: 1, kind: "fanout", events: keys, whose });
  }
  return [...events.values()];
}

const keysOf = (some: readonly Offered[]): EventKey[] => some.map(({ event }) => event.key);

async function withStates(kv: Kv, claim: OpenClaim, deliveries: Delivery[]): Promise<Delivery[]> {
  const left = claim.untouched ? deliveries : await withoutMissed(kv, deliveries);
  const fill = claim.untouched ? fillStatesOfNewJob : fillStates;
  await Promise.all([fill(kv, left), leaveOutDeleted(kv, left)]);
  return left;
}

/** What was missed stays missed when the job is done once more, though its endpoint may be enabled by now. */
async function withoutMissed(kv: Kv, deliveries: readonly Delivery[]): Promise<Delivery[]> {
  const missed = await getAll(
    kv,
    deliveries.map(({ target, item }) => recoveryKeys.missed(target.row.id, item.event)),
  );
  return deliveries.filter((_, i) => missed[i]!.value === null);
}
