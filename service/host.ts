/**
 * The runtime's seam: every capability that the service takes from where it runs. A runtime is one folder in
 * `runtimes/` that builds a `Host`. A capability that may be absent is null, and the service does without.
 */
import { DEADLINE_MS, GRACEFUL_STOP_MS, SECOND_MS } from "../lib/limits.ts";
import { invariant } from "../lib/errors.ts";
import type { Serve } from "../lib/listen/listen.ts";
import type { Sockets } from "../lib/postgres/sockets.ts";
import type { Assets } from "../lib/runtime/assets.ts";
import type { AsyncContext } from "../lib/runtime/async_context.ts";
import type { CpuGuard } from "../lib/runtime/cpu_guard.ts";
import type { LogOutputDeps } from "../lib/runtime/log_output.ts";
import type { Mailer } from "../lib/runtime/mailer.ts";
import type { CodeOrder, Dialer, Ports, Sandbox } from "../lib/runtime/ports.ts";
import type { Process } from "../lib/runtime/process_end.ts";
import type { Ran } from "../lib/runtime/sandbox/sandbox.ts";
import type { SideAnswer, SideOrder } from "../lib/runtime/workers/side_thread.ts";
import type { StartThread } from "../lib/runtime/workers/thread.ts";
import type { Hosting, Settings } from "../lib/settings/config.ts";
import { type DescriptorBudget, divideDescriptors } from "../lib/settings/descriptor_budget.ts";
import type { EgressProxy } from "../lib/settings/egress.ts";
import type { Smtp } from "../lib/settings/smtp.ts";
import type { UrlRules } from "../lib/http/ssrf/url.ts";

/** What `createService` needs. Store drivers and files are in `storage`. */
export interface Host
  extends Pick<Hosting, "storage">, Pick<Ports, "now" | "clock" | "timers" | "random" | "resolver"> {
  /** The HTTP server. */
  serve: Serve;
  /**
   * Makes a dialer whose sockets go to the judged address (D3). Null: the service starts only with
   * `PM_HTTP_TRANSPORT=fetch`.
   */
  pinnedDialer: ((options: DialerOptions) => Dialer) | null;
  /** Makes the only dialer of a platform that resolves names and refuses private addresses by itself. */
  platformDialer?(options: Pick<DialerOptions, "timers" | "clock">): Dialer;
  /**
   * How many file descriptors the process may have. If that is above `enough`, any number from `enough` up will do.
   * Absent: the platform manages them.
   */
  descriptorLimit?: ((enough: number) => number) | undefined;
  /** This machine's IP addresses. Absent or null: unknown, so no internal target may have the service's port. */
  ownAddresses?(): readonly string[] | null;
  /** For `PM_HTTP_TRANSPORT=fetch`, and for the identity provider. */
  fetch: typeof fetch;
  /** To the databases of `PM_OUTBOX`, and for probes of the egress proxy. */
  sockets: Sockets;
  /** Sends e-mail alerts. Absent: the service starts only without `PM_SMTP_URL`. */
  mailer?(smtp: Smtp, timers: Ports["timers"]): Mailer;
  cpu: CpuGuard;
  assets: Assets;
  /** Absent: the console shows times in UTC. */
  asyncContext?: AsyncContext;
  /** Added to each exported data point, on a runtime whose exporter fixes its resource before our code runs. */
  metricAttributes?: Record<string, string>;
  /** Null: side work and transformations run on the event loop, within their budgets. */
  threads: Threads | null;
  /** Runs transformations in place of QuickJS, on a host that cannot load it. */
  sandbox?: Sandbox;
  /** Takes log lines in batches. Null: each is one call of `console.log`. */
  stdout: LogOutputDeps["to"] | null;
  lifetime: Lifetime;
  stopTimes: StopTimes;
}

/** What `runService` needs on top: a host that is a process of its own, with an environment, signals and a cron. */
export interface ProcessHost extends Host, Hosting {
  /** The variables of the environment that this process may read. */
  env(): Record<string, string>;
  process: Process;
  /** Calls `run` on a schedule in cron's notation, until the process ends. */
  cron(name: string, schedule: string, run: () => Promise<void>): void;
}

export interface DialerOptions extends Pick<Ports, "timers" | "clock"> {
  /** The address guard's verdict on a URL and an address. */
  permits(url: URL, address: string): boolean;
  /** Every connection is a tunnel through it. */
  proxy?: EgressProxy | null;
  socketLimits?: DescriptorBudget | undefined;
}

/** The SSRF guard's rules on this host. @param port the service's port, which may be chosen when it starts to listen */
export const guardRulesOf = (
  host: Pick<Host, "ownAddresses">,
  settings: UrlRules,
  port: () => number,
): UrlRules => ({ ...settings, listener: { port, addresses: () => host.ownAddresses?.() ?? null } });

/** Null where the platform manages the file descriptors. */
export function descriptorBudgetOf(
  { descriptorLimit }: Host,
  { pipeline, outboxes }: Settings,
): DescriptorBudget | null {
  const demand = { maxAttempts: pipeline.maxAttempts, outboxes: outboxes.length };
  return descriptorLimit === undefined ? null : divideDescriptors(demand, descriptorLimit);
}

export interface Threads {
  /** Runs the jobs of `actors/side_jobs.ts`. */
  sideWork: StartThread<SideOrder, SideAnswer>;
  /** Runs transformations with `lib/runtime/sandbox/engine.ts`. */
  sandbox: StartThread<CodeOrder, Ran>;
}

/** Whether timers go on between requests. */
export type Lifetime =
  | { backgroundTimers: true }
  /**
   * The instance is stopped soon after its last response, and a sweep counts as a request. So a sweep lasts while
   * there is work, for `maxSweepMs` at most.
   */
  | { backgroundTimers: false; maxSweepMs: number };

/**
 * How long a stop may take. Requests under way get `requestsMs` before the deliveries and again after them, and
 * the last writes get `closeMs`. The deliveries get the rest.
 */
export interface StopTimes {
  stopMs: number;
  requestsMs: number;
  closeMs: number;
}

export const deliveriesMs = ({ stopMs, requestsMs, closeMs }: StopTimes): number =>
  stopMs - 2 * requestsMs - closeMs;

/** For a host that is not cut off sooner. */
export const GRACEFUL_STOP: StopTimes = {
  stopMs: GRACEFUL_STOP_MS,
  requestsMs: 2 * SECOND_MS,
  closeMs: SECOND_MS / 2,
};
invariant(
  deliveriesMs(GRACEFUL_STOP) > DEADLINE_MS,
  "J2 (an attempt that is under way at a stop can end and be recorded)",
);
