/**
 * Serves the routes of a transfer: key, route, body, handler. Their permission, `store:transfer`, belongs to
 * `PM_TRANSFER_KEY` alone. That key is a setting and no row, so no API key can create it, and it stays valid while the
 * store's keys are replaced.
 */
import { hash, timingSafeEqual } from "node:crypto";
import type { RateLimiter } from "../../actors/ingest/rate_limiter.ts";
import { ApiError, invalidRequest, notFound } from "../../lib/errors.ts";
import type { Ids } from "../../lib/ids.ts";
import { fieldErrors, validate } from "../../lib/json/validate.ts";
import { type Client, networkOf } from "../../lib/listen/client.ts";
import { BODY_DEADLINE_MS } from "../../lib/listen/limits.ts";
import { UNBOUNDED } from "../../lib/runtime/budget.ts";
import type { Log } from "../../lib/runtime/log.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import type { Secret } from "../../lib/settings/config.ts";
import { bearerOf, unknownCaller } from "../server/auth.ts";
import { readBody } from "../server/body.ts";
import { errorAnswer, faultOf, methodNotAllowed } from "../server/errors.ts";
import { JSON_HEADERS } from "../server/stages/render.ts";
import { type StoreDeps, TRANSFER_PREFIX, type TransferRoute } from "./route.ts";
import { PROMOTION_ROUTES } from "./promotion.ts";
import { TRANSFER_ROUTES } from "./rows.ts";

const ROUTES = [...TRANSFER_ROUTES, ...PROMOTION_ROUTES];
export const TRANSFER_PERMISSION = "store:transfer";

export interface TransferServices {
  /** `PM_TRANSFER_KEY`. */
  key: Secret | null;
  limiter: RateLimiter;
  ids: Pick<Ids, "next">;
  timers: Timers;
  log: Pick<Log, "info" | "error">;
  /** Runs a step on the open store. Resolves when this instance has followed the state that the step left. */
  withStore<T>(step: (d: StoreDeps) => Promise<T>): Promise<T>;
}

/** Every request passes here, so its URL is parsed only if it may be one. */
export function isTransferRequest({ url }: Request): boolean {
  return url.includes(TRANSFER_PREFIX) && `${new URL(url).pathname}/`.startsWith(`${TRANSFER_PREFIX}/`);
}

export async function serveTransfer(
  request: Request,
  client: Client,
  s: TransferServices,
): Promise<Response> {
  const id = s.ids.next("request"), { pathname } = new URL(request.url);
  const row = ROUTES.find(({ path }) => path === pathname);
  const fields = { request_id: id, route: row?.path ?? "none" };
  const respond = (status: number, code: string, body: string, more = {}): Response => {
    s.log.info("http_request", {
      ...fields,
      method: row?.method === request.method ? row.method : "other",
      status,
      code,
    });
    const headers = { ...JSON_HEADERS, ...more, "cache-control": "no-store", "request-id": id };
    return new Response(body, { status, headers });
  };
  try {
    if (row === undefined) throw notFound("route");
    if (row.method !== request.method) throw methodNotAllowed(row.method);
    authorize(request, client, s);
    const body = await bodyOf(request, row, s.timers);
    return respond(200, "ok", JSON.stringify(await s.withStore((d) => row.handler(d, body))));
  } catch (thrown) {
    if (!(thrown instanceof ApiError)) s.log.error("transfer_failed", { ...fields, ...faultOf(thrown) });
    const { status, code, body, headers } = errorAnswer(thrown, id);
    return respond(status, code, body, headers);
  }
}

/** The response does not show whether the service has a transfer key. @throws ApiError 401, 403, 429 */
function authorize({ headers }: Request, { address }: Client, { key, limiter }: TransferServices): void {
  const sent = bearerOf(headers);
  if (sent === "") throw unknownCaller(address, limiter);
  const digest = (value: string | Uint8Array) => hash("sha256", value, "buffer");
  if (timingSafeEqual(digest(sent), digest(key?.bytes ?? "")) && key !== null) return;
  limiter.take("failed_auth", networkOf(address));
  throw new ApiError(
    "permission_denied",
    `Cannot do this with this key: it lacks ${TRANSFER_PERMISSION}, which no API key has.`,
    "Set PM_TRANSFER_KEY for the service, restart it, and use the same key here.",
    { required: TRANSFER_PERMISSION },
  );
}

/** Only the operator gets this far, and a body's size bounds the work. */
async function bodyOf(request: Request, row: TransferRoute, timers: Timers): Promise<unknown> {
  const { json } = await readBody(request, {
    raw: [],
    timers,
    deadlineMs: BODY_DEADLINE_MS,
    budget: UNBOUNDED,
  });
  const result = validate(row.body, json === null ? {} : json.value);
  if (result.success) return result.data;
  const errors = fieldErrors(result.error, "", row.body);
  throw invalidRequest(errors.map((error) => ({ ...error, path: error.path || "body" })));
}
