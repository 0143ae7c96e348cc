/**
 * The queue of e-mails: lease one, renew the lease, record the result. E-mails to one address leave in order, and
 * one that waits holds up no other address.
 */
import type { EndpointId, Id } from "../../lib/ids.ts";
import { change } from "../../lib/store/commit/change.ts";
import type { Unit } from "../../lib/store/commit/committer.ts";
import { setRow } from "../../lib/store/kv.ts";
import {
  ALERT_LEASE_MS,
  alertKeys,
  type AlertNotice,
  type QueuedEmail,
} from "../../lib/store/rows/alerts.ts";
import { type AlertDeps, type AlertTarget, listWrite } from "./lists.ts";

export interface Lease {
  target: AlertTarget;
  email: QueuedEmail;
}

export type Settlement =
  /** It leaves the queue. `told`: the recipients that now know of a failure. `untold`: that it is over. */
  | {
    kind: "done";
    told?: Id<"alertRecipient">[];
    untold?: Id<"alertRecipient">[];
    intoDigest?(): Promise<Unit>;
  }
  | { kind: "retry"; due: number; failures: number; fault?: QueuedEmail["fault"] };

export function newEmail(d: AlertDeps, to: string, notice: AlertNotice | null, due = d.now()): QueuedEmail {
  return { id: d.ids.ulid(), to, notice, created_at: d.now(), due, lease: null, failures: 0 };
}

/** The oldest e-mail of each address. */
export const headsOf = (queue: readonly QueuedEmail[]): QueuedEmail[] =>
  queue.filter((email, i) => queue.findIndex(({ to }) => to === email.to) === i);

/** Changes of one queue take turns in an instance under this name. */
export const queueName = ({ subject }: AlertTarget): string => `alerts ${subject}`;

/** Leases the e-mail that is due first. @returns else when the next one is due, Infinity for none */
export function leaseNext(d: AlertDeps, target: AlertTarget): Promise<Lease | number> {
  const key = alertKeys.queue(target.scope, target.subject);
  return change<Lease | number>(d.committer, queueName(target), async () => {
    const found = await d.kv.get(key), queue = found.value ?? [];
    const [next] = headsOf(queue).sort((a, b) => a.due - b.due);
    if (next === undefined || next.due > d.now()) return { unit: null, result: next?.due ?? Infinity };
    const email = { ...next, due: d.now() + ALERT_LEASE_MS, lease: d.ids.ulid() };
    const writes = [setRow(key, queue.map((one) => one === next ? email : one))];
    return { unit: { checks: [found], writes }, result: { target, email } };
  });
}

/** @returns false when the e-mail is gone, or another instance has it */
export function renewLease(d: AlertDeps, { target, email }: Lease): Promise<boolean> {
  const key = alertKeys.queue(target.scope, target.subject);
  return change(d.committer, queueName(target), async () => {
    const found = await d.kv.get(key), held = found.value?.find(({ lease }) => lease === email.lease);
    if (held === undefined) return { unit: null, result: false };
    const renewed = found.value!.map((one) =>
      one === held ? { ...held, due: d.now() + ALERT_LEASE_MS } : one
    );
    return { unit: { checks: [found], writes: [setRow(key, renewed)] }, result: true };
  });
}

/** One read and one commit. An e-mail that is done leaves the queue even if its lease was lost. */
export function settle(d: AlertDeps, { target, email }: Lease, settlement: Settlement): Promise<void> {
  const key = alertKeys.queue(target.scope, target.subject);
  const historyKey = alertKeys.history(target.scope, target.subject as EndpointId);
  return change(d.committer, "intoDigest" in settlement ? "alert digests" : queueName(target), async () => {
    const [found, history] = await d.kv.getMany([key, historyKey]), queue = found.value ?? [];
    const own = queue.find(({ id }) => id === email.id), result = undefined;
    if (own === undefined) return { unit: null, result };
    if (settlement.kind === "retry") {
      if (own.lease !== email.lease) return { unit: null, result };
      const { due, failures, fault } = settlement, later = { ...own, due, failures, fault, lease: null };
      const writes = [setRow(key, queue.map((one) => one === own ? later : one))];
      return { unit: { checks: [found], writes }, result };
    }
    const writes = [listWrite(key, queue.filter((one) => one !== own))];
    if (history.value !== null) {
      const told = new Set([...history.value.told, ...settlement.told ?? []]);
      for (const id of settlement.untold ?? []) told.delete(id);
      writes.push(setRow(historyKey, { ...history.value, told: [...told] }));
    }
    const digest = await settlement.intoDigest?.() ?? { checks: [], writes: [] };
    return {
      unit: { checks: [found, history, ...digest.checks], writes: [...writes, ...digest.writes] },
      result,
    };
  });
}
