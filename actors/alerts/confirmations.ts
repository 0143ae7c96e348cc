/** Queues a confirmation e-mail, within limits that are stored apart from the recipients and so outlast their removal. */
import { ApiError } from "../../lib/errors.ts";
import { DAY_MS, HOUR_MS, SECOND_MS } from "../../lib/limits.ts";
import type { Unit } from "../../lib/store/commit/committer.ts";
import type { Key } from "../../lib/store/key.ts";
import { type KvEntryMaybe, setRow, type Write } from "../../lib/store/kv.ts";
import { alertKeys, type AlertLimit } from "../../lib/store/rows/alerts.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";
import type { AlertDeps } from "./lists.ts";
import { newEmail } from "./queue.ts";
import { addressKey, keyedHash, mailboxKey } from "./tokens.ts";

/** Confirmation e-mails in any 24 hours. */
const CONFIRMATIONS_PER_MAILBOX_AND_TENANT = 3;
export const CONFIRMATIONS_PER_MAILBOX = 10;
export const CONFIRMATIONS_PER_TENANT = 30;
/** A tenant sends no confirmation to a mailbox for this long after it has declined one. */
export const CONFIRMATION_DECLINED_MS = 30 * DAY_MS;

const declinedKey = (d: AlertDeps, scope: ScopeName, mailbox: string): Key<AlertLimit> =>
  alertKeys.limit(keyedHash(d.hashKey, "declined", scope, mailbox));

/** Keeps a scope from sending confirmations to a mailbox for a while. */
export const declineWrite = (d: AlertDeps, scope: ScopeName, mailbox: string): Write =>
  setRow<AlertLimit>(
    declinedKey(d, scope, mailbox),
    { sent: [], expires_at: d.now() + CONFIRMATION_DECLINED_MS },
    { expireIn: CONFIRMATION_DECLINED_MS },
  );

/**
 * Over the limit that all scopes share, no e-mail is queued and nothing is thrown: an error would tell one tenant
 * that others use the address.
 * @throws ApiError 429
 */
export async function confirmationUnit(d: AlertDeps, scope: ScopeName, address: string): Promise<Unit> {
  const now = d.now(), mailbox = mailboxKey(d.hashKey, address), to = addressKey(d.hashKey, address);
  const [ofMailbox, ofScope, declined, queue] = await d.kv.getMany([
    alertKeys.limit(mailbox),
    alertKeys.limit(keyedHash(d.hashKey, "scope", scope)),
    declinedKey(d, scope, mailbox),
    alertKeys.queue(scope, scope),
  ]);
  const declinedMs = (declined.value?.expires_at ?? 0) - now;
  if (declinedMs > 0) {
    const fix = `Use another address, or try again in ${Math.ceil(declinedMs / DAY_MS)} d.`;
    throw refusal(address, "its owner has declined an earlier one", fix, declinedMs);
  }
  const recent = (row: AlertLimit | null): AlertLimit["sent"] =>
    (row?.sent ?? []).filter(({ at }) => now - at < DAY_MS);
  const own = recent(ofScope.value);
  const limits: [sent: AlertLimit["sent"], most: number, who: string][] = [
    [own.filter((one) => one.mailbox === mailbox), CONFIRMATIONS_PER_MAILBOX_AND_TENANT, "this mailbox"],
    [own, CONFIRMATIONS_PER_TENANT, "this account"],
  ];
  for (const [sent, most, who] of limits) {
    if (sent.length < most) continue;
    const waitMs = sent[0]!.at + DAY_MS - now;
    const fix = `Use the link in an earlier one, or try again in ${Math.ceil(waitMs / HOUR_MS)} h.`;
    throw refusal(address, `${who} has reached its daily limit of them`, fix, waitMs);
  }
  const count = ({ key, value }: KvEntryMaybe<AlertLimit>): Write => {
    const row: AlertLimit = { sent: [...recent(value), { at: now, mailbox }], expires_at: now + DAY_MS };
    return setRow<AlertLimit>(key, row, { expireIn: DAY_MS });
  };
  const writes = [count(ofScope)];
  if (recent(ofMailbox.value).length < CONFIRMATIONS_PER_MAILBOX) {
    // It replaces one that still waits.
    const others = (queue.value ?? []).filter((email) => email.to !== to || email.lease !== null);
    writes.push(count(ofMailbox), setRow(alertKeys.queue(scope, scope), [...others, newEmail(d, to, null)]));
  }
  return { checks: [ofMailbox, ofScope, queue], writes };
}

const refusal = (address: string, cause: string, fix: string, waitMs: number): ApiError =>
  new ApiError(
    "rate_limited",
    `Cannot send a confirmation e-mail to ${address}: ${cause}.`,
    fix,
    { address },
    { "retry-after": String(Math.ceil(waitMs / SECOND_MS)) },
  );
