/**
 * Recognises an address that an outbox has left. A clone of a database has the same ids as a moved one, but it is relayed
 * at the same time as its original. In doubt the address stays, and so does its incident.
 */
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { OutboxRow } from "../../../lib/store/rows/outboxes.ts";

/** No relay uses an address any more that has had no report for so long. */
export const ABANDONED_MS = 2 * MINUTE_MS;

const sharesId = (a: OutboxRow, b: OutboxRow): boolean =>
  a.identity?.ids.some((id) => b.identity?.ids.includes(id)) ?? false;

const databaseOf = ({ name }: OutboxRow): string => name.slice(name.lastIndexOf("/"));

/** @param to a report that has just come @param others the rows of all addresses but that of `to` */
export function hasMoved(from: OutboxRow, to: OutboxRow, others: readonly OutboxRow[]): boolean {
  if (from.identity === undefined || to.identity === undefined) return false;
  if (to.told_at - from.told_at < ABANDONED_MS) return false;
  if (from.identity.instance === to.identity.instance) return true;
  if (!sharesId(from, to) || from.identity.last_at >= to.identity.first_at) return false;
  // Where databases come from a template, a new one under another name is one more clone.
  const { last_at } = from.identity;
  return databaseOf(from) === databaseOf(to) ||
    !others.some((other) => other !== from && sharesId(from, other) && other.identity!.first_at <= last_at);
}
