/** From the dialer's result to the attempt's outcome. Pure. */
import type { DialResponse, DialResult } from "../../runtime/ports.ts";
import { causeOfPage } from "../causes.ts";
import { classifyResponse, failed, isOurCode, type Outcome } from "../outcome.ts";
import type { ReadResponse, Sent } from "./request.ts";

export type Done = Omit<Sent, "durationMs">;

/** What a response means by HTTP alone. @param retryAfter in place of the response's header */
export function readStatus(response: DialResponse, now: number, retryAfter = response.retryAfter): Outcome {
  const outcome = classifyResponse(response.status, retryAfter, now, response.headers?.date);
  if (outcome.kind === "failed" && response.body instanceof Uint8Array) {
    const cause = causeOfPage(response.status, response.body);
    if (cause !== undefined) outcome.cause = cause;
  }
  return outcome;
}

/** A redirect to another path, such as a login page, has another cause. */
function isUpgrade(from: URL, { headers }: DialResponse): boolean {
  const to = URL.parse(headers?.location ?? "");
  return from.protocol === "http:" && to?.protocol === "https:" && to.pathname === from.pathname;
}

export function dialOutcome(result: DialResult, url: URL, now: () => number, read?: ReadResponse): Done {
  if (result.kind === "response") {
    const outcome = read?.(result, url, now()) ?? readStatus(result, now());
    if (outcome.kind === "failed" && outcome.error === "redirect" && isUpgrade(url, result)) {
      outcome.cause ??= "redirect_to_https";
    }
    return { outcome, responseBody: result.body };
  }
  return {
    outcome: isOurCode(result.detail)
      ? { kind: "ours", reason: result.detail }
      : failed(result.error, result.cause),
  };
}
