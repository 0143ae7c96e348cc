/**
 * Answers a request whose key and permission are checked: parameters, scope, body, idempotency, handler,
 * answer. The whole order is in `table.ts`.
 */
import { demandFeature } from "../../actors/accounts/endpoints/portal_rules/enforce.ts";
import type { Admission } from "../../actors/ingest/admission.ts";
import { ApiError, type ApiErrorCode } from "../../lib/errors.ts";
import { untimed } from "../../lib/runtime/budget.ts";
import { IDEMPOTENCY_TTL_MS } from "../../lib/store/ends.ts";
import { refuseIfTenantDeleted, requestToRepeat } from "./deleted_tenants.ts";
import { admissionOf, bringsEvents } from "./event_admission.ts";
import { locationsOf, type RequestKey } from "../../actors/idempotency/lookup.ts";
import { earlierReply, replyOnce } from "./idempotency/reply_once.ts";
import { dialectKeyOf, fingerprintOf } from "./idempotency/request_key.ts";
import type { RateLimiter } from "../../actors/ingest/rate_limiter.ts";
import type { Services } from "./services.ts";
import type { Reply } from "./table.ts";
import { type Call, contextOf, receive, type Received, senderOf } from "./stages/receive.ts";
import { render } from "./stages/render.ts";
import type { AnyResponse, PlainRequest } from "../../lib/listen/plain_messages.ts";

export const HASHED_BYTES_PER_MS = 250_000;
/** A dialect does not compare bodies, so a repeat gets the first response also when its own body is refused. */
const BODY_REFUSALS = new Set<ApiErrorCode>([
  "invalid_request",
  "payload_too_large",
  "unsupported_media_type",
]);

/** Answers one call. What it throws becomes an error answer in `errors.ts`. */
export async function serve(call: Call, services: Services, limiter: RateLimiter): Promise<AnyResponse> {
  const { row, request, key, headers } = call;
  if (row.feature && key !== null) await demandFeature(services.kv, key, row.feature);
  const admission = key !== null && bringsEvents(row, key, request)
    ? admissionOf(limiter, row, request, key, headers)
    : null;
  if (admission === null && key?.tenant_id) await refuseIfTenantDeleted(services.kv, key);
  call.room = services.bodyMemory?.roomOf(senderOf(key));
  let repeat: PlainRequest | null;
  try {
    return render(call, await run(call, services, limiter, admission));
  } catch (thrown) {
    repeat = admission && await requestToRepeat({ request, key: key!, named: call.named }, thrown, services);
    if (repeat === null) throw thrown;
  } finally {
    admission?.end();
    call.room?.release();
    // For what the handler or a refusal has charged. No permits are held meanwhile.
    const held = limiter.wait?.();
    if (held) await held;
  }
  return await serve({ ...call, request: repeat, named: undefined }, services, limiter);
}

/** Reads the request and runs its handler, under the request's idempotency key if it has one. */
async function run(
  call: Call,
  services: Services,
  limiter: RateLimiter,
  admission: Admission | null,
): Promise<Reply<number>> {
  const { row, request } = call;
  let key = row.dialect && row.idempotent && call.key !== null ? dialectKeyOf(request, row, call.key) : null;
  let received: Received;
  try {
    received = await receive(call, services, limiter, admission);
  } catch (thrown) {
    const earlier = key && thrown instanceof ApiError && BODY_REFUSALS.has(thrown.code) &&
      await earlierReply(call, key, services);
    if (earlier) return earlier;
    throw thrown;
  }
  const context = contextOf(call, received, services, admission);
  if (received.idempotencyKey !== null) key = await requestKeyOf(call, received, services);
  return await (key === null ? row.handler(context) : replyOnce({ call, key, received, context }, services));
}

async function requestKeyOf(
  { row, request, key }: Call,
  { url, budget, found, body, idempotencyKey }: Received,
  services: Services,
): Promise<RequestKey> {
  const type = request.headers.get("content-type") ?? "", target = url.pathname + url.search;
  const fingerprint = await untimed(budget).run(
    body.bytes.length / HASHED_BYTES_PER_MS,
    () => fingerprintOf(services.config.hashKey, row.method, target, type, body.bytes),
  );
  // What a DELETE names may be another tenant's by the time of its repeat, which must still find the key.
  const tenant = row.method === "DELETE" ? key!.tenant_id : found.tenant;
  const id = [key!.id, tenant ?? key!.partner_id ?? "platform", idempotencyKey!] as const;
  return {
    id,
    fingerprint,
    locations: await locationsOf(services, id),
    ttlMs: IDEMPOTENCY_TTL_MS,
    secret: null,
  };
}
