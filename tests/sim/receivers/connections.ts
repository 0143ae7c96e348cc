/** Keeps the connections to a generated receiver alive as the real dialer does, so that its repeats reach the handler too. */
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
    const sentAt = clock(), isReused = sentAt - (idleSince.pop() ?? -Infinity) < KEEP_ALIVE_MS;
    let result = await send(request);
    const isReset = result.kind === "failed" && result.detail === "ECONNRESET";
    if (isReused && isReset && clock() - sentAt <= IDLE_CLOSE_RACE_MS) result = await send(request);
    if (result.kind === "response") idleSince.push(clock());
    return result;
  };
}
