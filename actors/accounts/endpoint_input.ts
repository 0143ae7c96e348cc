/** What an endpoint may be given: a URL, event types, identities, a filter and headers. Each is refused at its own path. */
import { ApiError, type FieldError, invalidRequest } from "../../lib/errors.ts";
import { type Catalogue, unknownType } from "../outbox/catalogue.ts";
import { familiesOf, nameProblem } from "../outbox/custom_types.ts";
import type { EventTypes } from "../outbox/event_types.ts";
import { filterText } from "../../lib/filter/compile.ts";
import { checkHeaders, type EndpointHeaders } from "../../lib/http/endpoint_headers.ts";
import type { IdentityId, TenantId } from "../../lib/ids.ts";
import { getAll, type Kv } from "../../lib/store/kv.ts";
import { ownerKeys } from "../../lib/store/rows/owners.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import type { GuardedHttp } from "../../lib/http/guarded_http.ts";
import { type Budget, UNBOUNDED } from "../../lib/runtime/budget.ts";
import { PIECE_MS, QUICK_MS } from "../../lib/limits.ts";
import { isFamily, isOf } from "../../lib/match.ts";
import { misspells } from "../../lib/nearest.ts";
import type { Schema } from "../../lib/store/schema.ts";
import { tenantOf } from "./tenancy.ts";

/** The version of the store from which on an endpoint may have what release 0.3.0 would not obey (`migrations/versions.ts`). */
const OBEYED_SINCE = 3;

export interface TypeDeps {
  kv: Kv;
  catalogue: Catalogue;
  eventTypes: Pick<EventTypes, "names" | "registered">;
  /** Where there is no mail, its types are suggested only to who all but names one. */
  mail: { inUse(): Promise<boolean>; isType(name: string): boolean };
  /** Undefined where no other release can run on the store. */
  schema: Pick<Schema, "version"> | undefined;
}

export interface EndpointInput {
  url?: string | undefined;
  /** A platform key sets the URL. */
  trusted?: boolean;
  events?: string[] | undefined;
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
    input.events === undefined ? [] : checkEvents(d, scope, input.events, budget),
    input.identity_ids ? checkIdentities(d.kv, scope, input.identity_ids) : [],
    input.url === undefined ? [] : checkUrl(d.guard, input.url, input.trusted),
    input.headers ? checkHeaders(input.headers) : [],
  ]);
  const errors = found.flat();
  if (errors.length > 0) throw invalidRequest(errors);
}

const hasOlderRelease = (schema: TypeDeps["schema"]): boolean =>
  schema !== undefined && schema.version < OBEYED_SINCE;

/** U1. @param what is to be set: "a filter". @throws ApiError 409 while a release runs that would deliver without it. */
export function demandObeyed(schema: TypeDeps["schema"], what: string): void {
  if (!hasOlderRelease(schema)) return;
  throw new ApiError(
    "invalid_state",
    `Cannot take ${what} yet: a release that does not know it still runs on this store.`,
    "Try again some minutes after the older release has ended.",
  );
}

/** The filter as a row holds it. @throws ApiError 400, 409 */
export async function filterOf(
  d: Pick<TypeDeps, "schema">,
  given: unknown,
  budget = UNBOUNDED,
): Promise<string | null> {
  const text = given === null ? null : await budget.run(PIECE_MS, () => filterText(given));
  if (text !== null) demandObeyed(d.schema, "a filter");
  return text;
}

async function checkUrl(
  guard: Pick<GuardedHttp, "check">,
  url: string,
  trusted?: boolean,
): Promise<FieldError[]> {
  const verdict = await guard.check(url, trusted);
  if (verdict.ok) return [];
  const reason = `${verdict.message} (${verdict.rule})`;
  return [{ path: "url", message: verdict.wayOut === "" ? reason : `${reason}. ${verdict.wayOut}` }];
}

/**
 * `["*"]`, or types and families of them, built-in ones and applications' own. A tenant's endpoint names those that
 * are registered for it. An endpoint of a partner or the platform is often there before its tenants are. So it names
 * any type that a tenant could register. A slip in the name of a built-in type is refused.
 */
async function checkEvents(
  { catalogue, eventTypes, mail, schema }: TypeDeps,
  scope: Scope,
  events: readonly string[],
  budget: Budget,
): Promise<FieldError[]> {
  if (events.length === 1 && events[0] === "*") return [];
  const errors: FieldError[] = [];
  const tenant = scope.level === "tenant" ? scope.tenant : null;
  const builtIn = new Set([...catalogue.keys(), ...familiesOf(catalogue.keys())]);
  const others = events.filter((name) => !builtIn.has(name));
  const custom = tenant === null
    ? new Set(others.filter((name) => mayBeCustom(name, catalogue)))
    : await eventTypes.registered(tenant, others);
  const seen = new Set<string>(), families = events.filter(isFamily);
  const nearestTo = async (name: string) => {
    const hasMail = await mail.inUse();
    const types = [...catalogue.keys()].filter((type) =>
      hasMail || !mail.isType(type) || misspells(name, [type])
    );
    if (tenant !== null) types.push(...await eventTypes.names(tenant));
    const known = isFamily(name) ? [...familiesOf(types)] : types;
    return await budget.run(QUICK_MS, () => unknownType(name, known));
  };
  let searched = false;
  for (const [i, name] of events.entries()) {
    const path = `events.${i}`, wider = families.find((family) => isOf(family, name));
    if (name === "*") errors.push({ path, message: '"*" stands alone' });
    else if (seen.has(name)) errors.push({ path, message: "is listed twice" });
    else if (name.replace(/\.\*$/, "").includes("*")) {
      errors.push({ path, message: 'may have "*" as its last word only, as in "order.*"' });
    } else if (!builtIn.has(name) && !custom.has(name)) {
      // Only for the first is the nearest sought: one search a request.
      errors.push({ path, message: searched ? unknownType(name) : await nearestTo(name) });
      searched = true;
    } else if (wider !== undefined) errors.push({ path, message: `is already in "${wider}"` });
    seen.add(name);
  }
  if (errors.length === 0 && families.length > 0 && hasOlderRelease(schema)) {
    throw new ApiError(
      "invalid_state",
      `Cannot take ${families[0]} yet: a release that does not know families still runs on this store.`,
      "Name the types one by one, or try again some minutes after the older release has ended.",
    );
  }
  return errors;
}

function mayBeCustom(name: string, catalogue: Catalogue): boolean {
  const type = isFamily(name) ? name.replace("*", "any") : name;
  const builtIn = isFamily(name) ? familiesOf(catalogue.keys()) : catalogue.keys();
  return nameProblem(type, catalogue) === null && !misspells(name, builtIn);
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
