/**
 * The running system without its HTTP side. `createService`, the simulator, the bench and the tests all build it here, each from its own ports.
 * Nothing in it reaches for the clock, the network or a file.
 */
import type { EndpointId, Id, PartnerId, TenantId } from "../lib/ids.ts";
import { DAY_MS, REPLAY_WINDOW_MS } from "../lib/limits.ts";
import { Authenticator } from "../lib/http/auth/authenticator.ts";
import { type GuardedHttp, makeGuardedHttp } from "../lib/http/guarded_http.ts";
import type { UrlRules } from "../lib/http/ssrf/url.ts";
import { fitted, isMemoryTight } from "../lib/memory.ts";
import { BackgroundRunner } from "../lib/runtime/background/runner.ts";
import { BodyMemory } from "../lib/runtime/fair/body_memory.ts";
import { Pacer } from "../lib/runtime/fair/pacer.ts";
import { Cache, MAX_ENTRIES } from "../lib/runtime/cache.ts";
import type { Ports, Sandbox } from "../lib/runtime/ports.ts";
import type { Sealer } from "../lib/runtime/seal.ts";
import { PIPELINE_DEFAULTS, type PipelineSettings } from "../lib/settings/pipeline.ts";
import { type Committer, makeCommitter } from "../lib/store/committer.ts";
import type { StoredEvent } from "../lib/store/events/event_store.ts";
import { layoutOf } from "../lib/store/job_queues.ts";
import { makeJobs } from "../lib/store/jobs.ts";
import type { Kv, Write } from "../lib/store/kv.ts";
import { alertKeys } from "../lib/store/rows/alerts.ts";
import { endpointKeys, type EndpointRow } from "../lib/store/rows/endpoints.ts";
import { type DeadLetter, jobKeys } from "../lib/store/rows/jobs.ts";
import { mailKeys } from "../lib/store/rows/mail.ts";
import { orderKeys } from "../lib/store/rows/order.ts";
import { deletionKeys, type Policy, tenantKeys, type TenantRow } from "../lib/store/rows/tenants.ts";
import type { Schema } from "../lib/store/schema.ts";
import { deleteTenant } from "./accounts/deletion/delete_tenant.ts";
import type { By } from "./accounts/audit.ts";
import { makeTenantNames } from "./accounts/tenant_names.ts";
import { makeRoster } from "./accounts/roster.ts";
import { AlertSender, type SenderDeps } from "./alerts/sender.ts";
import { isTimeForOldRows, registerChores } from "./chores.ts";
import { deliveriesOff, TASKS_WITHOUT_DELIVERIES, withoutSending } from "./deliveries_off.ts";
import { makeDirectory } from "./delivery/endpoints/directory.ts";
import { makeExchanges } from "./delivery/attempts/exchange_store.ts";
import { Matcher, type Receiver } from "./delivery/matching/matcher.ts";
import type { FlowObserver } from "./delivery/model/observer.ts";
import { tryFilter } from "./delivery/operator/try_filter.ts";
import { CatchUps } from "./delivery/catch_up/catch_ups.ts";
import { Flow } from "./delivery/flow.ts";
import { roomOf } from "./delivery/pipeline/hand_off.ts";
import { Listeners } from "./delivery/listeners/listeners.ts";
import { Erasures } from "./delivery/erasure/erasures.ts";
import { History } from "./delivery/history/history.ts";
import { cancel, type CancelChoice, previewCancel } from "./delivery/operator/cancel.ts";
import { Recoveries } from "./delivery/operator/recoveries.ts";
import { previewReplay, replay, type Selection } from "./delivery/operator/replay.ts";
import { skip } from "./delivery/operator/skip.ts";
import { challengeEndpoint } from "./delivery/operator/challenge.ts";
import { type Example, testDelivery } from "./delivery/operator/test_delivery.ts";
import { trace } from "./delivery/operator/trace.ts";
import { Tender } from "./delivery/order/tend.ts";
import { checkRange, type RangeRequest } from "./delivery/repair/check_range.ts";
import { Repairer } from "./delivery/repair/repairer.ts";
import { Heartbeat } from "./delivery/scheduling/heartbeat.ts";
import { unpark } from "./delivery/scheduling/make_due.ts";
import { makeScheduleOf, nextDelayMs } from "./delivery/attempts/retry_schedule.ts";
import { makeSecrets } from "./delivery/endpoints/secrets.ts";
import { makeTokenStore } from "./delivery/endpoints/stored_tokens.ts";
import { BacklogReader } from "./delivery/operator/backlog_reader.ts";
import { makeTransformer } from "./delivery/transform/transformer.ts";
import { tryOut } from "./delivery/operator/try_transformation.ts";
import { makeMail } from "./mail/types.ts";
import { makeNotifier } from "./mail/notifier/notifier.ts";
import { makeEventTypes } from "./outbox/event_types.ts";
import { makeOutboxes } from "./outbox/outboxes.ts";
import { makeOwners, TENANT_CACHE_MS } from "./outbox/owner.ts";
import { Storage } from "./outbox/storage/storage.ts";
import { catalogue } from "./owner_kinds.ts";
import { EventSearch } from "./search/event_search.ts";
import { Indexer } from "./search/index/indexer.ts";

