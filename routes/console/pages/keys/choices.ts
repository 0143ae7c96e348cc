/** The permissions, presets and expiries that the form of a new API key offers. */
import { atLevel, withoutIncluded } from "../../../../actors/accounts/model/permissions.ts";
import {
  permissionsOfRole,
  type Role,
  ROLE_LABELS,
  ROLE_NAMES,
} from "../../../../actors/accounts/keys/roles.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import {
  type KeyLevel,
  type KeyRow,
  type Permission,
  permission,
} from "../../../../lib/store/rows/control.ts";
import { fromInputTime } from "../../time/input.ts";

export const PERMISSION_HINTS: Record<Permission, string> = {
  "webhooks:read": "Read endpoints and deliveries",
  "webhooks:operate": "Also resend, test, pause, enable and create portal links",
  "webhooks:manage": "Also add, change and delete endpoints",
  "events:read": "Read events and event types",
  "events:send": "Send events",
  "events:write": "Also change event types",
  "tenants:read": "Read tenants",
  "tenants:create": "Create a tenant on first use",
  "tenants:manage": "Read, create, change and delete tenants",
  "partners:read": "Read partners",
  "partners:manage": "Also create and change partners",
  "keys:manage": "Create, rotate and revoke API keys",
  "erasure:manage": "Erase and export personal data",
  "audit:read": "Read the audit log",
  "platform:read": "Read metrics, dead letters and outboxes",
  "platform:ops": "Also resend dead letters, remove outboxes and run the doctor",
};

interface Preset {
  label: string;
  hint: string;
  permissions: readonly Permission[];
}

const ROLE_HINTS: Record<Role, string> = {
  viewer: "Reads everything but secrets",
  support: "Also resends, tests and pauses",
  admin: "Does everything",
};

export const heldBy = (key: KeyRow): Permission[] => permission.options.filter((one) => holds(key, one));

/** The presets that `key` may grant to a new key of this level, by their value in the form. */
export function presetsFor(key: KeyRow, level: KeyLevel): Map<string, Preset> {
  const creating = atLevel(["tenants:create"], level).filter((one) => holds(key, one));
  const presets: Record<string, Preset> = {
    send: {
      label: "Send events",
      hint: creating.length > 0 ? "Also for new tenants" : "Nothing else",
      permissions: ["events:send", ...creating],
    },
    application: {
      label: "Application backend",
      hint: "Events, event types, endpoints and tenants",
      permissions: ["events:write", "events:read", "webhooks:manage", "tenants:manage"],
    },
    endpoints: {
      label: "Manage endpoints",
      hint: "Also reads events",
      permissions: ["webhooks:manage", "events:read"],
    },
    read: { label: "Read only", hint: "Endpoints and events", permissions: ["webhooks:read", "events:read"] },
  };
  for (const role of level === "identity" ? [] : ROLE_NAMES) {
    presets[role] = {
      label: ROLE_LABELS[role],
      hint: ROLE_HINTS[role],
      permissions: permissionsOfRole(role, level),
    };
  }
  presets.all = { label: "All your permissions", hint: "", permissions: withoutIncluded(heldBy(key)) };
  return new Map(
    Object.entries(presets).filter(([, { permissions }]) => permissions.every((one) => holds(key, one))),
  );
}

const EXPIRY_DAYS = [7, 30, 90, 365];

/** Pairs of value and text. None of them outlives the key. */
export function expiriesFor({ expires_at }: KeyRow, now: number): string[][] {
  return [
    ["latest", expires_at === null ? "Never" : "When your own key expires"],
    ...EXPIRY_DAYS.filter((days) => now + days * DAY_MS <= (expires_at ?? Infinity))
      .map((days) => [String(days), `In ${days} days`]),
    ["date", "On a date"],
  ];
}

/**
 * The form's expiry as the API takes it. Days count from when the form was opened, so a repeated submit is the same
 * request. Text that is no time goes as it is, for the API to refuse.
 */
export function expiryOf(form: URLSearchParams, key: KeyRow): string | null {
  const choice = form.get("expiry") ?? "latest";
  if (choice === "date") return fromInputTime(form.get("expires_at")) ?? "";
  const ms = choice === "latest" ? key.expires_at : Number(form.get("opened_at")) + Number(choice) * DAY_MS;
  return ms === null ? null : new Date(ms).toJSON() ?? choice;
}
