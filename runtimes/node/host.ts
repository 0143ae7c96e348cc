/** Node as a host of the service. */
import process from "node:process";
import { realClock, realNow, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { GRACEFUL_STOP, type ProcessHost } from "../../service/host.ts";
import { fileAssets } from "../shared/assets/files.ts";
import { asyncContext } from "../shared/async_context.ts";
import { descriptorLimit } from "../shared/descriptors.ts";
import { makeDialer } from "../shared/dialer/dialer.ts";
import { makeResolver } from "../shared/dns/resolver.ts";
import { serveWithNode } from "../shared/server/http_server.ts";
import { smtpMailer } from "../shared/smtp/mailer.ts";
import { cpuGuard } from "./cpu_guard.ts";
import { makeCron } from "../shared/cron.ts";
import { errorLog } from "../shared/error_log.ts";
import { startTrimming } from "./memory/allocator.ts";
import { limitHeapGrowth } from "./memory/heap.ts";
import { nodeProcess } from "./process.ts";
import { sockets } from "./sockets.ts";
import { stdout } from "./stdio.ts";
import { storage } from "./store/storage.ts";
import { withLogExport } from "./telemetry.ts";
import { threads } from "./threads/threads.ts";
import { ownAddresses } from "../shared/own_addresses.ts";

/** Call it after `startTelemetry`. */
export function nodeHost(): ProcessHost {
  limitHeapGrowth(realClock);
  startTrimming(realTimers);
  return {
    storage,
    defaults: () => ({ store: "./data/pm.db", host: "127.0.0.1", apiHost: null }),
    now: realNow,
    clock: realClock,
    timers: realTimers,
    random: realRandom,
    resolver: makeResolver({ timers: realTimers }),
    ownAddresses,
    serve: serveWithNode,
    pinnedDialer: makeDialer,
    descriptorLimit,
    fetch,
    sockets,
    mailer: smtpMailer,
    cpu: cpuGuard,
    asyncContext,
    assets: fileAssets,
    threads,
    stdout: withLogExport(stdout),
    lifetime: { backgroundTimers: true },
    stopTimes: GRACEFUL_STOP,
    env: () => ({ ...process.env }) as Record<string, string>,
    process: nodeProcess,
    cron: makeCron({ timers: realTimers, now: realNow }, errorLog),
  };
}
