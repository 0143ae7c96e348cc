/**
 * State rows of a mailbox, under `stateKey(owner, part, …)`. For example:
 *
 *     ["own", "mailbox", "ten_…", "idn_…", "message", "msg_…"] → { id: "msg_…", status: "received", … }
 *
 * The limits on its fields keep each row within one value of the store (64 KiB).
 * A message's header and text may be longer. They are chunks of bytes beside its row, which counts them.
 */
import * as z from "zod";
import { ms } from "../../../../lib/store/rows/columns.ts";
import {
  attachment,
  direction,
  identityShape,
  mailAddress,
  messageKind,
  messageStatus,
  pauseReason,
  quarantineReason,
  triage,
  trust,
} from "./shapes.ts";

/** Part `identity`: one row. */
export const identityRow = z.object({
  id: z.string(),
  tenant_id: z.string(),
  display_name: z.string(),
  description: z.string().nullable(),
  external_id: z.string().nullable(),
  status: identityShape.shape.status,
  paused_reason: pauseReason.nullable(),
  primary_address_id: z.string().nullable(),
  primary_address: z.string().nullable(),
  /** The request that erases it, once it is `deleting`. */
  erasure_request_id: z.string().nullable(),
  created_at: ms,
  updated_at: ms,
});
export type IdentityRow = z.infer<typeof identityRow>;

/** Part `addresses`: one row with a list of these, because every mail looks at all of them. */
export const addressRow = z.object({
  id: z.string(),
  address: z.string(),
  status: z.enum(["pending", "active", "retired"]),
  is_primary: z.boolean(),
  retire_at: ms.nullable(),
  created_at: ms,
});
export type AddressRow = z.infer<typeof addressRow>;

/** Part `key`, then the key's name (`kid`): a signing key of the identity. */
export const signingKeyRow = z.object({ status: z.enum(["active", "retired", "revoked"]), created_at: ms });
export type SigningKeyRow = z.infer<typeof signingKeyRow>;

/** Part `message`, then its id: what may change, and what is short. */
export const messageRow = z.object({
  id: z.string(),
  thread_id: z.string(),
  direction,
  status: messageStatus,
  kind: messageKind,
  trust,
  triage: triage.nullable(),
  quarantine_reason: quarantineReason.nullable(),
  labels: z.array(z.string()),
  flags: z.array(z.string()),
  sent_at: ms.nullable(),
  received_at: ms.nullable(),
  created_at: ms,
  updated_at: ms,
  /** How many chunk rows it has in the parts `header` and `text`. */
  header_chunks: z.int().positive(),
  text_chunks: z.int().nonnegative(),
  /** The text was longer than what is kept (65,536 B). */
  text_cut: z.boolean(),
});
export type MessageRow = z.infer<typeof messageRow>;

/**
 * The JSON in the `header` chunks. It never changes.
 * `message_id` and `references` are the mail's own; threads are found by them.
 */
export const messageHeader = z.object({
  from: mailAddress,
  to: z.array(mailAddress),
  cc: z.array(mailAddress),
  delivered_to: z.string().nullable(),
  is_primary_recipient: z.boolean(),
  subject: z.string().nullable(),
  message_id: z.string().nullable(),
  in_reply_to: z.string().nullable(),
  references: z.array(z.string()),
  attachments: z.array(attachment),
});
export type MessageHeader = z.infer<typeof messageHeader>;

/**
 * Part `recipients`, then the message's id: the state of each recipient of outbound mail, `bcc` included.
 * Addresses are in lower case.
 */
export const recipientState = z.enum([
  "pending",
  "deferred",
  "delivered",
  "bounced",
  "complained",
  "suppressed",
]);
export type RecipientState = z.infer<typeof recipientState>;
export const recipientsRow = z.record(z.string(), recipientState);
export type RecipientsRow = z.infer<typeof recipientsRow>;

/** Part `suppression`, then the keyed hash of the address. */
export const suppressionRow = z.object({
  address_hint: z.string(),
  reason: z.enum(["hard_bounce", "complaint", "manual"]),
  source_message_id: z.string().nullable(),
  created_at: ms,
});
export type SuppressionRow = z.infer<typeof suppressionRow>;

/** Part `thread`, then its id. */
export const threadRow = z.object({ messages: z.int().nonnegative(), last_at: ms });
export type ThreadRow = z.infer<typeof threadRow>;

/** Part `thread_message`, then thread id and message id: `true`. The erasure of a thread lists these. */

/** Part `rfc_id`, then the mail's own Message-ID. A reply finds its thread here. */
export const rfcIdRow = z.object({ message: z.string(), thread: z.string() });
export type RfcIdRow = z.infer<typeof rfcIdRow>;

/** The type of each part's rows. `header` and `text` are chunks of UTF-8. */
export interface MailboxRows {
  identity: IdentityRow;
  addresses: AddressRow[];
  key: SigningKeyRow;
  message: MessageRow;
  header: Uint8Array;
  text: Uint8Array;
  recipients: RecipientsRow;
  suppression: SuppressionRow;
  thread: ThreadRow;
  thread_message: true;
  rfc_id: RfcIdRow;
}
