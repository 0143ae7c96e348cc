/**
 * Rules of rate limits. That nothing uses an attempt while it waits is D4 (`wire_rules.ts`): each recorded attempt
 * has a response behind it.
 *
 * - An isolate that got a 429 with `Retry-After` starts no request to that endpoint until then.
 * - Nor does any isolate once the endpoint's row says so. That is all for a 503, which may be about one event or one backend.
 * - Except for an event that somebody has resent on its own, and whose job says so.
 * - Below one request a second, each request has a slot of its own, and slots are as far apart as the rate says.
 */
import { type Job, jobKeys } from "../../lib/store/rows/jobs.ts";
import { secondsAsked } from "./retry_after.ts";
import type { DialRequest, DialResult } from "../../lib/runtime/ports.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import type { Changes, Facts } from "./facts.ts";
import { isTest } from "./wire_rules.ts";

/** What an isolate was asked. `started`: the request, and `mono`: the end, monotonic ms. `wall`: the end, Unix ms. */
interface Asked {
  started: number;
  mono: number;
  wall: number;
}

const SLOTS = endpointKeys.lastRequest("" as never)[0];
/** A request may go by a row that was read so long before it: its look-up and its slot lie in between. */
export const PREPARED_MS = 30_000;

export class RateRules {
  /** By isolate and host. */
  readonly #asked = new Map<object, Map<string, Asked>>();
  /** Slots that no request has used, by endpoint. */
  readonly #slots = new Map<string, number>();
  /** The headers of requests that have used a slot. One request may dial several addresses. */
  readonly #slotUsers = new WeakSet<object>();

  /** Deliveries that have had an urgent item, as `endpoint event`. */
  readonly #urgent = new Set<string>();

  constructor(readonly facts: Facts) {}

  landed(changes: Changes): void {
    for (const { key, before, after } of changes) {
      const job = key[0] === jobKeys.jobs()[0] ? after as Job | null : null;
      if (job?.kind === "deliver") {
        for (const { id, urgent } of job.items) if (urgent) this.#urgent.add(`${job.endpoint} ${id}`);
      }
      if (key[0] !== SLOTS || after === null) continue;
      const id = key[1] as string, gapMs = 1_000 / this.facts.endpoints.get(id)!.now.max_per_second!;
      const apart = before === null ? Infinity : (after as number) - (before as number);
      if (Math.abs(apart) < gapMs) this.facts.violated("rate", `two slots of ${id} are ${apart} ms apart`);
      if (apart > 0) this.#slots.set(id, (this.#slots.get(id) ?? 0) + 1);
    }
  }

  /** Checks a request that starts. @returns what has to be told its result, when the isolate gets it */
  sending(
    isolate: object,
    { url: { hostname: host }, body, headers }: DialRequest,
  ): (result: DialResult) => void {
    const endpoint = this.facts.endpointAt(host), { d } = this.facts, started = d.mono();
    if (endpoint === undefined || isTest(body)) return () => {};
    const { id, max_per_second } = endpoint.now, asked = this.#asked.get(isolate)?.get(host);
    const isUrgent = this.#urgent.has(`${id} ${headers["webhook-id"]}`);
    if (isUrgent) d.tally.count("sent_urgently");
    else if (asked !== undefined && started < asked.mono && d.now() < asked.wall) {
      const rows = endpoint.during(
        Math.min(asked.started - PREPARED_MS, this.facts.staleSince(PREPARED_MS)),
        started,
      );
      if (rows.some((row) => isLifted(rows[0]!, row))) d.tally.count("throttle_lifted");
      else this.facts.violated("throttled", `${id} was dialled by an isolate that it had asked to wait`);
    } else if (asked !== undefined) {
      d.tally.count("throttle_ended");
      this.#asked.get(isolate)!.delete(host);
    }
    const lasts = ({ throttle, url }: EndpointRow) =>
      throttle?.url === url && throttle.until > d.now() + d.discord();
    if (!isUrgent && endpoint.during(this.facts.staleSince(), started).every(lasts)) {
      this.facts.violated("throttled", `${id} is throttled and was dialled`);
    }
    if ((max_per_second ?? 1) < 1 && !this.#slotUsers.has(headers)) {
      this.#slotUsers.add(headers);
      this.#useSlot(id);
    }
    return (result) => this.#answered(isolate, host, started, result);
  }

  #useSlot(id: string): void {
    const left = (this.#slots.get(id) ?? 0) - 1;
    this.#slots.set(id, left);
    this.facts.d.tally.count("sent_at_a_slow_rate");
    if (left < 0) this.facts.violated("rate", `${id} was dialled without a slot`);
  }

  #answered(isolate: object, host: string, started: number, result: DialResult): void {
    if (result.kind !== "response" || result.retryAfter === null || result.status === 503) return;
    const { d } = this.facts;
    const ms = secondsAsked(result.retryAfter) * 1_000,
      ofIsolate = this.#asked.get(isolate) ?? new Map<string, Asked>();
    this.#asked.set(isolate, ofIsolate.set(host, { started, mono: d.mono() + ms, wall: d.now() + ms }));
    d.tally.count("throttled");
  }
}

const isLifted = (a: EndpointRow, b: EndpointRow): boolean =>
  a.url !== b.url || a.enabled !== b.enabled || a.deleted_at !== b.deleted_at ||
  (a.throttle?.lifts ?? 0) !== (b.throttle?.lifts ?? 0);
