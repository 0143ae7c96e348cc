/** Schemas of ids: ours, and those that callers choose themselves. */
import {
  aKind,
  EVENT_ID_PATTERN,
  EXTERNAL_ID_RULE,
  GIVEN_ID_RULE,
  type GivenId,
  type Id,
  type IdKind,
  MAX_GIVEN_ID_BYTES,
  parseExternalId,
  parseGivenId,
  parseId,
  PREFIX,
  type TenantId,
} from "../ids.ts";
import * as z from "zod";
import { invisibleProblem } from "./invisible.ts";

/** The rule as a schema's error. It starts with the cause where that cannot be seen, such as a final line break. */
export const ruleError = (rule: string) => ({
  error({ input }: { input?: unknown }): string {
    const short = typeof input === "string" && input.length <= MAX_GIVEN_ID_BYTES;
    const problem = short ? invisibleProblem(input) : null;
    return problem === null ? rule : `${problem}, and ${rule}`;
  },
});

/** Databases often have integer ids. As JSON numbers the long ones lose digits, so none is accepted. */
export const idText = z.string({
  error: ({ input }) =>
    typeof input === "number" ? 'must be a string: send the number in quotes, like "42"' : undefined,
});

/** An id that a producer gives an event, or the one that the event has on the wire. */
export const givenId = idText
  .refine((text) => parseGivenId(text) !== null, GIVEN_ID_RULE)
  .meta({ minLength: 1, maxLength: MAX_GIVEN_ID_BYTES }) as unknown as z.ZodType<GivenId, string>;

/**
 * A tenant as a caller names it: by our id, or by the application's own. In a `tenant_id` field the server resolves
 * it (`routes/server/stages/receive.ts`), so a handler always has ours.
 */
export const tenantRef = idText
  .refine(
    (text) => parseId("tenant", text) !== null || parseExternalId(text) !== null,
    ruleError(`must be a tenant id (ten_ and a ULID), or your own: ${EXTERNAL_ID_RULE}`),
  )
  .meta({
    description: "The tenant's id (`ten_…`), or your own id of it.",
    minLength: 1,
    maxLength: MAX_GIVEN_ID_BYTES,
  }) as unknown as z.ZodType<TenantId, string>;

/** Schema of an id in a path, a query or a body. An id of another kind is refused with 400. */
export function idOf<K extends IdKind>(kind: K): z.ZodType<Id<K>, string> {
  const prefix = PREFIX[kind];
  const pattern = new RegExp(kind === "event" ? EVENT_ID_PATTERN : `^${prefix}_[0-7][0-9A-HJKMNP-TV-Z]{25}$`);
  return z.string().regex(
    pattern,
    ruleError(`must be ${aKind(kind)} id (${prefix}_ and a ULID)`),
  ) as unknown as z.ZodType<
    Id<K>,
    string
  >;
}
