/** The faults of a drill, and their seeded schedule. */
import { seeded } from "../../support/manual_time.ts";
import { pause } from "../../support/within.ts";
import type { Cluster } from "./cluster/cluster.ts";
import type { Instance } from "./cluster/instance.ts";
import type { Ledger } from "./ledger.ts";

interface Injection extends Cluster {
  ledger: Ledger;
  /** For a fault that hits one instance. */
  victim: Instance;
  ms: number;
}

interface Fault {
  /** Its row in the table. */
  title: string;
  /** The range that `ms` is drawn from. */
  seconds: [number, number];
  /** Resolves when the fault has ended. */
  inject(injection: Injection): Promise<void>;
}

/** A starved process runs for a fifth of the time, as under a container's CPU limit. */
const RUN_MS = 40, THROTTLED_MS = 160;

async function whileStarved(instances: readonly Instance[], work: () => Promise<unknown>): Promise<void> {
  let done = false;
  const throttle = async (instance: Instance, i: number): Promise<void> => {
    await pause(i * (RUN_MS + THROTTLED_MS) / instances.length);
    while (!done) {
      instance.signal("SIGSTOP");
      await pause(THROTTLED_MS);
      instance.signal("SIGCONT");
      await pause(RUN_MS);
    }
  };
  await Promise.all([work().finally(() => done = true), ...instances.map(throttle)]);
}

async function restartInTurn({ instances, ms }: Injection): Promise<void> {
  for (const instance of instances) {
    await pause(ms);
    await instance.stop("SIGTERM");
    await instance.start();
  }
}

export const FAULTS = {
  kill: {
    title: "kill -9 of an instance",
    seconds: [1, 12],
    async inject({ victim, ms }) {
      await victim.stop("SIGKILL");
      await pause(ms);
      await victim.start();
    },
  },
  freeze: {
    title: "an instance is frozen",
    seconds: [10, 30],
    async inject({ victim, ms }) {
      victim.signal("SIGSTOP");
      await pause(ms);
      victim.signal("SIGCONT");
    },
  },
  partition: {
    title: "an instance reaches no database",
    seconds: [10, 30],
    async inject({ victim, ms }) {
      for (const link of Object.values(victim.links)) link.partition();
      await pause(ms);
      for (const link of Object.values(victim.links)) link.heal();
    },
  },
  blackhole: {
    title: "all store connections are blackholed",
    seconds: [10, 40],
    async inject({ instances, ms }) {
      for (const { links } of instances) links.store.partition();
      await pause(ms);
      for (const { links } of instances) links.store.healNewConnections();
    },
  },
  outage: {
    title: "the store crashes and stays down",
    seconds: [20, 40],
    async inject({ store, ms }) {
      await store.crash();
      await pause(ms);
      await store.primary.go();
    },
  },
  failover: {
    title: "failover with a lost tail",
    seconds: [0.3, 5],
    async inject({ store, ledger, ms }) {
      ledger.lostTails.push(await store.failOver(ms));
    },
  },
  roll: { title: "rolling restart", seconds: [0, 2], inject: restartInTurn },
  starve: {
    title: "all instances are starved of CPU",
    seconds: [15, 30],
    inject: ({ instances, ms }) => whileStarved(instances, () => pause(ms)),
  },
  starved_roll: {
    title: "rolling restart, starved of CPU",
    seconds: [0, 2],
    inject: (injection) => whileStarved(injection.instances, () => restartInTurn(injection)),
  },
} satisfies Record<string, Fault>;

export type FaultKind = keyof typeof FAULTS;
export const FAULT_KINDS = Object.keys(FAULTS) as FaultKind[];

export interface PlannedFault {
  kind: FaultKind;
  /** An index into the instances. */
  victim: number;
  ms: number;
}

/** Endless rounds, each with every kind once, in an order that depends only on the seed. */
export function* schedule(
  seed: number,
  kinds: readonly FaultKind[],
  instances: number,
): Generator<PlannedFault> {
  const random = seeded(seed), below = (count: number): number => Math.floor(random() * count);
  for (;;) {
    for (const left = [...kinds]; left.length > 0;) {
      const kind = left.splice(below(left.length), 1)[0]!, [least, most] = FAULTS[kind].seconds;
      yield { kind, victim: below(instances), ms: least * 1_000 + below((most - least) * 1_000) };
    }
  }
}
