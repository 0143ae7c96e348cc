/**
 * Backpressure for large request bodies where memory is tight. A body takes many times its size once it is parsed, so
 * only so many are read and worked on at once. Senders share the room and take turns (F1); the others wait unread.
 */
import { fitted, type MemoryDeps } from "../../memory.ts";
import { Shares } from "./shares.ts";
import { Turns } from "./turns.ts";

/** One sender's large request bodies where memory is tight, given for `FULL_MEMORY_BYTES`. All senders have about twice as much. */
const BODIES_IN_MEMORY_BYTES = 8_000_000;

/** The room of one request. */
export interface BodyRoom {
  /** Resolves when a body of this size may be read. At most once. */
  reserve(bytes: number): Promise<void>;
  /** Must follow, whatever happens. What is reserved after it takes no room. */
  release(): void;
}

export class BodyMemory {
  readonly #shares: Shares;
  readonly #waiting = new Turns<() => void>();

  constructor(d: MemoryDeps) {
    this.#shares = new Shares(fitted(BODIES_IN_MEMORY_BYTES, d));
  }

  /** Bytes that are reserved. */
  get used(): number {
    return this.#shares.used;
  }

  /** @param sender a tenant, or a key that reaches several */
  roomOf(sender: string): BodyRoom {
    let held = 0, isReleased = false;
    return {
      reserve: (bytes) =>
        new Promise((begin) => {
          this.#waiting.add(sender, () => {
            if (!isReleased) this.#shares.take(sender, held = bytes);
            begin();
          });
          this.#admit();
        }),
      release: () => {
        isReleased = true;
        if (held === 0) return;
        this.#shares.take(sender, -held);
        held = 0;
        this.#admit();
      },
    };
  }

  #admit(): void {
    const next = () => this.#waiting.next((sender) => this.#shares.has(sender));
    for (let begin = next(); begin !== undefined; begin = next()) begin();
  }
}
