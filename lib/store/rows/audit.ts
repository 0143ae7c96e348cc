/** What an audit row says beyond ids: who acted, and which fields changed. `control.ts` has the row and the keys. */
import * as z from "zod";

const directActor = z.object({
  /** `command` has no key: a command on the machine, a transfer, or the library for Deno KV. */
  type: z.enum(["person", "key", "portal", "command", "outbox", "service"]),
  /** For `portal`, these three are what the host application says of its user. */
  id: z.string().optional(),
  name: z.string().optional(),
  email: z.string().optional(),
  /** The level of a key. */
  level: z.enum(["platform", "partner", "tenant", "identity"]).optional(),
});

/** Who acted, as they were called at the time. Show it only through `showActor`. */
export const actor = directActor.extend({ link_created_by: directActor.optional() });
export type Actor = z.infer<typeof actor>;

export const fieldChange = z.object({
  field: z.string().meta({ description: "As the API names it, such as `url` or `auth.client_secret`." }),
  old: z.unknown().meta({ description: "Null: it was not set." }),
  new: z.unknown(),
  redacted: z.literal(true).optional().meta({
    description: "The field has changed, but `***` hides all or part of its values. They may look equal.",
  }),
  truncated: z.literal(true).optional().meta({
    description: "The values were too long. Lists lack the items that both had, and `…` marks a cut.",
  }),
});
export type FieldChange = z.infer<typeof fieldChange>;

/**
 * Stored once, under the narrowest scope of its audit row, so it is deleted with its tenant.
 */
export const auditDetail = z.object({ actor, changes: z.array(fieldChange) });
export type AuditDetail = z.infer<typeof auditDetail>;
