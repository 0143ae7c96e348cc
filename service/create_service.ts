/**
 * Builds the service from a host's capabilities: store → secrets → migrations → hold → system → routes → HTTP server, and the graceful
 * stop. It only wires: the pipeline is in `actors/delivery/`, the routes are in `routes/`. While the store is in a
 * transfer, a standby runs in place of all that (`modes/`).
 */
import { findSecrets } from "../actors/accounts/secrets/store_secrets.ts";
import { DELIVERIES_OFF_NOTE } from "../actors/delivery/deliveries_off.ts";
import { STOP_EXTENSION_MS } from "../lib/limits.ts";
import { resolve } from "node:path";
import type { Client } from "../lib/listen/client.ts";
import { listen, type Listening } from "../lib/listen/listen.ts";
import { RELEASE } from "../lib/release.ts";
import { LogOutput } from "../lib/runtime/log_output.ts";
import type { Metrics } from "../lib/runtime/metrics.ts";
import { logIgnoredParameters } from "../lib/postgres/url/notices.ts";
import { realIds } from "../lib/runtime/ports.ts";
import { makeTelemetry } from "../lib/runtime/telemetry.ts";
import { inTime } from "../lib/runtime/waits.ts";
import { SideThread } from "../lib/runtime/workers/side_thread.ts";
import { mayCreateStore, notesOf, type ParsedConfig, secretsInStore } from "../lib/settings/config.ts";
import { isNewFile } from "../lib/settings/store_setting.ts";
import { Away } from "../lib/store/faults/away.ts";
import { firstDue } from "../lib/store/jobs/jobs.ts";
import { openStoreIn } from "../lib/store/open_store.ts";
import { reportOnly } from "../lib/store/damage/row_guard.ts";
import { Schema, StoreInTransferError } from "../lib/store/versions/schema.ts";
import type { Progress } from "../lib/store/drivers/driver.ts";
import { openSchema } from "../migrations/versions.ts";
import { allRoutes, dialectRoutes } from "../routes/all.ts";
import { createApp, limiterOf, refuseEarly } from "../routes/app.ts";
import { dialectAt } from "../routes/server/dialects/dialect.ts";
import { faultOf } from "../routes/server/errors.ts";
import { deliveriesMs, descriptorBudgetOf, type Host } from "./host.ts";
import type { Mode, OpenFoundation, Service } from "./modes/mode.ts";
import { startStandby } from "./modes/standby.ts";
import { Supervisor } from "./modes/supervisor.ts";
import { requireMailer, wireAlerts } from "./wire_alerts.ts";
import { withLiveState } from "./wire_live_state.ts";
import { loggingProgress, migrateStore } from "./wire_migrations.ts";
import { listenSettings, wireRelays, wireServices } from "./wire_routes.ts";
import { checkSecrets } from "./wire_secrets.ts";
import { wireSweep } from "./wire_sweep.ts";
import { dialerFactory, type Foundation, proxyHealthOf, wireSystem } from "./wire_system.ts";
import { wireQuarantine } from "./wire_quarantine.ts";
import { makeLog } from "../lib/runtime/log.ts";

export type { Service };

export interface ServiceOptions {
  /** Answers before the routes do; null passes the request on. The receiver of `deno task dev`. */
  before?(request: Request): Promise<Response> | Response | null;
  /** Takes a log line. */
  write?(line: string): void;
  /** For a host that keeps the counters from one service to the next. */
  metrics?: Metrics;
  /** Called after each step of a migration. What it throws ends the start, and the next start resumes. */
  onMigrationStep?(progress: Progress): void;
}

/**
 * Starts everything, and has the host listen on `PM_HOST:PM_PORT` (0: any free port). It does not wait
 * for a store that is away: `runService` does. On a store that is frozen or being imported it starts in standby.
 * @throws OperatorError when the settings, the store or the address cannot be used.
 */
export function createService(
  host: Host,
  parsed: ParsedConfig,
  options: ServiceOptions = {},
): Promise<Service> {
  return Supervisor.start(host, parsed, (host, stopped) =>
    startMode(host, parsed, {
      ...options,
      onMigrationStep(progress) {
        stopped.throwIfAborted();
        options.onMigrationStep?.(progress);
      },
    }));
}

