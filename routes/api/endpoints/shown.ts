/** An endpoint as the API's responses show it. */
import * as z from "zod";
import { withWholeUrl } from "../../../actors/accounts/chat/sealed_url.ts";
import { settingsOf, settingsShown } from "../../../actors/accounts/endpoints/settings/plain.ts";
import {
  requestFormat,
  requestFormatOf,
} from "../../../actors/accounts/endpoints/settings/request_format.ts";
import { policyOfScope } from "../../../actors/accounts/tenants/scope_policy.ts";
import { filterWarnings } from "../../../actors/accounts/subscriptions/filter_warnings.ts";
import { typeWarnings } from "../../../actors/accounts/subscriptions/type_warnings.ts";
import { codeWarnings } from "../../../actors/delivery/transform/check_code.ts";
import { throttledUntil } from "../../../actors/delivery/endpoints/throttle.ts";
import { withPolicy } from "../../../actors/delivery/model/endpoint_policy.ts";
import type { Backlog } from "../../../actors/delivery/operator/backlog.ts";
import type { FilterWarning } from "../../../lib/filter/review/review.ts";
import { withMaskedQuery } from "../../../lib/http/auth/token_url.ts";
import { headersNotSent, maskedHeaders } from "../../../lib/http/endpoint_headers.ts";
import { legacyFormat } from "../../../lib/signing/legacy_signing.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { authShown } from "../../../lib/store/rows/endpoint_auth.ts";
import {
  disabledReason,
  endpointKeys,
  type EndpointRow,
  type HealthRow,
  scopeOfEndpoint,
  signatureVersionsOf,
} from "../../../lib/store/rows/endpoints.ts";
import type { Policy } from "../../../lib/store/rows/tenants.ts";
import { instantShown, iso, isoOrNull } from "../../server/schemas.ts";
import type { Services } from "../../server/services.ts";
import { idOf } from "../../server/table.ts";
import { backlogShown, showBacklog } from "./backlog.ts";
import { showTls, tlsShown, tlsWarningsOf, tlsWarningsShown } from "./tls.ts";
import { retriesShown, scheduleWarnings, showRetries } from "./retries.ts";
import { chatShown, readyWarnings, seesWholeUrls, showChat, urlWarnings } from "./chat.ts";
import { labelsShown, showLabels } from "./labels.ts";
import { deliveryControlSetting } from "../../../actors/accounts/endpoints/settings/delivery_control.ts";
import { SIGNATURE_VERSIONS } from "../../../lib/signing/signing.ts";
import { showVerification, verificationShown } from "./verification_shown.ts";

const endpointFields = {
  id: idOf("endpoint"),
  scope: z.enum(["tenant", "partner", "platform"]),
  tenant_id: idOf("tenant").nullable(),
  partner_id: idOf("partner").nullable(),
  ...labelsShown,
  ...chatShown,
  events: z.array(z.string()),
  identity_ids: z.array(idOf("identity")).nullable(),
  channels: z.array(z.string()).nullable(),
  filter: z.record(z.string(), z.unknown()).nullable(),
  ...settingsShown,
  ...retriesShown,
  effective_max_per_second: z.number().nullable().meta({
    description:
      "The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none.",
  }),
  ...requestFormat,
  ...verificationShown,
  ...deliveryControlSetting,
  headers: z.record(z.string(), z.string()).meta({ description: "Names only: every value is `***`." }),
  headers_not_sent: z.array(z.string()).optional().meta({
    description: "Names that an earlier release stored and that are refused now. Absent when there is none.",
  }),
  signature_versions: z.array(z.enum(SIGNATURE_VERSIONS)),
  public_key: z.string().nullable().meta({
    description: "`whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them.",
  }),
  legacy_signature: legacyFormat.nullable(),
  auth: authShown.nullable().meta({ description: "Without its secrets." }),
  tls: tlsShown,
  warnings: tlsWarningsShown,
  enabled: z.boolean(),
  disabled_reason: disabledReason.nullable(),
  paused_at: instantShown.nullable().meta({
    description: "When it was paused. Its deliveries wait, and none is lost.",
  }),
  throttled_until: instantShown.nullable().meta({
    description:
      "Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt.",
  }),
  consecutive_failures: z.int(),
  last_success_at: instantShown.nullable(),
  last_failure_at: instantShown.nullable(),
  previous_secret_expires_at: instantShown.nullable(),
  backlog: backlogShown,
  created_at: instantShown,
  updated_at: instantShown,
};
export const endpointShown = z.object(endpointFields);
const secretShown = z.string().meta({
  description:
    "`whsec_` and its bytes in base64. Shown once, unless the tenant's policy has `readable_secrets`.",
});
export const endpointCreated = z.object({
  ...endpointFields,
  secret: secretShown,
  secret_readable: z.literal(true).optional().meta({
    description: "Present when the secret can be read again.",
  }),
});
export const warnings = z.array(z.object({
  path: z.string(),
  message: z.string(),
  suggestion: z.record(z.string(), z.unknown()).optional().meta({
    description: "The whole filter as it was probably meant.",
  }),
})).optional().meta({
  description:
    "Entries of `events` that look misspelt, parts of the filter that probably cannot match, a chat's " +
    "`url` that probably will not post, and a " +
    "`retry_schedule` that outlasts the tenant's events. All are saved as given. " +
    "Also certificates of `tls` that expire. Absent when there is none.",
});

