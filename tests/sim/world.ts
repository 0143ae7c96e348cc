/**
 * A simulated world: the real system in one process, in virtual time, where everything around it is
 * simulated.
 *
 * In come a seed and a configuration. They make one store, one network with receivers, and isolates that come
 * and go. The model watches every commit, request and answer. Out come the rules that were broken, a trace,
 * and counts of what happened. `seed.ts` runs a world from beginning to end; `run.ts` is the command.
 */
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import type { KvKey } from "../../lib/store/key.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import { Bells } from "./bells.ts";
import { SimClock } from "./clock.ts";
import { encodeKey } from "../../lib/store/drivers/key_bytes.ts";
import { Clients } from "./ingest/clients.ts";
import { SimOutbox } from "./ingest/outbox.ts";
import type { SimKv } from "./kv.ts";
import { ENVIRONMENT, Isolate } from "./isolate.ts";
import { Model } from "./model.ts";
import { SimNet } from "./net.ts";
import { Producers } from "./ingest/producers.ts";
import { Rng } from "./rng.ts";
import type { Config } from "./script.ts";
import { simSealer } from "./signatures.ts";
import { SimStore } from "./store.ts";
import { Tally } from "./tally.ts";
import { type StoreFault, Weather } from "./weather.ts";
import { isDamaged } from "../../lib/store/damage/families.ts";

const KEPT_LINES = 2_000;
/** A process that does not stop in time is killed, as a process manager would do. */
const STOP_LIMIT_MS = 30 * SECOND_MS;

