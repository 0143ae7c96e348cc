/** The features that an operator can withhold from the portal, and the endpoint settings that belong to each. */
import type { SettingName } from "../settings/all.ts";

interface Feature {
  label: string;
  hint: string;
  settings?: readonly SettingName[];
}

const FEATURES = {
  resend: { label: "Resend", hint: "One event or many" },
  export: { label: "Export", hint: "Events and attempts as files" },
  email_alerts: { label: "E-mail alerts", hint: "Who is told of incidents" },
  filters: {
    label: "Filters",
    hint: "By payload or channel",
    settings: ["filter", "channels", "identity_ids"],
  },
  transformations: {
    label: "Transformations",
    hint: "Code that changes the request",
    settings: ["transformation"],
  },
  authentication: {
    label: "Authentication",
    hint: "Passwords, OAuth2, mutual TLS",
    settings: ["auth", "tls"],
  },
  headers: {
    label: "Custom headers",
    hint: "Sent with each request",
    settings: ["headers", "header_changes"],
  },
  delivery_settings: {
    label: "Delivery settings",
    hint: "Rate limit, ordering, retries",
    settings: [
      "max_per_second",
      "ordering",
      "on_dead",
      "retry_schedule",
      "timeout_seconds",
      "success_statuses",
      "catch_up",
      "require_verification",
      "delivery_control",
      "keep_successful_responses",
    ],
  },
  request_format: {
    label: "Request format",
    hint: "Body, Svix headers, more signatures",
    settings: ["body", "svix_headers", "signature_versions", "legacy_signature"],
  },
} satisfies Record<string, Feature>;

export type PortalFeature = keyof typeof FEATURES;
export const PORTAL_FEATURES: Readonly<Record<PortalFeature, Feature>> = FEATURES;
export const FEATURE_NAMES = Object.keys(FEATURES) as PortalFeature[];

/** Undefined: the portal always offers the setting. */
export const featureOfSetting = (setting: SettingName): PortalFeature | undefined =>
  FEATURE_NAMES.find((name) => PORTAL_FEATURES[name].settings?.includes(setting));
