/** What the routes and the relays work with, on top of the system. */
import { withDeliveriesOff } from "../actors/delivery/deliveries_off.ts";
import { readiness } from "../actors/delivery/readiness.ts";
import { ingestionActivity } from "../actors/ingest/fair_semaphore.ts";
import type { RateLimiter } from "../actors/ingest/rate_limiter.ts";
import { checkReceipt } from "../actors/ingest/receipts.ts";
import { makeRelayedEvents } from "../actors/ingest/relayed_events.ts";
import { TURN_DEADLINE_MS } from "../actors/outbox/relay/deadlines.ts";
import type { Relay } from "../actors/outbox/relay/relay.ts";
import { keyModeOf, parseKey } from "../lib/api_key_text.ts";
import type { ProxyHealth } from "../lib/http/proxy/health.ts";
import { BODY_DEADLINE_MS } from "../lib/listen/limits.ts";
import type { ListenOptions } from "../lib/listen/listen.ts";
import type { OidcClient } from "../lib/oidc/client.ts";
import { logFieldsOf } from "../lib/postgres/url/notices.ts";
import { RELEASE } from "../lib/release.ts";
import { makeBudgets } from "../lib/runtime/budget.ts";
import { SHARED_ANSWER_MS } from "../lib/runtime/shared_pass.ts";
import { askedOnce } from "../lib/runtime/waits.ts";
import type { SideThread } from "../lib/runtime/workers/side_thread.ts";
import { makeSideWork } from "../lib/runtime/workers/side_work.ts";
import type { Settings } from "../lib/settings/config.ts";
import { apiUrlOf, consoleUrlOf } from "../lib/settings/public_url.ts";
import { faultOf } from "../routes/server/errors.ts";
import { type Services, servicesOf } from "../routes/server/services.ts";
import { SVIX_PREFIX } from "../routes/svix/dialect/prefix.ts";
import { descriptorBudgetOf, type Host } from "./host.ts";
import { type DoctorParts, wireDoctor } from "./wire_doctor.ts";
import { type HealthParts, wireStoreHealth } from "./wire_health.ts";
import type { Foundation } from "./wire_system.ts";

export interface RouteParts extends Pick<DoctorParts, "dialer">, HealthParts {
  oidc: OidcClient | undefined;
  thread: SideThread | null;
  usageCounter: NonNullable<Services["usageCounter"]>;
  /** Which settings are not as in production. */
  notes: string[];
  proxyHealth: ProxyHealth | null;
  /** Changes when the service listens, and when it stops. */
  state: Readonly<{ working: boolean; port: number }>;
}

/** What the HTTP server does with requests. */
export type Handlers = Pick<ListenOptions, "answer" | "answerPlain" | "refuse" | "failed">;

/** Where and how the HTTP server listens. */
export function listenSettings(
  runtime: Host,
  settings: Settings,
): Omit<ListenOptions, keyof Handlers> {
  const { host, port, trustedProxies: proxies, idleTimeoutMs: idleMs } = settings;
  // The JavaScript and Go SDKs open a connection for each concurrent call.
  const burstPrefix = settings.svixApi ? `${SVIX_PREFIX}/` : undefined;
  const { timers, clock } = runtime, maxConnections = descriptorBudgetOf(runtime, settings)?.inbound;
  return {
    host,
    port,
    proxies,
    maxConnections,
    idleMs,
    basePath: settings.publicUrl?.basePath,
    burstPrefix,
    timers,
    clock,
  };
}

