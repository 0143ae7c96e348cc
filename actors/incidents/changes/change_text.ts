/** The sentence for the change before an incident. Pure. */
import type { ChangeShown } from "./show.ts";

/** `The URL was changed at 21:46 by Ana.` */
export const changeText = ({ summary, at, by }: ChangeShown, formatTime: (ms: number) => string): string =>
  `${summary} at ${formatTime(Date.parse(at))}${by === null ? "" : ` by ${by}`}.`;
