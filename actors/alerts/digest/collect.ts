/** Collects the alerts that are over a budget in one queued e-mail for each address, whatever their scopes. */
import type { EndpointId } from "../../../lib/ids.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";
import { setRow } from "../../../lib/store/kv.ts";
import {
  type AlertDigest,
  alertKeys,
  type DigestEntry,
  type QueuedEmail,
} from "../../../lib/store/rows/alerts.ts";
import type { AlertDeps } from "../lists.ts";
import { type Lease, newEmail } from "../queue.ts";

const MAX_DIGEST_ENDPOINTS = 50;

/** A digest that is being sent takes no more alerts. */
const openDigest = (queue: QueuedEmail[] | null): QueuedEmail | undefined =>
  queue?.at(-1)?.lease === null ? queue.at(-1) : undefined;

/** Whether a digest has an earlier alert of this endpoint. A later one joins it, or it would arrive first. */
export async function followsDigest(d: AlertDeps, { target, email }: Lease): Promise<boolean> {
  const { value } = await d.kv.get(alertKeys.digests(email.to));
  return (value ?? []).some(({ digest }) =>
    digest!.entries.some(({ endpoint }) => endpoint === target.subject)
  );
}

/** For the commit in which the alert leaves its own queue. @param due of a new digest */
export async function digestUnit(d: AlertDeps, { target, email }: Lease, due: number): Promise<Unit> {
  const key = alertKeys.digests(email.to),
    found = await d.kv.get(key),
    { kind, at, degraded, delayed, unresolved } = email.notice!;
  const open = openDigest(found.value) ?? newEmail(d, email.to, null, due);
  const entry: DigestEntry = {
    scope: target.scope,
    endpoint: target.subject as EndpointId,
    kind,
    at,
    alerts: 1,
  };
  if (degraded || delayed || unresolved) entry.status = unresolved ? "closed" : "degraded";
  const digest = withEntry(open.digest ?? { entries: [], unlisted: 0 }, entry);
  const others = (found.value ?? []).filter((one) => one !== open);
  return { checks: [found], writes: [setRow(key, [...others, { ...open, digest, created_at: d.now() }])] };
}

/** The entries of the scope that has the most. */
export const largestScope = <T extends DigestEntry>(entries: readonly T[]): T[] =>
  [...Map.groupBy(entries, ({ scope }) => scope).values()].sort((a, b) => b.length - a.length)[0] ?? [];

/** A full digest drops an entry of its largest scope, so that one tenant cannot crowd out another (F1). */
function withEntry(digest: AlertDigest, entry: DigestEntry): AlertDigest {
  const earlier = digest.entries.find(({ endpoint }) => endpoint === entry.endpoint);
  const alerts = entry.alerts + (earlier?.alerts ?? 0);
  const entries = [...digest.entries.filter((one) => one !== earlier), { ...entry, alerts }];
  if (entries.length <= MAX_DIGEST_ENDPOINTS) return { ...digest, entries };
  const dropped = largestScope(entries)[0]!;
  return { entries: entries.filter((one) => one !== dropped), unlisted: digest.unlisted + dropped.alerts };
}