export function wireServices(foundation: Foundation, parts: RouteParts): Services {
  const { host: { timers, clock, cpu }, config, opened, now, telemetry: { log, metrics } } = foundation;
  const { system, away, thread, notes, state } = parts;
  const { hashKey, keyPepper, firstKey } = config.secrets;
  return servicesOf(system, {
    away,
    usageCounter: parts.usageCounter,
    storeHealth: wireStoreHealth(opened, parts),
    config: {
      hashKey: hashKey.bytes,
      keyPepper: keyPepper.bytes,
      keyMode: keyModeOf(config.env),
      firstKey: firstKey && parseKey(new TextDecoder().decode(firstKey.bytes)),
      metricsOpen: config.metrics === "open",
      svixApi: config.svixApi,
      svixJwtSecret: config.svixJwtSecret?.bytes,
      bodyDeadlineMs: BODY_DEADLINE_MS,
      rates: config.rates,
      outboxKeepMs: config.outboxKeepMs,
      version: RELEASE,
      environmentName: config.envName ?? config.env,
      environment: config.envName ?? config.env[0]!.toUpperCase() + config.env.slice(1),
      publicUrl: config.publicUrl,
      hasPublicUrl: config.publicUrl !== undefined || config.apiHost !== null,
      get apiUrl() {
        return apiUrlOf(config, state.port);
      },
      get consoleUrl() {
        return consoleUrlOf(config, state.port);
      },
      transport: config.httpTransport === "fetch" ? "fetch" : "socket",
      egressAddresses: config.egress.addresses,
      notes,
      proxyNotes: () => parts.proxyHealth?.notes() ?? [],
    },
    log,
    metrics,
    timers,
    assets: foundation.host.assets,
    asyncContext: foundation.host.asyncContext,
    oidc: parts.oidc,
    budgetOf: makeBudgets({ timers, clock, cpu, pacer: system.pacer }),
    paceChange: (tenant) => system.pacer.change(tenant),
    sideWork: makeSideWork(thread),
    doctor: wireDoctor(foundation, parts),
    ready: askedOnce(
      () =>
        readiness({
          kv: opened.kv,
          ...opened.silence && { silence: opened.silence },
          now,
          timers,
          instance: system.jobs.instance,
          deadAfterMs: opened.can.heartbeats.deadAfterMs,
          fault: system.storeFault,
          writeFault: () => parts.writeProbe.fault,
          missingConnections: opened.missingConnections,
          working: () => state.working,
          ingestionStuckMs: () => ingestionActivity(system.background).status().stuckMs,
        }).then((checks) =>
          system.isDelivering ? checks : checks.map((check) => withDeliveriesOff(check, system.hold()))
        ),
      SHARED_ANSWER_MS,
      clock,
    ),
  });
}

/** One for each database of `PM_OUTBOX`. None is started yet. */
export async function wireRelays(
  foundation: Foundation,
  services: Services,
  limiter: RateLimiter,
): Promise<Relay[]> {
  const { host: { timers, clock, sockets }, config, telemetry: { log } } = foundation;
  if (config.outboxes.length === 0) return [];
  const { Relay } = await import("../actors/outbox/relay/relay.ts");
  // The service stops its relays together with its requests, before the other background work.
  const watching = {
    stuckAfterMs: TURN_DEADLINE_MS,
    detached: true,
    expectsWork: (): boolean => relays.some((relay) => relay.busy),
  };
  const relays: Relay[] = config.outboxes.map((url, i) => {
    const ports = { timers, clock, sockets, credential: config.logins?.outboxes[i] };
    const { host, port, database } = logFieldsOf(url);
    return new Relay({
      url,
      service: services.outboxes.service,
      relayer: async () => ({
        store: await services.away.unless("read", () => services.outboxes.storeId()),
        environment: config.envName ?? config.env,
      }),
      // The relay asks for the time only to drop a lost event as too old (K1).
      ports: { ...ports, now: services.horizon },
      activity: services.background.activity("outbox_relay", watching),
      send: makeRelayedEvents(services, limiter),
      check: (receipt, tenants, withdrawnAfter) =>
        services.away.unless(
          "read",
          () => checkReceipt(services.kv, receipt, tenants, { keepMs: config.outboxKeepMs, withdrawnAfter }),
        ),
      tell: (state) => services.outboxes.tell(state),
      failed(what, error, reason) {
        const fix = reason === "older_outbox" ? "run_outbox_install" : undefined;
        log.error(what, { ...faultOf(error), reason, fix, host, port, database });
      },
      works: (again) => log.info(again ? "outbox_recovered" : "outbox_connected", { host, port, database }),
      requeued: (count) => log.warn("outbox_events_requeued", { count, host, port, database }),
      outdated: (version) =>
        log.warn("outbox_outdated", { reason: "install_again", version, host, port, database }),
    });
  });
  return relays;
}
