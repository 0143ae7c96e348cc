/**
 * Endpoints' own code in a simulated world: a sandbox that stands in for QuickJS, and the rules of what it makes.
 *
 * The code is the type of event that it fails on. It never makes the same bytes twice, so an output that is made again shows (O3).
 * The code `skip TYPE` skips most events of that type, by chance, so a skip that one version decides again shows, too.
 */
import type { EndpointId } from "../../lib/ids.ts";
import type { CodeResult, Sandbox, Timers } from "../../lib/runtime/ports.ts";
import { CODE_WAIT_MS } from "../../lib/runtime/sandbox/sandbox.ts";
import type { AttemptRow, DeliveryState } from "../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import {
  codeVersionOf,
  type OutputSent,
  transformationKeys,
  type TransformationRow,
} from "../../lib/store/rows/transformations.ts";
import { type Rollback, saveEntries } from "./checkpoint.ts";
import { type Changes, type Facts, FAMILY } from "./facts.ts";
import { type EventRecord, sameBytes } from "./history.ts";
import { deliveryName } from "./job_index.ts";
import type { Rng } from "./rng.ts";
import type { Tally } from "./tally.ts";

export const OUTPUT = transformationKeys.outputs()[0];
const SENT = transformationKeys.outputSent({} as never).at(-1);
const CODE = transformationKeys.transformationsOf("" as EndpointId)[0];
export const NEVER_FAILS = "nothing";
export const skipping = (type: string): string => `skip ${type}`;
const SKIP: CodeResult = {
  kind: "made",
  headers: "{}",
  body: "",
  rest: '{"fields":[["cancel","boolean",true]]}',
};

export function simSandbox(rng: Rng, timers: Timers, tally: Tally, isCalm: () => boolean): Sandbox {
  function resultOf(code: string, event: string): CodeResult {
    if (!isCalm() && rng.chance(0.1)) return { kind: "busy" };
    if (event.includes(`"type":"${code}"`)) return { kind: "failed", error: event };
    if (code === skipping(/"type":"(.*?)"/.exec(event)?.[1] ?? "") && rng.chance(0.8)) return SKIP;
    return { kind: "made", headers: "{}", body: `${event.slice(0, -1)},"made":${rng.int(2 ** 31)}}` };
  }
  return {
    run({ code, event }) {
      const result = resultOf(code, event ?? "{}"), slow = !isCalm() && rng.chance(0.1);
      tally.count(`code_${result.kind}`);
      return new Promise((resolve) => timers.after(rng.int(slow ? CODE_WAIT_MS : 5), () => resolve(result)));
    },
  };
}

export class CodeRules {
  /** By delivery. */
  #bodies = new Map<string, Uint8Array>();
  /** Outputs that a failover lost, or a resend replaced. An attempt may already have one. */
  #formerBodies: [delivery: string, body: Uint8Array][] = [];

  /** Every version of every endpoint's code, by endpoint and version. */
  #codes = new Map<string, string | null>();
  /** Deliveries whose skip is stored. */
  #decided = new Set<string>();
  /** With the first attempt of the run that recorded it. */
  #skipped = new Map<string, number>();
  /** The resends of deliveries that had never succeeded, by delivery and first attempt. Only these may replace an output. */
  #corrections = new Set<string>();

  constructor(readonly facts: Facts) {}

