/**
 * Entry of the service: settings → store → secrets → ports → system → routes, and the graceful stop. It only
 * wires: the pipeline is in `actors/delivery/flow.ts`, the routes are in `routes/`.
 */
import { keyModeOf, parseKey } from "./lib/api_key_text.ts";
import { makeObserver } from "./actors/delivery/observe.ts";
import { Stats } from "./actors/delivery/operator/stats.ts";
import { Relay } from "./actors/outbox/relay/relay.ts";
import { makeSystem, type System } from "./actors/system.ts";
import {
  completeConfig,
  type Config,
  consoleOriginOf,
  loadConfig,
  notesOf,
  type ParsedConfig,
  secretsInStore,
} from "./lib/settings/config.ts";
import type { Client } from "./lib/listen/client.ts";
import { listen } from "./lib/listen/listen.ts";
import { makeDialer } from "./lib/http/dialer.ts";
import { makeFetchDialer } from "./lib/http/dialer_fetch.ts";
import { permits } from "./lib/http/guarded_http.ts";
import { makeBudgets } from "./lib/runtime/budget.ts";
import { diskOf } from "./lib/runtime/disk.ts";
import { addressOf } from "./lib/postgres/address.ts";
import { Away } from "./lib/store/away.ts";
import { inWords } from "./lib/store/store_fault.ts";
import { settingsOfStore } from "./lib/settings/pipeline.ts";
import { type OpenedStore, openStore } from "./lib/store/open_store.ts";
import { realClock, realIds, realNow, realRandom, realTimers } from "./lib/runtime/ports.ts";
import { ending, refuseStart, stopOnSignal, type Stoppable } from "./lib/runtime/process_end.ts";
import { LogOutput } from "./lib/runtime/log_output.ts";
import { exporting } from "./lib/runtime/spans.ts";
import { readiness } from "./actors/delivery/operator/readiness.ts";
import { makeResolver } from "./lib/http/resolver.ts";
import { telling } from "./lib/http/telling.ts";
import { SideThread } from "./lib/runtime/workers/side_thread.ts";
import { makeSideWork } from "./lib/runtime/workers/side_work.ts";
import { inThread, onEventLoop } from "./lib/runtime/sandbox/runners.ts";
import { FairSandbox } from "./lib/runtime/sandbox/sandbox.ts";
import { makeSealer } from "./lib/runtime/seal.ts";
import { makeTelemetry, type Telemetry } from "./lib/runtime/telemetry.ts";
import { askedOnce, inTime, untilIdle } from "./lib/runtime/waits.ts";
import {
  BODY_DEADLINE_MS,
  DEADLINE_MS,
  DEPLOY_STAY_MS,
  DEPLOY_STOP_MS,
  GRACEFUL_STOP_MS,
  SECOND_MS,
  SHARED_ANSWER_MS,
} from "./lib/limits.ts";
import { invariant } from "./lib/errors.ts";
import { RELEASE } from "./lib/release.ts";
import type { Schema } from "./lib/store/schema.ts";
import { openSchema } from "./migrations/versions.ts";
import { createApp, limiterOf, refuseEarly } from "./routes/app.ts";
import { allRoutes } from "./routes/all.ts";
import { makeRelayedEvents } from "./actors/ingest/relayed_events.ts";
import { measure } from "./routes/api/platform.ts";
import { faultOf } from "./routes/server/errors.ts";
import { type Services, servicesOf } from "./routes/server/services.ts";

/**
 * How long a stop may take. Requests under way get `requestsMs` before the deliveries and again after them, and
 * the last writes get `closeMs`. The deliveries get the rest.
 */
const STOP = { stopMs: GRACEFUL_STOP_MS, requestsMs: 2 * SECOND_MS, closeMs: SECOND_MS / 2 };
const DEPLOY_STOP = { stopMs: DEPLOY_STOP_MS, requestsMs: SECOND_MS / 2, closeMs: SECOND_MS / 2 };
const deliveriesMs = ({ stopMs, requestsMs, closeMs }: typeof STOP) => stopMs - 2 * requestsMs - closeMs;
invariant(
  deliveriesMs(STOP) > DEADLINE_MS,
  "J2 (an attempt that is under way at a stop can end and be recorded)",
);

export interface Server extends Stoppable {
  readonly port: number;
  readonly services: Services;
  readonly system: System;
  /** Answers a request as the socket would. */
  fetch(request: Request): Promise<Response>;
  /** Every minute: the chores, and on Deno Deploy what they set going. */
  sweep(): Promise<void>;
}

