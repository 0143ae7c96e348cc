/**
 * Endpoints' own code in a simulated world: a sandbox that stands in for QuickJS, and the rules of what it makes.
 *
 * The code is the type of event that it fails on. It never makes the same bytes twice, so an output that is made again shows (O3).
 */
import { CODE_WAIT_MS } from "../lib/limits.ts";
import type { CodeResult, Sandbox, Timers } from "../lib/runtime/ports.ts";
import type { EndpointRow } from "../lib/store/rows/endpoints.ts";
import { codeVersionOf, transformationKeys } from "../lib/store/rows/transformations.ts";
import type { Changes, Facts } from "./facts.ts";
import { type EventRecord, sameBytes } from "./history.ts";
import { deliveryName } from "./job_index.ts";
import type { Rng } from "./rng.ts";
import type { Tally } from "./tally.ts";

export const OUTPUT = transformationKeys.outputs()[0];
export const NEVER_FAILS = "nothing";

export function simSandbox(rng: Rng, timers: Timers, tally: Tally, isCalm: () => boolean): Sandbox {
  function resultOf(code: string, event: string): CodeResult {
    if (!isCalm() && rng.chance(0.1)) return { kind: "busy" };
    if (event.includes(`"type":"${code}"`)) return { kind: "failed", error: event };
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

  constructor(readonly facts: Facts) {}

  landed(changes: Changes): void {
    for (const { key, before, after } of changes) {
      if (key[0] !== OUTPUT || after === null) continue;
      const [, , event, endpoint] = key as string[], delivery = deliveryName(endpoint!, event!);
      if (before !== null) this.facts.violated("O3", `an output of ${delivery} was written again`);
      if (!(after instanceof Uint8Array)) continue;
      this.#bodies.set(delivery, Uint8Array.from([...this.#bodies.get(delivery) ?? [], ...after]));
    }
  }

  /** O3: a body is the one that was kept. Or it is the envelope, and the endpoint was without code at some time since. */
  mayArrive(body: Uint8Array, event: EventRecord, since: readonly EndpointRow[]): boolean {
    if (sameBytes(event.body, body)) return since.some((row) => codeVersionOf(row) === null);
    const delivery = deliveryName(since[0]!.id, event.key);
    this.facts.d.tally.count("received_transformed");
    return sameBytes(this.#bodies.get(delivery) ?? new Uint8Array(), body);
  }
}
