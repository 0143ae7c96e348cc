/**
 * The engine: the Durable Object that runs the service and holds its store. The platform may end it at any moment,
 * and only a request or its alarm starts it again. So the alarm of an engine with a store is always set.
 *
 * - asleep: no service and no timer, so the platform evicts it and bills no time. The alarm is the first due job, or
 *   the next time for chores. A request or the alarm wakes it.
 * - migrating: each wake converts a part of an older store, and the next alarm follows at once. Requests get 503.
 * - awake: the service runs with its own timers. The alarm is a few seconds away, which is how soon work resumes after
 *   a crash. It also runs the sweep of each minute, and lets an idle engine fall asleep.
 * - falling asleep: the service stops. A request waits for that, and then wakes a new one.
 */
import { RETENTION_LOOK_MINUTES } from "../../../actors/delivery/retention/task.ts";
import { OperatorError } from "../../../lib/errors.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { isStreamed } from "../../../lib/listen/listen.ts";
import { isText, toResponse } from "../../../lib/listen/plain_messages.ts";
import { realNow as now, realTimers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { inWords } from "../../../lib/store/faults/store_fault.ts";
import { faultOf } from "../../../routes/server/errors.ts";
import { REVIVE_URL } from "../placement.ts";
import type { Env, ObjectState, ObjectStorage } from "../platform.ts";
import {
  checkJurisdiction,
  decideJurisdiction,
  holdsStore,
  JURISDICTION_URL,
} from "../store/jurisdiction.ts";
import { Table } from "../store/table.ts";
import { Invocation } from "./invocation.ts";
import { errorLog, forPlatform, startRefused, unavailable } from "./messages.ts";
import { MigrationPausedError, type RunningService, startService } from "./running_service.ts";

/** How far away the alarm is while the engine is awake. */
const TICK_MS = 5 * SECOND_MS;
/** It stays awake for so long after a request, and for a job that is due so soon. A wake starts with cold caches. */
const IDLE_MS = 15 * SECOND_MS;
/** Retention runs only in the sweep of such a minute. */
const CHORES_EVERY_MS = RETENTION_LOOK_MINUTES * MINUTE_MS;
const EXPIRED_PER_STATEMENT = 1_000;
/** Each event's idempotency key expires, so this is several times the events that an engine can accept in a minute. */
const MAX_EXPIRED_PER_SWEEP = 500_000;

const pausedOrNull = (error: unknown): MigrationPausedError | null =>
  error instanceof MigrationPausedError ? error : null;

export class Engine {
  readonly #storage: ObjectStorage;
  readonly #invocation: Invocation;
  #table: Table | null = null;
  #awake: Promise<RunningService> | null = null;
  #stopped: Promise<void> = Promise.resolve();
  /** Under way, streamed responses included. */
  #requests = 0;
  /** Unix ms. */
  #usedAt = -Infinity;
  #sweptMinute = -1;
  /** Why the last start failed, so that it is logged once. */
  #refusal: string | null = null;

  constructor(readonly state: ObjectState, readonly env: Env) {
    this.#storage = state.storage;
    this.#invocation = new Invocation(state.storage);
  }

  async fetch(request: Request): Promise<Response> {
    this.#invocation.beginRequest(request);
    if (request.url === JURISDICTION_URL) return Response.json(decideJurisdiction(this.#storage, this.env));
    if (request.url === REVIVE_URL) return await this.#revive();
    const done = (): void => {
      this.#requests--;
      this.#usedAt = now();
    };
    this.#requests++;
    let isStreaming = false;
    try {
      const service = await this.#wake().catch(pausedOrNull);
      if (service === null) return startRefused(this.#refusal!);
      if (service instanceof MigrationPausedError) {
        return unavailable(service.message, "Send the request again in a moment. Nothing was changed.");
      }
      const response = await service.respond(request);
      if (isText(response)) return toResponse(response);
      if (!isStreamed(response) || response.body === null) return forPlatform(response);
      const { readable, writable } = new TransformStream();
      isStreaming = true;
      response.body.pipeTo(writable).then(done, done);
      return forPlatform(new Response(readable, response));
    } finally {
      if (!isStreaming) done();
    }
  }

  /** Never throws: the platform gives up on an alarm after six retries. */
  async alarm(): Promise<void> {
    this.#invocation.beginAlarm();
    if (this.#awake === null && !holdsStore(this.#storage)) return; // only a request creates a store
    await this.#storage.setAlarm(now() + TICK_MS);
    const service = await this.#wake().catch(pausedOrNull);
    if (service === null) return await this.#storage.setAlarm(now() + MINUTE_MS);
    if (service instanceof MigrationPausedError) return await this.#storage.setAlarm(now() + 1);
    try {
      await this.#sweep(service);
      const dueAt = await service.nextDueAt();
      const isIdle = this.#requests === 0 && now() - this.#usedAt >= IDLE_MS && dueAt - now() >= IDLE_MS;
      if (isIdle && !service.busy()) await this.#sleep(service);
    } catch (error) {
      errorLog.error("alarm_failed", faultOf(error));
    }
  }

  /** The safety net for an alarm that was lost, given up, or set while the clock was ahead. */
  async #revive(): Promise<Response> {
    const at = await this.#storage.getAlarm();
    if (at === null || at < now() - MINUTE_MS || at > now() + 2 * CHORES_EVERY_MS) {
      await this.#storage.setAlarm(now());
    }
    return new Response(null, { status: 204 });
  }

  #wake(): Promise<RunningService> {
    return this.#awake ??= this.#stopped.then(async () => {
      await checkJurisdiction(this.state, this.env);
      await this.#storage.setAlarm(now() + TICK_MS);
      const table = this.#table ??= new Table(this.#storage);
      const service = await startService(this.env, table, this.#invocation);
      this.#refusal = null;
      return service;
    }).catch((thrown) => {
      this.#awake = null;
      if (!(thrown instanceof MigrationPausedError)) this.#report(inWords(thrown));
      throw thrown;
    });
  }

  #report(error: unknown): void {
    const isForOperator = error instanceof OperatorError;
    const refusal = isForOperator ? error.message : "Cannot start: the service's log has the cause.";
    if (refusal === this.#refusal) return;
    this.#refusal = refusal;
    if (isForOperator) console.error(refusal);
    else errorLog.error("start_failed", faultOf(error));
  }

  async #sweep(service: RunningService): Promise<void> {
    const minute = Math.floor(now() / MINUTE_MS);
    if (minute === this.#sweptMinute) return;
    this.#sweptMinute = minute;
    const horizon = this.#table!.expiryClock!.horizon();
    for (let deleted = 0; deleted < MAX_EXPIRED_PER_SWEEP; deleted += EXPIRED_PER_STATEMENT) {
      const hasMoreKeys = this.#table!.keyExpiry.scanPage(horizon, EXPIRED_PER_STATEMENT);
      if (
        this.#table!.deleteExpired(horizon, EXPIRED_PER_STATEMENT) < EXPIRED_PER_STATEMENT && !hasMoreKeys
      ) {
        break;
      }
      await pause(1, realTimers);
    }
    await service.sweep();
  }

  async #sleep(service: RunningService): Promise<void> {
    this.#awake = null;
    const stopping = service.stop();
    this.#stopped = stopping.then(() => {}, () => {});
    const dueAt = await stopping;
    if (this.#awake !== null) return; // a request came meanwhile, and its wake sets the alarm
    const choresAt = (Math.floor(now() / CHORES_EVERY_MS) + 1) * CHORES_EVERY_MS;
    await this.#storage.setAlarm(Math.max(now(), Math.min(dueAt, choresAt)));
  }
}
