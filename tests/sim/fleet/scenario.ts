/** Draws a fleet from a seed: tenants with one receiver each, the events that they get, and the service that each is owed (F2). */
import { DEADLINE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Rng } from "../rng.ts";
import type { Behaviour, Failure } from "./receiver.ts";

/**
 * - `spare`: the receiver has capacity to spare, so its events must not wait.
 * - `limited`: it is offered more than it can take, and must be kept busy without being flooded.
 * - `broken`: it hangs, is down or takes many seconds. Its events must arrive once it has recovered.
 */
export type Kind = "spare" | "limited" | "broken";

export interface Member {
  kind: Kind;
  behaviour: Behaviour;
  /** When its events are sent, in ms from the start. */
  events: number[];
  /** Earlier events may wait. Absent: only those of the warm-up may. */
  judgedFrom?: number;
}

export interface Scenario {
  seed: number;
  instances: number;
  maxInFlight: number;
  maxAttempts: number | null;
  /** The broken receivers are healthy before this time, and again from `LOAD_MS` on. */
  outageAt: number;
  members: Member[];
}

export const LOAD_MS = 60 * SECOND_MS;
export const HEALTHY: Behaviour = { medianMs: 200, sigma: 0.5 };

const FAILURES: readonly Failure[] = [400, 403, 404, 422, 429, 500, 502, 503, 504, "reset"];
const HANGS: Behaviour = { ...HEALTHY, errors: { share: 1, failure: "hang" } };

export function drawScenario(seed: number, rng: Rng): Scenario {
  const between = (count: number, from: number, until: number): number[] =>
    Array.from({ length: count }, () => rng.between(from, until));
  const steady = (kind: Kind, perSecond: number, behaviour: Behaviour): Member => ({
    kind,
    behaviour,
    events: between(Math.ceil(perSecond * LOAD_MS / SECOND_MS), 0, LOAD_MS),
  });
  const outageAt = rng.pick([0, 5, 10]) * SECOND_MS;
  const broken = (behaviour: Behaviour, spreadMs: number): Member => ({
    kind: "broken",
    behaviour,
    events: [
      ...between(rng.int(2), 0, outageAt),
      ...between(rng.between(2, 6), outageAt, outageAt + spreadMs),
    ],
  });
  const errors = { share: rng.pick([0.05, 0.2, 0.5]), failure: rng.pick(FAILURES), quick: rng.chance(0.5) };
  const quiet = steady("spare", 0.2, HEALTHY), members = [steady("spare", 3, HEALTHY), quiet];
  const common = { seed, outageAt, members, instances: rng.pick([1, 1, 2]) };

  // A mass outage has more broken receivers than an instance has slots. The limits are scaled down to keep the run short.
  if (rng.chance(0.5)) {
    const spreadMs = rng.pick([0, 2, 10]) * SECOND_MS;
    const usual = rng.pick([HANGS, HANGS, { medianMs: 10 * SECOND_MS, sigma: 0.1 }]);
    for (let i = rng.between(130, 180); i > 0; i--) members.push(broken(usual, spreadMs));
    members.push(steady("spare", 3, { ...HEALTHY, errors }));
    const maxAttempts = rng.pick([null, 512]);
    // Without a slot for each receiver, one that has not responded lately looks like the broken ones until those time out.
    const unknown = maxAttempts !== null ? [] : outageAt === 0 ? members : [quiet];
    for (const member of unknown) member.judgedFrom = outageAt + spreadMs + DEADLINE_MS;
    return { ...common, maxInFlight: 64, maxAttempts };
  }
  const workers = rng.pick([2, 4, 6]), sheds = rng.pick([undefined, undefined, 429, 503]);
  members.push(
    steady("spare", 20, { medianMs: rng.pick([500, 1_000, 1_500]), sigma: rng.pick([0, 0.5]), errors }),
    steady("spare", 3, { ...HEALTHY, errors: { share: 0.1, failure: "hang" } }),
    steady("limited", 12, { medianMs: 200 * workers, sigma: 0.2, workers, ...sheds && { sheds } }),
  );
  for (let i = 0; i < 10; i++) {
    const down = { ...HEALTHY, errors: { share: 1, failure: rng.pick(FAILURES), quick: true } };
    members.push(broken(rng.pick([HANGS, down]), LOAD_MS / 2));
  }
  return { ...common, maxInFlight: 512, maxAttempts: null };
}
