/**
 * The door of the portal: a link signs a customer of the application in, once. The page has the application's look,
 * also when the link or the visit is over.
 */
import { findPortalLink, redeemPortalLink, tokenHash } from "../../../../actors/accounts/portal/portal.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { networkOf } from "../../../../lib/listen/client.ts";
import { PORTAL_REMEMBERED_MS } from "../../../../lib/store/ends.ts";
import { slowGuesses } from "../../../server/auth.ts";
import { CSRF_FIELD } from "../../csrf.ts";
import { BackLink, Door, OwnBrand, Support } from "../../frame/document.tsx";
import { isFramed, isInFrame, type Look, lookOf, PLAIN } from "../../look.ts";
import { cookieOf, portalOf, sessionCookie, setCookie, visitorOf } from "../../session.ts";
import { type BareView, type OpenContext, type OpenRow, redirect, type View } from "../../table.ts";
import { appearanceOf, firstPageOf, linkQuery } from "./link_query.ts";
import { isRefusedFrame, notEmbeddable, refusedInFrame, visitEnded } from "./notices.tsx";

/**
 * The link itself only shows a button, because mail programs fetch links by themselves. In a frame nobody does that:
 * there the script goes on at once.
 */
async function portalPage(c: OpenContext): Promise<View> {
  const query = linkQuery(c.url), token = query.get("token") ?? "";
  const link = await findPortalLink(c.services, token, c.csrf);
  if (link === null) return await withoutLink(c, token);
  const own = await lookOf(c.services.kv, link.tenant_id), framed = isFramed(c.request, own);
  if (link.ends_session && isRefusedFrame(c.request, own)) return notEmbeddable(c.request, query);
  // A page that names no mode is light, and its frame should match it.
  if (link.ends_session && framed && !query.has("darkMode")) query.set("darkMode", "false");
  // In a frame on another site's page the browser keeps only cookies that are made for it.
  const abroad = framed && (c.request.headers.get("sec-fetch-site") === "cross-site" || query.has("abroad"));
  if (abroad) query.set("abroad", "1");
  const look = { ...own, ...appearanceOf(query) };
  return {
    kind: "bare",
    title: "Open your webhooks",
    look,
    // The guest cookie names the browser that may use the link again.
    cookie: c.cookie(abroad, link.ends_session && PORTAL_REMEMBERED_MS / SECOND_MS),
    body: (
      <Door brand={<OwnBrand look={look} href="/console" />}>
        <h1>Open your webhooks</h1>
        <p>See your endpoints, the events they get, and the result of each delivery.</p>
        <form
          method="post"
          action={`/console/portal?${query}`}
          class="form"
          {...(framed ? { "data-at-once": "" } : {})}
        >
          <input type="hidden" name={CSRF_FIELD} value={c.csrf} />
          <input type="hidden" name="token" value={token} />
          <input type="hidden" name="abroad" value={abroad ? "1" : ""} />
          <button type="submit" class="primary" data-busy="Opening …">Open</button>
        </form>
      </Door>
    ),
  };
}

/** Somebody comes back by an old link, or after the visit was over. A link never leads to another link's session. */
async function withoutLink(c: OpenContext, token: string): Promise<View> {
  const cookie = cookieOf(c.request.headers, sessionCookie(c.secure));
  const portal = cookie === null ? null : await portalOf(c.services, cookie);
  const hash = tokenHash("used", token, c.services.config.keyPepper);
  const isOwn = portal !== null && (token === "" || (portal.link_hash ?? hash) === hash);
  const look = isOwn ? { ...await lookOf(c.services.kv, portal.tenant_id), ...portal.appearance } : PLAIN;
  if (isOwn && await visitorOf(c.services, cookie!) !== null) return { ...redirect("/console"), look };
  return isInFrame(c.request) && !isFramed(c.request, look) ? visitEnded(linkQuery(c.url)) : over(look);
}

const over = (look: Look): BareView => ({
  kind: "bare",
  title: "This session has expired",
  status: 403,
  look,
  body: (
    <Door brand={<OwnBrand look={look} href="/console" />}>
      <h1>This session has expired</h1>
      <p>
        A link to your webhooks works once, and only for a while. Open them again from{" "}
        {look === PLAIN ? "the application that led you here" : look.name}.
      </p>
      <BackLink look={look} button />
      <Support look={look} />
    </Door>
  ),
});

/** Uses the link up. */
async function enter(c: OpenContext): Promise<View> {
  const { services, limiter, form } = c;
  slowGuesses(c.client, limiter);
  const token = form.get("token") ?? "";
  const used = await redeemPortalLink(c.services, token, {
    browser: c.csrf,
    appearance: appearanceOf(c.query),
  });
  if (used === null) {
    limiter.take("failed_auth", networkOf(c.client));
    return await withoutLink(c, token);
  }
  const { tenant_id, has_grant } = used.session.portal!, look = await lookOf(services.kv, tenant_id);
  const abroad = isFramed(c.request, look) && form.get("abroad") === "1";
  const seconds = PORTAL_REMEMBERED_MS / 1_000;
  const cookie = setCookie(sessionCookie(c.secure), used.sessionToken, seconds, c.secure, abroad);
  const first = has_grant ? firstPageOf(used.session.portal!, c.query.get("next")) : "/console";
  return { ...redirect(first, cookie), look };
}

export const portalRows: OpenRow[] = [
  { method: "GET", path: "/console/portal", reads: true, handler: portalPage },
  { method: "POST", path: "/console/portal", handler: enter, refusedInFrame },
];
