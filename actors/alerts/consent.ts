/** What the owner of an address does through the links in its e-mails: confirm, and unsubscribe. */
import type { AlertRecipient } from "../../lib/store/rows/alerts.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";
import { declineWrite } from "./confirmations.ts";
import { CONFIRMATION_LINK_MS } from "./content.ts";
import { type AlertDeps, entriesOfAddress, updateAddress } from "./lists.ts";
import { unsubscriptionAudit } from "./recipients.ts";
import type { TokenClaims } from "./tokens.ts";

/** The address of a link, and its most active status in the link's scope. Null: it is on no list. */
export async function consentOf(
  d: AlertDeps,
  { scope, to }: TokenClaims,
): Promise<Pick<AlertRecipient, "address" | "status"> | null> {
  const entries = (await entriesOfAddress(d, scope, to)).map(({ recipient }) => recipient);
  const having = (status: AlertRecipient["status"]) => entries.find((one) => one.status === status);
  return having("pending") ?? having("confirmed") ?? having("unsubscribed") ?? null;
}

export const isExpired = ({ at }: TokenClaims, now: number): boolean => now - at > CONFIRMATION_LINK_MS;

/** An old link does not undo an unsubscription: only an address that was asked again is pending. */
export async function confirmAddress(d: AlertDeps, claims: TokenClaims): Promise<void> {
  if (isExpired(claims, d.now())) return;
  await updateAddress(
    d,
    claims.scope,
    claims.to,
    ({ status }) => status === "pending" ? { status: "confirmed", failed_at: null } : null,
  );
}

/**
 * An address that has not confirmed, or is on no list, declines by this: otherwise whoever added it could ask again
 * every day. One that had confirmed may be asked again at once.
 */
export async function unsubscribeAddress(d: AlertDeps, claims: TokenClaims): Promise<void> {
  const { scope, to, mailbox } = claims, status = (await consentOf(d, claims))?.status ?? "pending";
  if (status === "pending") {
    await d.committer.commit({ checks: [], writes: [declineWrite(d, scope, mailbox)] });
  }
  await endSubscriptions(d, scope, to);
}

/** Each list's change is audited, so that a promotion can repeat it. @param to from `addressKey` */
export const endSubscriptions = (d: AlertDeps, scope: ScopeName, to: string): Promise<void> =>
  updateAddress(
    d,
    scope,
    to,
    (old) => old.status === "unsubscribed" ? null : { status: "unsubscribed" },
    (target, recipient) => unsubscriptionAudit(d, target, recipient),
  );
