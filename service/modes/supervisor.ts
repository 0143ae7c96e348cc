/**
 * The service as its host sees it. It keeps the mode that the store's state calls for, and serves the routes of a
 * transfer in every mode.
 *
 * - steady: a mode runs. It is outdated when the store is frozen or thawed, or an import or a hold begins or ends.
 * - switching: that mode stops gracefully, and the next one starts, with retries. Requests get 503.
 * - stopped: no further mode starts.
 */
import { WrongSecretsError } from "../../actors/accounts/secrets/refusal.ts";
import { secretChecksOf } from "../../actors/accounts/secrets/secret_checks.ts";
import { makeRateLimiter } from "../../actors/ingest/rate_limiter.ts";
import { ApiError, type OperatorError } from "../../lib/errors.ts";
import { SECOND_MS, STOP_EXTENSION_MS } from "../../lib/limits.ts";
import { withoutBasePath } from "../../lib/listen/base_path.ts";
import type { Client } from "../../lib/listen/client.ts";
import type { Log } from "../../lib/runtime/log.ts";
import { realIds } from "../../lib/runtime/ports.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import type { ParsedConfig } from "../../lib/settings/config.ts";
import type { Atomic } from "../../lib/store/kv.ts";
import { jobKeys } from "../../lib/store/rows/jobs.ts";
import { SchemaTooNewError, StoreInTransferError } from "../../lib/store/versions/schema.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import { faultOf } from "../../routes/server/errors.ts";
import type { StoreDeps } from "../../routes/transfer/route.ts";
import { environmentOf } from "../../lib/store/live/recognise.ts";
import { isTransferRequest, serveTransfer, type TransferServices } from "../../routes/transfer/serve.ts";
import type { Host } from "../host.ts";
import { waitingHandlers } from "../waiting_responses.ts";
import type { Mode, Service } from "./mode.ts";
import { SharedServer } from "./shared_server.ts";
import { TRANSFER_CAUSES } from "./standby.ts";

/** The request that causes a switch waits so long for it. */
const SWITCH_WAIT_MS = 20 * SECOND_MS;
const RETRY_MS = 2 * SECOND_MS;

/** @param host has the shared server. @param stopped a start that takes long ends when it is aborted. */
type StartMode = (host: Host, stopped: AbortSignal) => Promise<Mode>;

export class Supervisor implements Service {
  readonly #host: Host;
  readonly #basePath: string | undefined;
  readonly #startMode: () => Promise<Mode>;
  readonly #server: SharedServer;
  readonly #stopRequested = Promise.withResolvers<void>();
  readonly #extended = Promise.withResolvers<void>();
  readonly #outgrown = Promise.withResolvers<OperatorError>();
  /** Null while switching. */
  #mode: Mode | null = null;
  #log!: Log;
  #switching: Promise<void> | null = null;
  #stopping: Promise<void> | null = null;
  readonly #stopped = new AbortController();

  /** @throws what the first mode's start throws */
  static async start(
    host: Host,
    config: ParsedConfig,
    startMode: StartMode,
  ): Promise<Service> {
    const supervisor = new Supervisor(host, config, startMode);
    supervisor.#adopt(await supervisor.#startMode());
    return supervisor;
  }