/** Opens the store, and starts what its state calls for. */
async function startMode(host: Host, parsed: ParsedConfig, options: ServiceOptions): Promise<Mode> {
  const { timers, clock, lifetime, stopTimes, storage } = host;
  const descriptors = descriptorBudgetOf(host, parsed); // before the store and the threads open files
  const makeDialer = dialerFactory(host, parsed);
  requireMailer(host, parsed);
  const dialects = await dialectRoutes(parsed);
  const oidc = parsed.oidc && await import("../lib/oidc/client.ts");
  const newFile = isNewFile(parsed.store, storage) ? resolve(parsed.store) : undefined;
  const { output, ...found } = await openFoundation(host, parsed, options);
  if (found.schema instanceof StoreInTransferError) {
    return await startStandby(found, found.schema.state, output);
  }
  const unmigrated: Foundation = { ...found, schema: found.schema };
  const { opened, schema, telemetry: { log } } = unmigrated;
  opened.takeOverExpiry?.(opened.guardedClock);
  const onDamage = wireQuarantine(unmigrated);
  await checkSecrets(unmigrated);
  try {
    await migrateStore(unmigrated, options.onMigrationStep);
  } catch (error) {
    if (error instanceof StoreInTransferError) return await startMode(host, parsed, options);
    throw error;
  }
  const foundation = await withLiveState(unmigrated), { config, liveState } = foundation;
  const { deliveries } = config.pipeline, proxyHealth = proxyHealthOf(host, config);
  const { system, writeProbe, stats, usageCounter, sampler, dialer, sandbox } = wireSystem(
    foundation,
    proxyHealth?.watch(makeDialer()) ?? makeDialer(),
    wireAlerts(foundation, () => state.port),
    () => state.port,
  );
  onDamage(system.rowSetAside);
  const away = new Away({ ...opened, timers, clock, log });
  const thread = host.threads && new SideThread(host.threads.sideWork, timers);
  const state = { working: false, port: config.port };
  const services = wireServices(foundation, {
    system,
    writeProbe,
    usageCounter,
    dialer,
    away,
    thread,
    notes: [
      ...parsed.pipeline.deliveries ? [] : [DELIVERIES_OFF_NOTE],
      ...notesOf(parsed, storage),
      ...host.assets.notes ?? [],
    ],
    proxyHealth,
    oidc: oidc
      ? new oidc.OidcClient(config.oidc!, { fetch: host.fetch, timers, now: foundation.now })
      : undefined,
    state,
  });
  const routes = allRoutes(services.config, dialects);
  const limiter = limiterOf(services), app = createApp(routes, services, limiter);
  const relays = !deliveries ? [] : await wireRelays(foundation, services, limiter);
  const answer = async (request: Request, client?: Client): Promise<Response> =>
    await options.before?.(request) ?? await app.fetch(request, client);
  const start = async (): Promise<Listening> => {
    await system.start(lifetime.backgroundTimers); // without them a sweep follows
    return await listen(host.serve, {
      ...listenSettings(host, config),
      answer,
      answerPlain: options.before ? undefined : app.answerPlain,
      refuse: (status, method, target = "") =>
        refuseEarly(status, method, services, dialectAt(routes, target)),
      failed: (error) => log.error("http_failed", faultOf(error)),
    });
  };
  const server = await start().catch(async (error) => {
    // The next start finds the file, and will not mention it.
    if (newFile !== undefined) log.warn("start_failed", { new_store_file: newFile });
    await system.stop(0);
    sandbox.close();
    await dialer.close();
    away.stop();
    opened.kv.close();
    throw error;
  });
  for (const relay of relays) relay.start();
  state.working = true;
  state.port = server.port;
  if (lifetime.backgroundTimers) system.alerts?.wake(); // its links need the port
  if (lifetime.backgroundTimers) void system.background.wake("usage_rollup"); // the last stop has left a journal
  log.info("started", {
    port: server.port,
    env: config.env,
    store: opened.name,
    new_store_file: newFile,
    release: RELEASE,
    transport: config.httpTransport,
    egress_proxy: config.egress.proxy?.host,
  });
  if (!parsed.pipeline.deliveries) {
    log.warn("deliveries_off", { reason: "nothing_is_sent_and_no_outbox_is_read" });
  }
  if (descriptors !== null && descriptors.limit < descriptors.needed) {
    const { limit, needed, attempts, inbound } = descriptors;
    log.warn("open_files_limit_low", { limit, needed, max_attempts: attempts, max_connections: inbound });
  }
  for (const variable of config.egress.ignoredVariables) {
    log.warn("proxy_variable_ignored", { variable, reason: "deliveries_follow_PM_EGRESS_PROXY_only" });
  }
  const sweep = wireSweep(foundation, { system, sampler }, services);

  let extensionMs = 0;
  const stopExtended = system.flow.longTimeoutUsed.then(() => {
    if (lifetime.backgroundTimers) extensionMs = STOP_EXTENSION_MS; // a platform that stops instances does not wait
  });

  return {
    store: foundation,
    pipeline: { services, system },
    refresh: () => schema.refresh(),
    outdated: Promise.race([schema.transferBegun, liveState.changed]),
    busy: () => system.background.busy,
    async nextDueAt() {
      if (!deliveries) return Infinity;
      return Math.min(await firstDue(opened.kv, schema.jobShards), system.catchUps.outageProbes.nextAt);
    },
    async sweep() {
      if (state.working) await sweep(); // the cron runs until the process ends
    },
    async stop() {
      state.working = false;
      const graceMs = deliveriesMs(stopTimes) + extensionMs; // as the process knew it at the signal
      const answered = Promise.all([server.close(), ...relays.map((relay) => relay.stop())]);
      system.listeners.stop();
      // What was asked for a moment ago is answered and delivered; a client that dawdles holds nothing up.
      await inTime(answered, stopTimes.requestsMs, undefined, timers);
      await system.stop(graceMs);
      sandbox.close();
      await inTime(answered, stopTimes.requestsMs, undefined, timers);
      server.end();
      await Promise.all([usageCounter.flush(), stats.stop()]);
      await system.committer.idle();
      await dialer.close();
      thread?.close();
      away.stop();
      opened.kv.close();
      log.info("stopped");
      if (output !== null) await inTime(output.written(), stopTimes.closeMs, undefined, timers);
    },
    stopExtended,
    outgrown: schema.outgrown,
  };
}

