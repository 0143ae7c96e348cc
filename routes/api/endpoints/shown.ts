/** An endpoint as the API's responses show it: its settings, from their list, and its state between them. */
import * as z from "zod";
import { withWholeUrl } from "../../../actors/accounts/endpoints/chat/sealed_url.ts";
import { namesThrough, type SettingName, SETTINGS } from "../../../actors/accounts/endpoints/settings/all.ts";
import {
  type SelectedEndpoint,
  withStatusFacts,
  withTenantAndHealth,
} from "../../../actors/accounts/endpoints/status_facts.ts";
import {
  ENDPOINT_REASONS,
  endpointStatus,
  type StatusFacts,
} from "../../../actors/delivery/endpoints/status.ts";
import { timeoutMsOf } from "../../../actors/delivery/attempts/attempt_rules.ts";
import { throttledUntil } from "../../../actors/delivery/endpoints/throttle.ts";
import { withPolicy } from "../../../actors/delivery/model/endpoint_policy.ts";
import type { Backlog } from "../../../actors/delivery/stats/backlog.ts";
import { headersNotSent } from "../../../lib/http/endpoint_headers.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { disabledReason, type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { instantShown, iso, isoOrNull } from "../../server/schemas.ts";
import { idOf, type Uses } from "../../server/table.ts";
import { backlogShown, showBacklog } from "./backlog.ts";
import { seesWholeUrls } from "./chat.ts";
import { showVerification, verificationShown } from "./verification_shown.ts";
import { previousExpiries } from "../../../actors/delivery/endpoints/previous_keys.ts";
import { tlsWarningsOf, warnings } from "./warnings.ts";
import { readIncidents } from "../../../actors/delivery/degradation/read.ts";
import { incidentShown, showDelay, showIncident } from "../../../actors/outbox/platform/incident_shown.ts";
import type { IncidentRow } from "../../../lib/store/rows/incidents.ts";
import { rankAt, versionOfRank } from "../../../lib/events/payload_versions.ts";
import type { PayloadVersion } from "../../../lib/store/rows/payload_versions.ts";
import { readVersions } from "../../../lib/store/events/version_list.ts";

export type ShowDeps = Uses<"kv" | "now" | "sealer" | "guard" | "lanes" | "backlog" | "scheduleOf">;

/** What a response is made from besides the endpoint's row. */
interface View extends SelectedEndpoint, StatusFacts {
  services: ShowDeps;
  key: KeyRow;
  backlog: Pick<Backlog, "endpoints" | "at">;
  incidents: ReadonlyMap<string, IncidentRow>;
  versions: readonly PayloadVersion[];
}

/** A field of the response. It is left out while its value is undefined. */
type Field<S extends z.ZodType = z.ZodType> = [
  schema: S,
  value: (row: EndpointRow, view: View) => z.output<S>,
];

const field = <S extends z.ZodType>(...parts: Field<S>): Field => parts;
const unlessEmpty = <T>(list: T[]): T[] | undefined => list.length > 0 ? list : undefined;

const ofIncident = (
  name: keyof typeof incidentShown.shape,
): Field => [incidentShown.shape[name], (row, { incidents }) => {
  const incident = incidents.get(row.id),
    isDelayed = row.enabled && row.delayed && row.delayed.cause !== "outage";
  return (incident === undefined && isDelayed ? showDelay(row.delayed!) : showIncident(incident))[name];
}];

/** These settings as fields. A field that `FIELDS` has already keeps its place there. */
const settings = (...names: SettingName[]): Record<string, Field> =>
  Object.fromEntries(names.flatMap((name) => {
    const { shown, show } = SETTINGS[name];
    return shown && show ? [[name, field(shown, (row, { key }) => show(row, seesWholeUrls(key)))]] : [];
  }));

/** The settings of the list through this one, or all. `enabled` stands with the state. */
const through = (last?: SettingName): Record<string, Field> =>
  settings(...namesThrough(last).filter((name) => name !== "enabled"));

/** No response has a deleted endpoint. */
const { deleted: _, ...REASONS } = ENDPOINT_REASONS;

