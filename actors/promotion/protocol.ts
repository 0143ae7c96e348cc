/** What `pylota-webhooks store promote` and the service tell each other. Each step may be repeated. */
import * as z from "zod";
import { idOf } from "../../lib/json/id_schemas.ts";
import { fieldChange } from "../../lib/store/rows/audit.ts";

export const MAX_IDS_PER_REQUEST = 1_000;
/** They fit one value. */
export const MAX_WITHDRAWALS_PER_REQUEST = 400;
export const MAX_CHANGES_PER_REQUEST = 20;

export const standing = z.object({
  /** Null: the store is not held. */
  hold: z.object({ reason: z.string(), cause: z.string() }).nullable(),
  /** Up to when the store has the data of the live one, Unix ms. Null: unknown. */
  as_of: z.number().nullable(),
  /** The time of its newest audit entry up to then, Unix ms. */
  last_entry_at: z.number().nullable(),
  /** An earlier promotion has repeated the changes up to this time, Unix ms. */
  repeated_until: z.number(),
  /** `recorded` is null unless the promotion would change the store's environment. */
  environment: z.object({ recorded: z.string().nullable(), present: z.string() }),
  now: z.number(),
  /** The latest heartbeat of a running instance that delivers, Unix ms. Null: there is none. */
  delivering_at: z.number().nullable(),
  key_mode: z.enum(["live", "test"]),
  /** The names of the outboxes that it has relayed. */
  outboxes: z.array(z.string()),
});
export type Standing = z.infer<typeof standing>;

/** What a live service would send now. */
export const waiting = z.object({ deliveries: z.int(), endpoints: z.int(), unrouted_events: z.int() });
export type Waiting = z.infer<typeof waiting>;

export const auditIds = z.strictObject({ ids: z.array(idOf("audit")).max(MAX_IDS_PER_REQUEST) });

/** An audit entry that the restored store lacks. */
export const laterChange = z.object({
  id: idOf("audit"),
  /** Unix ms. */
  at: z.number(),
  action: z.string(),
  tenant_id: idOf("tenant").nullable(),
  subject: z.string(),
  changes: z.array(fieldChange),
  /** Of a rotation: the row that has the new secret, as the old store has it now. */
  current: z.unknown().optional(),
});
export type LaterChange = z.infer<typeof laterChange>;

export const repeatRequest = z.strictObject({ changes: z.array(laterChange).max(MAX_CHANGES_PER_REQUEST) });

export const outcome = z.object({
  /**
   * - `absent`: the store does not have the subject, or has it in that state already.
   * - `needs_you`: the subject is made safe, and `note` says what is left to do.
   * - `not_repeated`: the change took nothing away.
   */
  result: z.enum(["repeated", "absent", "needs_you", "not_repeated", "failed"]),
  note: z.string().optional(),
});
export type Outcome = z.infer<typeof outcome>;
export const outcomes = z.object({ outcomes: z.array(outcome) });

/** Copies in outboxes that no relay may send again (`actors/outbox/relay/withdrawals.ts`). */
export const withdrawals = z.strictObject({
  tenants: z.array(idOf("tenant")).max(MAX_WITHDRAWALS_PER_REQUEST),
  events: z.array(z.object({ tenant: z.string(), digest: z.string() })).max(MAX_WITHDRAWALS_PER_REQUEST),
});
export type Withdrawals = z.infer<typeof withdrawals>;

/** How far the walk through the families of rows has come. `after` is a packed key. */
export const walkCursor = z.strictObject({ step: z.int().nonnegative(), after: z.string().nullable() });
export type WalkCursor = z.infer<typeof walkCursor>;
/** Null: the walk has ended. */
export const walkProgress = z.object({ next: walkCursor.nullable() });

export const finishRequest = z.strictObject({
  /** The command makes a staging copy's key, so a response that is lost does not lose it. */
  staging_key: z.string().optional(),
  /** The time of the newest change that was looked at, Unix ms. */
  repeated_until: z.number().optional(),
});
export type FinishRequest = z.infer<typeof finishRequest>;
