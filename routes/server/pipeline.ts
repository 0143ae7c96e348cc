/**
 * Answers a request whose key and permission are checked: parameters, scope, body, idempotency, handler,
 * answer. The whole order is in `table.ts`.
 */
import { principalOf } from "../../actors/accounts/principal.ts";
import type { RequestKey } from "../../actors/ingest/accept_message.ts";
import type { Admission } from "../../actors/ingest/admission.ts";
import { type Id, parseId, type TenantId } from "../../lib/ids.ts";
import { storeFault } from "../../lib/store/store_fault.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { stringify } from "../../lib/json.ts";
import { readBody } from "./body.ts";
import { type NamedTenant, refuseIfTenantDeleted, requestToRepeat } from "./deleted_tenants.ts";
import { admissionOf, bringsEvents } from "./event_admission.ts";
import {
  abandon,
  begin,
  fingerprintOf,
  finish,
  idempotencyKeyOf,
  ownersUnder,
  whileRunning,
} from "./idempotency/claims.ts";
import type { Claimed } from "./idempotency/rows.ts";
import { Parts } from "./idempotency/parts.ts";
import { replyOnce } from "./idempotency/reply_once.ts";
import { requestKeyOf } from "./idempotency/request_key.ts";
import { keptAnswer } from "./kept.ts";
import type { RateLimiter } from "../../actors/ingest/rate_limiter.ts";
import { NO_BODY, operationOf, parseBody, parseFields, queryOf } from "./request.ts";
import { type Found, resolveScope, tenantInReach } from "./scope.ts";
import type { Services } from "./services.ts";
import type { Reply, Route } from "./table.ts";

export const JSON_TYPE = "application/json; charset=utf-8";
/** An answer depends on what the key reaches, so no cache on the way may keep it. */
export const JSON_HEADERS = {
  "content-type": JSON_TYPE,
  "cache-control": "no-store",
} as const;
const HASHED_BYTES_PER_MS = 250_000;
const BODY_METHODS = new Set(["POST", "PUT", "PATCH"]);

/** One request to one row. */
export interface Call {
  row: Route;
  request: Request;
  /** Path parameters, decoded. */
  params: Record<string, string>;
  key: KeyRow | null;
  requestId: Id<"request">;
  /** Headers every answer to this request carries. */
  headers: Record<string, string>;
  /** Noted while a request with events is received. */
  named?: NamedTenant | undefined;
}

/** Answers one call. What it throws becomes an error answer in `errors.ts`. */
export async function serve(call: Call, services: Services, limiter: RateLimiter): Promise<Response> {
  const { row, request, key, headers } = call;
  const admission = key !== null && bringsEvents(row, key, request)
    ? admissionOf(limiter, row, request, key, headers)
    : null;
  if (admission === null && key?.tenant_id) await refuseIfTenantDeleted(services.kv, key);
  let repeat: Request | null;
  const requestKey = row.dialect && row.idempotent && key !== null ? requestKeyOf(request) : null;
  try {
    if (requestKey === null) {
      return await run(call, await receive(call, services, limiter, admission), services, admission);
    }
    const receiving = receive(call, services, limiter, admission).then((received) => {
      const context = contextOf(call, received, services, admission, requestKey);
      return () => row.handler(context);
    });
    return render(call, await replyOnce({ row, request, key: key!, requestKey }, receiving, services));
  } catch (thrown) {
    repeat = admission && await requestToRepeat({ request, key: key!, named: call.named }, thrown, services);
    if (repeat === null) throw thrown;
  } finally {
    admission?.end();
    // For what the handler or a refusal has charged. No permits are held meanwhile.
    const held = limiter.wait?.();
    if (held) await held;
  }
  return await serve({ ...call, request: repeat, named: undefined }, services, limiter);
}

type Received = Awaited<ReturnType<typeof receive>>;

/** Checks and reads a request, as far as the limits let it. */
async function receive(call: Call, services: Services, limiter: RateLimiter, admission: Admission | null) {
  const { row, request, key } = call;
  const url = new URL(request.url);
  try {
    await admission?.begin(services.owners.tenantOf);
    const params = parseFields(row.params, call.params, "path");
    const query = parseFields(row.query, row.dialect?.queryOf(url, row) ?? queryOf(url), "query");
    const name = params.tenant_id;
    await findTenant(params, key, services, admission === null ? "idOf" : "cachedIdOf");
    if (name !== params.tenant_id) {
      call.named = { name: name as string, id: params.tenant_id as TenantId, body: null };
    }
    await findTenant(query, key, services);
    const newBudget = () => services.budgetOf(key?.tenant_id ?? key?.id ?? "anybody"), budget = newBudget();
    // While others wait for permits, each reads when its turn comes.
    if (key !== null && !limiter.semaphore.hasWaiters) row.expect?.(params, services, key);
    // A tenant that is new is made when all of the request is judged. What is refused changes nothing.
    const isNew = makesTenant(row) && parseId("tenant", params.tenant_id) === null;
    const named = bodyNamesTenant(row) || isNew ? null : params;
    let found = named === null ? null : await scopeOf(call, named, services, limiter, admission);
    const held = limiter.wait?.();
    if (held) await held;
    const reading = {
      raw: row.raw,
      items: row.items,
      timers: services.timers,
      deadlineMs: services.config.bodyDeadlineMs,
      budget,
      newBudget,
      ...admission && { arrived: (bytes: number) => admission.arrived(bytes) },
    };
    const body = BODY_METHODS.has(row.method) ? await readBody(request, reading) : NO_BODY;
    if (call.named) call.named.body = body.bytes;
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
        key,
        admission,
        services,
      });
    } else if (isNew) await findTenant(params, key, services, "idOrMade");
    const naming = isNew ? params : parsed as Record<string, unknown>;
    found ??= await scopeOf(call, naming, services, limiter, admission);
    admission?.counted(row.events!.in(parsed));
    return { url, params, query, budget, found, body, parsed, idempotencyKey };
  } catch (thrown) {
    admission?.refused();
    throw thrown;
  }
}

