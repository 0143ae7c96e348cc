/** The three roles. A role is a list of permissions: a person has one, and a key can be created from one. Pure. */
import type { KeyRow, Permission } from "../../../lib/store/rows/control.ts";
import { atLevel, BASE_PERMISSIONS, grants } from "./permissions.ts";

/** Weakest first. */
export const ROLE_NAMES = ["viewer", "support", "admin"] as const;
export type Role = typeof ROLE_NAMES[number];

const READING: readonly Permission[] = [
  "webhooks:read",
  "events:read",
  "tenants:read",
  "partners:read",
  "audit:read",
  "platform:read",
];

/** At the platform level. A partner's or a tenant's key gets the part that `atLevel` leaves. */
export const ROLES: Record<Role, readonly Permission[]> = {
  viewer: READING,
  support: [...READING, "webhooks:operate"],
  admin: BASE_PERMISSIONS,
};

export const ROLE_LABELS: Record<Role, string> = { viewer: "Viewer", support: "Support", admin: "Admin" };

/** The role that allows exactly what the key may do at its level. An identity's key has none. */
export function roleOf({ level, permissions }: Pick<KeyRow, "level" | "permissions">): Role | null {
  if (level === "identity") return null;
  return ROLE_NAMES.find((role) =>
    atLevel(ROLES[role], level).every((one) => grants(permissions, one)) &&
    permissions.every((one) => grants(ROLES[role], one))
  ) ?? null;
}
