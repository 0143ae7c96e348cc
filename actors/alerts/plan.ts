/** Turns an endpoint's notices into one e-mail per address, in the commit that deletes them. It damps flapping. */
import type { EndpointId } from "../../lib/ids.ts";
import { DAY_MS, HOUR_MS, SECOND_MS } from "../../lib/limits.ts";
import { change } from "../../lib/store/commit/change.ts";
import { ALERT_EXPIRY_MS } from "../../lib/store/ends.ts";
import { setRow, type Write } from "../../lib/store/kv.ts";
import { type AlertHistory, alertKeys, type AlertNotice } from "../../lib/store/rows/alerts.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { type AlertDeps, type AlertTarget, confirmedRecipients, listWrite } from "./lists.ts";
import { headsOf, newEmail, queueName } from "./queue.ts";
import { addressKey } from "./tokens.ts";

/** The least time since an endpoint's last alert of a kind, by how many it had in 24 hours. */
const ALERT_GAPS_MS: readonly number[] = [0, 0, HOUR_MS, 2 * HOUR_MS, 4 * HOUR_MS];
/** The receiver's response is stored by a commit of its own, just after the notice. */
const RESPONSE_STORED_MS = SECOND_MS;
const NOTICES_PER_COMMIT = 100;
/** With so many e-mails waiting for an address, a new incident replaces all but the oldest. */
const MAX_WAITING = 3;
const NO_HISTORY: AlertHistory = { last: null, failing: [], disabled: [], told: [] };

/** When a notice may be mailed, Unix ms. Null: never. */
function releaseTime(notice: AlertNotice, history: AlertHistory, now: number): number | null {
  if (notice.kind === "recovered") return history.last === "recovered" || history.last === null ? null : now;
  if (notice.kind === "failing" && notice.continues && history.last === "failing") return null;
  const recent = history[notice.kind].filter((at) => now - at < DAY_MS);
  const gap = ALERT_GAPS_MS[Math.min(recent.length, ALERT_GAPS_MS.length - 1)]!;
  return gap === 0 ? now : recent.at(-1)! + gap;
}

function withNotice(history: AlertHistory, { kind }: AlertNotice, now: number): AlertHistory {
  if (kind === "recovered") return { ...history, last: kind };
  return { ...history, last: kind, [kind]: [...history[kind], now].slice(-ALERT_GAPS_MS.length) };
}

/**
 * A notice that is held back stays in the store until its time, and is dropped once a later one follows it.
 * @returns when to look again, Infinity for never
 */
export function planEmails(d: AlertDeps, target: AlertTarget): Promise<number> {
  const { scope } = target, id = target.subject as EndpointId;
  const queueKey = alertKeys.queue(scope, id), historyKey = alertKeys.history(scope, id);
  return change(d.committer, queueName(target), async () => {
    // Read before the notices: whoever takes those meanwhile also changes the history, which fails the check.
    const checks = await d.kv.getMany([endpointKeys.endpoint(id), queueKey, historyKey]);
    const [{ value: endpoint }, { value: waiting }, { value: stored }] = checks;
    const prefix = alertKeys.noticesOfEndpoint(scope, id);
    const notices = await Array.fromAsync(d.kv.list({ prefix }, { limit: NOTICES_PER_COMMIT }));
    const isGone = endpoint === null || endpoint.deleted_at !== null, now = d.now();
    const recipients = await confirmedRecipients(d.kv, target);
    const addresses = new Set(recipients.map(({ address }) => addressKey(d.hashKey, address)));
    let history = stored ?? NO_HISTORY, queue = (waiting ?? []).filter(({ to }) => addresses.has(to));
    let next = notices.length === NOTICES_PER_COMMIT ? now : Infinity;
    const writes: Write[] = [];
    for (const [i, { key, value: notice }] of notices.entries()) {
      const isExpired = d.horizon() - notice.at > ALERT_EXPIRY_MS;
      const at = isGone || isExpired || addresses.size === 0 ? null : releaseTime(notice, history, now);
      const isHeld = at !== null && at > now;
      if (isHeld && i === notices.length - 1) {
        next = Math.min(next, at);
        break;
      }
      writes.push({ op: "delete", key });
      // Enabling an endpoint writes no notice, so a `disabled` that was held back may be outdated.
      const isOutdated = notice.kind === "disabled" && endpoint?.enabled && notices.length === i + 1;
      if (at === null || isHeld || isOutdated) continue;
      history = withNotice(history, notice, now);
      for (const to of addresses) {
        if (notice.kind !== "recovered" && queue.filter((email) => email.to === to).length >= MAX_WAITING) {
          const heads = headsOf(queue);
          queue = queue.filter((email) => email.to !== to || heads.includes(email));
        }
        queue.push(newEmail(d, to, notice, notice.at + RESPONSE_STORED_MS));
      }
    }
    if (writes.length === 0) return { unit: null, result: next };
    if (!isGone) {
      const told = history.told.filter((one) => recipients.some(({ id }) => id === one));
      writes.push(listWrite(queueKey, queue), setRow(historyKey, { ...history, told }));
    }
    return { unit: { checks, writes }, result: next };
  });
}
