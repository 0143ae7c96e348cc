/**
 * Mailboxes: an identity with its addresses, messages and suppressions. Each is one owner of kind `mailbox`.
 * In: commands on the identity, its addresses and its mail, one file for each theme.
 * Out: the mailbox's rows and its events (`payloads/`), in one commit (O1).
 */
import type { OwnerKindParts } from "../../outbox/owner_kind.ts";
import { retireDueAddresses } from "./addresses.ts";
import { mailboxTypes } from "./payloads/mailbox.ts";

export const mailboxKind: OwnerKindParts = {
  types: mailboxTypes,
  chores: { addresses: (d) => retireDueAddresses({ ...d, now: d.horizon }) },
};