/** Opens the store, finds the secrets, starts the log and reads the store's schema. A failure closes the store. */
async function openFoundation(
  host: Host,
  parsed: ParsedConfig,
  options: ServiceOptions,
): Promise<OpenFoundation & { schema: Schema | StoreInTransferError; output: LogOutput | null }> {
  const { timers, clock, random, storage, stdout } = host;
  const ports = {
    timers,
    now: host.now,
    clock,
    clockFollowsWall: host.cpu.isClockStill,
    ids: realIds(host.now),
    random,
    credential: parsed.logins?.store,
    mustExist: !mayCreateStore(parsed),
    migrating: loggingProgress(
      makeLog(parsed.log, host.now, options.write ?? console.log),
      clock,
      options.onMigrationStep,
    ),
  };
  const opened = await openStoreIn(storage, parsed.store, ports);
  const { kv, guardedClock: { now } } = opened;
  const closeAndThrow = (error: unknown): never => {
    kv.close();
    throw error;
  };
  const config = await findSecrets({ kv, now, random, storage }, parsed).catch(closeAndThrow);
  const output: LogOutput | null = stdout &&
    new LogOutput({ to: stdout, timers, lost: (count) => log.warn("log_lines_lost", { count }) });
  const write = options.write ?? output?.write ?? console.log;
  const telemetry = makeTelemetry({
    level: config.log,
    now: host.now,
    write,
    attributes: host.metricAttributes,
    metrics: options.metrics,
  });
  const { log } = telemetry;
  if (parsed.logins) parsed.logins.files.log = log;
  // The raise of an old store reads every tenant. The quarantine takes over later, and reports what is damaged.
  opened.rowGuard.handler = reportOnly(() => {});
  const schema = await openSchema({ kv, now, timers, jobShards: parsed.jobShards ?? opened.can.jobShards })
    .catch((error) => error instanceof StoreInTransferError ? error : closeAndThrow(error));
  opened.rowGuard.handler = null;
  if (schema instanceof Schema && parsed.jobShards !== null && parsed.jobShards !== schema.jobShards) {
    log.warn("job_shards_ignored", { count: schema.jobShards }); // the store was made with so many
  }
  logIgnoredParameters([parsed.store, ...parsed.outboxes], log);
  if (secretsInStore(parsed, storage)) {
    log.warn("secrets_in_store", { reason: "production_wants_them_in_the_environment" });
  }
  return { host, config, opened, now, schema, telemetry, output };
}
