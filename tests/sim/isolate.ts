/**
 * One isolate of a simulated world: a running system with its own handle on the store, ids and timers. When
 * it is killed, nothing of it goes on: its timers are silent, its promises never settle, its answers are
 * lost. When it is frozen, the world goes on without it. Whatever reaches it meanwhile waits until it goes on.
 */
import { RECORD_LINGER_MS } from "../../actors/delivery/pipeline/record_linger.ts";
import { makeSystem, type System } from "../../actors/system.ts";
import { ApiError } from "../../lib/errors.ts";
import type { DialResult, Timers } from "../../lib/runtime/ports.ts";
import { overNetwork } from "../../lib/store/drivers/over_network.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { storeFault } from "../../lib/store/faults/store_fault.ts";
import { LiveState } from "../../lib/store/live/live_state.ts";
import { makeIds } from "../../lib/ids.ts";
import { cpuGuard } from "../../runtimes/shared/cpu_guard.ts";
import { simSandbox } from "./code.ts";
import type { Standstill } from "./facts.ts";
import { Ingress } from "./ingest/ingress.ts";
import { SimKv, StoreError } from "./kv.ts";
import { isDead } from "./net.ts";
import { anyServiceSchedule, STANDARD } from "./retry_rules.ts";
import type { Rng } from "./rng.ts";
import { upgradingSchema } from "./upgrade.ts";
import type { World } from "./world.ts";

export const ENVIRONMENT = "production";
const HASH_KEY = new Uint8Array(32).fill(7);
const CHECK_FOR_DROPS_MS = 5_000, CHECK_FOR_DROPS_UNTIL_MS = 180_000;

export class Isolate {
  alive = true;
  /** It has started and is not stopping. */
  serving = false;
  /** When it last stood still, monotonic ms. */
  frozen: Standstill = { from: -Infinity, until: -Infinity };
  readonly timers: Timers;
  readonly kv: SimKv;
  readonly port: Kv;
  readonly system: System;
  readonly ingress: Ingress | null;

  constructor(readonly world: World, readonly name: string, rng: Rng) {
    const { clock, net, model, config, store, bells, weather } = world;
    const ownTimers = clock.timersOf(() => this.frozen.until);
    const timers = this.timers = {
      after: (ms, run) => ownTimers.after(ms, () => this.alive && run()),
      cancel: clock.cancel,
    };
    this.kv = new SimKv({
      store,
      timers: ownTimers,
      clock: () => clock.mono,
      rng: rng.fork("kv"),
      bells,
      fault: (op, hasChecks) => op === "read" ? weather.read(clock.mono) : world.commitFault(hasChecks),
      latencyMs: config.latencyMs,
      poisoned: world.poisoned,
      truthful: config.postgres,
      reservations: config.postgres ? world.reservations : undefined,
      died: () => world.kill(this),
      readTook: (ms) => void (model.slowestRead = Math.max(model.slowestRead, ms)),
    });
    const skew = rng.between(-config.skewMs, config.skewMs);
    const now = () => clock.now() + skew;
    const entropy = rng.fork("ids");
    const ids = makeIds(now, () => entropy.unit());
    const remote = config.remote
      ? overNetwork(this.kv.port, { timers, now, clock: () => clock.mono, ids }, config.postgres)
      : undefined;
    this.port = remote?.kv ?? this.kv.port;
    const retrySchedule = config.serviceSchedules ? anyServiceSchedule(rng.fork("schedule")) : STANDARD;
    model.retries.services.add(retrySchedule);
    const { upgradeAt } = config;
    const jumped = () => world.tally.count("sequences_jumped");
    this.system = makeSystem({
      kv: this.port,
      liveState: config.postgres
        ? new LiveState({ kv: this.port, now, environment: ENVIRONMENT, jumped })
        : undefined,
      schema: upgradeAt === undefined ? undefined : upgradingSchema(() => clock.mono + skew - upgradeAt, now),
      ports: {
        cpu: cpuGuard,
        now,
        clock: () => clock.mono,
        timers,
        random: rng.fork("random"),
        ids,
        sandbox: simSandbox(rng.fork("sandbox"), timers, world.tally, () => weather.calm),
        resolver: { resolve: (host) => this.#mortal(() => net.resolver.resolve(host)) },
        dialer: {
          asksBeforeWriting: true,
          dial: async (request) => {
            if (isDead(request.address)) return await this.#mortal(() => net.dialer.dial(request));
            let answered: (result: DialResult) => void, responded: typeof answered;
            const result = await this.#mortal(() => {
              model.sending(request.url.hostname, request.body, request.headers["webhook-id"]!, this.frozen);
              answered = model.rates.sending(this, request);
              responded = model.retries.sending(request, retrySchedule);
              return net.dialer.dial(request);
            });
            answered!(result);
            responded!(result);
            return result;
          },
          close: net.dialer.close,
        },
      },
      rules: { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set() },
      sealer: world.sealer,
      hashKey: HASH_KEY,
      settings: {
        maxInFlight: config.maxInFlight,
        maxPerEndpoint: config.maxPerEndpoint,
        commitsInFlight: config.commitsInFlight,
        checksPerCommit: config.checksPerCommit,
        jobShards: config.shards,
        doorbell: config.doorbell,
        hotHandOff: config.hotHandOff,
        recordLingerMs: config.lingers ? RECORD_LINGER_MS : 0,
        repairs: config.repairs ?? false,
        unknownTypes: "register",
        ...config.serviceSchedules && { retrySchedule },
      },
      observer: {
        repaired: (endpoint, kind) =>
          model.violated("repair", `${kind} at ${endpoint} was taken for dropped`),
        failed: (what, error) => this.#failed(what, error),
      },
    });

