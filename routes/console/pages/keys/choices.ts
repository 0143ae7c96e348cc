/** The permissions, presets and expiries that the form of a new API key offers. */
import { holds } from "../../../../actors/accounts/reach.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { type KeyRow, type Permission, permission } from "../../../../lib/store/rows/control.ts";
import { fromInputTime } from "../../time/input.ts";

export const PERMISSION_HINTS: Record<Permission, string> = {
  "webhooks:read": "Read endpoints and deliveries",
  "webhooks:manage": "Change endpoints, resend, create portal links",
  "events:read": "Read events and event types",
  "events:write": "Send events and change event types",
  "tenants:manage": "Create, change and delete tenants",
  "partners:manage": "Create and change partners",
  "keys:manage": "Create, rotate and revoke API keys",
  "erasure:manage": "Erase and export personal data",
  "audit:read": "Read the audit log",
  "platform:ops": "Operate the service: metrics, dead letters and outboxes",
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
