/**
 * Signs in to the console and out of it. The sessions of an operator, who is a person or a platform key, are listed in one
 * row, so that an admin can see and end them.
 */
import type { Identity } from "../../../lib/oidc/identity.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import { type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import {
  consoleKeys,
  type OperatorId,
  type SessionRow,
  type SignInRow,
} from "../../../lib/store/rows/console.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { auditWrites } from "../../audit/write.ts";
import { signInChanges } from "../model/audit_fields.ts";
import { refuseStronger } from "../keys/key_rules.ts";
import { isGood, newToken, type PortalDeps, tokenHash } from "../portal/portal.ts";
import { keyOfLookup, matchesOf, personId, personKey } from "../keys/people.ts";
import { closeSession, readSession, SESSION_MS } from "./sessions.ts";

/** A further sign-in ends the oldest session. So the row fits one value, and one commit can end all. */
export const MAX_SESSIONS_PER_OPERATOR = 200;
/** A person's portal links work only while the row exists. */
export const PERSON_KEPT_MS = 9 * DAY_MS;

const removeSession = ({ hash }: { hash: string }): Write => ({
  op: "delete",
  key: consoleKeys.session(hash),
});

const save = (row: SignInRow, now: number): Write =>
  setRow(consoleKeys.signIn(row.id), row, { expireIn: Math.max(1, row.expires_at - now) });

const auditOf = (
  d: PortalDeps,
  action: string,
  by: KeyRow | null,
  { id }: SignInRow,
  changes?: FieldChange[],
): Write[] => auditWrites(d, { action, by, tenant: null, partner: null, subject: id, changes });

function sessionWrite(hash: string, lookup: string, now: number): Write {
  const row: SessionRow = { lookup, portal: null, created_at: now, expires_at: now + SESSION_MS };
  return setRow(consoleKeys.session(hash), row, { expireIn: SESSION_MS });
}

/** Commits what `build` makes of an operator's row, unless the row has changed meanwhile. */
function update(
  d: PortalDeps,
  id: OperatorId,
  build: (row: SignInRow | null, now: number) => Promise<Write[]> | Write[],
): Promise<void> {
  return change(d.committer, `sign-ins of ${id}`, async () => {
    const key = consoleKeys.signIn(id), { value, versionstamp } = await d.kv.get(key);
    const writes = await build(value, d.now());
    return {
      unit: writes.length === 0 ? null : { checks: [{ key, versionstamp }], writes },
      result: undefined,
    };
  });
}

/** @param key absent for a person @returns the token for the cookie */
async function addSession(
  d: PortalDeps,
  operator: Pick<SignInRow, "id" | "lookup" | "person">,
  key?: KeyRow,
): Promise<string> {
  const token = newToken(d.random), hash = tokenHash("session", token, d.pepper);
  await update(d, operator.id, (old, now) => {
    const sessions = [...old?.sessions ?? [], { hash, expires_at: now + SESSION_MS }]
      .filter(({ expires_at }) => expires_at > now);
    const row: SignInRow = {
      ...operator,
      lookup: old?.lookup ?? operator.lookup,
      sessions: sessions.slice(-MAX_SESSIONS_PER_OPERATOR),
      signed_in_at: now,
      expires_at: now + (key ? SESSION_MS : PERSON_KEPT_MS),
    };
    return [
      sessionWrite(hash, row.lookup, now),
      save(row, now),
      ...sessions.slice(0, -MAX_SESSIONS_PER_OPERATOR).map(removeSession),
      ...auditOf(d, key ? "key.signed_in" : "person.signed_in", key ?? personKey(d, row), row),
    ];
  });
  return token;
}

/** Starts a session of an API key, which the caller has checked. @returns the token for the cookie */
export async function signInKey(d: PortalDeps, key: KeyRow, lookup: string): Promise<string> {
  if (key.level === "platform") {
    return await addSession(d, { id: key.id, lookup, person: null }, key);
  }
  const token = newToken(d.random), hash = tokenHash("session", token, d.pepper);
  await d.committer.commit({ checks: [], writes: [sessionWrite(hash, lookup, d.now())] });
  return token;
}

/**
 * Starts a session of a person whom the provider has identified. What the provider says now also holds for the person's
 * earlier sessions and links.
 * @returns the token for the cookie, or null if the person has no role
 */
export async function signInPerson(d: PortalDeps, identity: Identity): Promise<string | null> {
  const { issuer, roles } = d.oidc!.settings, { subject, name, email } = identity;
  const id = personId(issuer, subject), matches = matchesOf(identity, roles);
  if (matches.length > 0) {
    return await addSession(d, {
      id,
      lookup: `${id}.${d.ids.ulid()}`,
      person: { issuer, name, email, matches },
    });
  }
  await endSignIns(d, id, null);
  return null;
}

/** Ends one session, of the console or of a portal. */
export async function signOut(d: PortalDeps, token: string): Promise<void> {
  const session = await readSession(d, token);
  if (session === null) return;
  await closeSession(d, token, session);
  const key = session.portal === null ? await keyOfLookup(d, session.lookup) : null;
  if (key?.level !== "platform") return;
  const hash = tokenHash("session", token, d.pepper);
  await update(
    d,
    key.id,
    (row, now) =>
      row === null ? [] : [save({ ...row, sessions: row.sessions.filter((one) => one.hash !== hash) }, now)],
  );
}

/**
 * Ends all sessions of an operator, and a person's portal links. Doing it twice changes nothing.
 * @param by null when the provider no longer gives the person a role
 * @throws ApiError 403 when the operator may do more than `by`
 */
export function endSignIns(d: PortalDeps, id: OperatorId, by: KeyRow | null): Promise<void> {
  return update(d, id, async (row) => {
    if (row === null) return [];
    const key = await keyOfLookup(d, row.lookup);
    if (by !== null && key !== null) refuseStronger("sign out", key, by);
    return [
      { op: "delete", key: consoleKeys.signIn(id) },
      ...row.sessions.map(removeSession),
      ...auditOf(d, "sign_in.ended", by, row, signInChanges(row)),
    ];
  });
}

export interface SignIn {
  /** The key that the operator acts as. */
  key: KeyRow;
  signed_in_at: number;
  /** The open sessions, oldest first. A person without any may still have portal links. */
  sessions: SignInRow["sessions"];
}

/** Null: the operator has no access that could be ended. */
async function signInOf(d: PortalDeps, row: SignInRow | null): Promise<SignIn | null> {
  const now = d.now();
  if (row === null || row.expires_at <= now) return null;
  const sessions = row.sessions.filter(({ expires_at }) => expires_at > now);
  if (row.person === null && sessions.length === 0) return null;
  const key = row.person === null ? await keyOfLookup(d, row.lookup) : personKey(d, row);
  return key !== null && isGood(key, now) ? { key, signed_in_at: row.signed_in_at, sessions } : null;
}

export const readSignIn = async (d: PortalDeps, id: OperatorId): Promise<SignIn | null> =>
  signInOf(d, (await d.kv.get(consoleKeys.signIn(id))).value);

/** People first, then keys. */
export const listSignIns = (d: PortalDeps): Listing<SignIn | null> =>
  resolved(
    listRows(d.kv, consoleKeys.signIns()),
    (rows) => Promise.all(rows.map(({ value }) => signInOf(d, value))),
  );
