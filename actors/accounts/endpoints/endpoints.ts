/**
 * Endpoints: create, change, delete. Every change writes the endpoints' revision, so that no isolate goes on
 * with a stale copy (D2), and its audit row, in the same commit.
 */
import { ApiError, notFound } from "../../../lib/errors.ts";
import type { EndpointId, Ids, PartnerId } from "../../../lib/ids.ts";
import { type Check, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { type Scope, scopeName, tenantKeys } from "../../../lib/store/rows/tenants.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import type { GuardedHttp } from "../../../lib/http/guard/guarded_http.ts";
import { UNBOUNDED } from "../../../lib/runtime/budget.ts";
import type { Random, Sandbox } from "../../../lib/runtime/ports.ts";
import type { Sealer } from "../../../lib/runtime/seal.ts";
import { type AuditEntry, auditIdOf, auditWrites } from "../../audit/write.ts";
import { pastUrlWrites } from "../../delivery/attempts/called_urls.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { endpointChanges, hasChanged } from "./audit_fields.ts";
import { type ChangeEventDeps, withChangeEvents } from "./change_events.ts";
import type { Author } from "./chat/first_code.ts";
import { tokenDeletions } from "../../delivery/endpoints/stored_tokens.ts";
import { withResume } from "../../delivery/resend/recovery/resume.ts";
import { withSealedUrl, withWholeUrl } from "./chat/sealed_url.ts";
import type { EndpointLimitDeps } from "./limit.ts";
import { claimNames } from "./names.ts";
import { withOrder } from "./order.ts";
import { alertDeletions, withAlertNotice } from "../../delivery/endpoints/alert_notices.ts";
import { newSecret } from "./credentials/signing_secret.ts";
import type { Viewer } from "../../event_types/labels.ts";
import type { StoreFormat } from "../../../lib/store/versions/formats.ts";
import type { TypeDeps } from "../subscriptions/check_subscriptions.ts";
import { demandOfferedChanges, demandOfferedEndpoint } from "./portal_rules/enforce.ts";
import { policyOfScope } from "../tenants/scope_policy.ts";
import type { EndpointPatch, NewEndpoint } from "./settings/all.ts";
import { applySettings, checkSettings } from "./settings/apply.ts";
import { changedSettings, matchingBefore } from "./settings/changes.ts";
import { resolveChangedUrl, resolveNewUrl } from "./settings/url.ts";
import { incidentKeys } from "../../../lib/store/rows/incidents.ts";
import { troubleKeys, UNEXPLAINED } from "../../../lib/store/rows/troubles.ts";
import { withRequestChange } from "./request_changes.ts";
import type { PlannedVersions } from "../../../lib/store/events/version_list.ts";
import { demandOriginalBody, demandPlatformKey } from "../sources/endpoint_rules.ts";

export type { EndpointPatch };
export type By = Author | null;

const CREATED = "webhook.created";

export interface EndpointDeps extends TypeDeps, EndpointLimitDeps, ChangeEventDeps, PlannedVersions {
  committer: Committer;
  now(): number;
  ids: Ids;
  random: Random;
  schema?: StoreFormat;
  sealer: Pick<Sealer, "seal" | "open">;
  guard: Pick<GuardedHttp, "check" | "whyNoTls" | "hasInternalTargets" | "isInternalTarget">;
  /** Needed for code. */
  sandbox?: Sandbox;
  /** The caller, by whose view of the event types a new filter is judged. Absent: the caller has judged it. */
  filterReviewer?: Viewer;
}

/**
 * A new endpoint with its signing secret. `secret` is one that its receiver has already: `whsec_…`.
 * @throws ApiError 400 for its input, 409 for a name that is taken, 422 `webhook_limit_reached`.
 */
export async function createEndpoint(
  d: EndpointDeps,
  scope: Scope,
  given: NewEndpoint,
  by: By,
  budget = UNBOUNDED,
): Promise<{ row: EndpointRow; secret: string }> {
  const input = resolveNewUrl(given), edit = { d, scope, by, budget, input };
  const values = await checkSettings(input, edit);
  // The tenant's defaults are for receivers of webhooks.
  const defaults = input.integration || input.destination || input.source
    ? {}
    : { ...(await policyOfScope(d.kv, scope))?.endpoint_defaults, ...given.defaults };
  for (const [name, value] of Object.entries(defaults)) values[name as keyof typeof values] ??= value;
  const surplus = new Set<EndpointId>();
  const id = d.ids.next("endpoint");
  const { secret, sealed } = await newSecret(d, id, input.secret);
  const row = await change(d.committer, scopeName(scope), async () => {
    const now = d.now(), checks: Check[] = [];
    const bare: EndpointRow = {
      id,
      tenant_id: scope.level === "tenant" ? scope.tenant : null,
      partner_id: scope.level === "partner" ? scope.partner : null,
      url: input.url,
      platform_url: null,
      ...input.integration && { integration: input.integration },
      events: [],
      identity_ids: null,
      filter: null,
      description: null,
      max_per_second: null,
      ordering: null,
      on_dead: null,
      enabled: true,
      disabled_reason: null,
      secret_enc: sealed,
      prev_secret_enc: null,
      prev_secret_expires_at: null,
      created_at: now,
      updated_at: now,
      deleted_at: null,
    };
    const writes: Write[] = [setRow(endpointKeys.endpointOfScope(scope, id), true)];
    const row = await applySettings(bare, values, { ...edit, checks, writes, surplus });
    await demandOfferedEndpoint(edit, { given, defaults, bare }, row);
    writes.push(...await changed(d, bare, row, { action: CREATED, by }));
    return { unit: await withChangeEvents(d, null, row, { checks, writes }), result: row };
  });
  // Another request may delete one first.
  for (const gone of surplus) await deleteEndpoint(d, gone, null).catch(unlessNotFound);
  return { row, secret };
}

/** When it disables the endpoint, the other endpoints are told. @throws ApiError 400, 404, 409 */
export async function updateEndpoint(
  d: EndpointDeps,
  id: EndpointId,
  patch: EndpointPatch,
  by: By,
  budget = UNBOUNDED,
): Promise<EndpointRow> {
  const key = endpointKeys.endpoint(id), found = await withWholeUrl(d, live((await d.kv.get(key)).value));
  const input = resolveChangedUrl(patch, found),
    edit = { d, scope: scopeOfEndpoint(found), by, budget, input };
  const values = await checkSettings(input, { ...edit, old: found });
  return await change(d.committer, id, async () => {
    const { value, versionstamp } = await d.kv.get(key), old = await withWholeUrl(d, live(value));
    const checks: Check[] = [{ key, versionstamp }], writes: Write[] = [];
    const next = await applySettings({ ...old, updated_at: d.now() }, values, {
      ...edit,
      old,
      checks,
      writes,
    });
    await demandOfferedChanges(edit, old, next);
    const resumed = withResume(d, old, next);
    const { row, writes: notices } = await withAlertNotice(d, old, resumed.row, null);
    const before = matchingBefore(old, changedSettings(old, row));
    writes.push(
      ...tokenDeletions(old, row),
      ...await pastUrlWrites(d.kv, old, row),
      ...notices,
      ...resumed.writes,
      ...await changed(d, old, row, { action: "webhook.updated", by, before }),
    );
    // A save that changes nothing is not reported, so that a mirror which writes back causes no loop.
    const unit = { checks, writes }, isChanged = await hasChanged(d.sealer, old, row);
    return { unit: isChanged ? await withChangeEvents(d, old, row, unit) : unit, result: row };
  });
}

function unlessNotFound(error: unknown): void {
  if (!(error instanceof ApiError) || error.status !== 404) throw error;
}

/** What is pending for it is dropped by the delivery stages; its log stays readable. */
export async function deleteEndpoint(d: EndpointDeps, id: EndpointId, by: By): Promise<void> {
  const { value } = await d.kv.get(endpointKeys.endpoint(id));
  await change(d.committer, scopeName(scopeOfEndpoint(live(value))), async () => {
    const { value, versionstamp } = await d.kv.get(endpointKeys.endpoint(id));
    const old = live(value), scope = scopeOfEndpoint(old), countKey = endpointKeys.endpointCount(scope);
    const count = await d.kv.get(countKey);
    const now = d.now();
    const checks: Check[] = [
      { key: endpointKeys.endpoint(id), versionstamp },
      { key: countKey, versionstamp: count.versionstamp },
    ];
    const writes: Write[] = [
      { op: "delete", key: endpointKeys.endpointOfScope(scope, id) },
      setRow(endpointKeys.deletedEndpoint(scope, id), now),
      setRow(countKey, Math.max(0, (count.value ?? 1) - 1)),
      ...alertDeletions(old),
      { op: "delete", key: incidentKeys.incident(id) },
      { op: "delete", key: incidentKeys.evidence(id) },
    ];
    const commit = { d, old, checks, writes };
    const row = await claimNames(
      await withOrder({ ...old, deleted_at: now, updated_at: now }, commit),
      commit,
    );
    writes.push(
      ...tokenDeletions(old, row),
      ...await changed(d, old, row, { action: "webhook.deleted", by }),
    );
    return { unit: await withChangeEvents(d, old, row, { checks, writes }), result: undefined };
  });
}

/** The row unless it is missing or deleted. @throws ApiError 404 `webhook_not_found` */
export function live(row: EndpointRow | null): EndpointRow {
  if (row === null || row.deleted_at !== null) throw notFound("webhook");
  return row;
}

/** The partner an endpoint counts under: its own, or its tenant's. */
export async function partnerOfEndpoint(kv: Kv, row: EndpointRow): Promise<PartnerId | null> {
  if (row.tenant_id === null) return row.partner_id;
  return (await kv.get(tenantKeys.tenant(row.tenant_id))).value?.partner_id ?? null;
}

/** The rows every change writes. `entry.changes` are those that the two rows do not show. */
export async function changed(
  d: EndpointDeps,
  old: EndpointRow,
  row: EndpointRow,
  entry: Pick<AuditEntry, "action" | "by" | "before" | "changes">,
): Promise<Write[]> {
  if (old.source) demandPlatformKey(entry.by);
  if (row.source) demandOriginalBody(row);
  const changes = [
    ...await endpointChanges(d.sealer, old, row, entry.action === CREATED),
    ...entry.changes ?? [],
  ];
  const partner = await partnerOfEndpoint(d.kv, row);
  const revision = setRow(endpointKeys.endpointsRevision(), d.ids.ulid());
  const audit = auditWrites(d, { ...entry, tenant: row.tenant_id, partner, subject: row.id, changes });
  const edited = entry.action === CREATED || row.deleted_at !== null
    ? { row, writes: [] }
    : await withRequestChange(d, old, row, { id: auditIdOf(audit)!, changes });
  return [
    setRow(endpointKeys.endpoint(row.id), await withSealedUrl(d, edited.row)),
    revision,
    ...old.enabled && !row.enabled ? [setRow(troubleKeys.entry(row.id), UNEXPLAINED)] : [],
    ...audit,
    ...edited.writes,
  ];
}