  checkpoint(): Rollback {
    const rollback = saveEntries(this.#bodies, this.#skipped);
    return () => {
      const before = [...this.#bodies];
      rollback();
      this.#formerBodies.push(...before.filter(([delivery]) => !this.#bodies.has(delivery)));
    };
  }

  landed(changes: Changes): void {
    for (const change of changes) this.#noteCorrection(change);
    for (const { key, before, after } of changes) {
      if (key[0] === CODE && after !== null) {
        this.#codes.set(key.slice(1).join(" "), (after as TransformationRow).code);
      }
      if (key[0] !== OUTPUT || after === null) continue;
      const [, , event, endpoint] = key as string[], delivery = deliveryName(endpoint!, event!);
      if (before !== null && key[4] !== SENT) {
        this.facts.violated("O3", `an output of ${delivery} was written again`);
      }
      const skips = typeof after === "object" && "skipped" in after;
      if (skips && this.#bodies.has(delivery) && !this.#wasCorrected(delivery)) {
        this.facts.violated("O3", `${delivery} is skipped although it has an output`);
      }
      if (skips) this.#decide(delivery, this.#codes.get(`${endpoint} ${String(key[4])}`), event!);
      if (!(after instanceof Uint8Array)) continue;
      this.#bodies.set(delivery, Uint8Array.from([...this.#bodies.get(delivery) ?? [], ...after]));
    }
  }

  /** O3: the version that is sent changes only with the resend of a delivery that had never succeeded. */
  #noteCorrection({ key, before, after }: Changes[number]): void {
    if (after === null) return;
    if (key[0] === FAMILY.deliveryState) {
      const { first, succeeded } = after as DeliveryState,
        delivery = deliveryName(key[1] as string, key[2] as string);
      if (first > 1 && !succeeded) this.#corrections.add(`${delivery} ${first}`);
    }
    if (key[0] !== OUTPUT || key[4] !== SENT || before === null) return;
    const delivery = deliveryName(key[3] as string, key[2] as string), sent = after as OutputSent;
    if (
      !this.#corrections.has(`${delivery} ${sent.since}`) || sent.version === (before as OutputSent).version
    ) {
      this.facts.violated("O3", `the output of ${delivery} was replaced without a resend under other code`);
    }
    this.facts.d.tally.count("output_replaced");
    const body = this.#bodies.get(delivery);
    if (body !== undefined) this.#formerBodies.push([delivery, body]);
    this.#bodies.delete(delivery);
  }

  #wasCorrected(delivery: string): boolean {
    return this.#corrections.values().some((name) => name.startsWith(`${delivery} `));
  }

  #decide(delivery: string, code: string | null | undefined, event: string): void {
    this.#decided.add(delivery);
    const type = this.facts.events.get(event)?.type;
    if (type !== undefined && code !== skipping(type)) {
      this.facts.violated("skip", `${delivery} is skipped by code that does not skip it`);
    }
  }

  /** A skip is recorded only after the code's decision is stored. It is no failure, and only a replay sends the event after it. */
  recorded(delivery: string, row: AttemptRow): void {
    if (row.status === "skipped") {
      if (!this.#decided.has(delivery)) {
        this.facts.violated("skip", `${delivery} is skipped and no code said so`);
      }
      if (row.error !== null || row.http_status !== null || row.next_attempt_at !== null) {
        this.facts.violated("skip", `${delivery} is skipped and looks like an attempt`);
      }
      if (this.#skipped.has(delivery)) this.facts.d.tally.count("code_skipped_again");
      this.#skipped.set(delivery, row.first_attempt);
    } else if (this.#skipped.get(delivery) === row.first_attempt) {
      this.facts.violated("skip", `${delivery} was sent after it was skipped`);
    }
  }

  /** O3: a body is the one that was kept. Or it is the envelope, and the endpoint was without code at some time since. */
  mayArrive(body: Uint8Array, event: EventRecord, since: readonly EndpointRow[]): boolean {
    if (sameBytes(event.body, body)) return since.some((row) => codeVersionOf(row) === null);
    this.facts.d.tally.count("received_transformed");
    return this.#isOutput(body, deliveryName(since[0]!.id, event.key));
  }

  /** The event of a request. An isolate may still be sending a lost event whose id has come again. */
  eventOf(host: string, webhookId: string, body: Uint8Array): EventRecord | undefined {
    const newest = this.facts.eventsById.get(webhookId), endpoint = this.facts.hosts.get(host) ?? "";
    for (let lost = newest?.earlier; lost !== undefined; lost = lost.earlier) {
      if (sameBytes(lost.body, body) || this.#isOutput(body, deliveryName(endpoint, lost.key))) return lost;
    }
    return newest;
  }

  #isOutput(body: Uint8Array, delivery: string): boolean {
    return sameBytes(this.#bodies.get(delivery) ?? new Uint8Array(), body) ||
      this.#formerBodies.some(([name, lost]) => name === delivery && sameBytes(lost, body));
  }
}