    this.#slowFilters(rng.fork("filters"));
    this.ingress = config.ingestion
      ? new Ingress(this, remote && ((kind) => remote.answers.silence(kind)))
      : null;
  }

  /** Virtual time stands still while code computes. So the time that filters may take is added here. */
  #slowFilters(rng: Rng): void {
    const { matcher } = this.system.flow.d, verdicts = matcher.verdicts.bind(matcher);
    matcher.verdicts = async (event, endpoints) => {
      if (!this.world.weather.calm && endpoints.some(({ row }) => row.filter) && rng.chance(0.1)) {
        this.world.tally.count("filter_slow");
        await new Promise<void>((done) => this.timers.after(rng.pick([5, 300, 1_100]), done));
      }
      return await verdicts(event, endpoints);
    };
  }

  async start(): Promise<void> {
    if (this.world.config.doorbell) {
      void this.port.listenQueue(() => void this.timers.after(0, () => this.system.poke()));
    }
    await this.system.start();
    this.ingress?.relay.start();
    this.serving = true;
    if (this.world.config.repairs) this.#checkForDrops();
  }

  /** Checks far more often than the background task does, so that scans meet jobs on the move. */
  #checkForDrops(): void {
    const { world } = this;
    this.timers.after(CHECK_FOR_DROPS_MS, async () => {
      if (!this.serving || world.clock.mono > CHECK_FOR_DROPS_UNTIL_MS) return;
      await this.system.checkRange({}).then(
        ({ events }) => world.tally.count("checked_for_drops", events),
        (error) => this.#failed("repair", error),
      );
      this.#checkForDrops();
    });
  }

  freeze(ms: number): void {
    const from = this.world.clock.mono;
    this.frozen = { from, until: from + ms };
  }

  get isFrozen(): boolean {
    return this.world.clock.mono < this.frozen.until;
  }

  kill(): void {
    this.alive = false;
    this.serving = false;
    this.kv.die();
    this.world.outbox.disconnect(this);
  }

  /** Stops as `createService` does. Then the process is gone. */
  async stop(graceMs: number): Promise<void> {
    this.serving = false;
    await this.ingress?.stop();
    await this.system.stop(graceMs);
    this.kill();
  }

  /** Only faults of the store may come out of the pipeline. Anything else is a fault of the pipeline. */
  #failed(what: string, error: unknown): void {
    if (!this.alive) return;
    this.world.trace(`${this.name} fault in ${what}: ${(error as Error).message}`);
    this.world.tally.count(`fault_in_${what}`);
    const expected = error instanceof StoreError || storeFault(error) !== null || error instanceof ApiError ||
      what === "secret" ||
      (error as Error).message === "others keep changing the same rows";
    if (!expected) this.world.model.violated("fault", `${what}: ${(error as Error).stack ?? error}`);
  }

  #mortal<T>(run: () => Promise<T>): Promise<T> {
    if (!this.alive) return new Promise(() => {});
    return new Promise((resolve, reject) => {
      const arrive = (settle: () => void) => void this.timers.after(0, settle);
      run().then((value) => arrive(() => resolve(value)), (error) => arrive(() => reject(error)));
    });
  }
}
