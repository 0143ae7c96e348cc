/**
 * What the routes show of a mailbox.
 * There is no transaction, but an identity or a message is read in one snapshot.
 */
import { invariant, notFound } from "../../../lib/errors.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { getAll, type Kv, MAX_GET_MANY_KEYS } from "../../../lib/store/kv.ts";
import { type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { addressOf, identityOf } from "./payloads/identity.ts";
import { summarize } from "./payloads/message.ts";
import type { MessageHeader, MessageRow, RecipientsRow } from "./payloads/rows.ts";
import type {
  AddressShape,
  Attachment,
  IdentityShape,
  MessageSummary,
  QuarantineReason,
  Triage,
  Trust,
} from "./payloads/shapes.ts";
import { capUtf8, textBytes } from "../../../lib/text/text.ts";
import { headerKeys, joinChunks, stateKey, textKeys } from "./store.ts";

/** An identity with its addresses. */
export type IdentityView = IdentityShape & { addresses: AddressShape[] };

/** @throws `identity_not_found`. */
export async function viewIdentity(kv: Kv, owner: OwnerRef): Promise<IdentityView> {
  const [row, addresses] = await kv.getMany([
    stateKey(owner, "identity"),
    stateKey(owner, "addresses"),
  ]);
  if (row.value === null) throw notFound("identity");
  return { ...identityOf(row.value), addresses: (addresses.value ?? []).map(addressOf) };
}

/** The identities of a tenant; null where one is gone. */
export const listIdentities = (kv: Kv, tenant: TenantId): Listing<IdentityShape | null> =>
  resolved(listRows(kv, ownerKeys.ownersOfTenant(tenant, "mailbox")), async (entries) => {
    const rows = await getAll(
      kv,
      entries.map(({ id }) => stateKey({ kind: "mailbox", tenant, id }, "identity")),
    );
    return rows.map(({ value }) => value === null ? null : identityOf(value));
  });

/** A message as its owner sees it. A quarantined one shows no text. */
export interface MessageView extends MessageSummary {
  trust: Trust;
  triage: Triage | null;
  quarantine_reason: QuarantineReason | null;
  attachments: Attachment[];
  extracted_text: string | null;
  extracted_text_truncated: boolean;
  /** Outbound only: the state of each recipient, by address. */
  recipients: RecipientsRow | null;
}

/** @throws `message_not_found`. */
export async function viewMessage(
  kv: Kv,
  owner: OwnerRef,
  tenant: TenantRow,
  message: string,
): Promise<MessageView> {
  const rowKey = stateKey(owner, "message", message);
  const { value: first } = await kv.get(rowKey);
  if (first === null) throw notFound("message");
  const header = headerKeys(owner, first), text = textKeys(owner, first);
  const wanted = [rowKey, stateKey(owner, "recipients", message), ...header, ...text] as const;
  // One commit wrote the header and an event that holds it, too. So a header has six chunks at most.
  invariant(wanted.length <= MAX_GET_MANY_KEYS, "O1");
  const [{ value: row }, { value: recipients }, ...chunks] = await kv.getMany(wanted);
  if (row === null) throw notFound("message");
  const parts = chunks.map(({ value }) => value);
  return shown(
    row,
    JSON.parse(joinChunks(parts.slice(0, header.length))),
    joinChunks(parts.slice(header.length)),
    recipients,
    textBytes(tenant.policy.webhook_text_bytes),
  );
}

function shown(
  row: MessageRow,
  header: MessageHeader,
  text: string,
  recipients: RecipientsRow | null,
  limit: number,
): MessageView {
  const capped = capUtf8(text, limit);
  const held = row.status === "quarantined";
  return {
    ...summarize(row, header),
    trust: row.trust,
    triage: row.triage,
    quarantine_reason: row.quarantine_reason,
    attachments: header.attachments,
    extracted_text: held ? null : capped.text,
    extracted_text_truncated: !held && (capped.truncated || row.text_cut),
    recipients,
  };
}

/** The summaries of an identity's messages; null where one was erased meanwhile. */
export const listMessages = (kv: Kv, owner: OwnerRef): Listing<MessageSummary | null> =>
  resolved(listRows(kv, stateKey(owner, "message")), async (rows) => {
    const wanted = rows.map(({ value }) => headerKeys(owner, value));
    const chunks = await getAll(kv, wanted.flat());
    let at = 0;
    return rows.map(({ value: row }, i) => {
      const parts = chunks.slice(at, at += wanted[i]!.length).map(({ value }) => value);
      return parts.includes(null) ? null : summarize(row, JSON.parse(joinChunks(parts)));
    });
  });
