/** What an attempt's result says about the load of its receiver. Pure. */
import type { Result } from "../../model/delivery.ts";

/**
 * `rejected`: the receiver objects to the request itself, which no load explains. `unrelated`: only this event or its type
 * fails, it was refused before, or the adaptive rate answers for the refusal. `failed` and `timed_out` may or may not come from overload.
 */
export type Outcome = "succeeded" | "rejected" | "unrelated" | "failed" | "timed_out";

/** The 4xx statuses with which servers and firewalls also report load or lock contention. */
const LOAD_STATUSES: ReadonlySet<number> = new Set([403, 408, 409, 420, 423, 425, 429, 499]);

export function outcomeOf(result: Result & { kind: "succeeded" | "failed" }): Outcome {
  if (result.kind === "succeeded") return "succeeded";
  if (result.undeliverable || result.partial || result.limit || result.refusal === "repeated") {
    return "unrelated";
  }
  if (result.error === "timeout" || result.cause === "dns_timeout") return "timed_out";
  return result.error === "status_4xx" && !LOAD_STATUSES.has(result.httpStatus!) ? "rejected" : "failed";
}
