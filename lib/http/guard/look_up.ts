/** A DNS lookup with a deadline, as data. */
import type { Addresses, Resolver, Timers } from "../../runtime/ports.ts";
import { inTime } from "../../runtime/waits.ts";
import type { DnsFailure, DnsFault } from "../dns_failure.ts";
import { type Failed, failed, type Outcome } from "../outcome.ts";

export type Answer =
  | { kind: "answers" } & Addresses
  | { kind: "late" }
  | { kind: "fault"; fault: "name" | "ours"; reason: DnsFault } & Pick<Failed, "cause" | "searchDomain">;

const answered = (addresses: Addresses): Answer => ({ kind: "answers", ...addresses });

/** An error that does not say whose fault it is was not foreseen: ours (D4). */
function faulty(error: unknown): Answer {
  const { fault, reason = "dns_unreachable", attemptCause, searchDomain } = (error ?? {}) as Partial<
    DnsFailure
  >;
  return {
    kind: "fault",
    fault: fault === "name" ? "name" : "ours",
    reason: fault ? reason : "dns_unreachable",
    ...attemptCause && { cause: attemptCause },
    ...searchDomain && { searchDomain },
  };
}

export function dnsOutcome(answer: Exclude<Answer, { kind: "answers" }>): Outcome {
  if (answer.kind === "late") return failed("timeout");
  const { fault, reason, cause, searchDomain } = answer;
  if (fault === "ours") return { kind: "ours", reason };
  return { ...failed("dns", cause), ...searchDomain && { searchDomain } };
}

/** Never rejects. */
export const lookUp = (
  host: string,
  ms: number,
  d: { resolver: Resolver; timers: Timers },
): Promise<Answer> => inTime(d.resolver.resolve(host).then(answered, faulty), ms, { kind: "late" }, d.timers);
