/** Repeats on a restored store what has taken access, data or deliveries away since its backup. */
import { maskedUrl } from "../../lib/destinations/chat/masking.ts";
import { ApiError, invalidState, notFound } from "../../lib/errors.ts";
import type { EndpointId, Id, PartnerId, SourceId, TenantId } from "../../lib/ids.ts";
import { keysOfIds } from "../../lib/store/events/event_ids.ts";
import type { Write } from "../../lib/store/kv.ts";
import type { AlertRecipient } from "../../lib/store/rows/alerts.ts";
import { attemptKeys } from "../../lib/store/rows/attempts.ts";
import { endpointKeys, scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";
import { scopeName, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { deleteEndpoint, live, partnerOfEndpoint, updateEndpoint } from "../accounts/endpoints/endpoints.ts";
import { revokeKey } from "../accounts/keys/api_keys.ts";
import { deleteSource } from "../accounts/sources/sources.ts";
import { tenantOf, updatePartner } from "../accounts/tenants/tenancy.ts";
import { endSubscriptions } from "../alerts/consent.ts";
import type { AlertTarget } from "../alerts/lists.ts";
import { listRecipients, maskedAddress, removeRecipient } from "../alerts/recipients.ts";
import { addressKey } from "../alerts/tokens.ts";
import { auditWrites } from "../audit/write.ts";
import { auditedParts, choiceOf, selectionOfChanges } from "../delivery/cancel/audited_selection.ts";
import { type ErasureRequest, requestErasure } from "../mail/erasure/requests.ts";
import type { PromotionDeps } from "./deps.ts";
import { valueOf } from "./later_changes.ts";
import type { LaterChange, Outcome } from "./protocol.ts";
import {
  changesSourceSecrets,
  repeatKeyRotation,
  repeatSecretRotation,
  repeatSourceRotation,
  resumeAdvice,
} from "./rotations.ts";

/** Returns nothing when the change is repeated. @throws ApiError 404 when the store lacks its subject */
type Repeat = (d: PromotionDeps, entry: LaterChange) => Promise<Outcome | void>;

const NOT_REPEATED: Outcome = { result: "not_repeated" };

const REPEATS: Readonly<Record<string, Repeat>> = {
  "key.revoked": async (d, { subject }) => void await revokeKey(d, subject as Id<"key">, null),
  "key.rotated": repeatKeyRotation,
  "partner.suspended": async (d, { subject }) =>
    void await updatePartner(d, subject as PartnerId, { status: "suspended" }, null),
  "tenant.deleted": async (d, { subject }) => void await d.deleteTenant(subject as TenantId, null),
  "webhook.deleted": (d, { subject }) => deleteEndpoint(d, subject as EndpointId, null),
  "webhook.updated": repeatEndpointUpdate,
  "webhook.secret_rotated": repeatSecretRotation,
  "webhook.deliveries_cancelled": repeatCancellation,
  "webhook.event_skipped": repeatCancellation,
  "webhook.recovery_cancelled": (d, { subject }) => endResends(d, subject as EndpointId, "pause"),
  "webhook.recovery_paused": (d, { subject }) => endResends(d, subject as EndpointId, "pause"),
  "source.deleted": (d, { subject }) => deleteSource(d, subject as SourceId, null),
  "source.url_rotated": repeatSourceRotation,
  "source.updated": async (d, entry) =>
    changesSourceSecrets(entry) ? await repeatSourceRotation(d, entry) : NOT_REPEATED,
  "alert_recipient.removed": async (d, entry) => {
    const { target, recipient } = await recipientOf(d, entry);
    await removeRecipient(d, target, recipient.id, null);
  },
  "alert_recipient.unsubscribed": async (d, entry) => {
    const { target, recipient } = await recipientOf(d, entry);
    await endSubscriptions(d, target.scope, addressKey(d.hashKey, recipient.address));
  },
  "event.payload_erased": repeatEventErasure,
  "owner.payloads_erased": repeatOwnerErasure,
  "delivery.response_erased": repeatResponseErasure,
  "erasure.requested": repeatMailErasure,
};

export async function repeatChange(d: PromotionDeps, entry: LaterChange): Promise<Outcome> {
  if (!Object.hasOwn(REPEATS, entry.action)) return NOT_REPEATED;
  try {
    return await REPEATS[entry.action]!(d, entry) ?? { result: "repeated" };
  } catch (error) {
    if (!(error instanceof ApiError) || error.retryable) throw error;
    return error.status === 404
      ? { result: "absent" }
      : { result: "failed", note: `${error.message} ${error.fix}` };
  }
}

const incomplete = (): ApiError =>
  invalidState(
    "Cannot repeat it: the entry lacks some of its values.",
    "Export the audit log with a platform key that has the admin role.",
  );

async function tenantOfEntry(d: PromotionDeps, { tenant_id }: LaterChange): Promise<TenantRow> {
  return await tenantOf(d.kv, tenant_id) ?? Promise.reject(notFound("tenant"));
}

const auditAgain = (
  d: PromotionDeps,
  tenant: TenantRow,
  { action, subject, changes }: LaterChange,
): Write[] =>
  auditWrites(d, { action, by: null, tenant: tenant.id, partner: tenant.partner_id, subject, changes });

/** The entry has the new URL only in a masked form, and the old one may be somebody else's by now. */
async function repeatEndpointUpdate(d: PromotionDeps, entry: LaterChange): Promise<Outcome | void> {
  const hasMoved = entry.changes.some(({ field }) => /^(url|destination)\b/.test(field));
  const patch = {
    ...valueOf(entry, "enabled") === false && { enabled: false },
    ...(hasMoved || valueOf(entry, "paused") === true) && { paused: true },
  };
  if (Object.keys(patch).length === 0) return NOT_REPEATED;
  await updateEndpoint(d, entry.subject as EndpointId, patch, null);
  if (!hasMoved) return;
  const note = `The endpoint is paused, because it has its old target. Set the new one. ${
    resumeAdvice(entry.subject)
  }`;
  return { result: "needs_you", note };
}

async function repeatCancellation(d: PromotionDeps, entry: LaterChange): Promise<void> {
  const row = live((await d.kv.get(endpointKeys.endpoint(entry.subject as EndpointId))).value);
  const selection = selectionOfChanges(entry.changes);
  if (selection === null) throw incomplete();
  const until = Math.min(selection.until ?? Infinity, entry.at + 1);
  const parts = await auditedParts(d.kv, await choiceOf(d.kv, row, { ...selection, until }));
  if (parts.length === 0) throw notFound("event");
  const about = {
    by: null,
    tenant: row.tenant_id,
    partner: await partnerOfEndpoint(d.kv, row),
    subject: row.id,
  };
  for (const { choice, changes } of parts) {
    await d.deliveries.cancel(row.id, choice, auditWrites(d, { ...about, action: entry.action, changes }));
  }
}

/** An entry does not say which of an endpoint's resends it is about. So all of them are paused, which can be undone. */
export async function endResends(
  d: PromotionDeps,
  endpoint: EndpointId,
  how: "pause" | "cancel",
): Promise<void> {
  for (const { id, state, pages } of await d.recoveries.of(endpoint)) {
    if (state === "running" && pages === undefined) await d.recoveries.change(endpoint, id, how);
  }
}

async function recipientOf(
  d: PromotionDeps,
  entry: LaterChange,
): Promise<{ target: AlertTarget; recipient: AlertRecipient }> {
  const { value: endpoint } = await d.kv.get(endpointKeys.endpoint(entry.subject as EndpointId));
  const scope = endpoint === null ? entry.subject as TenantId : scopeName(scopeOfEndpoint(endpoint));
  const target = { scope, subject: endpoint?.id ?? scope };
  const removed = entry.changes.find(({ field }) => field === "address")?.old;
  const fitting = (await listRecipients(d, target)).filter(({ address }) =>
    maskedAddress(address) === removed
  );
  if (fitting.length === 0) throw notFound("alert_recipient");
  if (fitting.length > 1) {
    throw invalidState(
      `Cannot repeat it: several recipients fit ${removed}.`,
      "Remove the right one afterwards.",
    );
  }
  return { target, recipient: fitting[0]! };
}

async function repeatEventErasure(d: PromotionDeps, entry: LaterChange): Promise<void> {
  const tenant = await tenantOfEntry(d, entry), scope = { level: "tenant", tenant: tenant.id } as const;
  const [event] = await keysOfIds(d.kv, [entry.subject], scope, (row) => row.tenant === tenant.id);
  if (event === undefined) throw notFound("event");
  await d.erasures.eraseEvent(tenant.id, event, auditAgain(d, tenant, entry));
}

/** The owner's events from after the erasure stay. The new entry has that time too, for the next restore. */
async function repeatOwnerErasure(d: PromotionDeps, entry: LaterChange): Promise<void> {
  const tenant = await tenantOfEntry(d, entry), hash = valueOf(entry, "owner_hash");
  if (!/^[0-9a-f]{64}$/.test(`${hash}`)) throw incomplete();
  const owner = await d.erasures.ownerOfHash(tenant.id, hash as string);
  if (owner === null) throw notFound("event");
  const before = Date.parse(`${valueOf(entry, "before")}`) || entry.at + 1;
  const changes = [
    { field: "owner_hash", old: null, new: hash },
    { field: "before", old: null, new: new Date(before).toISOString() },
  ];
  await d.erasures.eraseOwner(
    tenant.id,
    owner,
    (subject) => auditAgain(d, tenant, { ...entry, subject, changes }),
    before,
  );
}

async function repeatResponseErasure(d: PromotionDeps, entry: LaterChange): Promise<void> {
  const tenant = await tenantOfEntry(d, entry);
  for (const { row } of await d.directory.candidates({ tenant: tenant.id, partner: tenant.partner_id })) {
    const { value: attempt } = await d.kv.get(attemptKeys.attempt(row.id, entry.subject as Id<"delivery">));
    if (attempt !== null) {
      return await d.exchanges.erase(row.id, attempt, maskedUrl(row), auditAgain(d, tenant, entry));
    }
  }
  throw notFound("delivery");
}

async function repeatMailErasure(d: PromotionDeps, entry: LaterChange): Promise<void> {
  const tenant = await tenantOfEntry(d, entry);
  if (entry.changes.length === 0 || entry.changes.some(({ redacted }) => redacted)) throw incomplete();
  const request = Object.fromEntries(entry.changes.map((change) => [change.field, change.new]));
  await requestErasure(d, tenant, { ...request, reason: `repeats ${entry.subject}` } as ErasureRequest, null);
}
