/**
 * Judges a concurrency probe by the order of events, so a slow machine passes as well: were all hanging requests open at
 * the receiver at once, and did quick ones begin and end meanwhile? Durations are only reported. Pure.
 */
import { isOwnFault, OWN_FAULTS } from "../../../lib/http/own_faults.ts";
import type { Outcome } from "../../../lib/http/outcome.ts";
import { target } from "../../../lib/http/ssrf/url.ts";
import { failed, type Finding, ok, warning } from "../finding.ts";
import { type Exchange, isMiss, type Measurement, type Miss } from "./probe.ts";
import { RECEIVER_PATH } from "./receiver.ts";

const CHECK = "concurrency";
const LIMITED =
  "Slow receivers can delay other endpoints' deliveries. Look for a limit on concurrent requests: of the platform or " +
  "its plan, of an egress proxy, or of a proxy in front of the service. If the service is overloaded, run this again later.";

export const NO_PUBLIC_URL: Finding = warning(
  CHECK,
  "not checked: the service does not know its own public URL",
  "Set PM_PUBLIC_URL to its URL.",
);

/** @param origin where the requests went */
export function judgeProbe(measured: Measurement, origin: string): Finding {
  if (measured.kind === "unreachable") return ownFault([measured.miss]) ?? notChecked(measured.miss, origin);
  const { calm, hanging, quick } = measured, misses = [...hanging, ...quick].filter(isMiss);
  // A request that timed out was queued, which the receipts will show. Any other miss cut the probe short.
  const broken = misses.find(({ outcome }) => outcome.kind !== "failed" || outcome.error !== "timeout");
  if (broken !== undefined) return ownFault(misses) ?? cutShort(broken, origin);

  const held = arrived(hanging), firstClosedAt = Math.min(...held.map(({ closed_at }) => closed_at));
  const open = held.filter(({ opened_at }) => opened_at < firstClosedAt);
  if (open.length < hanging.length) {
    const found =
      `only ${open.length} of ${hanging.length} hanging requests were open at once; the others had to wait`;
    return failed(CHECK, found, LIMITED);
  }
  const allOpenAt = Math.max(...open.map(({ opened_at }) => opened_at));
  const beside = arrived(quick).filter(({ opened_at }) =>
    opened_at >= allOpenAt && opened_at < firstClosedAt
  );
  if (beside.length === 0) {
    return failed(CHECK, `no quick request ended while ${hanging.length} others hung`, LIMITED);
  }
  return ok(
    CHECK,
    `${beside.length} quick request${
      beside.length === 1 ? "" : "s"
    } ended while ${hanging.length} others hung, ` +
      `in ${medianMs(beside)} ms (calm: ${medianMs(calm)} ms)`,
  );
}

const arrived = (results: readonly (Exchange | Miss)[]): Exchange[] =>
  results.flatMap((result) => isMiss(result) ? [] : result);

const medianMs = (exchanges: readonly Exchange[]): number =>
  exchanges.map(({ durationMs }) => durationMs).sort((a, b) => a - b)[Math.floor(exchanges.length / 2)]!;

/** Deliveries meet such a fault, too. */
function ownFault(misses: readonly Miss[]): Finding | null {
  const faults = misses.flatMap(({ outcome }) =>
    outcome.kind === "ours" && isOwnFault(outcome.reason) ? OWN_FAULTS[outcome.reason] : []
  );
  if (faults.length === 0) return null;
  const { what, fix } = faults[0]!;
  return failed(CHECK, `${faults.length} of the probe's requests could not be sent. ${what}`, fix);
}

function notChecked({ outcome }: Miss, origin: string): Finding {
  const url = new URL(origin), isDevelopment = url.protocol === "http:";
  if (outcome.kind === "failed" && outcome.error === "ssrf_blocked") {
    return warning(
      CHECK,
      `not checked: the service may not call its own URL ${origin}, which is not public`,
      isDevelopment
        ? `Add ${target(url)} to PM_ALLOWED_TARGETS, or set PM_PUBLIC_URL to its public URL.`
        : "Set PM_PUBLIC_URL to a host with public addresses, or add its network to PM_ALLOWED_NETWORKS.",
    );
  }
  return warning(
    CHECK,
    `not checked: the service's request to its own URL ${origin} ${inWords(outcome)}`,
    `Set PM_PUBLIC_URL to this service's public URL, and let POST ${RECEIVER_PATH}/* through to it without a login.`,
  );
}

const cutShort = ({ outcome }: Miss, origin: string): Finding =>
  warning(
    CHECK,
    `not checked: one of several concurrent requests to ${origin} ${inWords(outcome)}`,
    `Run this again. If it persists, exempt POST ${RECEIVER_PATH}/* from the limits of the proxy in front of the service.`,
  );

function inWords(outcome: Outcome): string {
  if (outcome.kind === "succeeded") return "got a response from something else";
  if (outcome.kind === "ours") return `could not be sent (${outcome.reason})`;
  return outcome.httpStatus === null ? `failed (${outcome.error})` : `got status ${outcome.httpStatus}`;
}