export class World {
  readonly clock = new SimClock();
  readonly store: SimStore;
  readonly tally = new Tally();
  readonly rng: Rng;
  readonly model: Model;
  readonly net: SimNet;
  readonly weather: Weather;
  readonly bells: Bells;
  readonly producers: Producers;
  readonly clients: Clients;
  readonly outbox: SimOutbox;
  readonly reservations = new Map<string, SimKv>();
  readonly sealer = simSealer((sealed) => this.#unopenable(sealed));
  isolates: Isolate[] = [];
  /** Sealed secrets that do not open at present. */
  readonly unopenable = new Set<string>();
  /** Rows that cannot be read at present, by encoded key. */
  readonly poisoned = new Set<string>();
  cronStoppedUntil = -1;
  /** For tests of crash points: called for each commit. If it returns no fault, the weather decides. */
  atCommit: ((index: number) => StoreFault | null) | null = null;
  commits = 0;
  hash = 2166136261;
  lines: string[] = [];
  #isStandbyBehind = false;
  readonly #awaited = new Set<{ family: unknown; resolve(hasLanded: boolean): void }>();
  #born = 0;
  #ended = false;

  constructor(seed: number, readonly config: Config) {
    this.rng = new Rng(seed);
    // The driver of a remote store needs one for itself.
    this.store = new SimStore(config.checksPerCommit + (config.remote ? 1 : 0));
    if (config.postgres) {
      const schema = {
        version: VERSIONS.length,
        environment: ENVIRONMENT,
        database: this.store.server.identity,
      };
      this.store.seed([{ key: storeKeys.schema(), value: schema }]);
    }
    const { clock, tally } = this;
    this.model = new Model({
      mono: () => clock.mono,
      now: clock.now,
      discord: () => 2 * config.skewMs + clock.jumpedBack,
      tally,
      trace: (what) => this.trace(what),
    });
    this.weather = new Weather(this.rng.fork("weather"), tally, config);
    if (config.severity === 0) this.weather.calm = true;
    this.bells = new Bells({
      timers: clock,
      rng: this.rng.fork("bells"),
      fault: () => this.weather.bell(),
      rang: () => tally.count("doorbell"),
    });
    this.net = new SimNet({
      timers: clock,
      rng: this.rng.fork("net"),
      tally,
      received: (receipt) => this.model.received(receipt),
      answered: (host, error, id) => this.model.answeredWith(host, error, id),
      asked: (host, id, seconds) => this.model.asked(host, id, seconds),
      violated: (rule, what) => this.model.violated(rule, what),
    });
    this.store.watch = (landed) => {
      this.trace(`commit ${landed.versionstamp} ${landed.changes.length}`);
      for (const { key, after } of landed.changes) {
        if (after !== null && isDamaged(key, after)) {
          this.model.violated("K3", `${key} would be taken for damaged`);
        }
      }
      this.model.landed(landed);
      this.bells.add(landed.messages);
      for (const awaited of this.#awaited) {
        if (!landed.changes.some(({ key }) => key[0] === awaited.family)) continue;
        this.#awaited.delete(awaited);
        awaited.resolve(true);
      }
    };
    this.store.expiring = (key, expireIn, versionstamp) =>
      void clock.after(expireIn + this.rng.int(MINUTE_MS), () => this.store.expire(key, versionstamp));
    this.producers = new Producers(this);
    this.clients = new Clients(this, this.rng.fork("clients"));
    this.outbox = new SimOutbox(this, this.rng.fork("outbox"));
    this.#cron();
  }

  trace(what: string): void {
    const line = `${this.clock.mono} ${what}`;
    let hash = this.hash;
    for (let i = 0; i < line.length; i++) hash = Math.imul(hash ^ line.charCodeAt(i), 16777619);
    this.hash = hash >>> 0;
    this.lines.push(line);
    if (this.lines.length > 2 * KEPT_LINES) this.lines = this.lines.slice(-KEPT_LINES);
  }

  commitFault(hasChecks: boolean): StoreFault | null {
    const index = this.commits++;
    return this.atCommit?.(index) ?? this.weather.commit(hasChecks, this.clock.mono);
  }

  /** Starts a process. If it cannot start, it is started again, as a process manager would do. */
  spawn(): Isolate {
    const name = `i${this.#born++}`;
    const isolate = new Isolate(this, name, this.rng.fork(name));
    this.isolates.push(isolate);
    this.trace(`${name} starts`);
    this.client(isolate.start(), (error) => {
      this.trace(`${name} cannot start: ${error}`);
      this.tally.count("start_failed");
      this.kill(isolate, SECOND_MS);
    });
    return isolate;
  }

  /** Kills a process like `kill -9`. Another one takes its place after `restartMs`. */
  kill(isolate: Isolate, restartMs = this.rng.between(0, 8_000)): void {
    if (!isolate.alive) return;
    this.trace(`${isolate.name} dies`);
    this.tally.count("killed");
    this.#remove(isolate);
    this.clock.after(restartMs, () => this.#ended || this.spawn());
  }

  /** Lets a process stand still like `kill -STOP`, and go on after `ms`. */
  freeze(isolate: Isolate, ms: number): void {
    this.trace(`${isolate.name} stands still for ${ms} ms`);
    isolate.freeze(ms);
    this.model.standstills.push(isolate.frozen);
  }

  stop(isolate: Isolate): void {
    this.trace(`${isolate.name} stops`);
    const stopped = () => {
      if (!isolate.alive && !this.isolates.includes(isolate)) return;
      this.#remove(isolate);
      this.clock.after(this.rng.between(0, 3_000), () => this.#ended || this.spawn());
    };
    this.client(
      isolate.stop(this.rng.pick([0, 2, 20, 20]) * SECOND_MS).then(
        () => (this.tally.count("stopped"), stopped()),
      ),
      () => {
        this.tally.count("stop_failed");
        stopped();
      },
    );
    this.clock.after(STOP_LIMIT_MS, () => isolate.alive && this.kill(isolate));
  }

  /** No call reaches the remote store for so long. */
  cutOffStore(ms: number): void {
    const until = Math.max(this.clock.mono + ms, this.weather.unreachable.until);
    this.weather.unreachable = { until, how: this.rng.pick(["blackholed", "disconnected"]) };
    this.trace(`the store is ${this.weather.unreachable.how} until ${until}`);
  }

  /** Resolves right after the next commit that changes a row of the family, or with false after `ms`. */
  nextCommitOf(family: unknown, ms: number): Promise<boolean> {
    return inTime(
      new Promise<boolean>((resolve) => this.#awaited.add({ family, resolve })),
      ms,
      false,
      this.clock,
    );
  }

  /** An asynchronous failover: the commits until `lag` resolves are lost, and then the store is away for `downMs`. */
  async failOver(lag: Promise<unknown>, downMs: number): Promise<void> {
    if (this.#isStandbyBehind) return;
    const promote = this.stopReplication();
    await lag;
    promote();
    this.cutOffStore(downMs);
  }

  /** @returns the function that lets the standby take over, without the commits since this call */
  stopReplication(): () => void {
    this.#isStandbyBehind = true;
    this.trace("replication stops");
    this.store.stopReplication();
    const rollBackModel = this.model.checkpoint();
    return () => {
      this.#isStandbyBehind = false;
      this.trace("the standby takes over");
      this.store.promoteStandby();
      rollBackModel();
    };
  }

  /** Whether an outage or a failover has yet to end. The events that are aimed at one follow within a second. */
  get isStoreFailing(): boolean {
    return this.#isStandbyBehind || this.clock.mono < this.weather.unreachable.until + SECOND_MS;
  }

  poison(key: KvKey): void {
    this.tally.count("poisoned");
    this.poisoned.add(encodeKey(key));
  }

  get serving(): Isolate[] {
    return this.isolates.filter((isolate) => isolate.serving && !isolate.isFrozen);
  }

  end(): void {
    this.#ended = true;
    for (const isolate of this.isolates) isolate.kill();
  }

  /** Something that a client waits for. The client may see it fail. */
  client(promise: Promise<unknown>, failed: (error: unknown) => void = () => {}): void {
    promise.catch(failed);
  }

  sweep(): void {
    const [isolate] = this.serving.length > 0 ? [this.rng.pick(this.serving)] : [];
    if (isolate === undefined) return;
    this.tally.count("swept");
    this.client(isolate.system.sweep(), () => this.tally.count("sweep_failed"));
  }

  #remove(isolate: Isolate): void {
    isolate.kill();
    this.isolates = this.isolates.filter((other) => other !== isolate);
  }

  #cron(): void {
    this.clock.after(MINUTE_MS, () => {
      if (this.#ended) return;
      if (this.clock.mono >= this.cronStoppedUntil) this.sweep();
      else this.tally.count("cron_missed");
      this.#cron();
    });
  }

  #unopenable(sealed: string): boolean {
    if (!this.unopenable.has(sealed)) return false;
    this.model.secretFailed(sealed);
    this.tally.count("secret_did_not_open");
    return true;
  }
}
