/** Keeps the connections to a generated receiver alive as the real dialer does, so that a reset may look like a stale connection. */
import { STALE_CONNECTION } from "../../../lib/http/outcome.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { DialRequest, DialResult } from "../../../lib/runtime/ports.ts";
import { IDLE_CLOSE_RACE_MS } from "../../../runtimes/shared/dialer/dialer_connection.ts";

type Dial = (request: DialRequest) => Promise<DialResult>;

const KEEP_ALIVE_MS = 60 * SECOND_MS;

/** @param clock monotonic ms */
export function overKeptConnections(send: Dial, clock: () => number): Dial {
  /** Since when each unused connection has been idle, oldest first. */
  const idleSince: number[] = [];
  return async (request) => {
    const sentAt = clock(), idleMs = sentAt - (idleSince.pop() ?? -Infinity);
    const isReused = idleMs < KEEP_ALIVE_MS && request.reuse !== "never", result = await send(request);
    const isReset = result.kind === "failed" && result.detail === "ECONNRESET";
    if (isReused && isReset && clock() - sentAt <= IDLE_CLOSE_RACE_MS) {
      return { kind: "failed", error: "connect", detail: STALE_CONNECTION, cause: STALE_CONNECTION };
    }
    if (result.kind === "response") idleSince.push(clock());
    return result;
  };
}
