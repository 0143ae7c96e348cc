/** Audit actions in words: `key.revoked` is "API key revoked". Pure. */
const THINGS = new Map([["webhook", "endpoint"], ["key", "API key"]]);

const IRREGULAR = new Map([
  ["event_type.put", "Event type created or replaced"],
  ["event_type.first_used", "Event type registered on first use"],
  ["partner.active", "Partner reactivated"],
  ["alert_recipient.added", "E-mail alert recipient added"],
  ["alert_recipient.confirmation_sent", "E-mail alert confirmation sent again"],
  ["alert_recipient.removed", "E-mail alert recipient removed"],
  ["owner.payloads_erased", "An owner's payloads erased"],
  ["portal_options.set", "Portal options saved"],
  ["portal_options.removed", "Portal options removed"],
  ["branding.set", "Portal branding saved"],
  ["branding.removed", "Portal branding removed"],
  ["portal_options.set", "Portal options saved"],
  ["portal_link.expired", "Portal access revoked"],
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