/** Puts our id where a request names a tenant by the application's own (`tenantRef`). */
async function findTenant(
  fields: unknown,
  key: KeyRow | null,
  { tenantNames }: Services,
  find: "idOf" | "cachedIdOf" | "idOrMade" = "idOf",
): Promise<void> {
  const named = fields as { tenant_id?: unknown } | undefined;
  if (key === null || typeof named?.tenant_id !== "string") return;
  if (parseId("tenant", named.tenant_id) === null) {
    named.tenant_id = await tenantNames[find](principalOf(key), named.tenant_id);
  }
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
  else if (found.tenant !== null) limiter.take("tenant", found.tenant);
  return found;
}

function contextOf(
  { row, request, key, requestId }: Call,
  { url, params, query, budget, found, body, parsed }: Received,
  services: Services,
  admission: Admission | null,
  requestKey: RequestKey | null = null,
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
    operation: operationOf(row, params, url),
    budget,
    admission,
    parts: null,
    requestKey,
    services,
    ...found.context,
  };
}

/** Runs the handler, under the request's `Idempotency-Key` if it has one. */
async function run(
  call: Call,
  received: Received,
  services: Services,
  admission: Admission | null,
): Promise<Response> {
  const { row, request, key, headers } = call;
  const { url, budget, found, body, idempotencyKey } = received;
  const context = contextOf(call, received, services, admission);
  if (idempotencyKey === null || key === null) return render(call, await row.handler(context));

  const scope = found.tenant ?? key.partner_id ?? "platform";
  const type = request.headers.get("content-type") ?? "";
  const target = url.pathname + url.search;
  const print = await budget.run(
    body.bytes.length / HASHED_BYTES_PER_MS,
    () => fingerprintOf(services.config.hashKey, row.method, target, type, body.bytes),
  );
  const id = [key.id, scope, idempotencyKey] as const;
  return await whileRunning(services, id, async (isAlone) => {
    const begun = await begin(services, id, print, { resumable: row.items !== undefined, isAlone });
    // What was accepted for a tenant that is deleted since must not be reported as accepted again.
    const isRepeat = begun.kind === "replay" || begun.claim.ran !== null;
    if (isRepeat && admission !== null && found.tenant !== null) {
      await tenantInReach(services.kv, found.tenant, key);
    }
    if (begun.kind === "replay") {
      return new Response(begun.body === "" ? null : begun.body, {
        status: begun.status,
        headers: { ...headers, ...JSON_HEADERS, "idempotent-replayed": "true" },
      });
    }
    const { claim } = begun, owners = ownersUnder(claim, services), parts = new Parts(claim, services);
    return await runClaimed(call, { ...context, parts, services: { ...services, owners } }, claim, services);
  });
}

async function runClaimed(
  call: Call,
  context: unknown,
  claim: Claimed,
  services: Services,
): Promise<Response> {
  const { row } = call;
  let reply: Reply<number>;
  try {
    reply = await row.handler(context);
  } catch (thrown) {
    // Where nobody knows what was written, a repeat must not run now. The first error is the one to report.
    if (storeFault(thrown) !== "broken") await abandon(services, claim).catch(() => {});
    throw thrown;
  }
  const status = reply.status ?? row.status;
  try {
    if (status >= 400) await abandon(services, claim);
    else await finish(services, claim, status, bodyText(reply), row.oneTime);
  } catch {
    // The change is made, so the caller gets the answer. A retry finds the key "running"
    // until it may take it over.
    services.log.error("idempotency_not_kept", { request_id: call.requestId, route: row.path });
  }
  return render(call, reply);
}

const bodyText = (reply: Reply<number>): string => reply.body === undefined ? "" : stringify(reply.body);

function render({ row, request, headers }: Call, reply: Reply<number>): Response {
  if (reply.kept !== undefined) return keptAnswer(reply.kept, request);
  const status = reply.status ?? row.status;
  if (reply.bytes !== undefined) {
    const type = reply.contentType ?? JSON_TYPE;
    return new Response(reply.bytes, {
      status,
      headers: { ...headers, ...JSON_HEADERS, "content-type": type, ...reply.headers },
    });
  }
  if (reply.body === undefined) {
    return new Response(null, { status, headers: { ...headers, ...reply.headers } });
  }
  return new Response(bodyText(reply), {
    status,
    headers: { ...headers, ...JSON_HEADERS, ...reply.headers },
  });
}