export interface ServerOptions {
  /** Answers before the routes do; null passes the request on. The receiver of `deno task dev`. */
  before?(request: Request): Promise<Response> | Response | null;
  /** Takes a log line. */
  write?(line: string): void;
}

/** Starts everything and listens on `PM_HOST:PM_PORT` (0: any free port). */
export async function startServer(parsed: ParsedConfig, options: ServerOptions = {}): Promise<Server> {
  const opened = await openStore(parsed.store);
  const { kv } = opened, now = opened.time?.now ?? realNow;
  const config = await completeConfig(parsed, kv, realRandom);
  const output = new LogOutput({
    to: Deno.stdout,
    timers: realTimers,
    lost: (count) => log.warn("log_lines_lost", { count }),
  });
  // Deno Deploy and an exporter of logs take what goes through `console`, each call as one entry.
  const write = options.write ?? (config.onDeploy || exporting() ? console.log : output.write);
  const telemetry = makeTelemetry({ level: config.log, now: realNow, write });
  const { log, metrics } = telemetry;
  const schema = await openSchema({ kv, now, jobShards: parsed.jobShards ?? opened.can.jobShards });
  if (parsed.jobShards !== null && parsed.jobShards !== schema.jobShards) {
    log.warn("job_shards_ignored", { count: schema.jobShards }); // the store was made with so many
  }
  if (secretsInStore(parsed)) {
    log.warn("secrets_in_store", { reason: "production_wants_them_in_the_environment" });
  }
  const { system, stats, dialer, sandbox } = wireSystem(config, opened, schema, telemetry);
  const away = new Away({ silence: opened.silence, timers: realTimers, clock: realClock, log });
  const { hashKey, keyPepper, firstKey } = config.secrets;
  // Deno Deploy has no threads.
  const thread = config.onDeploy
    ? null
    : new SideThread(new URL("./actors/side_worker.ts", import.meta.url), realTimers);
  let working = false, port = config.port;
  const services = servicesOf(system, {
    away,
    config: {
      hashKey: hashKey.bytes,
      keyPepper: keyPepper.bytes,
      keyMode: keyModeOf(config.env),
      firstKey: firstKey && parseKey(new TextDecoder().decode(firstKey.bytes)),
      metricsOpen: config.metrics === "open",
      bodyDeadlineMs: BODY_DEADLINE_MS,
      rates: config.rates,
      version: RELEASE,
      get consoleOrigin() {
        return consoleOriginOf(config, port);
      },
      transport: config.httpTransport === "fetch" ? "fetch" : "socket",
      notes: notesOf(parsed),
    },
    log,
    metrics,
    timers: realTimers,
    budgetOf: makeBudgets({ timers: realTimers, clock: realClock }),
    sideWork: makeSideWork(thread),
    ready: askedOnce(
      () =>
        readiness({
          kv,
          ...opened.silence && { silence: opened.silence },
          now,
          timers: realTimers,
          instance: system.jobs.instance,
          fault: system.storeFault,
          working: () => working,
        }),
      SHARED_ANSWER_MS,
      realClock,
    ),
  });
  const limiter = limiterOf(services), app = createApp(allRoutes(services.config), services, limiter);
  const relays = config.outboxes.map((url) => {
    const { host, port, database } = addressOf(url);
    return new Relay({
      url,
      service: services.outboxes.service,
      ports: { timers: realTimers, random: realRandom, clock: realClock },
      send: makeRelayedEvents(services, limiter),
      tell: (state) => services.outboxes.tell(state),
      failed: (what, error, reason) =>
        log.error(what, { ...faultOf(error), ...reason && { reason }, host, port, database }),
      works: (again) => log.info(again ? "outbox_recovered" : "outbox_connected", { host, port, database }),
    });
  });
  const answer = async (request: Request, client?: Client): Promise<Response> =>
    await options.before?.(request) ?? await app.fetch(request, client);
  await system.start(!config.onDeploy); // on Deno Deploy a sweep follows
  const server = await listen({
    host: config.host,
    port,
    proxies: config.trustedProxies,
    onPlatform: config.onDeploy,
    timers: realTimers,
    clock: realClock,
    answer,
    refuse: (status, method) => refuseEarly(status, method, services),
    failed: (error) => log.error("http_failed", faultOf(error)),
  }).catch(async (error) => {
    await system.stop(0);
    sandbox.close();
    await dialer.close();
    away.stop();
    kv.close();
    throw error;
  });
  for (const relay of relays) relay.start();
  working = true;
  port = server.port;
  const times = config.onDeploy ? DEPLOY_STOP : STOP;
  log.info("started", {
    port,
    env: config.env,
    store: opened.name,
    release: RELEASE,
    transport: config.httpTransport,
  });

  return {
    port,
    services,
    system,
    fetch: answer,
    async sweep() {
      const ms = opened.time?.aheadMs() ?? 0;
      if (ms !== 0) log.warn("clock_off", { ms });
      await system.sweep();
      if (exporting()) await measure(services); // nobody may scrape it
      // Deno Deploy stops an instance soon after its last answer, and a run of the cron counts as a request. So
      // the run lasts while there is work, also retries that fall due meanwhile.
      if (config.onDeploy) {
        await untilIdle(
          () =>
            system.flow.busy || system.chores.busy || system.recoveries.busy ||
            relays.some((relay) => relay.busy),
          DEPLOY_STAY_MS,
          {
            timers: realTimers,
            clock: realClock,
          },
        );
      }
    },
    async stop() {
      working = false;
      const answered = Promise.all([server.close(), ...relays.map((relay) => relay.stop())]);
      system.listeners.stop();
      // What was asked for a moment ago is answered and delivered; a client that dawdles holds nothing up.
      await inTime(answered, times.requestsMs, undefined, realTimers);
      await system.stop(deliveriesMs(times));
      sandbox.close();
      await inTime(answered, times.requestsMs, undefined, realTimers);
      server.end();
      await stats.stop();
      await system.committer.idle();
      await dialer.close();
      thread?.close();
      away.stop();
      kv.close();
      log.info("stopped");
      await inTime(output.written(), times.closeMs, undefined, realTimers);
    },
    stopMs: times.stopMs,
    onDeploy: config.onDeploy,
    outgrown: schema.outgrown,
  };
}

