/**
 * Compares an outbox's retained events with the service's store. Events that the store has lost are queued again, and
 * those that it has had for long enough are deleted. So is the content of those that were withdrawn.
 * No turn is open while the service is asked.
 */
import { MAX_SENT_EVENTS } from "../../../../lib/limits.ts";
import { MAX_RETAINED_MS } from "../../../../lib/postgres/outbox_retention.ts";
import type { Ports } from "../../../../lib/runtime/ports.ts";
import { answered, callService } from "../deadlines.ts";
import type { ReceiptCheck, RelayService } from "../service.ts";
import type { OutboxSession } from "../session.ts";
import type { WithdrawalReader } from "./withdrawal_reader.ts";

export interface ReconcileDeps {
  service: RelayService;
  ports: Pick<Ports, "clock" | "timers">;
  requeued(count: number): void;
}

/** @returns whether there is more to do at once @throws ServiceFailure, or what the database says */
export async function reconcile(
  session: OutboxSession,
  withdrawals: WithdrawalReader,
  d: ReconcileDeps,
): Promise<boolean> {
  const receipt = session.lastReceipt, { clock, timers } = d.ports, began = clock();
  if (receipt === null || d.service.check === undefined) return false;
  const soon = <T>(work: Promise<T>): Promise<T> => answered(work, timers);
  const check = (tenants: string[], withdrawnAfter?: number): Promise<ReceiptCheck> =>
    callService(() => d.service.check!(receipt, tenants, withdrawnAfter), timers);

  /** Takes the turn, unless another relay has it or has moved on. */
  async function takeUnchanged(): Promise<boolean> {
    if (await soon(session.take("none")) === null) return false;
    if (session.lastReceipt === receipt) return true;
    await soon(session.leave());
    return false;
  }

  const expire = async (ageMs: number, isConfirmed: boolean): Promise<boolean> =>
    await soon(session.take("none")) !== null && await soon(session.expire(ageMs, isConfirmed));

  const found = await check([], withdrawals.cursor).catch(async (error) => {
    await expire(MAX_RETAINED_MS, false);
    throw error;
  });
  const hasWithdrawals = await soon(withdrawals.apply(session, found.withdrawn));
  // The age counts up to the check, however long ago that was.
  if (found.surviving.includes(receipt)) {
    return await expire(found.keepMs + clock() - began, true) || hasWithdrawals;
  }
  if (hasWithdrawals) return true;

  if (!await takeUnchanged()) return false;
  const tenants = await soon(session.tenantsAfter(found.surviving)), deleted: string[] = [];
  await soon(session.leave());
  // An event names its tenant by the application's id, and would create a deleted tenant again.
  for (let i = 0; i < tenants.length; i += MAX_SENT_EVENTS) {
    const page = await check(tenants.slice(i, i + MAX_SENT_EVENTS));
    deleted.push(...page.deletedTenants);
  }
  if (!await takeUnchanged()) return false;
  const count = await soon(session.requeue(found.surviving, deleted));
  if (count > 0) d.requeued(count);
  return true;
}
