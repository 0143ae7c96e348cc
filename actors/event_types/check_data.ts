/**
 * Checks an event's data against its type's schema within a request's budget (L1). A check under a deadline starts a
 * watchdog thread, which costs more than most checks do, and so does parsing. So the cheapest way that tells is taken:
 *
 * 1. on the text, bounded by steps, which can only accept
 * 2. on the parsed value, bounded by steps
 * 3. on the parsed value, under a deadline
 */
import { type ApiError, type FieldError, invalidRequest } from "../../lib/errors.ts";
import { JsonText, plainOf } from "../../lib/json/json.ts";
import { parsePayload } from "../../lib/json/large.ts";
import { UnparsedJson } from "../../lib/json/reader/payloads.ts";
import { type CompiledSchema, TOO_COSTLY } from "../../lib/json_schema/compile.ts";
import { QUICK_STEPS } from "../../lib/json_schema/run.ts";
import { PIECE_MS, QUICK_MS } from "../../lib/limits.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import { STEPS_PER_MS, type Work } from "../../lib/step_meter.ts";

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
  const chars = data instanceof JsonText && !schema.isShallow ? data.text.length : 0;
  const steps = chars <= QUICK_CHARS ? QUICK_STEPS : Math.min(chars, MAX_FIRST_TRY_STEPS);
  const bounded = <T>(work: Work<T>): Promise<T> => untimed(budget).run(steps / STEPS_PER_MS, work);
  let value = plainOf(data), errors: FieldError[] | null = null;
  if (data instanceof UnparsedJson && schema.isShallow) value = data.standIn;
  else if (data instanceof UnparsedJson) {
    const onText: Work<boolean> = (meter) => schema.acceptsText(steps, data.text, meter);
    if (await (chars <= QUICK_CHARS ? budget.run(QUICK_MS, onText, tooSlow) : bounded(onText))) return;
    value = await parsePayload(data, (ms, work) => budget.run(ms, work, tooSlow));
  }
  if (chars <= QUICK_CHARS) {
    errors = await budget.run(QUICK_MS, (meter) => schema.quickly(value, path, meter), tooSlow);
  } else if (!budget.isClockStill) errors = await bounded(() => schema.within(steps, value, path));
  errors ??= await budget.run(PIECE_MS, (meter) => schema.validate(value, path, meter), tooSlow);
  if (errors.length === 0) return;
  if (errors[0]!.message === TOO_COSTLY) throw tooSlow();
  throw Object.assign(invalidRequest(errors), { declaredNames: schema.names });
}
