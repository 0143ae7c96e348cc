/** Small schemas that the rows share (times, list parameters), and how lists are shown. */
import * as z from "zod";
import { givenId } from "../../lib/json/id_schemas.ts";
import { parseTime, TIME_RULE } from "../../lib/time_input.ts";
import { LIST_LIMIT_MAX } from "../../lib/limits.ts";

export const LIST_LIMIT_DEFAULT = 25;

export { text } from "../../lib/text/text_schemas.ts";
export { instantShown, iso, isoOrNull } from "../../lib/instants.ts";

/** A time as `parseTime` reads it → Unix ms. */
export const instant = z.string({ error: ({ input }) => input === undefined ? undefined : TIME_RULE })
  .transform((text, context) => {
    const time = parseTime(text);
    if ("ms" in time) return time.ms;
    context.issues.push({ code: "custom", message: time.problem, input: text });
    return z.NEVER;
  })
  .meta({ type: "string", format: "date-time" });

/** The bounds of a window of time. */
export const windowStart = instant.meta({ description: "From this time on. A date alone means 00:00 UTC." });
export const windowEnd = instant.meta({
  description: "Before this time. A date alone means 00:00 UTC, so that day is not included. " +
    "In a query, the same date at both ends selects that day.",
});

/** The body that emits one type of event. Its `data` follows the type's schema. */
export const emissionOf = <const N extends string, D extends z.ZodType>(type: { name: N; data: D }) =>
  z.strictObject({ type: z.literal(type.name), data: type.data, event_id: givenId.optional() });

export const pageSize = (usual: number): z.ZodType<number, string | undefined> =>
  z.string().optional()
    .refine(
      (text) => text === undefined || /^[1-9]\d{0,2}$/.test(text) && Number(text) <= LIST_LIMIT_MAX,
      `must be a whole number from 1 to ${LIST_LIMIT_MAX}`,
    )
    .transform((text) => text === undefined ? usual : Number(text))
    .meta({
      type: "integer",
      minimum: 1,
      maximum: LIST_LIMIT_MAX,
      description: `The page size. Default: ${usual}.`,
    });

/** Query parameters every list takes. */
export const listQuery = {
  limit: pageSize(LIST_LIMIT_DEFAULT),
  cursor: z.string().max(1_024).optional().meta({ description: "The `next_cursor` of the previous page." }),
};

/** `{ data, next_cursor }`. */
export const listOf = (row: z.ZodType) =>
  z.object({ data: z.array(row), next_cursor: z.string().nullable() });
