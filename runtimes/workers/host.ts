/** A Durable Object as a host of the service. It has no sockets, threads or files, and its clock stands still while it computes. */
import type { Serve } from "../../lib/listen/listen.ts";
import { STILL_CLOCK } from "../../lib/runtime/cpu_guard.ts";
import { realClock, realNow, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { GRACEFUL_STOP, type Host } from "../../service/host.ts";
import { asyncContext } from "../shared/async_context.ts";
import { smtpMailer } from "../shared/smtp/mailer.ts";
import type { Invocation } from "./engine/invocation.ts";
import { type ObjectNamespace, platformFetch } from "./platform.ts";
import { presetSandbox } from "./presets/presets.ts";
import { pooledDialer } from "./sending/pooled_dialer.ts";
import { objectDriver } from "./store/driver.ts";
import type { Table } from "./store/table.ts";
import { objectTimers } from "./timers.ts";

export interface HostParts {
  table: Table;
  senders: ObjectNamespace;
  invocation: Invocation;
  serve: Serve;
  assets: Host["assets"];
}

/** Only settings that `settings.ts` refuses would ask for these. */
const absent = (): Promise<never> => Promise.reject(new Error("A Worker has no such capability."));

export const workersHost = ({ table, senders, invocation, serve, assets }: HostParts): Host => ({
  storage: { drivers: [objectDriver(table)], files: null },
  now: realNow,
  clock: realClock,
  timers: objectTimers(realTimers, realClock),
  random: realRandom,
  resolver: { resolve: absent },
  serve,
  assets,
  pinnedDialer: null,
  platformDialer: ({ timers, clock }) =>
    pooledDialer({ fetch: platformFetch, senders, invocation, timers, clock }),
  fetch: platformFetch,
  sockets: { connectTcp: absent, connectUnix: absent, startTls: absent, readCertificate: absent },
  mailer: (smtp, timers) => smtpMailer(smtp, timers, { opensTlsItself: true }),
  cpu: STILL_CLOCK,
  asyncContext,
  threads: null,
  sandbox: presetSandbox(realTimers),
  stdout: null,
  lifetime: { backgroundTimers: true },
  stopTimes: GRACEFUL_STOP,
});
