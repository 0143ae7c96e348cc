/** Deno as a host of the service: on a machine of its own, or on Deno Deploy. */
import { withoutIdentities } from "../../lib/http/without_identities.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { realClock, realNow, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { exporting } from "../../lib/runtime/spans.ts";
import { GRACEFUL_STOP, type ProcessHost } from "../../service/host.ts";
import { fileAssets } from "../shared/assets/files.ts";
import { cpuGuard } from "../shared/cpu_guard.ts";
import { asyncContext } from "../shared/async_context.ts";
import { descriptorLimit } from "../shared/descriptors.ts";
import { makeDialer } from "../shared/dialer/dialer.ts";
import { makeResolver } from "../shared/dns/resolver.ts";
import { instanceAttributes } from "../shared/otlp_instance.ts";
import { serveWithNode } from "../shared/server/http_server.ts";
import { smtpMailer } from "../shared/smtp/mailer.ts";
import { hosting } from "./config.ts";
import { readEnv } from "./environment.ts";
import { startTls } from "./tls/dialer_tls.ts";
import { cron, denoProcess, platformCron } from "./process.ts";
import { canUseStubResolver, makeRuntimeResolver } from "./resolver.ts";
import { serveWithDeno } from "./serve.ts";
import { sockets } from "./sockets.ts";
import { threads } from "./threads/threads.ts";
import { verifyReceivers } from "./tls/receivers.ts";
import { ownAddresses } from "../shared/own_addresses.ts";

/** Replaces `GRACEFUL_STOP_MS` on Deno Deploy, which kills an instance 5 s after it asked it to end. */
export const DEPLOY_STOP_MS = 4 * SECOND_MS;
/**
 * On Deno Deploy a sweep keeps its instance up for so long, for what it started. It is less than the time to
 * the next sweep.
 */
const DEPLOY_STAY_MS = 50 * SECOND_MS;

export function denoHost({ onDeploy = false }: { onDeploy?: boolean } = {}): ProcessHost {
  const onMachine: ProcessHost = {
    ...hosting,
    now: realNow,
    clock: realClock,
    timers: realTimers,
    random: realRandom,
    resolver: !onDeploy && canUseStubResolver()
      ? makeResolver({ timers: realTimers })
      : makeRuntimeResolver({ resolveDns: Deno.resolveDns, timers: realTimers }),
    serve: (options) => serveWithNode({ ...options, acceptsAllAtOnce: true }),
    pinnedDialer: (options) =>
      makeDialer({
        ...options,
        fallbackTls: startTls,
        ownVerifier: verifyReceivers,
        hidesCertificateDates: true,
      }),
    descriptorLimit,
    ownAddresses: () =>
      Deno.permissions.querySync({ name: "sys", kind: "networkInterfaces" }).state === "granted"
        ? ownAddresses()
        : null,
    fetch,
    sockets,
    mailer: smtpMailer,
    cpu: cpuGuard,
    asyncContext,
    assets: fileAssets,
    threads,
    // The exporter of logs takes what goes through `console`, each call as one entry.
    stdout: exporting() ? null : Deno.stdout,
    metricAttributes: instanceAttributes(),
    lifetime: { backgroundTimers: true },
    stopTimes: GRACEFUL_STOP,
    env: readEnv,
    process: denoProcess,
    cron,
  };
  return onDeploy ? { ...onMachine, ...ON_DEPLOY } : onMachine;
}

/** What differs on Deno Deploy. It stops an instance soon after its last request, and gives it 5 s to end. */
const ON_DEPLOY: Partial<ProcessHost> = {
  serve: serveWithDeno,
  cron: platformCron,
  // Only `node:tls` can present a client certificate or trust one file alone, and it is reported to fail there.
  pinnedDialer: (options) =>
    withoutIdentities(
      "it runs on Deno Deploy",
      makeDialer({ ...options, fallbackTls: startTls, hidesCertificateDates: true }),
    ),
  descriptorLimit: undefined,
  threads: null,
  metricAttributes: {}, // the platform collects the metrics, and its instances are short-lived
  stdout: null, // it takes what goes through `console`, too
  lifetime: { backgroundTimers: false, maxSweepMs: DEPLOY_STAY_MS },
  stopTimes: { stopMs: DEPLOY_STOP_MS, requestsMs: SECOND_MS / 2, closeMs: SECOND_MS / 2 },
  process: { ...denoProcess, startWatchdog: null }, // the platform ends and starts the process
};
