/** The permissions, presets and expiries that the form of a new API key offers. */
import { holds } from "../../../../actors/accounts/reach.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { type KeyRow, type Permission, permission } from "../../../../lib/store/rows/control.ts";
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
  permissions: Permission[];
}

const PRESETS: Record<string, Preset> = {
  send: { label: "Send events", permissions: ["events:write"] },
  application: {
    label: "Application backend",
    permissions: ["events:write", "events:read", "webhooks:manage", "tenants:manage"],
  },
  endpoints: { label: "Manage endpoints", permissions: ["webhooks:manage", "events:read"] },
  read: { label: "Read only", permissions: ["webhooks:read", "events:read"] },
};

export const heldBy = (key: KeyRow): Permission[] => permission.options.filter((one) => holds(key, one));

/** The presets that a key may grant, by their value in the form. */
export function presetsFor(key: KeyRow): Map<string, Preset> {
  const held = Object.entries(PRESETS).filter(([, { permissions }]) =>
    permissions.every((one) => holds(key, one))
  );
  return new Map([...held, ["all", { label: "All permissions of your own key", permissions: heldBy(key) }]]);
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
