/** Manages the recipients of an endpoint or a tenant: add, ask again, remove. Each change writes its audit row. */
import { parseAddress, splitAddresses } from "../../lib/email_address.ts";
import { ApiError, type FieldError, invalidRequest, invalidState, notFound } from "../../lib/errors.ts";
import type { EndpointId, Id, TenantId } from "../../lib/ids.ts";
import { HOUR_MS } from "../../lib/limits.ts";
import { change } from "../../lib/store/commit/change.ts";
import type { Unit } from "../../lib/store/commit/committer.ts";
import type { Check, Write } from "../../lib/store/kv.ts";
import { alertKeys, type AlertRecipient } from "../../lib/store/rows/alerts.ts";
import type { FieldChange } from "../../lib/store/rows/audit.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { tenantKeys } from "../../lib/store/rows/tenants.ts";
import { live, partnerOfEndpoint } from "../accounts/endpoints/endpoints.ts";
import type { By } from "../audit/actor.ts";
import { changesOf } from "../audit/changes.ts";
import { type AuditEntry, auditWrites } from "../audit/write.ts";
import { confirmationUnit } from "./confirmations.ts";
import { type AlertDeps, type AlertTarget, listsOfScope, listWrite } from "./lists.ts";

export interface RecipientDeps extends AlertDeps {
  /** Whether the service can send e-mail. */
  enabled: boolean;
}

/** A list as it is to be, and what else its commit holds. */
type Edit = { list: AlertRecipient[]; also?: Unit } | null;

/** Of an endpoint, and of a tenant. */
export const MAX_ALERT_RECIPIENTS = 10;
const QUOTED_CHARS = 80;

export const listRecipients = async (
  { kv }: Pick<AlertDeps, "kv">,
  { scope, subject }: AlertTarget,
): Promise<AlertRecipient[]> => (await kv.get(alertKeys.recipients(scope, subject))).value ?? [];

/**
 * Adds addresses, one commit each. One that is on the list stays as it is, unless it has unsubscribed.
 * @param texts each an address or a pasted list
 * @throws ApiError 400 and 409 before any is added; 429 if any confirmation is over a limit, after the others are added
 */
export async function addRecipients(
  d: RecipientDeps,
  target: AlertTarget,
  texts: readonly string[],
  by: By,
): Promise<void> {
  requireSending(d);
  const addresses = parseAll(texts);
  requireRoom(await listRecipients(d, target), addresses);
  const refused = new Map<string, ApiError>();
  for (const address of addresses) {
    await editList(d, target, "alert_recipient.added", by, async (list) => {
      const old = list.find((one) => one.address === address), now = d.now();
      if (old !== undefined && old.status !== "unsubscribed") return null;
      requireRoom(list, [address]);
      const { status, requested_at, also } = await consentFor(d, target, address);
      const id = old?.id ?? d.ids.next("alertRecipient"), created_at = old?.created_at ?? now;
      const added: AlertRecipient = { id, address, status, created_at, requested_at, failed_at: null };
      return { list: old ? list.map((one) => one === old ? added : one) : [...list, added], also };
    }).catch((error: unknown) => {
      if (!(error instanceof ApiError) || error.code !== "rate_limited") throw error;
      refused.set(address, error);
    });
  }
  const [first] = refused.values();
  if (first !== undefined) {
    throw withOutcome(first, addresses.filter((one) => !refused.has(one)), [...refused.keys()]);
  }
}

/** A refusal that also says what became of each address of the request. */
function withOutcome(first: ApiError, added: string[], not_added: string[]): ApiError {
  const outcome = added.length === 0
    ? "No address was added."
    : `Added: ${added.join(", ")}. Not added: ${not_added.join(", ")}.`;
  const details = { ...first.details, added, not_added };
  return new ApiError(first.code, `${first.message} ${outcome}`, first.fix, details, first.headers);
}

/** Sends another confirmation e-mail. @throws ApiError 404, 409 for a confirmed address or a staging copy's, 429 */
export async function resendConfirmation(
  d: RecipientDeps,
  target: AlertTarget,
  id: Id<"alertRecipient">,
  by: By,
): Promise<void> {
  await editList(d, target, "alert_recipient.confirmation_sent", by, async (list) => {
    const old = list.find((one) => one.id === id);
    if (old === undefined) throw notFound("alert_recipient");
    requireSending(d);
    if (old.status === "confirmed") {
      throw invalidState(
        "Cannot send a confirmation e-mail: the address is confirmed.",
        "Nothing is left to do.",
      );
    }
    if (old.requested_at <= ((await d.kv.get(storeKeys.schema())).value?.staging_since ?? -Infinity)) {
      throw invalidState(
        "Cannot send a confirmation e-mail: this is a staging copy, and the recipient came with it.",
        "Add an address of your own.",
      );
    }
    const asked: AlertRecipient = { ...old, status: "pending", requested_at: d.now(), failed_at: null };
    const also = await confirmationUnit(d, target.scope, old.address);
    return { list: list.map((one) => one === old ? asked : one), also };
  });
}

/** @throws ApiError 404 */
export async function removeRecipient(
  d: AlertDeps,
  target: AlertTarget,
  id: Id<"alertRecipient">,
  by: By,
): Promise<void> {
  await editList(d, target, "alert_recipient.removed", by, async (list) => {
    if (!list.some((one) => one.id === id)) throw notFound("alert_recipient");
    return { list: list.filter((one) => one.id !== id) };
  });
}

