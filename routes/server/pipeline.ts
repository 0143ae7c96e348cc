/**
 * Answers a request whose key and permission are checked: parameters, scope, body, idempotency, handler,
 * answer. The whole order is in `table.ts`.
 */
import type { Admission } from "../../actors/ingest/admission.ts";
import { ApiError } from "../../lib/errors.ts";
import { storeFault } from "../../lib/store/store_fault.ts";
import { refuseIfTenantDeleted, requestToRepeat } from "./deleted_tenants.ts";
import { admissionOf, bringsEvents } from "./event_admission.ts";
import { abandon, begin, fingerprintOf, finish, ownersUnder, whileRunning } from "./idempotency/claims.ts";
import type { Claimed } from "./idempotency/rows.ts";
import { Parts } from "./idempotency/parts.ts";
import { replyOnce } from "./idempotency/reply_once.ts";
import { requestKeyOf } from "./idempotency/request_key.ts";
import type { RateLimiter } from "../../actors/ingest/rate_limiter.ts";
import { tenantInReach } from "./scope.ts";
import type { Services } from "./services.ts";
import type { Reply } from "./table.ts";
import { type Call, contextOf, receive, type Received, senderOf } from "./stages/receive.ts";
import { bodyText, JSON_HEADERS, render } from "./stages/render.ts";
import type { AnyResponse, PlainRequest } from "../../lib/listen/plain_messages.ts";

const HASHED_BYTES_PER_MS = 250_000;

/** Answers one call. What it throws becomes an error answer in `errors.ts`. */
export async function serve(call: Call, services: Services, limiter: RateLimiter): Promise<AnyResponse> {
  const { row, request, key, headers } = call;
  const admission = key !== null && bringsEvents(row, key, request)
    ? admissionOf(limiter, row, request, key, headers)
    : null;
  if (admission === null && key?.tenant_id) await refuseIfTenantDeleted(services.kv, key);
  call.room = services.bodyMemory?.roomOf(senderOf(key));
  let repeat: PlainRequest | null;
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
    call.room?.release();
    // For what the handler or a refusal has charged. No permits are held meanwhile.
    const held = limiter.wait?.();
    if (held) await held;
  }
  return await serve({ ...call, request: repeat, named: undefined }, services, limiter);
}

/** Runs the handler, under the request's `Idempotency-Key` if it has one. */
async function run(
  call: Call,
  received: Received,
  services: Services,
  admission: Admission | null,
): Promise<AnyResponse> {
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
    const begun = await begin(services, id, print, { resumable: row.resumable, isAlone });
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
): Promise<AnyResponse> {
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
  } catch (thrown) {
    if (thrown instanceof ApiError) throw thrown;
    // The change is made, so the caller gets the answer. A retry finds the key "running"
    // until it may take it over.
    services.log.error("idempotency_not_kept", { request_id: call.requestId, route: row.path });
  }
  return render(call, reply);
}