export interface SystemDeps {
  kv: Kv;
  /** Absent where no other release can run on the store, as in the simulator and the bench. */
  schema?: Schema | undefined;
  ports: Ports;
  /** Which URLs may be dialled. */
  rules: UrlRules;
  sealer: Pick<Sealer, "seal" | "open">;
  /** The key of deterministic ids. */
  hashKey: Uint8Array;
  /** What differs from the defaults. */
  settings?: Partial<PipelineSettings>;
  observer?: Partial<FlowObserver>;
  /** Absent: no e-mail alerts are sent. */
  email?: Pick<SenderDeps, "mailer" | "from" | "origin" | "report"> | undefined;
  /** Goes around the guarded client: to tell of its faults, or to stand in for the network. */
  around?(http: GuardedHttp): GuardedHttp;
}

export type System = ReturnType<typeof makeSystem>;

const PREFERENCES = mailKeys.notificationPrefs("" as TenantId)[0];
const ALERT_WORK: readonly unknown[] = [alertKeys.notices()[0], alertKeys.queues()[0]];
const NO_SANDBOX: Sandbox = { run: async () => ({ kind: "busy" }) };
const SILENT: FlowObserver = { fanned() {}, recorded() {}, disabled() {}, failed() {} };

export function makeSystem(deps: SystemDeps) {
  const { kv, sealer, hashKey } = deps;
  const { now, signingTime = now, clock, timers, ids, random, resolver, dialer } = deps.ports;
  const { sandbox = NO_SANDBOX } = deps.ports;
  const settings: PipelineSettings = { ...PIPELINE_DEFAULTS, ...deps.settings };
  const { memoryBytes, deliveries: isDelivering } = settings, { isClockStill } = deps.ports.cpu;
  const guarded = makeGuardedHttp({ rules: deps.rules, resolver, dialer, timers, now, clock });
  const http = isDelivering ? deps.around?.(guarded) ?? guarded : withoutSending(guarded);
  const told: FlowObserver = { ...SILENT, ...deps.observer };
  const only = isDelivering ? undefined : TASKS_WITHOUT_DELIVERIES;
  const background = new BackgroundRunner({ only, timers, clock, failed: told.failed });

  const directory = makeDirectory({ kv, now, clock, memoryBytes });
  const combine = (events: unknown[]) => flow.combine(events as StoredEvent[]);
  const room = (event: unknown) => roomOf(event as StoredEvent);
  const committer = makeCommitter(kv, {
    maxInFlight: settings.commitsInFlight,
    maxChecks: settings.checksPerCommit,
    combine,
    roomOf: room,
  });
  const jobs = makeJobs({
    now,
    ulid: ids.ulid,
    instance: ids.ulid(),
    shards: settings.jobShards,
    doorbell: settings.doorbell,
    layout: () => layoutOf(deps.schema),
  });
  const storage = new Storage({
    ...settings,
    kv,
    committer,
    now,
    background,
    timers,
    schema: deps.schema,
    disk: deps.ports.disk,
    failed: (what, error) => told.failed(what, error),
  });
  const owners = makeOwners({
    kv,
    committer,
    now,
    ids,
    storage,
    schema: deps.schema,
    memoryBytes,
    payloadLayout: settings.payloadLayout,
    maxReads: settings.checksPerCommit - 1,
  });
  const notifier = makeNotifier({
    background,
    kv,
    committer,
    now,
    ids,
    failed: (event, error) => told.handOffFailed?.(event, error),
  });
  const pacer = new Pacer(timers, clock);
  const observer: FlowObserver = {
    ...told,
    appended(events) {
      storage.appended(events);
      for (const { tenant } of events) listeners.wake(tenant);
      told.appended?.(events);
    },
    fanned(event, since) {
      told.fanned(event, since);
      if (event.tenant !== null) pacer.sawEventOf(event.tenant);
      indexer.see(event);
      if (settings.notifications) notifier.take(event);
    },
    noticesWritten: () => alerts?.wake(),
    tested(endpoint, attempt) {
      told.tested?.(endpoint, attempt);
      listeners.wake(attempt.tenant_id);
    },
  };
  const secrets = makeSecrets(
    sealer.open,
    (endpoint_id) => observer.failed("secret", new Error("does not open"), { endpoint_id }),
    (endpoint, header) => told.headerNotSent?.(endpoint, header),
    settings,
  );
  const policies = new Cache<TenantId, Policy | undefined>(
    now,
    TENANT_CACHE_MS,
    fitted(MAX_ENTRIES, settings),
  );
  const policyOf = ({ tenant }: StoredEvent): Promise<Policy | undefined> =>
    tenant === null
      ? Promise.resolve(undefined)
      : policies.get(tenant, async () => (await kv.get(tenantKeys.tenant(tenant))).value?.policy);

  /** How long an event stays replayable, from `occurred_at` (R1). */
  async function windowOf(event: StoredEvent): Promise<number> {
    const days = (await policyOf(event))?.retention.events_days ?? Infinity;
    return Math.min(REPLAY_WINDOW_MS, days * DAY_MS);
  }
  const exchanges = makeExchanges({
    background,
    kv,
    committer,
    now,
    hashKey,
    sealer,
    windowOf,
    keepsAnswers: async (event) => (await policyOf(event))?.keep_answers ?? true,
    failed: (...fault) => observer.failed(...fault),
  });

  const tokens = makeTokenStore({
    background,
    kv,
    committer,
    now,
    sealer,
    schema: deps.schema,
    failed: (...fault) => observer.failed(...fault),
  });

  const scheduleOf = makeScheduleOf(settings.retrySchedule);
  const shared = {
    ...settings,
    schema: deps.schema,
    background,
    kv,
    committer,
    jobs,
    now,
    signingTime,
    clock,
    isClockStill,
    timers,
    ids,
    directory,
    matcher: new Matcher({ timers, clock, cpu: deps.ports.cpu, pacer }),
    secrets,
    sandbox,
    transformer: makeTransformer({
      kv,
      committer,
      now,
      sandbox,
      directory,
      windowOf,
      memoryBytes,
    }),
    http,
    authenticator: new Authenticator({
      http,
      clock,
      timers,
      tokens,
      userAgent: settings.userAgent,
      memoryBytes,
    }),
    hashKey,
    windowOf,
    exchanges,
    observer,
    scheduleOf,
    nextDelayMs: (endpoint: EndpointRow, k: number, retryAfterMs?: number) =>
      nextDelayMs(k, random.unit(), retryAfterMs, settings.retryScale, scheduleOf(endpoint)),
  };
  const flow = new Flow({
    ...shared,
    recordLingerMs: settings.recordLingerMs,
    hotHandOff: settings.hotHandOff && isDelivering,
    instances: () => heartbeat.living,
    life: () => heartbeat.life(),
    outages: {
      outageBegan: (endpoint, lastSuccessAt) => catchUps.outageBegan(endpoint, lastSuccessAt),
      streakEnded: (endpoint) => catchUps.resume(endpoint),
    },
  });
  const poke = () => flow.pump.poke();
  const heartbeat = new Heartbeat({
    ...shared,
    freed() {
      poke();
      chores.resume();
    },
    failed: observer.failed,
  });
  const betweenRecords = <T>(work: () => Promise<T>) => flow.recorder.between(work);
  const pipeline = { ...shared, poke, betweenRecords };
  const backlog = new BacklogReader(shared);
  const history = new History({ ...shared, backlog });
  const erasures: Erasures = new Erasures({
    ...pipeline,
    wake: () => background.wake("payload_erasures"),
  });
  const listeners = new Listeners({ ...shared, instances: () => heartbeat.living });
  const alerts = deps.email === undefined
    ? null
    : new AlertSender({ ...shared, ...deps.email, failed: (error) => observer.failed("alerts", error) });
  const recoveries = new Recoveries({ ...pipeline, failed: observer.failed });
  const catchUps: CatchUps = new CatchUps({
    ...pipeline,
    instances: () => heartbeat.living,
    failed: observer.failed,
  });

  /** For changes of tenants, partners and endpoints: what this isolate caches of them is dropped once they are durable. */
  const watched: Committer = {
    idle: committer.idle,
    async commit(unit) {
      const settled = await committer.commit(unit);
      if (settled.ok) unit.writes.forEach(forget);
      return settled;
    },
  };

  function forget(write: Write): void {
    if (write.op === "enqueue") return;
    if (write.key[0] === endpointKeys.endpointsRevision()[0]) directory.invalidate();
    if (write.key[0] === orderKeys.ordering()[0]) owners.forgetTenants();
    if (
      write.key[0] === deletionKeys.deletionsUsed()[0] && write.op === "set" && write.value === "announced"
    ) {
      owners.forgetTenants();
    }
    if (write.op === "set" && ALERT_WORK.includes(write.key[0])) alerts?.wake();
    if (write.key[0] === PREFERENCES) notifier.forget(write.key[1] as TenantId);
    if (write.key[0] === tenantKeys.tenants()[0]) {
      owners.forgetTenant(write.key[1] as TenantId);
      policies.clear();
    }
  }

  const repairer = settings.repairs ? new Repairer({ ...pipeline, isBusy: () => flow.busy }) : null;
  const tender = new Tender({ ...pipeline, repairer, isTime: () => isTimeForOldRows(now()) });
  const indexer = new Indexer({ kv, committer, now, timers, random });
  const catchUpIndex = (): void => {
    indexer.want();
    background.wake("search_index");
  };
  const chores = registerChores({
    ...pipeline,
    sealer,
    random,
    pump: flow.pump,
    owners,
    heartbeat,
    tender,
    repairer,
    indexer,
    recoveries,
    catchUps,
    erasures,
    notifier,
    storage,
  });

  /** Resolves when no other instance uses a tenant that it cached before now. */
  async function tenantCachesExpired(): Promise<void> {
    await heartbeat.recover(); // counts them anew
    if (heartbeat.living > 1) await new Promise<void>((resolve) => timers.after(TENANT_CACHE_MS, resolve));
  }

  return {
    // What commands on tenants, endpoints and keys need: pass them the system itself.
    kv,
    schema: deps.schema,
    committer: watched,
    now,
    ids,
    random,
    sealer,
    guard: http,
    sandbox,
    jobs,
    catalogue,
    endpointsPerTenant: settings.endpointsPerTenant,
    eventsDays: settings.eventsDays,
    memoryBytes,
    bodyMemory: isMemoryTight(settings) ? new BodyMemory(settings) : null,
    scheduleOf,

    owners,
    storage,
    mail: makeMail(kv),
    eventTypes: makeEventTypes({
      storage,
      kv,
      committer: watched,
      now,
      timers,
      catalogue,
      memoryBytes,
      unknownTypes: settings.unknownTypes,
      failed: (error) => observer.failed("event_type", error),
    }),
    flow,
    directory,
    pacer,
    background,
    backlog,
    /** When this instance last came across a job or a parked delivery, Unix ms. */
    sawWorkAt: (): number => Math.max(chores.sawParkedAt(), flow.pump.sawJobAt),
    history,
    erasures,
    search: new EventSearch({ ...shared, late: indexer.late, behind: catchUpIndex }),
    exchanges,
    listeners,
    alerts,
    lanes: flow.lanes,
    recoveries,
    catchUps,
    /** Finds and repairs the dropped deliveries of a time range. */
    checkRange: (request: RangeRequest) =>
      checkRange(isDelivering ? request : { ...request, dry_run: true }, pipeline),
    roster: makeRoster({ kv, clock, timers, isClockStill, memoryBytes }),
    outboxes: makeOutboxes({ kv, committer, now, hashKey }),
    tenantNames: makeTenantNames({
      kv,
      committer: watched,
      now,
      ids,
      owners,
      memoryBytes,
      eventsDays: settings.eventsDays,
    }),
    async deleteTenant(tenant: TenantId, by: By) {
      const d = { kv, committer: watched, now, ids, tenantCachesExpired };
      const deletion = await deleteTenant(d, tenant, by);
      background.wake("tenant_deletions");
      return deletion;
    },
    isDelivering,
    deliveries: {
      async test(endpoint: EndpointId, extra?: Write[], example?: Example) {
        if (!isDelivering) throw deliveriesOff("send a test");
        const tested = await testDelivery(endpoint, pipeline, extra, example);
        if (tested.row.status === "succeeded") await catchUps.tested(endpoint);
        return tested;
      },
      async challenge(endpoint: EndpointId) {
        if (!isDelivering) throw deliveriesOff("verify the endpoint");
        return await challengeEndpoint(endpoint, { ...pipeline, random });
      },
      tryFilter: (endpoint: Receiver) => tryFilter(endpoint, pipeline),
      tryOut: (endpoint: EndpointId, code: string) => tryOut(endpoint, code, pipeline),
      replay: (endpoint: EndpointId, selection: Selection, extra?: Write[]) =>
        replay(endpoint, selection, pipeline, extra),
      previewReplay: (endpoint: EndpointId, selection: Selection) =>
        previewReplay(endpoint, selection, pipeline),
      unpark: (whose: PartnerId | EndpointId) => unpark(whose, pipeline),
      wake: (endpoint: EndpointId) => flow.rateLimits.wake(endpoint),
      wakeTenant: (tenant: TenantRow) => flow.rateLimits.wakeTenant(tenant),
      cancel: (endpoint: EndpointId, choice: CancelChoice, extra?: Write[]) =>
        cancel(endpoint, choice, pipeline, extra),
      previewCancel: (endpoint: EndpointId, choice: CancelChoice) =>
        previewCancel(endpoint, choice, pipeline),
      trace: (event: StoredEvent, shown: (endpoint: EndpointRow) => boolean) => trace(event, shown, pipeline),
      skip: (endpoint: EndpointRow, event: StoredEvent, extra?: Write[]) =>
        skip(endpoint, event, pipeline, extra),
      tend(endpoint: EndpointId): void {
        tender.changed(endpoint);
        background.wake("lines");
      },
      orderKnown: tenantCachesExpired,
      redrive,
    },
    /** Why the store did not take this instance's last sign of life. Null: it did. */
    storeFault: () => heartbeat.fault,
    /** Something may be due: look, and return at once. */
    poke,
    /** To be called every minute. Never rejects. */
    sweep(): Promise<void> {
      alerts?.wake();
      return chores.sweep();
    },
    /** Resolves when no background work can go on without a timer or another system, and all of it is committed. */
    async idle(): Promise<void> {
      await committer.idle(); // A commit may hand deliveries to the pipeline.
      await background.idle();
      await committer.idle();
    },
    /** @param goOn with what the last process left, at once. False where each start is followed by a sweep. */
    async start(goOn = true): Promise<void> {
      await storage.disk.start();
      await heartbeat.start();
      if (isDelivering) flow.start();
      if (goOn) chores.resume();
    },
    /** No new claims, attempts in flight finish within `graceMs`, the rest is left due. */
    async stop(graceMs: number): Promise<void> {
      await background.stop(graceMs);
      await committer.idle();
      await heartbeat.stop();
    },
  };

  /** Puts a dead letter's job back, with a clean count; null when there is no such item. `extra` rows (audit) ride along. */
  async function redrive(id: Id<"deadLetter">, extra: Write[] = []): Promise<DeadLetter | null> {
    const { value, versionstamp } = await kv.get(jobKeys.deadLetter(id));
    if (value === null) return null;
    const { throws: _, ...job } = value.job;
    const { writes } = jobs.write(job as DeadLetter["job"], now());
    const checks = [{ key: jobKeys.deadLetter(id), versionstamp }];
    const settled = await committer.commit({
      checks,
      writes: [{ op: "delete", key: jobKeys.deadLetter(id) }, ...writes, ...extra],
    });
    poke();
    return settled.ok ? value : null;
  }
}
