/** Decides who makes a request, or where a browser without a session is sent. */
import { PORTAL_SESSION_PREFIX } from "../../../actors/accounts/portal/portal.ts";
import { previewSession } from "../../../actors/accounts/portal/preview.ts";
import { readSession } from "../../../actors/accounts/sessions/sessions.ts";
import { type OpenContext, redirect, type RedirectView, type Visitor } from "../table.ts";
import { mounted } from "./mounts.ts";
import { visitorOf, visitorsOf } from "./visitor.ts";

type Context = Pick<OpenContext, "url" | "mount" | "cookies" | "services">;

/** The part of a path that says whose page it is. An endpoint's or an event's path has none. */
const OWNER = /^\/console\/(platform|tenants|system|ptn_|ten_\w+)/;

/** @throws ApiError 404 for a preview that is out of the operator's reach */
export async function identify(c: Context, method: string): Promise<Visitor | RedirectView> {
  const { services, mount } = c, token = c.cookies.tokens.get(mount.cookie);
  const session = token === undefined ? null : await readSession(services, token);
  let visitor = await visitorOf(services, session);
  if (visitor !== null && mount.preview !== undefined) {
    visitor = await visitorOf(services, await previewSession(services.kv, visitor, mount.preview));
  }
  // The prefix also tells after the tenant's deletion has removed the row.
  const wasPortal = Boolean(session?.portal ?? token?.startsWith(PORTAL_SESSION_PREFIX));
  return visitor ?? redirect(await nextStep(c, method === "GET", wasPortal));
}

/**
 * Operators sign in, and then return to the page. Customers have no key: a plain URL leads them into their open portal,
 * and after their session they are shown the return link.
 */
async function nextStep(c: Context, isGet: boolean, wasPortal: boolean): Promise<string> {
  if (c.mount.path !== "/console") return "/console/portal";
  const { pathname, search } = c.url, owner = OWNER.exec(pathname)?.[1];
  const wasOperator = !wasPortal && c.cookies.tokens.has("session");
  if (isGet && !wasOperator) {
    for await (const { key, mount } of visitorsOf(c)) {
      if (owner === undefined || owner === key.tenant_id) return mounted(mount, pathname + search);
    }
  }
  if (wasPortal) return "/console/portal";
  const query = new URLSearchParams();
  if (isGet && pathname !== "/console") query.set("next", pathname + search);
  if (wasOperator) query.set("ended", "1");
  return `/console/sign-in${query.size > 0 ? `?${query}` : ""}`;
}
