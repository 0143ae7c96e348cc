/**
 * The engine's side of the senders. The orders of one turn are packed into the first senders that have connections
 * free. So no order waits for another one's receiver, and few senders are called and awake, both of which are billed.
 *
 * A sender that throws or stays silent is a fault of ours (D4). Its requests may have been sent.
 */
import { Buffer } from "node:buffer";
import { invariant } from "../../../lib/errors.ts";
import { BODY_READ_MS, failure } from "../../../lib/http/dial_result.ts";
import { COMMIT_SLACK_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { DialResult, Ports, TimerId } from "../../../lib/runtime/ports.ts";
import { isHopLimitError, MAX_OPEN_REQUESTS, type ObjectNamespace } from "../platform.ts";
import { type Order, readFrames, type Report, toFrame } from "./frames.ts";
import { HOP_LIMIT, platformFault } from "./post.ts";

export interface SendersDeps extends Pick<Ports, "timers" | "clock"> {
  senders: ObjectNamespace;
}

/** What a sender may take beyond an order's timeout: its start, the way there and back, and the body. */
export const SENDER_SLACK_MS = BODY_READ_MS + 3 * SECOND_MS;
invariant(SENDER_SLACK_MS < COMMIT_SLACK_MS / 2, "J3");
/** A sender that failed, or was full against our count, is passed over for so long. */
export const COOL_DOWN_MS = 5 * SECOND_MS;

interface Pending {
  order: Order;
  /** Its result is known, or the time for it is over. */
  isSettled: boolean;
  settle(result: DialResult): void;
}

/** A sender as the engine knows it. `coolsUntil` is monotonic ms. */
interface Slot {
  name: string;
  open: number;
  coolsUntil: number;
}

export class Senders {
  readonly #slots: Slot[] = [];
  readonly #unsettled = new Set<Pending>();
  #gathered: Pending[] = [];
  #gathering: TimerId | null = null;

  constructor(readonly d: SendersDeps) {}

  /** Never rejects. */
  send(order: Order): Promise<DialResult> {
    const { timers } = this.d, { promise, resolve } = Promise.withResolvers<DialResult>();
    const deadline = timers.after(order.timeoutMs + SENDER_SLACK_MS, () => pending.settle(platformFault()));
    const pending: Pending = {
      order,
      isSettled: false,
      settle: (result) => {
        pending.isSettled = true;
        this.#unsettled.delete(pending);
        timers.cancel(deadline);
        resolve(result);
      },
    };
    this.#unsettled.add(pending);
    this.#gather(pending);
    return promise;
  }

  /** What is under way ends as a fault of ours. */
  close(): void {
    if (this.#gathering !== null) this.d.timers.cancel(this.#gathering);
    for (const pending of this.#unsettled) pending.settle(failure("connect", "shutdown"));
  }

  #gather(pending: Pending): void {
    if (pending.isSettled) return;
    this.#gathered.push(pending);
    this.#gathering ??= this.d.timers.after(0, () => {
      const all = this.#gathered.filter(({ isSettled }) => !isSettled);
      [this.#gathered, this.#gathering] = [[], null];
      for (let number = 0; all.length > 0; number++) {
        const slot = this.#slots[number] ??= { name: String(number), open: 0, coolsUntil: -Infinity };
        const room = slot.coolsUntil > this.d.clock() ? 0 : MAX_OPEN_REQUESTS - slot.open;
        if (room > 0) void this.#call(slot, all.splice(0, room));
      }
    });
  }

  /** An order holds its place until the sender has told of it, also beyond its deadline. Never rejects. */
  async #call(slot: Slot, batch: readonly Pending[]): Promise<void> {
    const untold = new Set(batch),
      coolDown = (): void => void (slot.coolsUntil = this.d.clock() + COOL_DOWN_MS);
    slot.open += batch.length;
    let isTooDeep = false;
    try {
      for await (const { index, result } of this.#reportsOf(slot, batch)) {
        const pending = batch[index]!;
        untold.delete(pending);
        slot.open--;
        if (result.kind !== "full") pending.settle(result);
        else {
          coolDown();
          this.#gather(pending);
        }
      }
    } catch (error) {
      isTooDeep = isHopLimitError(error); // else it was reset, overloaded or out of reach
    }
    if (untold.size > 0 && !isTooDeep) coolDown();
    slot.open -= untold.size;
    for (const pending of untold) pending.settle(isTooDeep ? failure("connect", HOP_LIMIT) : platformFault());
  }

  async *#reportsOf({ name }: Slot, batch: readonly Pending[]): AsyncGenerator<Report> {
    const body = toFrame(batch.map(({ order }) => order));
    const response = await this.d.senders.getByName(name).fetch("http://sender/", { method: "POST", body });
    let input: Uint8Array = new Uint8Array();
    for await (const chunk of response.body!) {
      const { values, rest } = readFrames<Report>(input.length === 0 ? chunk : Buffer.concat([input, chunk]));
      input = rest;
      yield* values;
    }
  }
}
