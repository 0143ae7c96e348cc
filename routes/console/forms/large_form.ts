/** Decodes a URL-encoded form of several megabytes, on which `URLSearchParams` would block the event loop (L1). */
import { invalidRequest } from "../../../lib/errors.ts";
import { PIECE_MS } from "../../../lib/limits.ts";
import { type Budget, untimed } from "../../../lib/runtime/budget.ts";
import { decodeForm } from "../../../lib/sources/form.ts";

/** @throws ApiError 400 for more fields than any such form has */
export async function readLargeForm(bytes: Uint8Array, budget: Budget): Promise<URLSearchParams> {
  const steps = decodeForm(bytes), { run } = untimed(budget);
  let step = steps.next();
  while (!step.done) step = await run(PIECE_MS, () => steps.next());
  const fields = step.value;
  if (fields === null) throw invalidRequest([{ path: "body", message: "has too many fields" }]);
  return new URLSearchParams([...fields].flatMap(([name, values]) => values.map((value) => [name, value])));
}
