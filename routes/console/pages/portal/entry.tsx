/** The portal's entry: a link signs a customer in, once. Its pages have the application's look, also after the session. */
import { findPortalLink, redeemPortalLink, tokenHash } from "../../../../actors/accounts/portal/portal.ts";
import { networkOf } from "../../../../lib/listen/client.ts";
import { PORTAL_REMEMBERED_MS } from "../../../../lib/store/ends.ts";
import { slowGuesses } from "../../../server/auth.ts";
import { CSRF_FIELD } from "../../csrf.ts";
import { isInFrame, lookOf, PLAIN } from "../../look.ts";
import { mounted } from "../../session/mounts.ts";
import { addPortal, sessionsOf, visitorOf } from "../../session/visitor.ts";
import { door, type OpenContext, type OpenRow, redirect, type View } from "../../table.ts";
import { Hidden } from "../../ui/kit.ts";
import { appearanceOf, firstPageOf, linkQuery } from "./link_query.ts";
import { expired, refusedFrame, refusedInFrame } from "./notices.tsx";

/** The link only shows a button, because mail programs fetch links by themselves. In a frame the script presses it. */
async function entryPage(c: OpenContext): Promise<View> {
  const query = linkQuery(c.url), token = query.get("token") ?? "";
  const link = await findPortalLink(c.services, token, c.csrf);
  if (link === null) return await withoutLink(c, token);
  const look = await lookOf(c.services.kv, link.tenant_id), framed = isInFrame(c.request);
  const refusal = framed && refusedFrame(c, look);
  if (refusal) return refusal;
  // For svix-react, a page that names no mode is light.
  if (link.ends_session && framed && !query.has("darkMode")) query.set("darkMode", "false");
  const abroad = framed && (c.request.headers.get("sec-fetch-site") === "cross-site" || query.has("abroad"));
  if (abroad) query.set("abroad", "1");
  // The guest cookie names the browser that may use the link again.
  c.keepGuest(abroad, link.ends_session && PORTAL_REMEMBERED_MS);
  return door(
    "Open your webhooks",
    <form method="post" action={`/console/portal?${query}`} class="stack" data-at-once={framed || undefined}>
      <p class="muted">Your endpoints, their events, and the result of each delivery.</p>
      <Hidden values={{ [CSRF_FIELD]: c.csrf, token, abroad: abroad ? "1" : "" }} />
      <button type="submit" class="button primary" data-busy="Opening…">Open</button>
    </form>,
    { look: { ...look, ...appearanceOf(query) } },
  );
}

/** Somebody comes back by a used link, or after the session. A link never leads to another link's session. */
async function withoutLink(c: OpenContext, token: string): Promise<View> {
  const hash = tokenHash("used", token, c.services.pepper);
  const session = (await sessionsOf(c)).find(({ portal, mount }) =>
    portal && (token === "" ? mount.path === c.mount.path : (portal.link_hash ?? hash) === hash)
  );
  if (!session?.portal) return expired(c, PLAIN);
  const { portal, mount } = session;
  if (await visitorOf(c.services, session)) return redirect(mounted(mount, firstPageOf(portal, null)));
  return expired(c, { ...await lookOf(c.services.kv, portal.tenant_id), ...portal.appearance });
}

/** Uses the link up. */
async function enter(c: OpenContext): Promise<View> {
  slowGuesses(c.client, c.limiter);
  const token = c.form.get("token") ?? "", appearance = appearanceOf(c.query);
  const used = await redeemPortalLink(c.services, token, { browser: c.csrf, appearance });
  if (used === null) {
    c.limiter.take("failed_auth", networkOf(c.client));
    return await withoutLink(c, token);
  }
  const mount = await addPortal(c, used.sessionToken, isInFrame(c.request) && c.form.get("abroad") === "1");
  return redirect(mounted(mount, firstPageOf(used.session.portal!, c.query.get("next"))));
}

export const portalRows: OpenRow[] = [
  { method: "GET", path: "/console/portal", reads: true, handler: entryPage },
  { method: "POST", path: "/console/portal", handler: enter, refusedInFrame },
];
