/**
 * The start of a URL says which of a browser's sessions it belongs to. The server strips that mount from requests and
 * adds it to links and redirects, so pages only know `/console/…`.
 *
 *   /console/…                 the operator's session
 *   /console/p/3fa9c1d27b/…    one portal session
 *   /console/preview/ten_…/…   a tenant's portal, seen through the operator's session
 */
import type { TenantId } from "../../../lib/ids.ts";
import { rewriteLinks } from "../../server/paths/base_path.ts";
import type { CookieName } from "./cookies.ts";

export interface Mount {
  path: string;
  cookie: CookieName;
  preview: TenantId | undefined;
}

const MOUNT = /^\/console\/(?:p\/([0-9a-f]{10})|preview\/(ten_\w{26}))(?=\/|$)/;

export function mountOfPath(pathname: string): Mount {
  const [path = "/console", id, preview] = MOUNT.exec(pathname) ?? [];
  return { path, cookie: id ? `portal_${id}` : "session", preview: preview as TenantId | undefined };
}

export const mountOfCookie = (name: CookieName): Mount => mountOfPath(name.replace("portal_", "/console/p/"));

/** All sessions share the assets, so that the browser caches them once. */
export const mounted = (mount: Mount, link: string): string =>
  link.replace(/^\/console(?!\/(?:assets|p)\/)(?=[/?#]|$)/, mount.path);

export const mountedHtml = (mount: Mount, html: string): string =>
  mount.path === "/console" ? html : rewriteLinks(html, (link) => mounted(mount, link));
