/**
 * Rules of what a commit writes.
 *
 * - O1, J1: an event comes with its owner's counter and a Fanout job.
 * - O2: counters only grow, and no state of an owner is written without its counter. Events without an owner
 *   have no number.
 * - An endpoint that the service disables comes with a `webhook.disabled`.
 * - `endpoint.*` events come with what they tell of, and not too often.
 * - P1: content is in no other rows.
 */
import { eventRowOf } from "../../lib/store/events/event_row.ts";
import { type EventKey, ulidTime } from "../../lib/ids.ts";
import type { KvKey } from "../../lib/store/key.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { type Job, jobKeys } from "../../lib/store/rows/jobs.ts";
import type { PartnerRow } from "../../lib/store/rows/tenants.ts";
import { type Rollback, saveEntries } from "./checkpoint.ts";
import { OUTPUT } from "./code.ts";
import { CANARY, type Changes, type Facts, FAMILY } from "./facts.ts";
import { type EndpointHistory, type EventRecord, History, type PartnerHistory } from "./history.ts";

/** Deliveries that ended without an attempt. */
const UNSENT = new Set<AttemptRow["error"]>(["endpoint_disabled", "event_unavailable", "cancelled"]);
const CONTENT = new Set<unknown>([FAMILY.event, FAMILY.chunk, FAMILY.state, OUTPUT]);

export class RowRules {
  /** When others were last told of an endpoint, by endpoint and type. */
  #toldAt = new Map<string, number>();

  constructor(readonly facts: Facts) {}

  checkpoint(): Rollback {
    return saveEntries(this.#toldAt);
  }

  /** Takes in what a commit wrote. @returns its new events that are to be fanned out. */
  landed(changes: Changes, underWay: number): EventRecord[] {
    const created: EventRecord[] = [];
    for (const { key, after } of changes) {
      if (key[0] === FAMILY.attempt && after !== null) this.#streak(after as AttemptRow, key[1] as string);
    }
    for (const { key, before, after } of changes) {
      this.#leaks(key, after);
      if (key[0] === FAMILY.endpoint && after !== null) this.#endpoint(after as EndpointRow, changes);
      else if (key[0] === FAMILY.partner && after !== null) this.#partner(after as PartnerRow);
      else if (key[0] === FAMILY.deletion) this.#deletion(key[3] as string);
      else if (key[0] === FAMILY.event) {
        this.#event(key[1] as EventKey, after, changes, created, underWay);
      } else if (key[0] === FAMILY.meta && (after as number) < ((before as number | null) ?? 0)) {
        this.facts.violated("O2", `the counter of ${String(key[3])} went back`);
      } else if (key[0] === FAMILY.state && counterOf(key[2], key[3], changes) === undefined) {
        this.facts.violated("O2", `state of ${String(key[3])} was written without its counter`);
      }
    }
    this.#witness(changes);
    return created;
  }

  /** Checks a doorbell: it must hold no content. */
  rung(value: unknown): void {
    if (JSON.stringify(value).includes(CANARY)) this.facts.violated("P1", "content in a queue message");
  }

  /** Counts cases that only show in what a commit holds. */
  #witness(changes: Changes): void {
    const jobs = changes.filter(({ key }) => key[0] === FAMILY.job);
    const wakeups = changes.filter(({ key }) => key[0] === jobKeys.wakeups()[0]).length;
    const came = (kind: string, claimed: boolean) =>
      jobs.some(({ after }) =>
        after !== null && (after as Job).kind === kind && ((after as Job).by !== undefined) === claimed
      );
    const went = (kind: string, claimed: boolean) =>
      jobs.some(({ before, after }) =>
        after === null && (before as Job | null)?.kind === kind &&
        ((before as Job).by !== undefined) === claimed
      );
    if (went("fanout", true) && came("deliver", true)) this.facts.d.tally.count("handed_over");
    for (const kind of ["fanout", "deliver"]) {
      if (jobs.length === 2 && changes.length === 2 + wakeups && went(kind, true) && came(kind, false)) {
        this.facts.d.tally.count("recovered");
      }
    }
  }

