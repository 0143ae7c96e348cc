/**
 * The hourly budgets of an address and of a scope, as sliding windows. Their rows outlast endpoints and recipients.
 * An e-mail is charged in a checked commit just before it is sent, so neither several instances nor the backlog of an
 * outage can exceed a budget.
 */
import { HOUR_MS } from "../../lib/limits.ts";
import { changeWith, CONFLICT } from "../../lib/store/commit/change.ts";
import { setRow } from "../../lib/store/kv.ts";
import { type AlertBudget, alertKeys, type QueuedEmail } from "../../lib/store/rows/alerts.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";
import type { AlertDeps } from "./lists.ts";
import { keyedHash } from "./tokens.ts";

/** In any hour. An address's budget is shared by all tenants. Further alerts go into a digest. */
const ALERTS_PER_HOUR = { address: 30, tenant: 100 } as const;
const DIGESTS_PER_HOUR = { address: 1, tenant: 30 } as const;

/** An e-mail that is charged again counts once. @returns null if it may be sent, else when there is room, Unix ms */
export const chargeBudgets = (d: AlertDeps, scope: ScopeName, email: QueuedEmail): Promise<number | null> =>
  update(d, scope, email, "charge");

/** For an e-mail that the server has deferred. */
export const refundBudgets = (d: AlertDeps, scope: ScopeName, email: QueuedEmail): Promise<unknown> =>
  update(d, scope, email, "refund");

async function update(
  d: AlertDeps,
  scope: ScopeName,
  { id, to, notice, digest }: QueuedEmail,
  action: "charge" | "refund",
): Promise<number | null> {
  if (notice === null && digest === undefined) return null; // `confirmations.ts` limits these
  const { address, tenant } = digest ? DIGESTS_PER_HOUR : ALERTS_PER_HOUR, limits = [address, tenant];
  const keys = [to, scope].map((owner) =>
    alertKeys.budget(keyedHash(d.hashKey, digest ? "digests" : "alerts", owner))
  );
  return await changeWith<number | null>(d.committer, "alert budgets", async () => {
    const checks = await d.kv.getMany(keys), now = d.now();
    const others = checks.map(({ value }) =>
      (value?.sent ?? []).filter(({ at, email }) => now - at < HOUR_MS && email !== id)
    );
    const freeAt = others.flatMap((sent, i) => sent.length < limits[i]! ? [] : sent[0]!.at + HOUR_MS);
    if (action === "charge" && freeAt.length > 0) return Math.max(...freeAt);
    const own = action === "charge" ? [{ at: now, email: id }] : [];
    const writes = keys.map((key, i) =>
      setRow<AlertBudget>(key, { sent: [...others[i]!, ...own], expires_at: now + HOUR_MS }, {
        expireIn: HOUR_MS,
      })
    );
    return (await d.committer.commit({ checks, writes })).ok ? null : CONFLICT;
  });
}
