/** What an endpoint may be given: a URL, event types, identities, a filter and headers. Each is refused at its own path. */
import { type FieldError, invalidRequest } from "../../../lib/errors.ts";
import { filterText } from "../../../lib/filter/compile.ts";
import { checkHeaders, type EndpointHeaders } from "../../../lib/http/endpoint_headers.ts";
import type { IdentityId, TenantId } from "../../../lib/ids.ts";
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import { ownerKeys } from "../../../lib/store/rows/owners.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import type { GuardedHttp } from "../../../lib/http/guard/guarded_http.ts";
import { UNBOUNDED } from "../../../lib/runtime/budget.ts";
import { PIECE_MS } from "../../../lib/limits.ts";
import { checkSubscriptions, type TypeDeps } from "../subscriptions/check_subscriptions.ts";
import { tenantOf } from "../tenants/tenancy.ts";

export type { TypeDeps };

export interface EndpointInput {
  url?: string | undefined;
  /** A platform key sets the URL. */
  trusted?: boolean;
  events?: string[] | undefined;
  /** The endpoint's `events` before this change. */
  subscribed?: readonly string[];
  identity_ids?: IdentityId[] | null | undefined;
  headers?: EndpointHeaders | null | undefined;
}

/** Judges what is given, all of it at once. @throws ApiError 400 `invalid_request` */
export async function checkInput(
  d: TypeDeps & { guard: Pick<GuardedHttp, "check"> },
  scope: Scope,
  input: EndpointInput,
  budget = UNBOUNDED,
): Promise<void> {
  const found = await Promise.all([
    input.events === undefined
      ? []
      : checkSubscriptions(d, scope, input.events, input.subscribed ?? [], budget),
    input.identity_ids ? checkIdentities(d.kv, scope, input.identity_ids) : [],
    input.url === undefined ? [] : checkUrl(d.guard, input.url, input.trusted),
    input.headers ? checkHeaders(input.headers) : [],
  ]);
  const errors = found.flat();
  if (errors.length > 0) throw invalidRequest(errors);
}

/** The filter as a row holds it. @throws ApiError 400 */
export async function filterOf(given: unknown, budget = UNBOUNDED): Promise<string | null> {
  return given === null ? null : await budget.run(PIECE_MS, () => filterText(given));
}

export async function checkUrl(
  guard: Pick<GuardedHttp, "check">,
  url: string,
  trusted?: boolean,
  path = "url",
): Promise<FieldError[]> {
  const verdict = await guard.check(url, trusted);
  if (verdict.ok) return [];
  const reason = `${verdict.message} (${verdict.rule})`;
  return [{ path, message: verdict.wayOut === "" ? reason : `${reason}. ${verdict.wayOut}` }];
}

/** Each must be an identity of the scope: what is out of it answers as what is not there. */
async function checkIdentities(kv: Kv, scope: Scope, ids: readonly IdentityId[]): Promise<FieldError[]> {
  const owners = await getAll(kv, ids.map(ownerKeys.ownerOf));
  const errors: FieldError[] = [];
  for (const [i, { value: owner }] of owners.entries()) {
    const path = `identity_ids.${i}`;
    if (ids.indexOf(ids[i]!) !== i) errors.push({ path, message: "is listed twice" });
    else if (!await inScope(kv, scope, owner?.tenant) || owner?.kind !== "mailbox") {
      errors.push({ path, message: "is not an identity this endpoint can see" });
    }
  }
  return errors;
}

async function inScope(kv: Kv, scope: Scope, tenant: TenantId | undefined): Promise<boolean> {
  if (scope.level === "platform") return true;
  if (scope.level === "tenant") return scope.tenant === tenant;
  return (await tenantOf(kv, tenant))?.partner_id === scope.partner;
}
