/** The user of a portal link, as the host application names them. It grants nothing: only the audit log reads it. */
import * as z from "zod";
import type { Actor } from "../../../lib/store/rows/audit.ts";
import { actorOf, type By } from "../../audit/actor.ts";
import { maskText } from "../../audit/mask.ts";

export const MAX_USER_CHARS = 256;
/** A shorter session id is too easy to guess to be a credential. */
const SESSION_ID_CHARS = 16;

/** Bidirectional overrides could move a name in front of the words that mark it as a portal user's. */
const CONTROLS = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;
const text = z.string().max(MAX_USER_CHARS);

export const portalUser = z.union([
  text.min(1),
  z.int(),
  z.strictObject({ id: z.union([text, z.int()]).nullish(), name: text.nullish(), email: text.nullish() }),
], `must be a string, or an object with id, name or email, of at most ${MAX_USER_CHARS} characters each`);
export type PortalUser = z.infer<typeof portalUser>;

const isAddress = (text: string): boolean => /^[^\s@]+@[^\s@]+$/.test(text);

export function portalActor(user: PortalUser | null | undefined, creator: By): Actor {
  if (typeof user === "number") user = String(user);
  const fields = typeof user === "string" ? { [isAddress(user) ? "email" : "id"]: user } : user ?? {};
  const given = Object.entries(fields)
    .map((
      [name, value],
    ) => [name, maskText(String(value ?? "").replace(CONTROLS, " ").trim().toWellFormed())])
    .filter(([, value]) => value !== "");
  return { ...Object.fromEntries(given), type: "portal", link_created_by: actorOf(creator) };
}

/** Svix's `sessionId` may be the application's own session token, so only the start of a long one is kept. */
export const userOfSessionId = (id: string): string =>
  id.length <= SESSION_ID_CHARS || isAddress(id)
    ? id
    : `${id.slice(0, Math.min(id.length / 2, SESSION_ID_CHARS))}…`;
