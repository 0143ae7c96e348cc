/**
 * A small installation on virtual time, for faults that last longer than a world's script. Its instances open the store
 * as a service does, with the guarded clock and the quarantine, and each has a machine with its own wall clock.
 */
import { createEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { createTenant } from "../../../actors/accounts/tenants/tenancy.ts";
import { makeSystem, type System } from "../../../actors/system.ts";
import { type EndpointId, type EventKey, makeIds, type TenantId } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { DialRequest, DialResult, Timers } from "../../../lib/runtime/ports.ts";
import { GuardedClock } from "../../../lib/store/clock/guarded_clock.ts";
import { Quarantine } from "../../../lib/store/damage/quarantine.ts";
import { RowGuard } from "../../../lib/store/damage/row_guard.ts";
import { ServerClock } from "../../../lib/store/drivers/postgres/clock.ts";
import { cpuGuard } from "../../../runtimes/shared/cpu_guard.ts";
import { Bells } from "../bells.ts";
import { SimClock } from "../clock.ts";
import { SimKv } from "../kv.ts";
import type { Violation } from "../model.ts";
import type { Rng } from "../rng.ts";
import { TYPES } from "../setup.ts";
import { simSealer } from "../signatures.ts";
import { SimStore } from "../store.ts";
import { MIN_STEP_MS } from "../../../lib/store/clock/clock_state.ts";

/** A machine of the service, or the database's. */
export interface Machine {
  /** How far its wall clock is ahead of the true time. */
  errorMs: number;
}

export interface Instance {
  machine: Machine;
  system: System;
  kill(): void;
}

export interface Customer {
  host: string;
  tenant: TenantId;
  endpoint: EndpointId;
  /** The receiver's response to a request whose signature has a time within five minutes of the true one. */
  status: number;
  retryAfter: string | null;
  sent: Map<string, EventKey>;
  /** The `occurred_at` of each event that got a 2xx, by its id. */
  received: Map<string, number>;
}

export interface TrialResult {
  violation: Violation | null;
  lines: string[];
  /** What happened, for the tally. */
  counts: string[];
}

type EndpointSettings = Partial<Parameters<typeof createEndpoint>[2]>;

const HEARTBEATS = { everyMs: 2 * SECOND_MS, deadAfterMs: 8 * SECOND_MS };
const TOLERANCE_MS = 5 * MINUTE_MS;

export class Installation {
  /** Its wall clock is the true time. */
  readonly clock = new SimClock();
  readonly store = new SimStore();
  readonly instances: Instance[] = [];
  readonly customers: Customer[] = [];
  /** What the instances have reported as their own faults. */
  readonly faults: { what: string; error: unknown }[] = [];
  readonly result: TrialResult = { violation: null, lines: [], counts: [] };
  readonly #sealer = simSealer(() => false);
  #started = 0;

  /** @param database null: the store tells no time */
  constructor(readonly rng: Rng, readonly database: Machine | null = null) {}

  check(rule: string, holds: boolean, what: string): void {
    if (!holds) this.result.violation ??= { rule, what, mono: this.clock.mono };
  }

  note(what: string): void {
    this.result.lines.push(`${this.clock.mono} ${what}`);
  }

  get system(): System {
    return this.rng.pick(this.instances).system;
  }

  /** Lets time pass until the work has ended. @throws what the work throws, or after a minute */
  async finish<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false;
    work.finally(() => hasEnded = true).catch(() => {});
    await this.clock.run(MINUTE_MS, () => hasEnded);
    if (!hasEnded) throw new Error("A call did not end within a minute.");
    return await work;
  }

  async addCustomer(name: string, status: number, settings: EndpointSettings = {}): Promise<Customer> {
    const { system } = this, host = `${name}.hooks.example.com`;
    const { id: tenant } = await this.finish(createTenant(system, { slug: name, name, partner: null }, null));
    const input = { url: `https://${host}/hook`, events: [TYPES[0]!], ...settings };
    const { row } = await this.finish(createEndpoint(system, { level: "tenant", tenant }, input, null));
    const customer = {
      host,
      tenant,
      endpoint: row.id,
      status,
      retryAfter: null,
      sent: new Map(),
      received: new Map(),
    };
    this.customers.push(customer);
    return customer;
  }

  /** @returns the event's id */
  async send({ tenant, sent }: Customer, system: System = this.system): Promise<string> {
    const event = { type: TYPES[0]!, identity: null, data: { n: sent.size } };
    const { id, key } = await this.finish(
      system.owners.run({ kind: "custom", tenant, id: "o" }, (tx) => tx.append(event)),
    );
    sent.set(id, key);
    return id;
  }

  async start(machine: Machine = { errorMs: 0 }): Promise<void> {
    this.instances.push(await this.finish(this.#open(machine, this.rng.fork(`instance ${this.#started++}`))));
  }

  /** Kills or stops the instances, and starts others on their machines after `meanwhile`. */
  async restart(instances: readonly Instance[], meanwhile: () => void = () => {}): Promise<void> {
    const ended = [...instances];
    for (const instance of ended) {
      if (this.rng.chance(0.5)) await this.finish(instance.system.stop(SECOND_MS));
      instance.kill();
      this.instances.splice(this.instances.indexOf(instance), 1);
    }
    meanwhile();
    await this.clock.run(this.rng.between(0, 5 * SECOND_MS));
    for (const { machine } of ended) await this.start(machine);
  }

  async #open(machine: Machine, rng: Rng): Promise<Instance> {
    let isAlive = true;
    const timers: Timers = {
      after: (ms, run) => this.clock.after(ms, () => isAlive && run()),
      cancel: this.clock.cancel,
    };
    const clock = (): number => this.clock.mono, own = (): number => this.clock.now() + machine.errorMs;
    const fault = (): null => null, bells = new Bells({ timers, rng, fault, rang() {} });
    const handle = new SimKv({
      store: this.store,
      timers,
      clock,
      rng,
      bells,
      fault,
      latencyMs: 2,
      died() {},
    });
    const kv = handle.port, rowGuard = new RowGuard(kv), { database } = this;
    const server = database &&
      new ServerClock({ call: async () => [[this.clock.now() + database.errorMs]] }, {
        timers,
        clock,
        now: own,
      });
    await server?.start();
    const guardedClock = await GuardedClock.load(kv, {
      wall: server?.now ?? own,
      clock,
      heartbeats: HEARTBEATS,
    });
    const { now } = guardedClock;
    rowGuard.handler = new Quarantine({ kv, now, reported: ({ damage }) => system.rowSetAside(damage) });
    const system: System = makeSystem({
      kv,
      guardedClock,
      ports: {
        ...{
          cpu: cpuGuard,
          now,
          signingTime: own,
          clock,
          timers,
          random: rng,
          ids: makeIds(now, () => rng.unit(), MIN_STEP_MS),
        },
        resolver: { resolve: async () => ({ a: ["93.184.0.1"], aaaa: [] }) },
        dialer: {
          dial: (request) =>
            new Promise((respond) =>
              timers.after(rng.between(5, 800), () => respond(this.#receive(request)))
            ),
          async close() {},
        },
      },
      rules: { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set() },
      sealer: this.#sealer,
      hashKey: new Uint8Array(32),
      settings: { jobShards: 1, repairs: true, heartbeats: HEARTBEATS },
      observer: { failed: (what, error) => void this.faults.push({ what, error }) },
    });
    await system.start();
    const cron = (): unknown =>
      timers.after(MINUTE_MS - own() % MINUTE_MS, () => (void system.sweep(), cron()));
    cron();
    return { machine, system, kill: () => (isAlive = false, handle.die()) };
  }

  #receive({ url, headers, body }: DialRequest): DialResult {
    const { status: usual, retryAfter, received } = this.customers.find(({ host }) => host === url.hostname)!;
    const offMs = Number(headers["webhook-timestamp"]) * SECOND_MS - this.clock.now();
    const status = usual < 300 && Math.abs(offMs) > TOLERANCE_MS ? 401 : usual;
    const { id, occurred_at } = JSON.parse(new TextDecoder().decode(body));
    if (status < 300) received.set(id, Date.parse(occurred_at));
    return { kind: "response", status, retryAfter, body: new Uint8Array() };
  }
}

/** The ids of the events that have not arrived. */
export const missingAt = ({ sent, received }: Customer): string[] =>
  [...sent.keys()].filter((id) => !received.has(id));
