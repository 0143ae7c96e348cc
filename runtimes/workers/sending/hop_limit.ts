/**
 * A receiver on Workers that calls the API back makes each delivery start deeper in one chain of requests, until
 * Cloudflare ends the chain. That is no fault of the endpoint (D4), so the request is sent from an alarm instead.
 */
import { Buffer } from "node:buffer";
import type { Dialer, DialRequest, DialResult, Ports } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import type { Invocation } from "../engine/invocation.ts";
import { HOP_LIMIT, platformFault } from "./post.ts";

export interface HopLimitDeps extends Pick<Ports, "timers" | "clock"> {
  invocation: Pick<Invocation, "isDeep" | "renew">;
}

/** The wait for the alarm may take this part of a request's timeout. */
const MAX_WAIT_SHARE = 0.25;

const wasNotSent = (result: DialResult): boolean => result.kind === "failed" && result.detail === HOP_LIMIT;

/** Cloudflare's response in place of a Worker's. If it comes again from an alarm, the loop is the receiver's own. */
const isLoopResponse = (result: DialResult): boolean =>
  result.kind === "response" && result.status >= 400 && result.body instanceof Uint8Array &&
  Buffer.from(result.body).toString().trim() === "error code: 1019";

export function withinHopLimit(
  { invocation, timers, clock }: HopLimitDeps,
  dial: Dialer["dial"],
): Dialer["dial"] {
  return async (request: DialRequest): Promise<DialResult> => {
    const startedAt = clock(), leftMs = (): number => request.timeoutMs - (clock() - startedAt);
    let first: DialResult | null = null;
    if (!invocation.isDeep) {
      first = await dial(request);
      if (!wasNotSent(first) && !isLoopResponse(first)) return first;
    }
    const waitMs = request.timeoutMs * MAX_WAIT_SHARE - (clock() - startedAt);
    // The platform refuses at once, so a late response is the receiver's.
    if (waitMs <= 0 && first?.kind === "response") return first;
    const isRenewed = await inTime(invocation.renew().then(() => true), waitMs, false, timers);
    const result = await dial({ ...request, timeoutMs: leftMs() });
    return wasNotSent(result) || !isRenewed && isLoopResponse(result) ? platformFault() : result;
  };
}