function requireSending(d: RecipientDeps): void {
  if (!d.enabled) {
    throw invalidState(
      "Cannot send e-mail alerts: this service has no mail server.",
      "Its operator enables them by setting PM_SMTP_URL.",
    );
  }
}

function parseAll(texts: readonly string[]): string[] {
  const addresses = new Set<string>(), errors: FieldError[] = [];
  for (const [i, text] of texts.entries()) {
    for (const entry of splitAddresses(text)) {
      const parsed = parseAddress(entry);
      if ("problem" in parsed) {
        const quoted = JSON.stringify(entry.slice(0, QUOTED_CHARS));
        errors.push({ path: `addresses.${i}`, message: `${quoted} ${parsed.problem}` });
        break;
      }
      if (addresses.add(parsed.address).size > MAX_ALERT_RECIPIENTS) throw tooMany();
    }
  }
  if (errors.length > 0) throw invalidRequest(errors);
  if (addresses.size === 0) {
    throw invalidRequest([{ path: "addresses", message: "must have an e-mail address" }]);
  }
  return [...addresses];
}

const tooMany = (): ApiError =>
  new ApiError(
    "invalid_state",
    `Cannot add the addresses: a list has at most ${MAX_ALERT_RECIPIENTS}.`,
    "Remove some, or use the address of a mailing list.",
    { limit: MAX_ALERT_RECIPIENTS },
  );

function requireRoom(list: readonly AlertRecipient[], addresses: readonly string[]): void {
  if (new Set([...list.map((one) => one.address), ...addresses]).size > MAX_ALERT_RECIPIENTS) throw tooMany();
}

/** An address that another list of the scope has confirmed, or has just asked, is not asked again. */
async function consentFor(
  d: AlertDeps,
  { scope }: AlertTarget,
  address: string,
): Promise<Pick<AlertRecipient, "status" | "requested_at"> & { also: Unit }> {
  const counts = ({ status, requested_at, failed_at }: AlertRecipient): boolean =>
    status === "confirmed" || status === "pending" && failed_at === null && d.now() - requested_at < HOUR_MS;
  for (const list of await listsOfScope(d.kv, scope)) {
    const other = list.value.find((one) => one.address === address && counts(one));
    if (other !== undefined) return { ...other, also: { checks: [list], writes: [] } };
  }
  return { status: "pending", requested_at: d.now(), also: await confirmationUnit(d, scope, address) };
}

function editList(
  d: AlertDeps,
  target: AlertTarget,
  action: string,
  by: By,
  edit: (list: AlertRecipient[]) => Promise<Edit>,
): Promise<void> {
  const { scope, subject } = target, key = alertKeys.recipients(scope, subject);
  return change(d.committer, `alerts ${scope}`, async () => {
    const [found, { check, ...owners }] = await Promise.all([d.kv.get(key), readSubject(d, target)]);
    const edited = await edit(found.value ?? []);
    const unit = edited && {
      checks: [found, check, ...edited.also?.checks ?? []],
      writes: [
        listWrite(key, edited.list),
        ...edited.also?.writes ?? [],
        ...auditWrites(d, {
          action,
          by,
          subject,
          ...owners,
          changes: listChanges(found.value ?? [], edited.list),
        }),
      ],
    };
    return { unit, result: undefined };
  });
}

/** There is no entry for a list whose tenant is being deleted. */
export async function unsubscriptionAudit(
  d: AlertDeps,
  target: AlertTarget,
  recipient: AlertRecipient,
): Promise<Write[]> {
  const owners = await readSubject(d, target).catch((error) =>
    error instanceof ApiError && error.status === 404 ? null : Promise.reject(error)
  );
  if (owners === null) return [];
  const about = { subject: target.subject, tenant: owners.tenant, partner: owners.partner };
  const changes = listChanges([recipient], []);
  return auditWrites(d, { action: "alert_recipient.unsubscribed", by: "service", ...about, changes });
}

export const maskedAddress = (address: string): string => address.replace(/^(.{0,2}).+@/u, "$1***@");

/** An edit adds, replaces or removes one recipient. Only its list has the whole address (P1): the log has `op***@example.com`. */
function listChanges(old: AlertRecipient[], list: AlertRecipient[]): FieldChange[] {
  const added = list.find((one) => !old.includes(one)),
    removed = added ? undefined : old.find((one) => !list.includes(one));
  const [from, to] = [removed, added].map((one) => ({
    address: one && maskedAddress(one.address),
  }));
  return changesOf(from!, to!, ["address"]);
}

/** The check keeps a list from being written after its endpoint or tenant was deleted. @throws ApiError 404 */
async function readSubject(
  { kv }: AlertDeps,
  { scope, subject }: AlertTarget,
): Promise<Pick<AuditEntry, "tenant" | "partner"> & { check: Check }> {
  if (subject === scope) {
    const check = await kv.get(tenantKeys.tenant(scope as TenantId));
    if (check.value === null) throw notFound("tenant");
    return { check, tenant: check.value.id, partner: check.value.partner_id };
  }
  const check = await kv.get(endpointKeys.endpoint(subject as EndpointId)), row = live(check.value);
  return { check, tenant: row.tenant_id, partner: await partnerOfEndpoint(kv, row) };
}