const FIELDS: [name: string, Field][] = Object.entries({
  id: field(idOf("endpoint"), (row) => row.id),
  scope: field(z.enum(["tenant", "partner", "platform"]), (row) => scopeOfEndpoint(row).level),
  tenant_id: field(idOf("tenant").nullable(), (row) => row.tenant_id),
  partner_id: field(idOf("partner").nullable(), (row) => row.partner_id),
  ...settings("external_id", "svix_id", "svix_version", "metadata", "url", "integration", "destination"),
  ...through("catch_up"),
  effective_retry_schedule: field(
    z.array(z.int()).meta({
      description: "The effective backoff schedule: seconds from each failed attempt to the next.",
    }),
    (row, { services }) => [...services.scheduleOf(row)],
  ),
  effective_timeout_seconds: field(
    z.int().meta({ description: "The effective timeout." }),
    (row, { tenant }) => timeoutMsOf(withPolicy(row, tenant?.policy)) / SECOND_MS,
  ),
  effective_max_per_second: field(
    z.number().nullable().meta({
      description:
        "The effective rate limit: its own, else its tenant's `policy.endpoint_max_per_second`. Null: none.",
    }),
    (row, { tenant }) => withPolicy(row, tenant?.policy).max_per_second ?? null,
  ),
  ...through("require_verification"),
  verification: field(verificationShown, showVerification),
  ...through("headers"),
  headers_not_sent: field(
    z.array(z.string()).optional().meta({
      description:
        "Names that an earlier release stored and that are refused now. Absent when there is none.",
    }),
    (row) => unlessEmpty(headersNotSent(row)),
  ),
  ...through("signature_versions"),
  public_key: field(
    z.string().nullable().meta({
      description: "`whpk_…` verifies `v1a`, and with the endpoint's `id` `v2a`. Null without them.",
    }),
    (row) => row.v1a_public ?? null,
  ),
  ...through(),
  payload_version: field(
    SETTINGS.payload_version.shown!,
    (row, { versions }) => versionOfRank(versions, rankAt(row))?.name,
  ),
  warnings: field(
    warnings.meta({
      description:
        "Certificates of `tls` that have expired, or do within 30 days. Absent when there is none.",
    }),
    (row, { services }) => unlessEmpty(tlsWarningsOf(services, row)),
  ),
  status: field(
    z.enum([...new Set<string>(Object.values(REASONS))]).meta({
      description: "Its health, as the console and the portal show it.",
    }),
    (_, view) => endpointStatus(view, view.services.now()).status,
  ),
  status_reason: field(
    z.enum(Object.keys(REASONS)).meta({ description: "Why it has this `status`." }),
    (_, view) => endpointStatus(view, view.services.now()).reason,
  ),
  ...settings("enabled"),
  disabled_reason: field(disabledReason.nullable(), (row) => row.disabled_reason),
  paused_at: field(
    instantShown.nullable().meta({
      description: "When it was paused. Its deliveries wait, and none is lost.",
    }),
    (row) => isoOrNull(row.paused_at ?? null),
  ),
  throttled_until: field(
    instantShown.nullable().meta({
      description:
        "Its receiver asked, with `Retry-After`, to get nothing until then. What waits uses no attempt.",
    }),
    (row, { services }) => isoOrNull(throttledUntil(row, services.now())),
  ),
  consecutive_failures: field(z.int(), (_, { health }) => health?.consecutive_failures ?? 0),
  last_success_at: field(
    instantShown.nullable(),
    (_, { health }) => isoOrNull(health?.last_success_at ?? null),
  ),
  last_failure_at: field(
    instantShown.nullable(),
    (_, { health }) => isoOrNull(health?.last_failure_at ?? null),
  ),
  degraded_since: ofIncident("degraded_since"),
  failing_types: ofIncident("failing_types"),
  failing_share: ofIncident("failing_share"),
  previous_secret_expires_at: field(
    instantShown.nullable(),
    (row, { services }) => isoOrNull(previousExpiries(row, services.now())[0] ?? null),
  ),
  older_secret_expiries: field(
    z.array(instantShown).meta({
      description: "When each secret before the previous one stops signing, the newest secret first.",
    }),
    (row, { services }) => previousExpiries(row, services.now()).slice(1).map(iso),
  ),
  backlog: field(backlogShown, (row, view) => showBacklog(view.services, view.backlog, row, view.health)),
  created_at: field(instantShown, (row) => iso(row.created_at)),
  updated_at: field(instantShown, (row) => iso(row.updated_at)),
});

export const endpointShown = z.object(Object.fromEntries(FIELDS.map(([name, [schema]]) => [name, schema])));
const secretShown = z.string().meta({
  description:
    "`whsec_` and its bytes in base64. Shown once, unless the tenant's policy has `readable_secrets`.",
});
export const endpointCreated = endpointShown.extend({
  secret: secretShown,
  secret_readable: z.literal(true).optional().meta({
    description: "Present when the secret can be read again.",
  }),
  rotation: z.enum(["rotated", "unchanged"]).optional().meta({
    description: "Only of a rotation. `unchanged`: the given secret was already the current one.",
  }),
});

export async function showEndpoint(view: View): Promise<Record<string, unknown>> {
  const row = await withWholeUrl(view.services, view.row);
  const fields = FIELDS.map(([name, [, valueOf]]) => [name, valueOf(row, view)]);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

/** @param counted its backlog, if that is known */
export async function shown(
  services: ShowDeps,
  row: EndpointRow,
  key: KeyRow,
  counted?: View["backlog"],
): Promise<Record<string, unknown>> {
  const [[facts], backlog, incidents, versions] = await Promise.all([
    withTenantAndHealth(services.kv, [row]).then((found) => withStatusFacts(services.kv, found, counted)),
    counted ?? services.backlog.read(row.id),
    readIncidents(services.kv, [row]),
    readVersions(services.kv),
  ]);
  return await showEndpoint({ ...facts!, services, key, backlog, incidents, versions });
}
