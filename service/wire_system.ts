/** Everything below HTTP, on an open store: the dialer, the sandbox and the delivery pipeline. */
import { makeObserver } from "../actors/delivery/observe.ts";
import { BacklogSampler } from "../actors/delivery/stats/charts/backlog_sampler.ts";
import { Stats } from "../actors/delivery/stats/stats.ts";
import { RECORD_LINGER_MS } from "../actors/delivery/pipeline/record_linger.ts";
import { makeSystem, type System, type SystemDeps } from "../actors/system.ts";
import { makeFetchDialer } from "../lib/http/dialer_fetch.ts";
import { permits } from "../lib/http/guard/guarded_http.ts";
import { ProxyHealth } from "../lib/http/proxy/health.ts";
import { checkProxy } from "../lib/http/proxy/sockets.ts";
import { telling } from "../lib/http/telling.ts";
import { MINUTE_MS } from "../lib/limits.ts";
import type { Log } from "../lib/runtime/log.ts";
import { type Dialer, type Ports, realIds } from "../lib/runtime/ports.ts";
import { inThread, onEventLoop } from "../lib/runtime/sandbox/runners.ts";
import { FairSandbox } from "../lib/runtime/sandbox/sandbox.ts";
import { makeSealer } from "../lib/runtime/seal.ts";
import type { Telemetry } from "../lib/runtime/telemetry.ts";
import type { Config, Settings } from "../lib/settings/config.ts";
import { ConfigError } from "../lib/settings/config_error.ts";
import { settingsOfStore } from "../lib/settings/pipeline.ts";
import { WriteProbe } from "../lib/store/faults/write_probe.ts";
import type { LiveState } from "../lib/store/live/live_state.ts";
import type { OpenedStore } from "../lib/store/open_store.ts";
import type { Schema } from "../lib/store/versions/schema.ts";
import { descriptorBudgetOf, guardRulesOf, type Host } from "./host.ts";
import { MIN_STEP_MS } from "../lib/store/clock/clock_state.ts";
import { UsageCounter } from "../actors/delivery/stats/usage/counter.ts";

/** What stands before the system does. */
export interface Foundation {
  host: Host;
  config: Config;
  opened: OpenedStore;
  /** Unix ms, by the clock that all instances of the store go by. */
  now(): number;
  schema: Schema;
  /** Absent until the store is migrated. */
  liveState?: LiveState;
  telemetry: Telemetry;
}

export interface WiredSystem {
  system: System;
  writeProbe: WriteProbe;
  stats: Stats;
  usageCounter: UsageCounter;
  sampler: BacklogSampler;
  dialer: Dialer;
  sandbox: FairSandbox;
}

/** @returns what makes the dialer that the settings ask for. @throws ConfigError when the host has none such (D3). */
export function dialerFactory(host: Host, settings: Settings): () => Dialer {
  const { timers, clock, pinnedDialer, platformDialer } = host;
  if (platformDialer !== undefined) return () => platformDialer({ timers, clock });
  if (settings.httpTransport === "fetch") {
    return () => makeFetchDialer({ fetch: host.fetch, timers, permits: permits(settings) });
  }
  if (pinnedDialer !== null) {
    const socketLimits = descriptorBudgetOf(host, settings) ?? undefined;
    return () =>
      pinnedDialer({ socketLimits, timers, clock, permits: permits(settings), proxy: settings.egress.proxy });
  }
  throw new ConfigError([
    "PM_HTTP_TRANSPORT must be fetch: this runtime cannot pin a socket to the checked address.",
  ]);
}

/** Null without an egress proxy. */
export function proxyHealthOf(
  { sockets, timers, clock }: Host,
  { egress: { proxy } }: Settings,
): ProxyHealth | null {
  return proxy && new ProxyHealth({ probe: () => checkProxy(sockets, proxy, timers), timers, clock });
}

export function wireSystem(
  foundation: Foundation,
  dialer: Dialer,
  email: SystemDeps["email"],
  port: () => number,
): WiredSystem {
  const { host, config, opened, now, schema, telemetry: { log, metrics, spans } } = foundation;
  const { timers, clock, random, cpu, resolver, threads } = host, { kv, can } = opened;
  const ids = realIds(now, MIN_STEP_MS);
  const { masterKey, masterKeyNext, hashKey } = config.secrets;
  const queue = config.doorbell === "auto" && can.queue;
  const { successesLogged } = config;
  const observer = makeObserver({ metrics, log, now, spans, successesLogged });
  const disk = can.file ? diskOf(host, config.store, log) : opened.room;
  const runner = threads === null ? onEventLoop(timers, cpu) : inThread(timers, threads.sandbox);
  const ownSandbox = new FairSandbox(runner, timers, (error) => observer.failed("sandbox", error));
  const sandbox = host.sandbox ?? ownSandbox;
  const system = makeSystem({
    kv,
    schema,
    guardedClock: opened.guardedClock,
    liveState: foundation.liveState,
    ports: { now, signingTime: host.now, clock, timers, random, ids, cpu, resolver, dialer, sandbox, disk },
    rules: guardRulesOf(host, config, port),
    sealer: makeSealer(masterKey.bytes, masterKeyNext?.bytes ?? null, random),
    hashKey: hashKey.bytes,
    settings: {
      ...config.pipeline,
      ...settingsOfStore(opened),
      maxAttempts: descriptorBudgetOf(host, config)?.attempts ?? null,
      jobShards: schema.jobShards,
      doorbell: queue,
      repairs: true,
      recordLingerMs: RECORD_LINGER_MS,
    },
    observer: {
      ...observer,
      recorded(result, dead) {
        observer.recorded(result, dead);
        stats.recorded(result, dead);
        usageCounter.recorded(result);
      },
      closed: (claim) => usageCounter.closed(claim),
    },
    email,
    around: (http) => telling(http, log, metrics),
    commitFailed: (error) => writeProbe.commitFailed(error),
  });
  const writeProbe: WriteProbe = new WriteProbe({ kv, background: system.background, random, clock, log });
  // Where the store has no queue, timers and the sweep do all of it.
  if (queue) kv.listenQueue(system.poke).catch((error) => observer.failed("doorbell", error));
  const stats = new Stats({
    committer: system.committer,
    background: system.background,
    now,
    instance: ids.ulid(),
  });
  const usageCounter: UsageCounter = new UsageCounter({ ...system, timers });
  const isActive = (): boolean => now() - Math.max(stats.countedAt, system.sawWorkAt()) < 1.5 * MINUTE_MS;
  const sampler = new BacklogSampler({
    kv,
    committer: system.committer,
    now,
    backlog: { read: () => system.backlog.sample() },
    isActive,
    pacer: system.pacer,
    background: system.background,
  });
  return { system, writeProbe, stats, usageCounter, sampler, dialer, sandbox: ownSandbox };
}

function diskOf({ storage: { files } }: Host, path: string, log: Log): Ports["disk"] {
  const disk = files?.disk(path) ?? { unknown: "no_files" };
  if ("room" in disk) return disk.room;
  log.warn("disk_unknown", { reason: disk.unknown });
  return undefined;
}
