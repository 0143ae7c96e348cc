/**
 * Lets the session that created or rotated a signing secret see it again for a short time. The session's row holds only a
 * keyed digest of the secret. So no second copy exists, and a later rotation by somebody else shows this session nothing.
 */
import { createHmac } from "node:crypto";
import type { EndpointId } from "../../../lib/ids.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { isUnexpired } from "../../../lib/runtime/cache.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { PORTAL_REMEMBERED_MS } from "../../../lib/store/ends.ts";
import { setRow } from "../../../lib/store/kv.ts";
import type { SessionRow } from "../../../lib/store/rows/console.ts";
import { rowKey, SESSION_MS, type SessionDeps } from "./sessions.ts";

export const NEW_SECRET_MS = 30 * MINUTE_MS;
/** Every request of the session reads its row. */
const MAX_NEW_SECRETS = 50;
/** The instance that wrote the row may be ahead by this much. */
const CLOCK_SKEW_MS = 5 * MINUTE_MS;

const digestOf = ({ pepper }: SessionDeps, id: EndpointId, secret: string): string =>
  createHmac("sha256", pepper).update(`new-secret:${id}:${secret}`).digest("base64url");

export const newSecretsOf = (session: SessionRow, now: number): NonNullable<SessionRow["new_secrets"]> =>
  session.new_secrets?.filter(({ until }) => isUnexpired(until, now, NEW_SECRET_MS + CLOCK_SKEW_MS)) ?? [];

/** @param token of the session's cookie */
export function rememberNewSecret(
  d: SessionDeps,
  token: string,
  id: EndpointId,
  secret: string,
): Promise<void> {
  return change(d.committer, id, async () => {
    const { key, value: session, versionstamp } = await d.kv.get(rowKey(d, token)), now = d.now();
    if (session === null) return { unit: null, result: undefined };
    const added = {
      digest: digestOf(d, id, secret),
      until: Math.min(now + NEW_SECRET_MS, session.expires_at),
    };
    const row = { ...session, new_secrets: [added, ...newSecretsOf(session, now)].slice(0, MAX_NEW_SECRETS) };
    const writes = [setRow(key, row, { expireIn: session.portal ? PORTAL_REMEMBERED_MS : SESSION_MS })];
    return { unit: { checks: [{ key, versionstamp }], writes }, result: undefined };
  });
}

/** Until when the session may see the secret, in Unix ms. Undefined: it may not. */
export function visibleUntil(
  d: SessionDeps,
  session: SessionRow,
  id: EndpointId,
  secret: string,
): number | undefined {
  const digest = digestOf(d, id, secret);
  return newSecretsOf(session, d.now()).find((one) => one.digest === digest)?.until;
}
