/** What the model knows from the commits it saw. Its rules share no other state. */
import { attemptKeys, type AttemptRow, type DeliveryState } from "../../lib/store/rows/attempts.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { jobKeys } from "../../lib/store/rows/jobs.ts";
import { ownerKeys } from "../../lib/store/rows/owners.ts";
import { recoveryKeys } from "../../lib/store/rows/recoveries.ts";
import { tenantKeys } from "../../lib/store/rows/tenants.ts";
import { type Rollback, saveCopies, saveEntries, together } from "./checkpoint.ts";
import type { EndpointHistory, EventRecord, PartnerHistory } from "./history.ts";
import { JobIndex } from "./job_index.ts";
import type { Landed } from "./store.ts";
import type { Tally } from "./tally.ts";

export interface Violation {
  rule: string;
  what: string;
  mono: number;
}

/** A time in which an isolate stood still, monotonic ms. */
export interface Standstill {
  from: number;
  until: number;
}

export interface ModelDeps {
  /** Monotonic ms. */
  mono(): number;
  /** Unix ms. */
  now(): number;
  /** How far two wall clocks may disagree about what came first, ms: by skew and by jumps back. */
  discord(): number;
  tally: Tally;
  trace(what: string): void;
}

/** The directory may be this old by design, plus the time that its own reads take. */
const FRESH_MS = 50;
/** In every payload. It must never show up outside events and owners' state (P1). */
export const CANARY = "CANARY";

export type Changes = Landed["changes"];

/** The first part of each family's keys. */
export const FAMILY = {
  event: eventKeys.events()[0],
  tenantIndex: eventKeys.eventsOfTenant("" as never)[0],
  partnerIndex: eventKeys.eventsOfPartner("" as never)[0],
  chunk: eventKeys.eventChunk("" as never, 0)[0],
  deletion: eventKeys.eventsDeleted({ kind: "mailbox", tenant: "" as never, id: "" })[0],
  state: ownerKeys.ownerState({ kind: "custom", tenant: "" as never, id: "" }, "")[0],
  meta: ownerKeys.ownerMeta({ kind: "custom", tenant: "" as never, id: "" })[0],
  endpoint: endpointKeys.endpoints()[0],
  partner: tenantKeys.partners()[0],
  attempt: attemptKeys.attemptsOf("" as never)[0],
  job: jobKeys.jobs()[0],
  missed: recoveryKeys.allMissed()[0],
  deliveryState: attemptKeys.deliveryStatesOf("" as never)[0],
};

export class Facts {
  readonly violations: Violation[] = [];
  readonly events = new Map<string, EventRecord>();
  /** Also those that a failover lost: an isolate may still be sending them. */
  readonly eventsById = new Map<string, EventRecord>();
  readonly endpoints = new Map<string, EndpointHistory>();
  readonly partners = new Map<string, PartnerHistory>();
  /** When each mailbox was deleted, monotonic ms. */
  readonly deletions = new Map<string, number>();
  readonly states = new Map<string, DeliveryState>();
  /** Deliveries that were missed, as their rows say. */
  readonly missed = new Set<string>();
  /** By endpoint, event and number of the attempt. */
  readonly attempts = new Map<string, AttemptRow>();
  readonly jobs = new JobIndex();
  /** The last sequence each owner gave out. */
  readonly sequences = new Map<string, number>();
  /** The same with those that a failover lost, because a receiver may have seen them. */
  readonly sequencesEver = new Map<string, Set<number | null>>();
  /** Failures in a row of each endpoint, and when they began, Unix ms. */
  readonly streaks = new Map<string, { count: number; since: number; success: number }>();
  /** Endpoints by all hosts that they ever had. */
  readonly hosts = new Map<string, string>();
  /** By the number in an event's payload: when its producer first sent it, monotonic ms. */
  readonly sentAt: number[] = [];
  /** The longest any read has taken so far, ms. */
  slowestRead = 0;
  /** When isolates stood still. */
  readonly standstills: Standstill[] = [];

  constructor(readonly d: ModelDeps) {}

  /**
   * The returned function forgets the commits since this call. For endpoints and partners that is one more change,
   * because isolates have acted on the rows that are lost.
   */
  checkpoint(): Rollback {
    const { events, deletions, states, missed, attempts, sequences, d } = this;
    const endpoints = new Map(this.endpoints.values().map((history) => [history, history.now]));
    const partners = new Map(this.partners.values().map((history) => [history, history.now]));
    const surviving = events.size;
    const markLost = (): void => {
      for (const event of events.values()) event.erased ||= deletions.has(event.owner);
      for (const event of events.values().drop(surviving)) event.lostAt = d.mono();
      d.tally.count("lost_events", events.size - surviving);
      for (const history of this.endpoints.values()) {
        const row = endpoints.get(history) ?? { ...history.now, deleted_at: d.now() };
        if (row !== history.now) history.add(d.mono(), row);
      }
      for (const [history, row] of partners) if (row !== history.now) history.add(d.mono(), row);
    };
    return together(
      markLost,
      saveEntries(events, deletions, states, missed, attempts, sequences),
      saveCopies(this.streaks),
      this.jobs.checkpoint(),
    );
  }

  violated(rule: string, what: string): void {
    this.violations.push({ rule, what, mono: this.d.mono() });
    this.d.trace(`VIOLATION ${rule}: ${what}`);
  }

  /**
   * Every isolate knew of all changes before this moment when it looked, monotonic ms. One that stood still since goes on with what it had
   * seen, so that time does not count.
   * @param underWayMs how long ago it may have looked
   */
  staleSince(underWayMs = 0): number {
    const now = this.d.mono();
    let since = now - FRESH_MS - this.slowestRead - underWayMs;
    for (const { from, until } of this.standstills) {
      if (since <= until && until <= now) since -= until - from;
    }
    return since;
  }

  endpointAt(host: string): EndpointHistory | undefined {
    return this.endpoints.get(this.hosts.get(host) ?? "");
  }

  deleted(endpoint: string): boolean {
    const row: EndpointRow | undefined = this.endpoints.get(endpoint)?.now;
    return row === undefined || row.deleted_at !== null;
  }
}
