/** Selects the audit entries that a promotion looks at. Pure. */
import type { LaterChange } from "./protocol.ts";

/** These have changed nothing that lasts: a promotion ends all sessions and portal links, and relays report again. */
const WITHOUT_EFFECT =
  /\.(signed_in|tested|secret_read|headers_read|redelivered|replayed|resent|retried)$|^(outbox|portal_link|sign_in|store)\./;

/** The fields of `webhook.updated` that a later entry can set back. */
const SWITCHES = ["enabled", "paused"];

export const hasEffect = ({ action }: Pick<LaterChange, "action">): boolean => !WITHOUT_EFFECT.test(action);

/** The new value of a field. Undefined: the entry has not changed it. */
export const valueOf = ({ changes }: LaterChange, name: string): unknown =>
  changes.find(({ field }) => field === name)?.new;

export const addedOutboxes = (entries: readonly LaterChange[]): string[] =>
  entries.filter(({ action }) => action === "outbox.added").map((entry) => `${valueOf(entry, "name")}`);

/** Oldest first, and without what a later entry has undone or made pointless. */
export function netChanges(entries: readonly LaterChange[]): LaterChange[] {
  const newestFirst = entries.filter(hasEffect).toSorted((a, b) => b.at - a.at || (a.id < b.id ? 1 : -1));
  const deleted = new Set<string | null>(), decided = new Set<string>(), net: LaterChange[] = [];
  const isLast = (what: string): boolean => !decided.has(what) && Boolean(decided.add(what));
  for (const entry of newestFirst) {
    const { action, subject, tenant_id } = entry;
    if (deleted.has(tenant_id) || deleted.has(subject)) continue;
    if (/^(tenant|webhook|source)\.deleted$/.test(action)) deleted.add(subject);
    if (/^partner\.(suspended|active)$/.test(action) && !isLast(subject)) continue;
    const changes = entry.changes.filter(({ field }) =>
      !action.startsWith("webhook.") || !SWITCHES.includes(field) || isLast(`${subject} ${field}`)
    );
    if (changes.length > 0 || entry.changes.length === 0) net.push({ ...entry, changes });
  }
  return net.reverse();
}
