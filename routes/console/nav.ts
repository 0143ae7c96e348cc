/** The entries of the navigation. A page says with `nav` which of them is current. */
import { holds } from "../../actors/accounts/reach.ts";
import type { Permission } from "../../lib/store/rows/control.ts";
import type { Place } from "./reach.ts";
import type { Visitor } from "./table.ts";

interface Entry {
  text: string;
  /** Follows the address of the place, or of the console. */
  path: string;
  /** What the key must hold to see it. */
  needs?: Permission;
  /** What else must be true. */
  where?(place: Place, visitor: Visitor): boolean;
}

const ofTenant = (place: Place): boolean => place.tenant !== null;
const ofCustomer = (place: Place, { key }: Visitor): boolean => ofTenant(place) && key.level === "tenant";
/** Whether the visitor's key says how the portal of the place's customers looks. */
export const ownsPortal = ({ scope: { level } }: Place, { key }: Visitor): boolean =>
  level === key.level && level !== "tenant";
const notOfIdentity = (_: Place, { key }: Visitor): boolean => key.level !== "identity";

/** Pages of the place that is shown. */
const OF_PLACE = {
  start: { text: "Get started", path: "/start", needs: "webhooks:manage", where: ofCustomer },
  now: { text: "Dashboard", path: "", needs: "webhooks:read" },
  endpoints: { text: "Endpoints", path: "/endpoints", needs: "webhooks:read" },
  attempts: { text: "Failed attempts", path: "/attempts", needs: "webhooks:read" },
  events: { text: "Events", path: "/events", needs: "events:read" },
  live: { text: "Live tail", path: "/live", needs: "events:read" },
  catalogue: { text: "Event types", path: "/catalogue", needs: "events:read" },
  alerts: {
    text: "E-mail alerts",
    path: "/email-alerts",
    needs: "webhooks:read",
    where: (place, visitor) => ofTenant(place) && notOfIdentity(place, visitor),
  },
  access: {
    text: "Portal links",
    path: "/access",
    needs: "webhooks:manage",
    where: (place, visitor) => ofTenant(place) && notOfIdentity(place, visitor) && !visitor.portal,
  },
  branding: { text: "Portal branding", path: "/branding", needs: "webhooks:manage", where: ownsPortal },
  settings: {
    text: "Manage tenant",
    path: "/settings",
    needs: "tenants:manage",
    where: (place, visitor) => ofTenant(place) && notOfIdentity(place, visitor),
  },
  keys: { text: "API keys", path: "/keys", needs: "keys:manage" },
  audit: { text: "Audit log", path: "/audit", needs: "audit:read", where: notOfIdentity },
} as const satisfies Record<string, Entry>;

/** Pages of the whole service, for platform keys. */
const OF_SERVICE = {
  "dead-letters": { text: "Dead letters", path: "/dead-letters", needs: "platform:ops" },
  outboxes: { text: "Outboxes", path: "/outboxes", needs: "platform:ops" },
  scopes: { text: "Tenants and partners", path: "/scopes" },
} as const satisfies Record<string, Entry>;

export type NavName = keyof typeof OF_PLACE | keyof typeof OF_SERVICE;

/** An entry as the frame shows it. */
export interface NavLink {
  name: string;
  href: string;
  text: string;
}

export const linksOfPlace = (place: Place, visitor: Visitor): NavLink[] =>
  links(OF_PLACE, `/console/${place.path}`, place, visitor);

export const linksOfService = (place: Place, visitor: Visitor): NavLink[] =>
  links(OF_SERVICE, "/console", place, visitor);

function links(entries: Record<string, Entry>, base: string, place: Place, visitor: Visitor): NavLink[] {
  return Object.entries(entries)
    .filter(([, { needs, where }]) =>
      (needs === undefined || holds(visitor.key, needs)) && (where?.(place, visitor) ?? true)
    )
    .map(([name, { path, text }]) => ({ name, href: base + path, text }));
}
