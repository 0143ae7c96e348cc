/** The result of an attempt, as lists show it. */
import { UNSENT } from "../../../lib/failures/attempt_errors.ts";
import { outcomeText } from "../status.tsx";
import type { Html } from "../table.ts";

/** An attempt's response in short: `200`, `422`, `timeout`. */
export const HttpStatus = ({ attempt }: { attempt: Parameters<typeof outcomeText>[0] }): Html => (
  <span class={attempt.error === null || UNSENT.has(attempt.error) ? "http" : "http bad"}>
    {outcomeText(attempt)}
  </span>
);