  private constructor(host: Host, config: ParsedConfig, startMode: StartMode) {
    const ids = realIds(host.now);
    const log: TransferServices["log"] = {
      info: (event, fields) => this.#log?.info(event, fields),
      error: (event, fields) => this.#log?.error(event, fields),
    };
    const transfers: TransferServices = {
      key: config.secrets.transferKey,
      limiter: makeRateLimiter(config.rates, host, () => {}),
      ids,
      timers: host.timers,
      log,
      withStore: (step) => this.#withStore(step),
    };
    this.#host = host;
    this.#basePath = config.publicUrl?.basePath;
    this.#server = new SharedServer({
      serve: (options) => host.serve(options),
      fallback: waitingHandlers({ settings: config, ids, log, cause: () => TRANSFER_CAUSES.switching }),
      intercept: (request, client) =>
        isTransferRequest(request) ? serveTransfer(request, client, transfers) : null,
    });
    this.#startMode = () => startMode({ ...host, serve: this.#server.serve }, this.#stopped.signal);
  }

  get port(): number {
    return this.#server.port;
  }

  get services(): Service["services"] {
    return this.#pipeline().services;
  }

  get system(): Service["system"] {
    return this.#pipeline().system;
  }

  get stopMs(): number {
    return this.#host.stopTimes.stopMs;
  }

  readonly stopExtended: Promise<void> = this.#extended.promise;
  readonly outgrown: Promise<OperatorError> = this.#outgrown.promise;
  readonly fetch = (request: Request, client?: Client): Promise<Response> =>
    this.#server.answer(withoutBasePath(request, this.#basePath), client ?? { address: "", secure: false });
  readonly sweep = async (): Promise<void> => await this.#mode?.sweep();
  readonly busy = (): boolean => this.#switching !== null || (this.#mode?.busy() ?? false);
  readonly nextDueAt = async (): Promise<number> => await this.#mode?.nextDueAt() ?? Infinity;
  readonly stop = (): Promise<void> => this.#stopping ??= this.#stop();

  async #stop(): Promise<void> {
    this.#stopped.abort();
    this.#stopRequested.resolve();
    this.#server.makeFinal();
    if (this.#switching !== null) await this.#switching;
    if (this.#mode !== null) return await this.#mode.stop();
    await inTime(this.#server.close(), this.#host.stopTimes.closeMs, undefined, this.#host.timers);
    this.#server.end();
  }

  #pipeline(): NonNullable<Mode["pipeline"]> {
    if (!this.#mode?.pipeline) throw new StoreInTransferError("frozen");
    return this.#mode.pipeline;
  }

  #adopt(mode: Mode): void {
    this.#mode = mode;
    this.#log = mode.store.telemetry.log;
    void mode.stopExtended?.then(this.#extended.resolve);
    void mode.outgrown?.then(this.#outgrown.resolve);
    void mode.outdated.then(async () => {
      if (this.#switching !== null) await this.#switching; // the one that started this mode
      if (!this.#stopped.signal.aborted) {
        this.#switching = this.#switch(mode).finally(() => this.#switching = null);
      }
    });
  }

  /**
   * A pipeline removes its heartbeat shortly before its last write. A second heartbeat stands in until its store is
   * closed, so that no export begins too early. Never rejects.
   */
  async #switch(old: Mode): Promise<void> {
    const { timers, stopTimes } = this.#host, { now } = old.store;
    const key = jobKeys.heartbeat(realIds(now).ulid());
    const failed = (error: unknown): void => this.#log.error("mode_switch_failed", faultOf(error));
    const commit = (operation: Atomic): Promise<unknown> =>
      inTime<unknown>(operation.commit().catch(failed), stopTimes.requestsMs, null, timers);
    this.#mode = null;
    if (old.pipeline !== null) {
      const beat = { at: now(), started_at: now(), dead_after: stopTimes.stopMs + STOP_EXTENSION_MS };
      await commit(old.store.opened.kv.atomic().set(key, beat));
    }
    await old.stop().catch(failed);
    while (!this.#stopped.signal.aborted) {
      try {
        const next = await this.#startMode();
        if (old.pipeline !== null) await commit(next.store.opened.kv.atomic().delete(key));
        return this.#adopt(next);
      } catch (error) {
        if (error instanceof SchemaTooNewError || error instanceof WrongSecretsError) {
          return this.#outgrown.resolve(error);
        }
        if (error !== this.#stopped.signal.reason) failed(error);
        await inTime(this.#stopRequested.promise, RETRY_MS, undefined, timers);
      }
    }
  }

  async #withStore<T>(step: (d: StoreDeps) => Promise<T>): Promise<T> {
    const mode = this.#mode;
    if (mode === null) {
      const { message, fix } = TRANSFER_CAUSES.switching;
      throw new ApiError("unavailable", `Cannot continue now: ${message}`, fix, undefined, {
        "retry-after": "1",
      });
    }
    const { config, opened: { kv, can }, now } = mode.store;
    if (!can.lasting) {
      throw new ApiError(
        "invalid_state",
        "Cannot transfer this store: it is in memory.",
        "Start the service on a store that lasts, such as a file.",
      );
    }
    const secrets = secretChecksOf(config.secrets);
    const deps: StoreDeps = {
      kv,
      now,
      ids: realIds(now),
      secrets,
      knownVersion: VERSIONS.length,
      direct: false,
      promotion: mode.pipeline === null ? undefined : {
        ...mode.pipeline.services,
        hashKey: config.secrets.hashKey.bytes,
        environment: environmentOf(config),
      },
    };
    try {
      return await this.#server.track(step(deps).finally(() => mode.refresh()));
    } finally {
      if (this.#switching !== null) {
        await inTime(this.#switching, SWITCH_WAIT_MS, undefined, this.#host.timers);
      }
    }
  }
}
