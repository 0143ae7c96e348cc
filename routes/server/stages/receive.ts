/** Checks and reads a request whose key and permission are checked: parameters, scope and body. */
import { principalOf } from "../../../actors/accounts/model/principal.ts";
import type { Admission } from "../../../actors/ingest/admission.ts";
import { type Id, parseId, type TenantId } from "../../../lib/ids.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { readBody } from "../body.ts";
import type { NamedTenant } from "../deleted_tenants.ts";
import { idempotencyKeyOf } from "../idempotency/request_key.ts";
import type { RateLimiter } from "../../../actors/ingest/rate_limiter.ts";
import { NO_BODY, operationOf, parseBody, parseFields, queryOf } from "../request.ts";
import { type Found, resolveScope } from "../scope.ts";
import type { Services } from "../services.ts";
import type { Intake, Route } from "../table.ts";
import type { PlainRequest } from "../../../lib/listen/plain_messages.ts";
import type { BodyRoom } from "../../../lib/runtime/fair/body_memory.ts";

const BODY_METHODS = new Set(["POST", "PUT", "PATCH"]);

/** One request to one row. */
export interface Call {
  row: Route;
  request: PlainRequest;
  /** Path parameters, decoded. */
  params: Record<string, string>;
  key: KeyRow | null;
  requestId: Id<"request">;
  /** Headers every answer to this request carries. */
  headers: Record<string, string>;
  /** Noted while a request with events is received. */
  named?: NamedTenant | undefined;
  intake?: Intake;
  /** For a large body. It is released with the response. */
  room?: BodyRoom | undefined;
  isClientGone?: (() => boolean) | undefined;
}

/** Whose share of the processor and of memory a request takes. */
export const senderOf = (key: KeyRow | null): string => key?.tenant_id ?? key?.id ?? "anybody";

export type Received = Awaited<ReturnType<typeof receive>>;

/** Checks and reads a request, as far as the limits let it. */
export async function receive(
  call: Call,
  services: Services,
  limiter: RateLimiter,
  admission: Admission | null,
) {
  const { row, request, key } = call;
  const url = new URL(request.url);
  try {
    // A tenant's key says whose event this is. A route with `expect` reads ahead by itself.
    if (admission && key?.tenant_id && !row.expect) services.prefetchTenant(key.tenant_id);
    await admission?.begin(services.owners.tenantOf);
    const params = parseFields(row.params, call.params, "path");
    const query = parseFields(row.query, row.dialect?.queryOf(url, row) ?? queryOf(url), "query");
    const name = params.tenant_id;
    await findTenant(params, key, services, admission === null ? "idOf" : "cachedIdOf");
    if (name !== params.tenant_id) {
      call.named = { name: name as string, id: params.tenant_id as TenantId, body: null };
    }
    await findTenant(query, key, services);
    const sender = senderOf(key), isBatch = (admission?.atMost.events ?? 0) > 1;
    const newBudget = () => services.budgetOf(sender, isBatch), budget = newBudget();
    // While others wait for permits, each reads when its turn comes.
    if (key !== null && !limiter.semaphore.hasWaiters) row.expect?.(params, services, key);
    // A tenant that is new is made when all of the request is judged. What is refused changes nothing.
    const isNew = makesTenant(row) && parseId("tenant", params.tenant_id) === null;
    const named = bodyNamesTenant(row) || isNew ? null : params;
    let found = named === null ? null : await scopeOf(call, named, services, limiter, admission);
    if (call.intake) call.intake.tenant = found?.tenant;
    const held = limiter.wait?.();
    if (held) await held;
    const reading = {
      raw: row.raw,
      alwaysJson: row.dialect?.alwaysJson,
      items: row.items,
      payloads: row.payloads,
      timers: services.timers,
      deadlineMs: services.config.bodyDeadlineMs,
      budget,
      newBudget,
      room: call.room,
      arrived: (bytes: number) => admission?.arrived(bytes),
    };
    const body = BODY_METHODS.has(row.method) ? await readBody(request, reading) : NO_BODY;
    if (call.named) call.named.body = body.bytes;
    if (call.intake) call.intake.body = body.json?.value;
    const parsed = await parseBody(row, body, budget);
    await findTenant(parsed, key, services);
    const idempotencyKey = row.idempotent && !row.dialect && key !== null
      ? idempotencyKeyOf(request.headers)
      : null;
    if (isNew && row.missingTenant) {
      params.tenant_id = await row.missingTenant({
        params,
        body: parsed,
        json: body.json,
        key: key!,
        admission,
        services,
      });
    } else if (isNew) await findTenant(params, key, services, "idOrMade");
    const naming = isNew ? params : parsed as Record<string, unknown>;
    found ??= await scopeOf(call, naming, services, limiter, admission);
    if (row.events?.in) admission?.counted(row.events.in(parsed));
    return { url, params, query, budget, found, body, parsed, idempotencyKey };
  } catch (thrown) {
    admission?.refused();
    throw thrown;
  }
}

/** Puts our id where a request names a tenant by the application's own (`tenantRef`). Null: it names none so. */
function findTenant(
  fields: unknown,
  key: KeyRow | null,
  { tenantNames }: Services,
  find: "idOf" | "cachedIdOf" | "idOrMade" = "idOf",
): Promise<unknown> | null {
  const named = fields as { tenant_id?: unknown } | undefined;
  if (key === null || typeof named?.tenant_id !== "string" || parseId("tenant", named.tenant_id) !== null) {
    return null;
  }
  return tenantNames[find](principalOf(key), named.tenant_id).then((id) => named.tenant_id = id);
}

const makesTenant = (row: Route): boolean =>
  row.missingTenant !== undefined ||
  typeof row.scope === "object" && row.scope.by === "tenant" && row.scope.made === true;

const bodyNamesTenant = (row: Route): boolean =>
  typeof row.scope === "object" && row.scope.by === "tenant" && row.scope.in === "body";

async function scopeOf(
  { row, key }: Call,
  named: Record<string, unknown>,
  services: Services,
  limiter: RateLimiter,
  admission: Admission | null,
): Promise<Found> {
  if (key === null) return { context: {}, tenant: null };
  const known = admission === null ? undefined : services.owners.tenantOf;
  const found = await resolveScope(services.kv, row.scope, named, key, known);
  const tenant = found.context.tenant as TenantRow | undefined;
  if (admission !== null) { if (tenant !== undefined) admission.found(tenant); }
  else if (found.tenant !== null) {
    limiter.take("tenant", found.tenant);
    if (
      (row.permission === "webhooks:manage" || row.permission === "webhooks:operate") && row.method !== "GET"
    ) {
      await services.paceChange?.(found.tenant);
    }
  }
  return found;
}

export function contextOf(
  { row, request, key, requestId, isClientGone, intake = {} }: Call,
  { url, params, query, budget, found, body, parsed }: Received,
  services: Services,
  admission: Admission | null,
) {
  return {
    params,
    query,
    body: parsed,
    bodyText: body.json?.text ?? "",
    json: body.json,
    refusedItems: body.refused,
    rawBody: body.raw ? body.bytes : null,
    key,
    requestId,
    headers: request.headers,
    isClientGone,
    operation: admission === null ? operationOf(row, params, url) : "", // events have no pages
    budget,
    admission,
    intake,
    parts: null,
    keyedEvent: null,
    services,
    ...found.context,
  };
}