  #leaks(key: KvKey, value: unknown): void {
    if (value === null || CONTENT.has(key[0])) return;
    if (JSON.stringify(value).includes(CANARY)) this.facts.violated("P1", `content in ${String(key[0])}`);
  }

  #endpoint(row: EndpointRow, changes: Changes): void {
    const history: EndpointHistory = this.facts.endpoints.get(row.id) ?? new History();
    const before = history.versions.at(-1)?.row;
    history.add(this.facts.d.mono(), row);
    this.facts.endpoints.set(row.id, history);
    this.facts.hosts.set(new URL(row.url).hostname, row.id);
    this.facts.d.trace(
      `endpoint ${row.id} ${row.deleted_at !== null ? "deleted" : row.enabled ? "on" : "off"}`,
    );
    if (before?.enabled && !row.enabled && row.disabled_reason !== "manual") {
      this.facts.d.tally.count(`disabled_${row.disabled_reason}`);
      const told = changes.some(({ key, after }) =>
        key[0] === FAMILY.event && eventRowOf(key[1] as EventKey, after)?.type === "webhook.disabled"
      );
      this.#mayDisable(row, changes);
      if (!told) this.facts.violated("O1", `${row.id} was disabled and no event tells of it`);
    }
    if (row.enabled && before?.enabled === false) this.facts.streaks.delete(row.id);
    if (row.deleted_at !== null) this.facts.d.tally.count("endpoint_deleted");
  }

  /** A 410 disables at once. Else it takes 100 failures in a row over 24 hours. */
  #mayDisable(row: EndpointRow, changes: Changes): void {
    const attempts = changes.filter(({ key, after }) =>
      key[0] === FAMILY.attempt && key[1] === row.id && after !== null
    ).map(({ after }) => after as AttemptRow);
    if (row.disabled_reason === "gone") {
      if (attempts.some(({ error }) => error === "status_410")) return;
      this.facts.violated("disable", `${row.id} is gone without a 410`);
    } else {
      const streak = this.facts.streaks.get(row.id);
      const spans = streak !== undefined &&
        this.facts.d.now() - streak.since + this.facts.d.discord() >= 86_400_000;
      if (!spans || streak.count < 100) {
        this.facts.violated("disable", `${row.id} is failing after ${streak?.count ?? 0} failures`);
      }
    }
  }

  /**
   * Counts failures in a row from the attempts' rows. An endpoint that is enabled starts anew. Health is
   * written once a second at most. So a success right after another may be unknown to the isolate that
   * counts.
   */
  #streak(row: AttemptRow, endpoint: string): void {
    if (row.event_type === "webhook.test") return; // a test changes no health
    if (UNSENT.has(row.error) || row.status === "skipped") return;
    const streak = this.facts.streaks.get(endpoint) ??
      { count: 0, since: row.created_at, success: -Infinity };
    if (row.status !== "succeeded") streak.count++;
    else if (row.created_at - streak.success >= 1_000) {
      Object.assign(streak, { count: 0, success: row.created_at });
    }
    if (streak.count === 1) streak.since = row.created_at;
    this.facts.streaks.set(endpoint, streak);
  }

  /** Others are told of an endpoint by the commit that changes it, after a delivery that tells of none itself. */
  #told({ id, type, about, body }: EventRecord, changes: Changes): void {
    this.facts.d.tally.count(type.replace("endpoint.", "told_"));
    const by = changes.filter(({ key }) => key[1] === about);
    const attempts = by.filter(({ key }) => key[0] === FAMILY.attempt).map(({ after }) =>
      after as AttemptRow
    );
    const caused = attempts.some((row) => !/^(endpoint\.|webhook\.)/.test(row?.event_type));
    const manual = JSON.parse(new TextDecoder().decode(body)).data.reason === "manual";
    const ofIncident = by.some(({ key, before, after }) => {
      if (key[0] !== FAMILY.endpoint) return false;
      const was = (before as EndpointRow).degraded, is = (after as EndpointRow).degraded;
      const endsOutage = (before as EndpointRow).told?.failing_since &&
        !(after as EndpointRow).told?.failing_since;
      const [wasDelayed, isDelayed] = [before, after].map((row) => (row as EndpointRow).delayed?.announced);
      return type === "endpoint.degraded"
        ? is && !was?.announced || isDelayed && !wasDelayed
        : type === "endpoint.recovered" && (was || endsOutage || wasDelayed) && !is && !isDelayed;
    });
    if (!by.some(({ key }) => key[0] === FAMILY.endpoint) || !caused && !manual && !ofIncident) {
      this.facts.violated("O1", `${id} (${type}) follows from nothing`);
    }
    const name = `${about} ${type}`, last = this.#toldAt.get(name) ?? -Infinity, now = this.facts.d.now();
    // The id has the time of the cause. The clock may have jumped between that and this commit.
    this.#toldAt.set(name, Math.min(now, ulidTime(id)));
    if (now + this.facts.d.discord() - last < (PAUSES[type] ?? 0)) {
      this.facts.violated("told", `${id} (${type}) comes too soon after the one before`);
    }
  }

  #deletion(owner: string): void {
    if (!this.facts.deletions.has(owner)) this.facts.deletions.set(owner, this.facts.d.mono());
  }

  #partner(row: PartnerRow): void {
    const history: PartnerHistory = this.facts.partners.get(row.id) ?? new History();
    history.add(this.facts.d.mono(), row);
    this.facts.partners.set(row.id, history);
  }

  #event(key: EventKey, value: unknown, changes: Changes, created: EventRecord[], underWay: number): void {
    const row = eventRowOf(key, value);
    const known = this.facts.events.get(key);
    if (known !== undefined) {
      if (row === null || row.body === null) known.erased = true;
      return;
    }
    if (row === null || row.body === null) return;
    const body = typeof row.body === "number" ? row.join(chunksOf(key, row.body, changes)) : row.body;
    const id = row.id ?? `evt_${key}`;
    const { data } = JSON.parse(new TextDecoder().decode(body));
    const about = /^(webhook\.disabled|endpoint\.\w+)$/.test(row.type) ? data.webhook_id as string : null;
    const { type, tenant, partner, identity, kind, owner, seq, at } = row;
    const event: EventRecord = {
      ...{ key, id, type, tenant, partner, identity, kind, owner, seq, at, body, about },
      n: data.n,
      committed: this.facts.d.mono(),
      asked: this.facts.d.mono() - underWay,
      erased: false,
      earlier: this.facts.eventsById.get(id),
    };
    this.facts.events.set(key, event);
    this.facts.eventsById.set(id, event);
    this.facts.d.trace(`event ${id} ${type} of ${owner} #${seq} n=${data.n}`);
    if (type !== "webhook.test") created.push(event);
    if (type.startsWith("endpoint.")) this.#told(event, changes);
    if (kind === "platform") return;
    if (owner === "") {
      this.facts.d.tally.count("event_without_owner");
      if (seq !== null) this.facts.violated("O2", `${id} has no owner and the number ${seq}`);
      return;
    }
    const name = `${kind} ${tenant} ${owner}`, last = this.facts.sequences.get(name) ?? 0;
    if (seq === null || seq <= last) this.facts.violated("O2", `${name} gave out ${seq} after ${last}`);
    else this.facts.sequences.set(name, seq);
    const used = this.facts.sequencesEver.getOrInsert(name, new Set());
    if (used.has(seq)) this.facts.violated("O2", `${name} gave out ${seq} again after a failover`);
    used.add(seq);
    const counter = counterOf(tenant, owner, changes);
    if (counter === undefined || (counter.after as number) < (seq ?? 0)) {
      this.facts.violated("O1", `event ${id} landed without its owner's counter`);
    }
  }
}

/** How often an endpoint may be told of, ms. */
const PAUSES: Record<string, number> = {
  "endpoint.degraded": 600_000,
  "endpoint.failing": 600_000,
  "endpoint.deliveries_dead": 3_600_000,
};

const counterOf = (tenant: unknown, owner: unknown, changes: Changes) =>
  changes.find(({ key }) => key[0] === FAMILY.meta && key[2] === tenant && key[3] === owner);

function chunksOf(key: string, count: number, changes: Changes): Uint8Array[] {
  return Array.from(
    { length: count },
    (_, i) =>
      changes.find((change) => change.key[0] === FAMILY.chunk && change.key[1] === key && change.key[2] === i)
        ?.after as Uint8Array,
  );
}
