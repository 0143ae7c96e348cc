/** The three roles. A role is a list of permissions: a person has one, and a key can be created from one. Pure. */
import { invalidRequest } from "../../../lib/errors.ts";
import type { KeyLevel, KeyRow, Permission } from "../../../lib/store/rows/control.ts";
import { atLevel, BASE_PERMISSIONS, grants } from "../model/permissions.ts";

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

/** At the platform level. */
export const ROLES: Record<Role, readonly Permission[]> = {
  viewer: READING,
  support: [...READING, "webhooks:operate"],
  admin: BASE_PERMISSIONS,
};

export const ROLE_LABELS: Record<Role, string> = { viewer: "Viewer", support: "Support", admin: "Admin" };

/** What a key of this level gets from a role. @throws ApiError 400 for an identity's key, which cannot fill one */
export function permissionsOfRole(role: Role, level: KeyLevel): Permission[] {
  if (level !== "identity") return atLevel(ROLES[role], level);
  throw invalidRequest([{
    path: "role",
    message: "is not allowed for the level identity: list its permissions",
  }]);
}

/** The role that allows exactly what the key may do at its level. An identity's key has none. */
export function roleOf({ level, permissions }: Pick<KeyRow, "level" | "permissions">): Role | null {
  if (level === "identity") return null;
  return ROLE_NAMES.find((role) =>
    permissionsOfRole(role, level).every((one) => grants(permissions, one)) &&
    permissions.every((one) => grants(ROLES[role], one))
  ) ?? null;
}
