/** What can happen to a request, and what receivers are like. */
import type { AttemptError } from "../../lib/failures/attempt_errors.ts";

/** What a receiver, its DNS or our own machine can do to a request. Every outcome is among them. */
export type Act =
  | "ok"
  | "slow_ok"
  | "redirect"
  | "gone"
  | "refused"
  | "throttled"
  | "broken"
  | "unavailable"
  | "timeout"
  | "tls"
  | "connect"
  | "reset_after"
  | "dead_address"
  | "no_name"
  | "name_fault"
  | "dns_hangs"
  | "rebound"
  | "our_dns"
  | "our_socket";

/** Acts that count as a failure of the endpoint, each with the error code that must be recorded. */
export const CHARGED: Partial<Record<Act, AttemptError>> = {
  redirect: "redirect",
  gone: "status_410",
  refused: "status_4xx",
  throttled: "status_4xx",
  broken: "status_5xx",
  unavailable: "status_5xx",
  timeout: "timeout",
  tls: "tls",
  connect: "connect",
  reset_after: "connect",
  no_name: "dns",
  name_fault: "dns",
  dns_hangs: "timeout",
  rebound: "ssrf_blocked",
};

/** What a receiver is like: how often it does which act. */
export type Mood = Partial<Record<Act, number>>;

export const MOODS = {
  healthy: { ok: 1 },
  lagging: { ok: 1, slow_ok: 2, throttled: 0.3 },
  sluggish: { ok: 3, slow_ok: 2, timeout: 1 },
  flaky: {
    ok: 4,
    broken: 2,
    connect: 1,
    reset_after: 1,
    dead_address: 1.5,
    tls: 0.5,
    timeout: 0.3,
    throttled: 1,
    unavailable: 1,
  },
  limited: { ok: 6, throttled: 2, unavailable: 1 },
  lost: { no_name: 1, name_fault: 1, dns_hangs: 0.5, dead_address: 1, ok: 1 },
  rebinding: { rebound: 2, ok: 2 },
  down: { broken: 1, connect: 1, timeout: 0.2, redirect: 0.5, refused: 0.5 },
  redirecting: { redirect: 3, refused: 1 },
  gone: { gone: 1, ok: 1 },
  ours: { our_dns: 1, our_socket: 1, ok: 2 },
  hopeless: { broken: 1 },
} satisfies Record<string, Mood>;
export type MoodName = keyof typeof MOODS;
