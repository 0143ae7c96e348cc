/** One isolate of a world: a system with its own ids, committer, caches and timers, over the shared store. */
import { makeObserver } from "../../actors/delivery/observe.ts";
import { makeSystem, type System, type SystemDeps } from "../../actors/system.ts";
import { makeLog } from "../../lib/runtime/log.ts";
import { makeMetrics, type Metrics } from "../../lib/runtime/metrics.ts";
import type { Ports, Random } from "../../lib/runtime/ports.ts";
import { makeSealer } from "../../lib/runtime/seal.ts";
import type { Schema } from "../../lib/store/versions/schema.ts";
import type { Ids } from "../../lib/ids.ts";
import type { PipelineSettings } from "../../lib/settings/pipeline.ts";
import type { UrlRules } from "../../lib/http/ssrf/url.ts";
import { telling } from "../../lib/http/telling.ts";
import { cpuGuard } from "../../runtimes/shared/cpu_guard.ts";
import { patientSandbox } from "./sandbox.ts";
import { watch, type WatchedKv } from "./watched_kv.ts";
import { turn } from "./within.ts";
import type { World } from "./world.ts";

/** What differs from the defaults of a service. */
export interface IsolateOptions extends Partial<PipelineSettings> {
  /** Where releases meet on the store. */
  schema?: Schema;
  /** Without it no e-mail alerts are sent. */
  email?: SystemDeps["email"];
  /** The disk of its store. */
  disk?: Ports["disk"];
  /** The real engine unless a test says else. */
  sandbox?: Ports["sandbox"];
  /** Added to its monotonic clock, which else stands still while it computes. */
  workedMs?: () => number;
  /** `PM_LOG_SUCCESSES`; every one unless a test says else. */
  successesLogged?: number;
}

/** A line of the log, as JSON. */
export type Line = { event: string } & Record<string, unknown>;

export interface Isolate {
  name: string;
  system: System;
  ids: Ids;
  /** This isolate's own view of the shared store. */
  kv: WatchedKv;
  /** What its observer was told, newest last. */
  failures: { what: string; error: unknown }[];
  recorded: { kind: string; dead: boolean }[];
  disabled: { endpoint: string; reason: string }[];
  /** Ids of events that did not reach the Notifier. */
  notHandedOff: string[];
  metrics: Metrics;
  /** What it logged, newest last. */
  lines: Line[];
  crashed: boolean;
  /** kill -9: its timers are gone and its store answers no more. */
  crash(): void;
  /** kill -STOP: its timers stand still until the returned function is called. Its receivers must not answer meanwhile. */
  freeze(): () => void;
  frozen: boolean;
}

export const MASTER_KEY = new Uint8Array(32).fill(1);
export const HASH_KEY = new Uint8Array(32).fill(7);
const RULES: UrlRules = {
  apiHost: "api.pylota.example.com",
  consoleHost: null,
  platformDomain: null,
  allowedTargets: new Set(),
};

export function makeIsolate(w: World, name: string, options: IsolateOptions): Isolate {
  const { schema, email, disk, sandbox, successesLogged = Infinity, ...settings } = options;
  const { timers, drop, freeze } = w.time.group();
  const kv = watch(w.store);
  const ids = w.makeIds(w.now, w.unit);
  const random: Random = {
    bytes: (length) => Uint8Array.from({ length }, () => Math.floor(w.unit() * 256)),
    unit: w.unit,
  };
  const sealer = makeSealer(MASTER_KEY, null, random);
  const failures: Isolate["failures"] = [];
  const recorded: Isolate["recorded"] = [];
  const disabled: Isolate["disabled"] = [];
  const notHandedOff: string[] = [];
  const metrics = makeMetrics(), lines: Line[] = [];
  const log = makeLog("info", w.now, (line) => void lines.push(JSON.parse(line)));
  const told = makeObserver({ metrics, log, now: w.now, spans: null, successesLogged });
  const system = makeSystem({
    kv,
    schema,
    email,
    ports: {
      cpu: cpuGuard,
      now: w.now,
      clock: () => w.time.now + (options.workedMs?.() ?? 0),
      timers,
      random,
      ids,
      resolver: w.net.resolver,
      dialer: w.net.dialer(name, timers),
      disk,
      sandbox: sandbox ?? { run: (...order) => kv.during(() => patientSandbox.run(...order)) },
    },
    rules: RULES,
    // Each call takes one turn of the event loop, so that other work interleaves with it.
    sealer: {
      seal: (plain, aad) => kv.during(() => sealer.seal(plain, aad).finally(turn)),
      open: (sealed, aad) => kv.during(() => sealer.open(sealed, aad).finally(turn)),
    },
    hashKey: HASH_KEY,
    settings: { jobShards: 4, ...settings },
    around: (http) => telling(http, log),
    observer: {
      ...told,
      recorded(result, dead) {
        recorded.push({ kind: result.kind, dead });
        told.recorded(result, dead);
      },
      disabled(endpoint, reason) {
        disabled.push({ endpoint, reason });
        told.disabled(endpoint, reason);
      },
      handOffFailed(event, error) {
        notHandedOff.push(event.id);
        told.handOffFailed!(event, error);
      },
      failed(what, error, about) {
        failures.push({ what, error });
        told.failed(what, error, about);
      },
    },
  });
  const isolate: Isolate = {
    name,
    system,
    ids,
    kv,
    failures,
    recorded,
    disabled,
    notHandedOff,
    metrics,
    lines,
    crashed: false,
    frozen: false,
    freeze() {
      const goOn = freeze();
      isolate.frozen = true;
      return () => {
        isolate.frozen = false;
        goOn();
      };
    },
    crash() {
      isolate.crashed = true;
      drop();
      const dead = () => new Promise<never>(() => {});
      kv.beforeCommit = dead;
      kv.beforeRead = dead;
    },
  };
  return isolate;
}
