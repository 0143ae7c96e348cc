/** A simulated receiver with a capacity: its response depends on the requests that it already has. Times are virtual ms. */
import type { DialResult, Timers } from "../../../lib/runtime/ports.ts";
import type { Rng } from "../rng.ts";

/** An HTTP status, a connection that is reset, or no response at all. */
export type Failure = number | "reset" | "hang";

export interface Behaviour {
  /** The time that a request takes is log-normal around this median. */
  medianMs: number;
  sigma?: number;
  /** A steady share of the requests fails, whatever the load. A quick failure comes before the work. */
  errors?: { share: number; failure: Failure; quick?: boolean };
  /** How many requests it works on at once. Absent: any number. */
  workers?: number;
  /** What a request gets while all workers are busy. Absent: it waits in a queue, even after its sender has given up. */
  sheds?: Failure;
}

const QUICK_FAILURE_MS = 5;

export class Receiver {
  requests = 0;
  shed = 0;
  timeouts = 0;
  /** The time that its workers have worked, all together. */
  busyMs = 0;
  #busy = 0;
  readonly #queue: (() => void)[] = [];

  constructor(public behaviour: Behaviour, readonly timers: Timers, readonly rng: Rng) {}

  receive(timeoutMs: number): Promise<DialResult> {
    this.requests++;
    return new Promise((resolve) => {
      const deadline = this.timers.after(timeoutMs, () => {
        this.timeouts++;
        resolve({ kind: "failed", error: "timeout", detail: "deadline" });
      });
      this.#handle((response) => {
        if (response === "hang") return;
        this.timers.cancel(deadline);
        resolve(
          response === "reset"
            ? { kind: "failed", error: "connect", detail: "ECONNRESET" }
            : { kind: "response", status: response, body: new Uint8Array(0), retryAfter: null },
        );
      });
    });
  }

  #handle(respond: (response: Failure) => void): void {
    const { errors, workers = Infinity, sheds } = this.behaviour;
    const failure = errors && this.rng.chance(errors.share) ? errors.failure : null;
    if (failure !== null && errors!.quick) this.timers.after(QUICK_FAILURE_MS, () => respond(failure));
    else if (this.#busy >= workers && sheds !== undefined) {
      this.shed++;
      this.timers.after(QUICK_FAILURE_MS, () => respond(sheds));
    } else {
      this.#queue.push(() => respond(failure ?? 204));
      this.#work();
    }
  }

  #work(): void {
    const { medianMs, sigma = 0, workers = Infinity } = this.behaviour;
    while (this.#busy < workers && this.#queue.length > 0) {
      const normal = Math.sqrt(-2 * Math.log(1 - this.rng.unit())) * Math.cos(2 * Math.PI * this.rng.unit());
      const respond = this.#queue.shift()!, ms = Math.ceil(medianMs * Math.exp(sigma * normal));
      this.#busy++;
      this.timers.after(ms, () => {
        this.#busy--;
        this.busyMs += ms;
        respond();
        this.#work();
      });
    }
  }
}
