/**
 * Reads what a queued e-mail needs, just before it is sent. So a removal, an unsubscription, an erasure or a change
 * of policy also holds for e-mails that were waiting.
 */
import type { EndpointId, PartnerId, TenantId } from "../../lib/ids.ts";
import type { Email } from "../../lib/runtime/mailer.ts";
import type { Sender } from "../../lib/settings/smtp.ts";
import type { Kv } from "../../lib/store/kv.ts";
import {
  alertKeys,
  type AlertNotice,
  type AlertRecipient,
  type QueuedEmail,
} from "../../lib/store/rows/alerts.ts";
import { attemptKeys } from "../../lib/store/rows/attempts.ts";
import type { BrandingRow } from "../../lib/store/rows/console.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { type ScopeName, scopeNamed, tenantKeys } from "../../lib/store/rows/tenants.ts";
import { brandingOf } from "../accounts/portal/branding.ts";
import type { Exchanges } from "../delivery/attempts/responses/exchange_store.ts";
import { alertContent, type AlertFacts, confirmationContent, digestContent } from "./content.ts";
import { largestScope } from "./digest/collect.ts";
import { linesOf } from "./digest/lines.ts";
import { excerptOf } from "./excerpt.ts";
import { type AlertDeps, type AlertTarget, confirmedRecipients, entriesOfAddress } from "./lists.ts";
import type { Lease } from "./queue.ts";
import type { Brand, Content } from "./render.tsx";
import { addressKey, linkPath, mailboxKey, makeToken, type TokenPurpose } from "./tokens.ts";

export interface PrepareDeps extends AlertDeps {
  exchanges: Pick<Exchanges, "of">;
  from: Sender;
  /** Where people open the console, from the settings. */
  origin(): string;
}

export interface Prepared {
  email: Email;
  recipients: AlertRecipient[];
  /** Its links and its budget are this scope's. */
  scope: ScopeName;
}

type LinkOf = (purpose: TokenPurpose) => string;

const UNBRANDED: Brand = { name: "Webhooks", logo: null, color: null, back_url: null, support: null };

/** The branding of a scope's e-mails, and of the pages that their links lead to. */
export async function brandingOfScope(kv: Kv, name: ScopeName): Promise<BrandingRow | null> {
  const scope = scopeNamed(name);
  const partner: PartnerId | null = scope.level === "tenant"
    ? (await kv.get(tenantKeys.tenant(scope.tenant))).value?.partner_id ?? null
    : scope.level === "partner"
    ? scope.partner
    : null;
  return (await brandingOf(kv, partner))?.row ?? null;
}

/** Null: it is no longer to be sent. */
export async function prepareEmail(
  d: PrepareDeps,
  lease: Lease,
): Promise<Prepared | null> {
  if (lease.email.digest) return await prepareDigest(d, lease.email);
  const { target, email: { notice } } = lease, { scope } = target;
  if (scopeNamed(scope).level === "tenant") { // a deleted tenant's rows are removed later
    if ((await d.kv.get(tenantKeys.tenant(scope as TenantId))).value === null) return null;
  }
  const recipients = await recipientsOf(d, lease);
  if (recipients.length === 0) return null;
  const facts = notice && await factsOf(d, target, notice);
  if (notice !== null && facts === null) return null;
  const brand: Brand = await brandingOfScope(d.kv, scope) ?? UNBRANDED;
  return compose(d, lease.email, { scope, recipients, brand }, (link) => {
    if (facts === null) return confirmationContent(brand, link("confirm"));
    const { id, tenant_id } = facts.endpoint;
    const url = tenant_id === null
      ? `${d.origin()}/console/endpoints/${id}`
      : `${link("open")}&endpoint=${id}`;
    return alertContent(facts, brand, url);
  });
}

/** A digest belongs to the scope with the most endpoints in it. */
async function prepareDigest(d: PrepareDeps, queued: QueuedEmail): Promise<Prepared | null> {
  const lines = await linesOf(d, queued.digest!, queued.to), [main] = largestScope(lines);
  if (main === undefined) return null;
  const { scope, recipient, row } = main, brand: Brand = await brandingOfScope(d.kv, scope) ?? UNBRANDED;
  return compose(d, queued, { scope, recipients: [recipient], brand }, (link) => {
    const url = row.tenant_id === null ? `${d.origin()}/console` : link("open");
    return digestContent({ lines, main, unlisted: queued.digest!.unlisted }, brand, url);
  });
}

async function compose(
  d: PrepareDeps,
  { id, to, created_at }: QueuedEmail,
  { scope, recipients, brand }: Omit<Prepared, "email"> & { brand: Brand },
  contentOf: (link: LinkOf) => Content,
): Promise<Prepared> {
  const { renderEmail } = await import("./render.tsx"); // it brings the JSX runtime with it
  const { address } = recipients[0]!;
  const claims = { scope, to, mailbox: mailboxKey(d.hashKey, address), at: created_at };
  const link = (purpose: TokenPurpose): string =>
    `${d.origin()}${linkPath(purpose)}?token=${makeToken(d.hashKey, purpose, claims)}`;
  const email: Email = {
    ...renderEmail(contentOf(link), brand, link("unsubscribe")),
    from: { name: d.from.name ?? brand.name, address: d.from.address },
    to: address,
    messageId: `<${id}@${d.from.address.split("@")[1]}>`,
    date: created_at,
  };
  return { email, recipients, scope };
}

async function recipientsOf(
  d: AlertDeps,
  { target, email: { to, notice } }: Lease,
): Promise<AlertRecipient[]> {
  if (notice === null) {
    const entries = await entriesOfAddress(d, target.scope, to);
    return entries.map(({ recipient }) => recipient).filter(({ status }) => status === "pending");
  }
  const own = (await confirmedRecipients(d.kv, target))
    .filter(({ address }) => addressKey(d.hashKey, address) === to);
  if (notice.kind !== "recovered") return own;
  const { value: history } = await d.kv.get(alertKeys.history(target.scope, target.subject as EndpointId));
  return own.some(({ id }) => history?.told.includes(id)) ? own : [];
}

/** Null: the endpoint is deleted. */
async function factsOf(d: PrepareDeps, target: AlertTarget, notice: AlertNotice): Promise<AlertFacts | null> {
  const { value: endpoint } = await d.kv.get(endpointKeys.endpoint(target.subject as EndpointId));
  if (endpoint === null || endpoint.deleted_at !== null) return null;
  const tenantOf = async (id: TenantId | null) => id && (await d.kv.get(tenantKeys.tenant(id))).value;
  const attempt = notice.attempt && (await d.kv.get(attemptKeys.attempt(endpoint.id, notice.attempt))).value;
  const keepsResponses = attempt && ((await tenantOf(attempt.tenant_id))?.policy.keep_answers ?? true);
  const exchange = keepsResponses ? await d.exchanges.of(endpoint.id, attempt) : null;
  const urls = [endpoint.url, exchange?.url, exchange?.token_url].filter((url) => url !== undefined);
  const excerpt = exchange?.answer ? excerptOf(exchange.answer.body, urls) : "";
  return { notice, endpoint, account: (await tenantOf(endpoint.tenant_id))?.name ?? null, attempt, excerpt };
}
