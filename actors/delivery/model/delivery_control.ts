/** What the response header `webhook-delivery` does to an attempt's result. Pure. */
import type { Result } from "./delivery.ts";

type Attempted = Result & { kind: "succeeded" | "failed" };

/** The status still decides whether the attempt succeeded. Unknown values are ignored. */
export function applyDeliveryControl(result: Attempted, header: string | undefined): Attempted {
  switch (header?.toLowerCase()) {
    case "disable":
      return { ...result, disables: true };
    case "abort-message":
      return result.kind === "failed" ? { ...result, cause: "aborted_by_receiver" } : result;
    default:
      return result;
  }
}

/** Whether the receiver's response rules out a retry. */
export const isAborted = (result: Result): boolean =>
  result.kind === "failed" && (result.cause === "aborted_by_receiver" || result.undeliverable === true);

export const asksToDisable = (result: Result): boolean => "disables" in result;
