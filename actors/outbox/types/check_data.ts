/**
 * Checks an event's data against its type's schema within a request's budget (L1). A check under a deadline starts a
 * watchdog thread, which costs more than most checks do. So a first try is bounded by its steps instead.
 */
import { type ApiError, type FieldError, invalidRequest } from "../../../lib/errors.ts";
import { JsonText, plainOf } from "../../../lib/json.ts";
import { parsePayload } from "../../../lib/json/large.ts";
import { UnparsedJson } from "../../../lib/json/reader/payloads.ts";
import { type CompiledSchema, TOO_COSTLY } from "../../../lib/json_schema/compile.ts";
import { PIECE_MS, QUICK_MS, STEPS_PER_MS } from "../../../lib/limits.ts";
import { type Budget, untimed } from "../../../lib/runtime/budget.ts";

/** Characters of data whose first try is a quick look. */
const QUICK_CHARS = 16_384;
/** Longer data gets a step for each character, up to this. An ordinary schema takes a step for every three to five. */
const MAX_FIRST_TRY_STEPS = 0.4 * PIECE_MS * STEPS_PER_MS;

/**
 * @param data plain, or a `JsonText`
 * @throws ApiError 400 with what is wrong below `path`, or `tooSlow()`
 */
export async function checkData(
  schema: CompiledSchema,
  data: unknown,
  path: string,
  budget: Budget,
  tooSlow: () => ApiError,
): Promise<void> {
  let value = plainOf(data), errors: FieldError[] | null = null;
  if (data instanceof UnparsedJson) {
    value = schema.isShallow
      ? data.standIn
      : await parsePayload(data, (ms, work) => budget.run(ms, work, tooSlow));
  }
  const chars = data instanceof JsonText && !schema.isShallow ? data.text.length : 0;
  if (chars <= QUICK_CHARS) {
    errors = await budget.run(QUICK_MS, (meter) => schema.quickly(value, path, meter), tooSlow);
  } else if (!budget.isClockStill) {
    const steps = Math.min(chars, MAX_FIRST_TRY_STEPS);
    errors = await untimed(budget).run(steps / STEPS_PER_MS, () => schema.within(steps, value, path));
  }
  errors ??= await budget.run(PIECE_MS, (meter) => schema.validate(value, path, meter), tooSlow);
  if (errors.length > 0) throw errors[0]!.message === TOO_COSTLY ? tooSlow() : invalidRequest(errors);
}
