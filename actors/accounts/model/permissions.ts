/** Which permission includes which. Pure. */
import { type KeyLevel, type Permission, permission } from "../../../lib/store/rows/control.ts";

/** The next wider permission, which includes this one. */
const INCLUDED_IN: Partial<Record<Permission, Permission>> = {
  "webhooks:read": "webhooks:operate",
  "webhooks:operate": "webhooks:manage",
  "events:send": "events:write",
  "tenants:read": "tenants:manage",
  "tenants:create": "tenants:manage",
  "partners:read": "partners:manage",
  "platform:read": "platform:ops",
};

/** Whether the list has the permission, or one that includes it. */
export function grants(held: readonly Permission[], needed: Permission): boolean {
  if (held.includes(needed)) return true;
  const wider = INCLUDED_IN[needed];
  return wider !== undefined && grants(held, wider);
}

/** The broader permission that includes this one. */
export const basePermission = (name: Permission): Permission =>
  name === "webhooks:read" ? name : INCLUDED_IN[name] ?? name;

/** The ten that every release knows. Together they include all others. */
export const BASE_PERMISSIONS: readonly Permission[] = permission.options.filter((one) =>
  basePermission(one) === one
);

const IS_USUAL: Record<KeyLevel, (name: Permission) => boolean> = {
  platform: () => true,
  partner: (name) => !/^(platform|partners):/.test(name),
  tenant: (name) => !/^(platform|partners|tenants):/.test(name),
  identity: (name) => name === "webhooks:read" || name.startsWith("events:"),
};

/** Leaves out the permissions that are about things above a key's level. */
export const atLevel = (list: readonly Permission[], level: KeyLevel): Permission[] =>
  list.filter(IS_USUAL[level]);

/** The same rights, without the narrower permissions that a base permission of the list includes. */
export const withoutIncluded = (list: readonly Permission[]): Permission[] =>
  list.filter((one) => basePermission(one) === one || !list.includes(basePermission(one)));
