/** The rejections that an instance has yet to write. Its limits are the rate limit of the log. */
import type { Rejection } from "../../../lib/store/rows/rejections.ts";
import { merged, signatureOf } from "./eviction.ts";

/** Further repeats of an error are counted in its last entry. */
export const MAX_BUFFERED_REPEATS = 20;
export const MAX_BUFFERED_PER_KEY = 100;
/** Above the first limit, only a key without an entry gets one. */
const MAX_SHARED = 300, MAX_BUFFERED = 400;

export class RejectionBuffer {
  readonly #bySignature = new Map<string, Rejection[]>();
  readonly #sizeByKey = new Map<string, number>();
  #size = 0;
  /** The ids that a write has stored before it failed for other rows. */
  readonly written = new Set<string>();
  /** The time of the latest rejection that found no room, or 0. */
  droppedAt = 0;

  add(entry: Rejection): this {
    const signature = signatureOf(entry), repeats = this.#bySignature.get(signature) ?? [];
    const ofKey = this.#sizeByKey.get(entry.key_id) ?? 0;
    const hasRoom = ofKey < MAX_BUFFERED_PER_KEY && this.#size < (ofKey === 0 ? MAX_BUFFERED : MAX_SHARED);
    if (hasRoom && repeats.length < MAX_BUFFERED_REPEATS) {
      this.#bySignature.set(signature, [...repeats, entry]);
      this.#sizeByKey.set(entry.key_id, ofKey + 1);
      this.#size++;
    } else if (repeats.length > 0) repeats.push(merged(repeats.pop()!, entry));
    else this.droppedAt = entry.at;
    return this;
  }

  entries(): Rejection[] {
    return [...this.#bySignature.values()].flat();
  }
}
