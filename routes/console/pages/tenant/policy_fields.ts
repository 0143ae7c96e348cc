/** The policy fields of a tenant's settings page: their words, who may change them, and their texts in both directions. */
import type { PolicyPatch } from "../../../../actors/accounts/tenants/policy.ts";
import { MAX_ENDPOINTS_PER_TENANT } from "../../../../lib/limits.ts";
import { parseRate } from "../../../../lib/text/rate_words.ts";
import type { KeyLevel } from "../../../../lib/store/rows/control.ts";
import type { Policy } from "../../../../lib/store/rows/tenants.ts";
import { TEXT_BYTES_MAX } from "../../../../lib/text/text.ts";
import { showPolicy } from "../../../api/tenants/policy.ts";
import { editedText } from "../../forms/edited_fields.tsx";

interface PolicyField {
  label: string;
  hint: string;
  choices?: Record<string, string>;
  /** The keys that get an input. Absent: all. The API decides what is saved. */
  levels?: readonly KeyLevel[];
}

const LIMIT_HINT = "0: no limit. Empty: the service's setting.";

/** By their path in the policy. */
export const ENDPOINT_FIELDS: Record<string, PolicyField> = {
  max_endpoints: {
    label: "Endpoint limit",
    hint:
      `1 to ${MAX_ENDPOINTS_PER_TENANT}. Empty: the service's setting. A lower limit deletes no endpoint.`,
    levels: ["platform"],
  },
  readable_secrets: {
    label: "Signing secrets and header values",
    hint: "Anyone who can edit an endpoint can then read them, in the portal too. Each read is audited.",
    choices: { false: "Shown once", true: "Can be revealed again" },
    levels: ["platform", "partner"],
  },
  require_verification: {
    label: "Endpoint verification",
    hint: "Events wait until the receiver responds to a challenge.",
    choices: { false: "Optional", true: "Required for every new URL" },
    levels: ["platform", "partner"],
  },
  internal_targets: {
    label: "Internal receivers",
    hint:
      "If allowed, anyone who can edit an endpoint can reach the hosts in PM_INTERNAL_TARGETS, in the portal too.",
    choices: { false: "Not allowed", true: "Allowed" },
    levels: ["platform"],
  },
  "endpoint_defaults.body": {
    label: "Request body of new endpoints",
    hint: "Existing endpoints keep theirs.",
    choices: { envelope: "Envelope: id, type and data", data: "Data only" },
  },
  "endpoint_defaults.svix_headers": {
    label: "Header names of new endpoints",
    hint: "Receivers written for Svix read the svix-* names.",
    choices: { false: "webhook-*", true: "webhook-* and svix-*" },
  },
  endpoint_max_per_second: {
    label: "Default endpoint rate limit",
    hint:
      "Requests per second, for endpoints without their own limit: 0.5 is 30 per minute. Empty: no limit.",
  },
  delivery_rules: {
    label: "Delivery rules",
    hint: "Standard: a 15 s timeout, and 410 and Retry-After affect the whole endpoint. " +
      "As in Svix: 30 s, they affect one event, and unsubscribing ends retries.",
    choices: { standard: "Standard", svix: "As in Svix" },
  },
  endpoint_events: {
    label: "Events about endpoints",
    hint: "Such as endpoint.failing. Endpoints of the partner and the platform get them either way.",
    choices: { true: "Sent to the tenant's endpoints", false: "Not sent to them" },
  },
};

export const EVENT_FIELDS: Record<string, PolicyField> = {
  unknown_types: {
    label: "Events of an unknown type",
    hint: "Rejecting them catches typos.",
    choices: { "": "The service's setting", refuse: "Reject them", register: "Register their type" },
  },
  "retention.events_days": {
    label: "Event retention in days",
    hint: "Lowering it deletes older events.",
  },
  keep_answers: {
    label: "Requests and responses of failed attempts",
    hint: "They show why a delivery failed, and may contain personal data.",
    choices: { true: "Stored", false: "Not stored" },
  },
  events_per_second: { label: "Events accepted per second", hint: LIMIT_HINT, levels: ["platform"] },
  event_bytes_per_second: {
    label: "Event bytes accepted per second",
    hint: LIMIT_HINT,
    levels: ["platform"],
  },
  storage_quota_bytes: { label: "Storage quota in bytes", hint: LIMIT_HINT, levels: ["platform"] },
};

export const MAIL_FIELDS: Record<string, PolicyField> = {
  webhook_text_bytes: {
    label: "Mail text per event in bytes",
    hint: `How much of a message's text a mail event includes: 0 to ${TEXT_BYTES_MAX}.`,
  },
};

export const POLICY_FIELDS: Record<string, PolicyField> = {
  ...ENDPOINT_FIELDS,
  ...EVENT_FIELDS,
  ...MAIL_FIELDS,
};

export function policyText(policy: Policy, path: string): string {
  const child = (value: unknown, name: string): unknown => (value as Record<string, unknown>)[name];
  return String(path.split(".").reduce(child, showPolicy(policy)) ?? "");
}

const LITERALS = new Map([["", null], ["true", true], ["false", false]]);

/** The edited fields. Text that is no value of its field goes as it is, for the API to refuse. */
export function policyBody(form: URLSearchParams): PolicyPatch {
  const policy: Record<string, unknown> = {};
  for (const path of Object.keys(POLICY_FIELDS)) {
    const text = editedText(form, path), [name, inner] = path.split(".") as [string, string?];
    if (text === undefined) continue;
    const value = LITERALS.has(text) ? LITERALS.get(text) : parseRate(text) ?? text;
    policy[name] = inner === undefined ? value : { ...policy[name] as object, [inner]: value };
  }
  return policy;
}
