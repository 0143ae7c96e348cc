/**
 * An object works under its newest incoming request or alarm, even one that has ended, and inherits that invocation's
 * limits: the hops that its chain has left, and the size of its log. An alarm starts both anew, so the engine brings
 * its alarm forward when either runs low.
 */
import { realNow } from "../../../lib/runtime/ports.ts";
import { MAX_HOPS, MAX_LOG_BYTES, type ObjectStorage } from "../platform.ts";

export class Invocation {
  #hopsLeft = MAX_HOPS;
  #loggedBytes = 0;
  #renewed: PromiseWithResolvers<void> | null = null;

  constructor(readonly storage: Pick<ObjectStorage, "setAlarm">) {}

  /** Too few hops are left for a sender, a receiver on Workers and its calls. False where the platform does not tell. */
  get isDeep(): boolean {
    return this.#hopsLeft < MAX_HOPS / 2;
  }

  beginRequest({ headers }: Request): void {
    this.#hopsLeft = Number(headers.get("cf-ew-via") ?? MAX_HOPS);
    this.#loggedBytes = 0;
  }

  beginAlarm(): void {
    this.#hopsLeft = MAX_HOPS;
    this.#loggedBytes = 0;
    this.#renewed?.resolve();
    this.#renewed = null;
  }

  countLogged(line: string): void {
    if ((this.#loggedBytes += line.length) > MAX_LOG_BYTES / 2) void this.renew();
  }

  /** Resolves when the next alarm has begun. Callers share one alarm, which is a billed row. */
  renew(): Promise<void> {
    // The running alarm's own time would not count as a new alarm. After a failure the regular tick follows.
    if (this.#renewed === null) this.storage.setAlarm(realNow() + 1).catch(() => {});
    return (this.#renewed ??= Promise.withResolvers()).promise;
  }
}