export const showEndpoint = (
  services: Services,
  row: EndpointRow,
  health: HealthRow | null,
  backlog: Pick<Backlog, "endpoints" | "at">,
  key: KeyRow,
  policy: Policy | undefined,
) => ({
  id: row.id,
  scope: scopeOfEndpoint(row).level,
  tenant_id: row.tenant_id,
  partner_id: row.partner_id,
  ...showLabels(row),
  ...showChat(row, key),
  events: row.events,
  identity_ids: row.identity_ids,
  channels: row.channels ?? null,
  filter: JSON.parse(row.filter ?? "null"),
  ...settingsOf(row),
  ...showRetries(services, row),
  effective_max_per_second: withPolicy(row, policy).max_per_second ?? null,
  ...requestFormatOf(row),
  ...showVerification(row),
  delivery_control: row.delivery_control ?? false,
  headers: maskedHeaders(row.header_names ?? []),
  ...(headersNotSent(row.header_names).length > 0
    ? { headers_not_sent: headersNotSent(row.header_names) }
    : {}),
  signature_versions: signatureVersionsOf(row),
  public_key: row.v1a_public ?? null,
  legacy_signature: row.legacy_signature ?? null,
  auth: row.auth === undefined ? null : seesWholeUrls(key) ? row.auth : withMaskedQuery(row.auth),
  tls: showTls(row),
  ...tlsWarningsOf(services, row),
  enabled: row.enabled,
  disabled_reason: row.disabled_reason,
  paused_at: isoOrNull(row.paused_at ?? null),
  throttled_until: isoOrNull(throttledUntil(row, services.now())),
  consecutive_failures: health?.consecutive_failures ?? 0,
  last_success_at: isoOrNull(health?.last_success_at ?? null),
  last_failure_at: isoOrNull(health?.last_failure_at ?? null),
  previous_secret_expires_at: (row.prev_secret_expires_at ?? 0) > services.now()
    ? isoOrNull(row.prev_secret_expires_at)
    : null,
  backlog: showBacklog(services, backlog, row, health),
  created_at: iso(row.created_at),
  updated_at: iso(row.updated_at),
});

export async function shown(
  services: Services,
  row: EndpointRow,
  key: KeyRow,
): Promise<ReturnType<typeof showEndpoint>> {
  const [health, backlog, policy] = await Promise.all([
    services.kv.get(endpointKeys.health(row.id)),
    services.backlog.read(row.id),
    policyOfScope(services.kv, scopeOfEndpoint(row)),
  ]);
  return showEndpoint(services, await withWholeUrl(services, row), health.value, backlog, key, policy);
}

export async function warningsOf(
  { key, budget, services }: { key: KeyRow; budget: Budget; services: Services },
  row: EndpointRow,
  firstCode?: string,
): Promise<{ warnings?: FilterWarning[] }> {
  const found = [
    ...urlWarnings(row),
    ...readyWarnings(row, firstCode, "transformation"),
    ...await codeWarnings(services.sandbox, row, firstCode, "transformation.code"),
    ...await typeWarnings(services, row, budget),
    ...await filterWarnings(services, row, key, budget),
    ...tlsWarningsOf(services, row).warnings ?? [],
    ...await scheduleWarnings(services, row),
  ];
  return found.length > 0 ? { warnings: found } : {};
}
