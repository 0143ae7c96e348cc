import { realRandom } from "../../lib/runtime/ports.ts";

/** A new id for this process's exports. A metric series must have one writer, or the counters of two instances interleave. */
export const instanceAttributes = (): Record<string, string> => ({
  "service.instance.id": realRandom.bytes(16).toHex(),
});
