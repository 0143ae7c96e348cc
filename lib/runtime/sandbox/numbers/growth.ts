/** Bounds what restoring digits adds to one text: a number may have 500,000 digits, and code may repeat it (L1). */
import { MAX_CODE_CALL_CHARS } from "../limits.ts";

/** @returns a function that passes each replacement through, and throws RangeError once they are too long together */
export function limitGrowth(): (text: string) => string {
  let chars = 0;
  return (text) => {
    if ((chars += text.length) <= MAX_CODE_CALL_CHARS) return text;
    throw new RangeError("The numbers of the result have too many digits.");
  };
}
