/** A service is in one of two modes: it runs its pipeline, or it stands by while its store is in a transfer. */
import type { System } from "../../actors/system.ts";
import type { Stoppable } from "../../lib/runtime/process_end.ts";
import type { Services } from "../../routes/server/services.ts";
import type { Foundation } from "../wire_system.ts";

export interface Service extends Stoppable {
  readonly port: number;
  /** Like `system`, it is another one after a transfer. @throws OperatorError during a transfer */
  readonly services: Services;
  readonly system: System;
  /** Answers a request as the socket would. */
  fetch(request: Request): Promise<Response>;
  /** Every minute: the chores, and on a host without background timers what they set going. */
  sweep(): Promise<void>;
  /** Whether it has work under way beside requests. A host that sleeps stops it only when it has none. */
  busy(): boolean;
  /** When the earliest job is due, Unix ms. Infinity: none waits. */
  nextDueAt(): Promise<number>;
}

/** The open store, the secrets and the log. */
export type OpenFoundation = Omit<Foundation, "schema">;

/** A mode opens the store when it starts and closes it when it stops, so none of its work outlives it. */
export interface Mode
  extends
    Pick<Service, "sweep" | "busy" | "nextDueAt" | "stop">,
    Partial<Pick<Service, "stopExtended" | "outgrown">> {
  store: OpenFoundation;
  /** Null in standby. */
  pipeline: Pick<Service, "services" | "system"> | null;
  /** Reads the store's state now, instead of at the next heartbeat. */
  refresh(): Promise<void>;
  /** Resolves when the store's state calls for another mode. */
  outdated: Promise<void>;
}
