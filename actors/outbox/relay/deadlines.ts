/** How long a relay waits for the database and for the service. */
import { SECOND_MS } from "../../../lib/limits.ts";
import { ConnectionEnded, silence } from "../../../lib/postgres/connection.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";

/** A server that does not respond for so long is away. */
const SILENCE_MS = 30 * SECOND_MS;
/** A turn waits so long for the service. */
export const TURN_DEADLINE_MS = 45 * SECOND_MS;

const LATE: unique symbol = Symbol();

/** A call to the service failed. The database session is still usable. */
export class ServiceFailure extends Error {
  override name = "ServiceFailure";
}

export class TurnOverrun extends ServiceFailure {
  override name = "TurnOverrun";
}

/** Awaits the database. @throws ConnectionEnded when it is silent. The caller closes the session. */
export async function answered<T>(work: Promise<T>, timers: Timers): Promise<T> {
  const result = await inTime<T | typeof LATE>(work, SILENCE_MS, LATE, timers);
  if (result === LATE) throw new ConnectionEnded(true, silence(SILENCE_MS));
  return result;
}

/** Calls the service. A call that overruns goes on, and what it stores is a duplicate later. @throws ServiceFailure */
export async function callService<T>(call: () => Promise<T> | T, timers: Timers): Promise<T> {
  const result = await inTime<T | typeof LATE>(Promise.try(call), TURN_DEADLINE_MS, LATE, timers).catch(
    (cause) => {
      throw new ServiceFailure(String(cause), { cause });
    },
  );
  if (result === LATE) {
    throw new TurnOverrun(`the service did not respond within ${TURN_DEADLINE_MS / SECOND_MS} s`);
  }
  return result;
}