/** Everything below HTTP, on an open store. */
function wireSystem(config: Config, opened: OpenedStore, schema: Schema, telemetry: Telemetry) {
  const { log, metrics, spans } = telemetry;
  const { kv, can } = opened, now = opened.time?.now ?? realNow;
  const ids = realIds(now);
  const dialer = config.httpTransport === "fetch"
    ? makeFetchDialer({ fetch, timers: realTimers, permits: permits(config) })
    : makeDialer({ timers: realTimers, clock: realClock, permits: permits(config) });
  const { masterKey, masterKeyNext, hashKey } = config.secrets;
  const queue = config.doorbell === "auto" && can.queue;
  const { successesLogged } = config;
  const observer = makeObserver({ metrics, log, now, spans, successesLogged });
  const disk = can.file ? diskOf(config.store) : undefined;
  if (can.file && disk === undefined) log.warn("disk_unknown", { reason: "deno_needs_allow_sys_statfs" });
  const runner = config.onDeploy ? onEventLoop(realTimers) : inThread(realTimers);
  const sandbox = new FairSandbox(runner, realTimers, (error) => observer.failed("sandbox", error));
  const system = makeSystem({
    kv,
    schema,
    ports: {
      now,
      signingTime: realNow,
      clock: realClock,
      timers: realTimers,
      random: realRandom,
      ids,
      resolver: makeResolver({ resolveDns: Deno.resolveDns, timers: realTimers }),
      dialer,
      sandbox,
      disk,
    },
    rules: config,
    sealer: makeSealer(masterKey.bytes, masterKeyNext?.bytes ?? null, realRandom),
    hashKey: hashKey.bytes,
    settings: {
      ...config.pipeline,
      ...settingsOfStore(opened),
      jobShards: schema.jobShards,
      doorbell: queue,
    },
    observer: {
      ...observer,
      recorded: (result, dead) => (observer.recorded(result, dead), stats.recorded(result, dead)),
    },
    around: (http) => telling(http, log),
  });
  // Where the store has no queue, timers and the sweep do all of it.
  if (queue) kv.listenQueue(system.poke).catch((error) => observer.failed("doorbell", error));
  const stats = new Stats({
    committer: system.committer,
    timers: realTimers,
    now,
    instance: ids.ulid(),
  });
  return { system, stats, dialer, sandbox };
}

if (import.meta.main) {
  const starting = (async () => await startServer(loadConfig()))();
  starting.then(stopOnSignal, (error) => refuseStart(inWords(error)));
  // At the top level: Deno Deploy reads the schedule before anything runs.
  Deno.cron("sweep", "* * * * *", { signal: ending }, async () => (await starting).sweep());
}
