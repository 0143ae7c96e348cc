/** Builds the delivery pipeline: the guarded client, what its stages share, the `Flow` that joins them, and the heartbeat. */
import { Authenticator } from "../../lib/http/auth/authenticator.ts";
import { type GuardedHttp, makeGuardedHttp } from "../../lib/http/guard/guarded_http.ts";
import type { UrlRules } from "../../lib/http/ssrf/url.ts";
import type { EndpointId } from "../../lib/ids.ts";
import type { StoredEvent } from "../../lib/store/events/event_store.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import type { Core, CoreDeps } from "../core/wire.ts";
import { makeEventPolicies } from "./attempts/event_policies.ts";
import { makeExchanges } from "./attempts/responses/exchange_store.ts";
import { makeScheduleOf, nextDelayMs } from "./attempts/retry_schedule.ts";
import { onlyWhileLive, withoutSending } from "./deliveries_off.ts";
import { makeDirectory } from "./endpoints/directory.ts";
import { NoticePublisher } from "./endpoints/notice_publisher.ts";
import { makeSecrets } from "./endpoints/secrets.ts";
import { makeTokenStore } from "./endpoints/stored_tokens.ts";
import { Flow, type FlowDeps } from "./flow.ts";
import { Listeners } from "./listeners/listeners.ts";
import { Matcher } from "./matching/matcher.ts";
import type { FlowObserver } from "./model/observer.ts";
import { Heartbeat } from "./scheduling/heartbeat.ts";
import { makeTransformer } from "./transform/transformer.ts";
import { IncidentMonitor } from "./degradation/monitor.ts";
import { SourceCache } from "./endpoints/source_cache.ts";

export interface PipelineDeps extends CoreDeps {
  /** Which URLs may be dialled. */
  rules: UrlRules;
  observer?: Partial<FlowObserver>;
  /** Goes around the guarded client: to tell of its faults, or to stand in for the network. */
  around?(http: GuardedHttp): GuardedHttp;
}

/** What the pipeline tells the other areas. */
interface PipelineHooks extends Pick<FlowDeps, "outages" | "tenantOf"> {
  appended(events: readonly StoredEvent[]): void;
  fanned(event: StoredEvent): void;
  /** The claims of a dead instance were released. */
  freed(): void;
  /** A commit with notices about endpoints is durable. */
  noticesWritten(): void;
  deliveredLate(endpoint: EndpointId): void;
}

export type Pipeline = ReturnType<typeof wirePipeline>;

const SILENT: FlowObserver = { fanned() {}, recorded() {}, disabled() {}, failed() {} };

export function wirePipeline(core: Core, deps: PipelineDeps, hooks: PipelineHooks) {
  const told: FlowObserver = { ...SILENT, ...deps.observer }, { pacer } = core;
  const shared = sharedByStages(core, deps, {
    ...told,
    appended(events) {
      hooks.appended(events);
      for (const { tenant } of events) listeners.wake(tenant);
      told.appended?.(events);
    },
    fanned(event, since) {
      told.fanned(event, since);
      if (event.tenant !== null) pacer.sawEventOf(event.tenant);
      hooks.fanned(event);
    },
    tested(endpoint, attempt) {
      told.tested?.(endpoint, attempt);
      listeners.wake(attempt.tenant_id);
    },
  });
  const instances = (): number => heartbeat.living, poke = (): void => flow.pump.poke();
  const freed = (jobs: number): void => (jobs > 0 && told.tookOver?.(jobs), poke(), hooks.freed());
  const heartbeat: Heartbeat = new Heartbeat({ ...core, freed });
  const notices = new NoticePublisher(shared);
  const endpointChanged = (endpoint: EndpointId): void => (notices.add(endpoint), hooks.noticesWritten());
  const incidents = new IncidentMonitor({
    ...shared,
    endpointChanged,
    fixed: (endpoint) => hooks.outages.streakEnded(endpoint),
    deliveredLate: hooks.deliveredLate,
  });
  core.watched.onWrite(endpointKeys.endpoints(), (write) => {
    const row = write.op === "set" ? write.value as EndpointRow : null;
    if (row?.degraded) incidents.recheck(row.id);
  });
  const flow: Flow = new Flow({
    ...shared,
    incidents,
    endpointChanged,
    hotHandOff: core.hotHandOff && core.deliveries,
    instances,
    life: () => heartbeat.life(),
    leads: (host) => heartbeat.leads(host),
    outages: hooks.outages,
    tenantOf: hooks.tenantOf,
  });
  const listeners: Listeners = new Listeners({ ...shared, instances });
  const betweenRecords = <T>(work: () => Promise<T>): Promise<T> => flow.recorder.between(work);
  return {
    ...shared,
    flow,
    incidents,
    notices,
    endpointChanged,
    heartbeat,
    listeners,
    instances,
    poke,
    betweenRecords,
  };
}

function sharedByStages(core: Core, deps: PipelineDeps, observer: FlowObserver) {
  const { timers, clock, now, random, pacer } = core, { resolver, dialer, cpu } = deps.ports;
  const guarded = makeGuardedHttp({ rules: deps.rules, resolver, dialer, timers, now, clock });
  const sending = core.deliveries ? deps.around?.(guarded) ?? guarded : withoutSending(guarded);
  const http = core.liveState && core.kv.server ? onlyWhileLive(sending, core.liveState) : sending;
  const directory = makeDirectory(core);
  core.watched.onWrite(endpointKeys.endpointsRevision(), () => directory.invalidate());
  const { windowOf, keepsAnswers } = makeEventPolicies(core), scheduleOf = makeScheduleOf(core.retrySchedule);
  return {
    ...core,
    observer,
    http,
    directory,
    windowOf,
    matcher: new Matcher({ timers, clock, cpu, pacer }),
    sources: new SourceCache(core),
    secrets: makeSecrets(
      core.sealer.open,
      (endpoint_id) => observer.failed("secret", new Error("does not open"), { endpoint_id }),
      (endpoint, header) => observer.headerNotSent?.(endpoint, header),
      core,
    ),
    transformer: makeTransformer({ ...core, directory, windowOf }),
    exchanges: makeExchanges({ ...core, windowOf, keepsAnswers }),
    authenticator: new Authenticator({ ...core, http, tokens: makeTokenStore(core) }),
    scheduleOf,
    nextDelayMs: (endpoint: EndpointRow, k: number, retryAfterMs?: number): number | null =>
      nextDelayMs(k, random.unit(), retryAfterMs, core.retryScale, scheduleOf(endpoint)),
  };
}
