/** Audit actions in words: `key.revoked` is "API key revoked". Pure. */
import { STATE_ACTIONS } from "../../../../actors/accounts/audit/show.ts";
import { settingList } from "../../../../actors/accounts/endpoints/settings/all.ts";
import type { FieldChange } from "../../../../lib/store/rows/audit.ts";

const THINGS = new Map([["webhook", "endpoint"], ["key", "API key"]]);

const IRREGULAR = new Map([
  ["event_type.put", "Event type created or replaced"],
  ["event_type.first_used", "Event type registered on first use"],
  ["partner.active", "Partner reactivated"],
  ["alert_recipient.added", "E-mail alert recipient added"],
  ["alert_recipient.confirmation_sent", "E-mail alert confirmation sent again"],
  ["alert_recipient.removed", "E-mail alert recipient removed"],
  ["alert_recipient.unsubscribed", "E-mail alert recipient unsubscribed"],
  ["owner.payloads_erased", "An owner's payloads erased"],
  ["portal_options.set", "Portal options saved"],
  ["portal_options.removed", "Portal options removed"],
  ["payload_versions.set", "Payload versions saved"],
  ["branding.set", "Portal branding saved"],
  ["branding.removed", "Portal branding removed"],
  ["portal_link.expired", "Portal access revoked"],
  ["source.url_rotated", "Source URL rotated"],
  ["webhook.disabled", "Endpoint disabled automatically"],
  ["person.signed_in", "Signed in"],
  ["key.signed_in", "Signed in with a key"],
  ["sign_in.ended", "Sign-in ended"],
  ["webhook.tested", "Test event sent"],
  ["webhook.redelivered", "Event resent"],
  ["webhook.verified", "Endpoint verified"],
  ["webhook.verification_failed", "Endpoint verification failed"],
  ["webhook.retried", "Retrying events resent"],
  ["webhook.replayed", "Events resent"],
  ["webhook.resent", "Events resent"],
  ["webhook.event_skipped", "Event skipped"],
  ["webhook.deliveries_cancelled", "Deliveries cancelled"],
]);

export function actionText(action: string): string {
  const [thing = "", ...rest] = action.split(".");
  const text = IRREGULAR.get(action) ?? [THINGS.get(thing) ?? thing, ...rest].join(" ").replaceAll("_", " ");
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** What the filter suggests. It takes any other action too. */
export const SUGGESTED_ACTIONS: readonly string[] = [
  ...["created", "updated", "deleted"].flatMap((verb) => [`webhook.${verb}`, `tenant.${verb}`]),
  ...["source.created", "source.updated", "source.deleted"],
  ...[
    "key.created",
    "key.revoked",
    "key.rotated",
    "webhook.secret_rotated",
    "webhook.transformation_changed",
  ],
  ...new Set([...IRREGULAR.keys(), ...STATE_ACTIONS.keys()]),
].sort();

const SETTING_LABELS = new Map<string, string>([
  ...settingList.map(([name, { label }]) => [name, label] as const),
  ["url", "URL"],
  ["secret", "Signing secret"],
  ["headers", "Headers"],
  ["disabled_reason", "Reason"],
  ["retry_schedule", "Retry delays in seconds"],
  ["svix_headers", "Svix header names"],
  ["catch_up", "Early retries after an outage"],
  ["event_ids", "Events"],
  ["types", "Event types"],
  ["since", "From"],
  ["until", "Until"],
  ["status", "Status"],
]);

/** A field of an endpoint as its form calls it: `auth.client_secret` is "Authentication: client_secret". */
export function settingText(field: string): string {
  const [name = "", ...members] = field.split("."), label = SETTING_LABELS.get(name) ?? name;
  return members.length === 0 ? label : `${label}: ${members.join(".")}`;
}

/** Every edit of an endpoint has the same action, so its changes say what happened. */
export function entryText(action: string, changes: readonly FieldChange[]): string {
  if (action === "webhook.transformation_changed" && changes.length === 1) {
    return "Transformation saved again";
  }
  if (action !== "webhook.updated" || changes.length === 0) return actionText(action);
  const states: string[] = [], settings = new Set<string>();
  for (const { field, new: isOn } of changes) {
    if (field === "enabled") states.push(isOn ? "enabled" : "disabled");
    else if (field === "paused") states.push(isOn ? "paused" : "resumed");
    else settings.add(settingText(field.split(".")[0]!));
  }
  const [first, ...others] = settings;
  return [
    states.length > 0 && `Endpoint ${states.join(" and ")}`,
    first && `${first}${others.length > 0 ? ` and ${others.length} more` : ""} changed`,
  ].filter(Boolean).join(", ");
}
