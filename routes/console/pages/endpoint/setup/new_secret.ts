/** Carries a new signing secret from the form that created it to the setup page, and decides who sees it there. */
import { currentSecret } from "../../../../../actors/accounts/endpoints/credentials/signing_secret.ts";
import { rememberNewSecret, visibleUntil } from "../../../../../actors/accounts/sessions/new_secrets.ts";
import type { EndpointId } from "../../../../../lib/ids.ts";
import type { SessionRow } from "../../../../../lib/store/rows/console.ts";
import { sessionsOf, visitorOf } from "../../../session/visitor.ts";
import type { EndpointCreated } from "../../../shapes.ts";
import { type ConsoleContext, redirect, type View } from "../../../table.ts";
import type { SettingsForm } from "../settings/frame.tsx";

export interface NewSecret {
  secret: string;
  /** Unix ms. */
  until: number;
}

/** A form that is sent again brings no secret. Its first request has remembered it. */
export async function toSetup(
  c: ConsoleContext,
  { id, secret, rotation = "rotated" }: EndpointCreated,
  done: "added" | "rotated",
): Promise<View> {
  if (secret) {
    await rememberNewSecret(c.services, c.cookies.tokens.get(c.mount.cookie)!, id as EndpointId, secret);
  }
  const outcome = rotation === "rotated" ? "" : `&rotation=${rotation}`;
  return redirect(`/console/endpoints/${id}/setup?done=${done}${outcome}`);
}

const userOf = ({ lookup, portal }: SessionRow): string =>
  JSON.stringify([lookup, portal?.tenant_id, portal?.actor]);

/**
 * Each reload of an application's page opens a new portal session. So a portal also shows the secret while this browser
 * holds the session that created it, if that session is the same user's and has not ended.
 */
export async function newSecretOf({ c, row, isReadOnly }: SettingsForm): Promise<NewSecret | null> {
  const { services, visitor } = c,
    secret = isReadOnly || c.mount.preview ? null : await currentSecret(services, row);
  if (secret === null) return null;
  for (const session of visitor.portal ? await sessionsOf(c) : [visitor.session]) {
    const until = userOf(session) === userOf(visitor.session) &&
      visibleUntil(services, session, row.id, secret);
    if (until && await visitorOf(services, session)) return { secret, until };
  }
  return null;
}
