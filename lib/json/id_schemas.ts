/** Schemas of the ids that callers choose themselves. */
import {
  EXTERNAL_ID_RULE,
  GIVEN_ID_RULE,
  type GivenId,
  parseExternalId,
  parseGivenId,
  parseId,
  type TenantId,
} from "../ids.ts";
import { MAX_GIVEN_ID_BYTES } from "../limits.ts";
import * as z from "zod";

/** An id that a producer gives an event, or the one that the event has on the wire. */
export const givenId = z.string()
  .refine((text) => parseGivenId(text) !== null, GIVEN_ID_RULE)
  .meta({ minLength: 1, maxLength: MAX_GIVEN_ID_BYTES }) as unknown as z.ZodType<GivenId, string>;

/**
 * A tenant as a caller names it: by our id, or by the application's own. In a `tenant_id` field the server resolves
 * it (`routes/server/pipeline.ts`), so a handler always has ours.
 */
export const tenantRef = z.string()
  .refine(
    (text) => parseId("tenant", text) !== null || parseExternalId(text) !== null,
    `must be a tenant id (ten_ and a ULID), or your own: ${EXTERNAL_ID_RULE}`,
  )
  .meta({
    description: "The tenant's id (`ten_…`), or your own id of it.",
    minLength: 1,
    maxLength: MAX_GIVEN_ID_BYTES,
  }) as unknown as z.ZodType<TenantId, string>;
