/**
 * A start that retries, with exponential backoff, for as long as the store is away.
 *
 * - starting: the first attempt is under way, and nothing listens. Most starts go from here to running.
 * - waiting: an attempt found the store away, is slow, or migrates the store. The port is open and responds 503.
 * - running: an attempt succeeded, and the service took over the open port with its connections.
 * - stopped: no further attempt is made, and one that is under way does not get the port.
 */
import { MINUTE_MS, SECOND_MS } from "../lib/limits.ts";
import { listen, type Listening } from "../lib/listen/listen.ts";
import type { Instrument } from "../lib/runtime/instruments.ts";
import { type Log, makeLog } from "../lib/runtime/log.ts";
import { LogOutput } from "../lib/runtime/log_output.ts";
import { makeInstrument } from "../lib/runtime/metrics.ts";
import { realIds } from "../lib/runtime/ports.ts";
import { inTime, pause } from "../lib/runtime/waits.ts";
import type { ParsedConfig } from "../lib/settings/config.ts";
import { recordOutage } from "../lib/store/faults/outage.ts";
import { driverIn } from "../lib/store/open_store.ts";
import type { Progress } from "../lib/store/drivers/driver.ts";
import { createService, type Service } from "./create_service.ts";
import type { Host } from "./host.ts";
import { type Outage, outageOf, outageOfFault } from "./store_outage.ts";
import { storeAway, storeMigrating, waitingHandlers } from "./waiting_responses.ts";
import { type Handlers, listenSettings } from "./wire_routes.ts";

/** An attempt that takes this long opens the port, so that probes get a response. */
const SLOW_MS = 2 * SECOND_MS;
/** After this much longer, the store counts as not answering. The attempt continues. */
const SILENT_MS = 5 * SECOND_MS;
const FIRST_RETRY_MS = SECOND_MS / 4;
const MAX_RETRY_MS = 5 * SECOND_MS;
/** Each reason is logged at most once in this time. */
const LOG_EVERY_MS = 5 * MINUTE_MS;

export class Startup {
  readonly #log: Log;
  readonly #output: LogOutput | null;
  readonly #beganAt: number;
  /** When each reason was last logged, monotonic ms. */
  readonly #loggedAt = new Map<string, number>();
  #outage: Outage | null = null;
  /** The last step of a migration in the current attempt. */
  #migration: Progress | null = null;
  #gauge: Instrument | null = null;
  #handlers: Handlers;
  #server: Promise<Listening> | null = null;
  #service: Service | null = null;
  #stopped = false;

  constructor(readonly host: Host, readonly config: ParsedConfig) {
    const { stdout, timers, now } = host;
    this.#output = stdout && new LogOutput({ to: stdout, timers, lost() {} });
    this.#log = makeLog(config.log, now, this.#output?.write ?? console.log);
    this.#beganAt = host.clock();
    this.#handlers = waitingHandlers({
      settings: config,
      ids: realIds(now),
      log: this.#log,
      cause: () =>
        this.#migration
          ? storeMigrating(this.#migration)
          : storeAway(this.#outage?.message ?? "The store is being opened."),
      publicMetrics: () => this.#gauge?.render() ?? null,
    });
  }

  /**
   * @param onWaiting called before the port opens for waiting, and again with each further attempt
   * @returns null when it was stopped first
   * @throws what waiting cannot fix. The port is closed then.
   */
  async run(onWaiting: () => void): Promise<Service | null> {
    const wait = async (): Promise<void> => {
      if (this.#stopped) return;
      onWaiting();
      await listen(() => this.#listen(), { ...listenSettings(this.host, this.config), ...this.#handlers });
    };
    try {
      for (let delay = FIRST_RETRY_MS; !this.#stopped; delay = Math.min(2 * delay, MAX_RETRY_MS)) {
        const outage = await this.#attempt(wait);
        if (outage === null) return this.#service;
        this.#migration = null;
        await wait();
        this.#report(outage);
        await pause(delay, this.host.timers);
      }
    } catch (error) {
      if (this.#stopped) return null;
      await this.#close();
      throw error;
    }
    return null;
  }

  /** Stops the service gracefully, or stops waiting at once. */
  async stop(): Promise<void> {
    if (this.#service !== null) return await this.#service.stop();
    this.#log.info("stopped");
    await this.#close();
  }

  /** @returns null when the service runs */
  async #attempt(wait: () => Promise<void>): Promise<Outage | null> {
    const { timers } = this.host;
    const throwIfStopped = (): void => {
      if (this.#stopped) throw new Error("the process is stopping");
    };
    const onMigrationStep = (progress: Progress): void => {
      throwIfStopped();
      this.#migration = progress;
    };
    const serve = async (handlers: Handlers): Promise<Listening> => {
      throwIfStopped();
      this.#handlers = handlers;
      return await this.#listen();
    };
    const attempt = createService({ ...this.host, serve }, this.config, { onMigrationStep }).then(
      (service) => {
        this.#service = service;
        if (this.#outage !== null) this.#setGauge(null); // an exporter repeats the last value
        return null;
      },
      (error) => outageOf(error, this.config.store) ?? Promise.reject(error),
    );
    if (await inTime<unknown>(attempt, SLOW_MS, "slow", timers) === "slow") {
      await wait();
      const silent = await inTime<unknown>(attempt, SILENT_MS, "silent", timers) === "silent";
      // Deno KV waits for a locked file without a limit, and says nothing.
      const fault = driverIn(this.host.storage, this.config.store).can.file ? "locked" : "unanswered";
      if (silent && this.#outage === null && this.#migration === null) this.#report(outageOfFault(fault));
    }
    return await attempt;
  }

  /** The one HTTP server. Its requests go to whichever handlers are current. */
  #listen(): Promise<Listening> {
    return this.#server ??= this.host.serve({
      ...listenSettings(this.host, this.config),
      answer: (request, client) => this.#handlers.answer(request, client),
      answerPlain: (request, client) => this.#handlers.answerPlain?.(request, client) ?? null,
      refuse: (status, method, target) => this.#handlers.refuse(status, method, target),
      failed: (error) => this.#handlers.failed(error),
    });
  }

  #setGauge(fault: string | null): void {
    const gauge = this.#gauge ??= makeInstrument("store_unavailable", this.host.metricAttributes);
    recordOutage(fault, (value, labels) => gauge.record(value, labels));
  }

  #report(outage: Outage): void {
    this.#setGauge(outage.reason);
    this.#outage = outage;
    const { reason } = outage, at = this.host.clock();
    if (this.#stopped || at - (this.#loggedAt.get(reason) ?? -Infinity) < LOG_EVERY_MS) return;
    this.#loggedAt.set(reason, at);
    const { store } = this.config, { name, can, show } = driverIn(this.host.storage, store);
    const host = can.file ? undefined : show(store).split("/")[0] || undefined;
    this.#log.error("waiting_for_store", { store: name, host, reason, ms: Math.round(at - this.#beganAt) });
  }

  async #close(): Promise<void> {
    this.#stopped = true;
    const { timers, stopTimes: { closeMs } } = this.host;
    const server = await this.#server?.catch(() => null);
    await inTime<unknown>(Promise.all([server?.close(), this.#output?.written()]), closeMs, null, timers);
    server?.end();
  }
}
