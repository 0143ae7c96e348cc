/**
 * Endpoints: create, change, rotate the secret, delete. Every change writes the endpoints' revision, so that no isolate goes on
 * with a stale copy (D2), and its audit row, in the same commit.
 */
import { notFound } from "../../../lib/errors.ts";
import type { EndpointId, Ids, PartnerId } from "../../../lib/ids.ts";
import { type Check, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { type Scope, scopeName, tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import type { GuardedHttp } from "../../../lib/http/guard/guarded_http.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import type { Random, Sandbox } from "../../../lib/runtime/ports.ts";
import type { Sealer } from "../../../lib/runtime/seal.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { platformEvent, platformEventWrites } from "../../outbox/platform/platform_event.ts";
import { type AuditEntry, auditWrites } from "../audit.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { type Author, withFirstCode } from "../chat/first_code.ts";
import { type IntegrationInput, withChatUrl, withIntegration } from "../chat/integration.ts";
import { tokenDeletions } from "../../delivery/endpoints/stored_tokens.ts";
import { checkAuth, checkOAuth2Client, withAuth } from "./credentials/auth.ts";
import { withSealedUrl, withWholeUrl } from "../chat/sealed_url.ts";
import { checkRowSize } from "./credentials/row_size.ts";
import { checkTls, withTls } from "./credentials/tls.ts";
import { checkOriginChange, moveUserinfo } from "./credentials/url_credentials.ts";
import { withDeliverySettings } from "./settings/delivery_settings.ts";
import { newRequestFormat, withRequestFormat } from "./settings/request_format.ts";
import { withCatchUp } from "./settings/catch_up.ts";
import { withChannels } from "./settings/channels.ts";
import { withLabels } from "./settings/endpoint_labels.ts";
import { type EndpointLimitDeps, requireRoom } from "./limit.ts";
import { nameChanges } from "./names.ts";
import { changedHeaders } from "./settings/header_changes.ts";
import { matchingBefore } from "./settings/matching_before.ts";
import { checkInput, filterOf, type TypeDeps } from "./input.ts";
import { withOrder } from "./order.ts";
import { settingsOf } from "./settings/plain.ts";
import { withHeaders, withLegacy, withRotatedKey, withVersions } from "./seals.ts";
import { alertDeletions, withAlertNotice } from "../../delivery/endpoints/alert_notices.ts";
import { endpointData } from "../../delivery/endpoints/notices.ts";
import { withoutStreak } from "../../delivery/endpoints/health.ts";
import { newSecret, resealed } from "./credentials/signing_secret.ts";
import { type By, type EndpointPatch, platformUrl, withPatch } from "./settings/endpoint_patch.ts";
import { withDeliveryControl } from "./settings/delivery_control.ts";
import { withVerification } from "./verification/setting.ts";
import type { StoreFormat } from "../../../lib/store/versions/formats.ts";

export type { EndpointPatch };

export interface EndpointDeps extends TypeDeps, EndpointLimitDeps {
  committer: Committer;
  now(): number;
  ids: Ids;
  random: Random;
  schema?: StoreFormat;
  sealer: Pick<Sealer, "seal" | "open">;
  guard: Pick<GuardedHttp, "check" | "whyNoTls">;
}

/**
 * A new endpoint with its signing secret. `secret` is one that its receiver has already: `whsec_…`.
 * @throws ApiError 400 for its input, 409 for a name that is taken, 422 `webhook_limit_reached`.
 */
export async function createEndpoint(
  d: EndpointDeps & { sandbox?: Sandbox },
  scope: Scope,
  input: Omit<EndpointPatch, "header_changes"> & IntegrationInput & {
    events: string[];
    secret?: string | undefined;
    svix_id?: string | null | undefined;
  },
  by: Author | null,
  budget?: Budget,
): Promise<{ row: EndpointRow; secret: string }> {
  input = withIntegration(moveUserinfo(input));
  const platform_url = platformUrl(input.url, by);
  await checkInput(d, scope, { ...input, trusted: platform_url !== null }, budget);
  const filter = await filterOf(input.filter ?? null, budget);
  const auth = await checkAuth(d, input, by), tls = checkTls(d, input.tls);
  const format = await newRequestFormat(d.kv, scope, input);
  const id = d.ids.next("endpoint");
  const { secret, sealed } = await newSecret(d, id, input.secret);
  const row = await change(d.committer, scopeName(scope), async () => {
    const countKey = endpointKeys.endpointCount(scope);
    const count = await d.kv.get(countKey);
    const now = d.now();
    const bare: EndpointRow = {
      id,
      tenant_id: scope.level === "tenant" ? scope.tenant : null,
      partner_id: scope.level === "partner" ? scope.partner : null,
      url: input.url,
      platform_url,
      ...input.integration && { integration: input.integration },
      events: input.events,
      identity_ids: input.identity_ids ?? null,
      filter,
      ...settingsOf(input),
      enabled: input.enabled ?? true,
      disabled_reason: input.enabled === false ? "manual" : null,
      secret_enc: sealed,
      prev_secret_enc: null,
      prev_secret_expires_at: null,
      created_at: now,
      updated_at: now,
      deleted_at: null,
      ...input.svix_id && { svix_id: input.svix_id },
    };
    // A taken name is reported before the limit, so that a repeated create gets the same 409.
    const labelled = withLabels(withCatchUp(bare, input.catch_up), input),
      names = await nameChanges(d.kv, labelled, null);
    await requireRoom(d, scope, count.value ?? 0);
    const coded = await withFirstCode(d, withDeliverySettings(labelled, input), input.code, by);
    const order = await withOrder(
      d,
      withChannels(withRequestFormat(coded.row, format), input.channels),
      null,
    );
    const gated = await withVerification(d, withDeliveryControl(d, order.row, input), null, input);
    const signed = await withVersions(d, gated, input.signature_versions ?? ["v1"]);
    const headed = await withHeaders(d, signed, input.headers ?? null);
    const legacy = await withLegacy(d, headed, input.legacy_signature ?? null);
    const { row, writes: certificates } = await withTls(d, await withAuth(d, legacy, auth), tls);
    checkOAuth2Client(d.schema, row);
    checkRowSize(row);
    const writes: Write[] = [
      setRow(endpointKeys.endpointOfScope(scope, id), true),
      setRow(countKey, (count.value ?? 0) + 1),
      ...names.writes,
      ...coded.writes,
      ...order.writes,
      ...certificates,
      ...await changed(d, row, "webhook.created", by),
    ];
    const checks = [{ key: countKey, versionstamp: count.versionstamp }, ...order.checks, ...names.checks];
    return { unit: { checks, writes }, result: row };
  });
  return { row, secret };
}

/** Enabling resets the streak and the reason; disabling is `manual`, and the other endpoints are told. @throws ApiError 400, 404 */
export async function updateEndpoint(
  d: EndpointDeps,
  id: EndpointId,
  patch: EndpointPatch,
  by: By,
  budget?: Budget,
): Promise<EndpointRow> {
  const before = await d.kv.get(endpointKeys.endpoint(id));
  const found = await withWholeUrl(d, live(before.value));
  patch = withChatUrl(moveUserinfo(patch, found), found);
  const trusted = platformUrl(patch.url ?? found.url, by, found) !== null;
  await checkInput(d, scopeOfEndpoint(found), { ...patch, trusted, subscribed: found.events }, budget);
  const filter = await filterOf(patch.filter ?? null, budget);
  const auth = await checkAuth(d, patch, by, found), tls = checkTls(d, patch.tls);
  return await change(d.committer, id, async () => {
    const { value, versionstamp } = await d.kv.get(endpointKeys.endpoint(id));
    const old = await withWholeUrl(d, live(value));
    checkOriginChange(old, patch);
    let row = withDeliverySettings(withPatch(d, old, patch, filter, by), patch);
    row = await withVerification(d, withDeliveryControl(d, row, patch), old, patch);
    row = withChannels(row, patch.channels);
    row = withLabels(withCatchUp(row, patch.catch_up), patch);
    if (patch.headers !== undefined) row = await withHeaders(d, row, patch.headers);
    if (patch.header_changes !== undefined) {
      row = await withHeaders(d, row, await changedHeaders(d.sealer, row, patch.header_changes));
    }
    row = withRequestFormat(row, patch);
    if (patch.signature_versions !== undefined) row = await withVersions(d, row, patch.signature_versions);
    if (patch.legacy_signature !== undefined) row = await withLegacy(d, row, patch.legacy_signature);
    // A token URL's trust depends on the row, which may have changed since the check.
    const isAsChecked = old.url === found.url && old.auth_enc === found.auth_enc;
    row = await withAuth(d, row, isAsChecked ? auth : await checkAuth(d, patch, by, old));
    const secured = await withTls(d, row, tls, old);
    checkOAuth2Client(d.schema, secured.row, old);
    checkRowSize(secured.row);
    const order = await withOrder(d, secured.row, old), writes = [...order.writes, ...secured.writes];
    row = order.row;
    const checks: Check[] = [{ key: endpointKeys.endpoint(id), versionstamp }, ...order.checks];
    const names = await nameChanges(d.kv, row, old);
    checks.push(...names.checks);
    writes.push(...names.writes, ...tokenDeletions(old, row));
    if (patch.enabled === true) {
      row.disabled_reason = null;
      const health = await d.kv.get(endpointKeys.health(id));
      if (health.value !== null && health.value.consecutive_failures > 0) {
        checks.push({ key: endpointKeys.health(id), versionstamp: health.versionstamp });
        writes.push(setRow(endpointKeys.health(id), withoutStreak(health.value)));
      }
    }
    if (!old.enabled && !row.enabled && row.url !== old.url) row.url_replaced_at = d.now();
    if (patch.enabled === false) row.disabled_reason = "manual";
    const alert = await withAlertNotice(d, old, row, null);
    row = alert.row;
    writes.push(...alert.writes, ...await changed(d, row, "webhook.updated", by, matchingBefore(old, row)));
    if (row.enabled || !old.enabled) return { unit: { checks, writes }, result: row };
    const told = await disabledByHand(d, row);
    return {
      unit: { checks, writes: [...writes, ...platformEventWrites(told)], carry: [told] },
      result: row,
    };
  });
}

/**
 * A new secret, and a new Ed25519 key where there is one; the old ones sign beside them for `overlapHours` (0 to 168). The old value is opened and sealed again, because the
 * column is part of its associated data. `given` is a secret of the caller's own: `whsec_…`.
 * @throws ApiError 503 when the old secret does not open and an overlap is asked for.
 */
export async function rotateSecret(
  d: EndpointDeps,
  id: EndpointId,
  overlapHours: number,
  by: By,
  given?: string,
): Promise<{ row: EndpointRow; secret: string }> {
  const { secret, sealed } = await newSecret(d, id, given);
  const row = await change(d.committer, id, async () => {
    const { value, versionstamp } = await d.kv.get(endpointKeys.endpoint(id));
    const old = live(value);
    const now = d.now();
    const row: EndpointRow = {
      ...await withRotatedKey(d, old, overlapHours > 0),
      secret_enc: sealed,
      prev_secret_enc: overlapHours === 0 ? null : await resealed(d, old),
      prev_secret_expires_at: overlapHours === 0 ? null : now + Math.round(overlapHours * HOUR_MS),
      updated_at: now,
    };
    const writes = await changed(d, row, "webhook.secret_rotated", by);
    return { unit: { checks: [{ key: endpointKeys.endpoint(id), versionstamp }], writes }, result: row };
  });
  return { row, secret };
}

/** What is pending for it is dropped by the delivery stages; its log stays readable. */
export async function deleteEndpoint(d: EndpointDeps, id: EndpointId, by: By): Promise<void> {
  const { value } = await d.kv.get(endpointKeys.endpoint(id));
  await change(d.committer, scopeName(scopeOfEndpoint(live(value))), async () => {
    const { value, versionstamp } = await d.kv.get(endpointKeys.endpoint(id));
    const old = live(value), scope = scopeOfEndpoint(old), countKey = endpointKeys.endpointCount(scope);
    const count = await d.kv.get(countKey);
    const now = d.now();
    const order = await withOrder(d, { ...old, deleted_at: now, updated_at: now }, old);
    const checks: Check[] = [
      ...order.checks,
      { key: endpointKeys.endpoint(id), versionstamp },
      { key: countKey, versionstamp: count.versionstamp },
    ];
    const writes: Write[] = [
      { op: "delete", key: endpointKeys.endpointOfScope(scope, id) },
      setRow(endpointKeys.deletedEndpoint(scope, id), now),
      setRow(countKey, Math.max(0, (count.value ?? 1) - 1)),
      ...(await nameChanges(d.kv, order.row, old)).writes,
      ...order.writes,
      ...alertDeletions(old),
      ...tokenDeletions(old, order.row),
      ...await changed(d, order.row, "webhook.deleted", by),
    ];
    return { unit: { checks, writes }, result: undefined };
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

async function disabledByHand(d: EndpointDeps, row: EndpointRow): Promise<StoredEvent> {
  return platformEvent(d.ids.next("event"), {
    type: "endpoint.disabled",
    tenant: row.tenant_id,
    partner: await partnerOfEndpoint(d.kv, row),
    about: row.id,
    data: { ...endpointData(row), reason: row.disabled_reason },
  });
}

/** The rows every change writes. */
export async function changed(
  d: EndpointDeps,
  row: EndpointRow,
  action: string,
  by: By,
  before?: AuditEntry["before"],
): Promise<Write[]> {
  const partner = await partnerOfEndpoint(d.kv, row);
  return [
    setRow(endpointKeys.endpoint(row.id), await withSealedUrl(d, row)),
    setRow(endpointKeys.endpointsRevision(), d.ids.ulid()),
    ...auditWrites(d, { action, by, tenant: row.tenant_id, partner, subject: row.id, before }),
  ];
}
