/** The entries of the navigation. A page says with `nav` which of them is current. */
import { holds } from "../../../actors/accounts/model/reach.ts";
import type { Permission } from "../../../lib/store/rows/control.ts";
import type { Place } from "../reach.ts";
import type { Visitor } from "../table.ts";
import type { IconName } from "../ui/icon.tsx";
import { seesSources } from "../parts/source.tsx";

export type NavName =
  | "dashboard"
  | "events"
  | "endpoints"
  | "sources"
  | "tenants"
  | "event-types"
  | "portal"
  | "system"
  | "settings"
  | "docs";

export type NavLink = readonly [name: NavName, text: string, icon: IconName, href: string];
/** `false`: the visitor may not open the page. */
type Entry = readonly [NavName, string, IconName, string | false];

/** Whether the visitor's key says how the portal of the place's customers looks. */
export const ownsPortal = ({ scope: { level } }: Place, { key }: Visitor): boolean =>
  level === key.level && level !== "tenant";

export const reachesTenants = ({ key }: Visitor): boolean =>
  key.level === "platform" || key.level === "partner";

/** The links that the visitor may open, under their headings. */
export function navigation(place: Place, visitor: Visitor): [heading: string, NavLink[]][] {
  const { key } = visitor,
    isIdentity = key.level === "identity",
    isTenant = place.tenant !== null && !isIdentity;
  const to = (path: string, needs: Permission): string | false =>
    holds(key, needs) && `/console/${place.path}${path}`;
  const tenant = isTenant && (to("/settings", "tenants:read") || to("/email-alerts", "webhooks:read"));
  const groups: Record<string, Entry[]> = {
    Monitor: [
      ["dashboard", "Dashboard", "layoutDashboard", to("", "webhooks:read")],
      ["events", "Events", "zap", to("/events", "events:read")],
      ["endpoints", "Endpoints", "globe", to("/endpoints", "webhooks:read")],
      ["sources", "Sources", "download", seesSources(visitor) && to("/sources", "webhooks:read")],
    ],
    Manage: [
      [
        "tenants",
        tenant ? "Tenant" : "Tenants",
        "building",
        tenant || reachesTenants(visitor) && "/console/tenants",
      ],
      ["event-types", "Event types", "braces", to("/event-types", "events:read")],
      [
        "portal",
        "Portal",
        "appWindow",
        (isTenant || ownsPortal(place, visitor)) && to("/portal", "webhooks:operate"),
      ],
    ],
    Admin: [
      [
        "system",
        "System",
        "server",
        key.level === "platform" && holds(key, "platform:read") && "/console/system",
      ],
      [
        "settings",
        "Settings",
        "settings2",
        to("/keys", "keys:manage") || !isIdentity && to("/audit", "audit:read"),
      ],
    ],
  };
  return Object.entries(groups).flatMap(([heading, entries]) => {
    const links = entries.filter((entry): entry is NavLink => entry[3] !== false);
    return links.length === 0 ? [] : [[heading, links]];
  });
}
