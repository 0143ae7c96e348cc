/** Answers a request that matched a row: checks its key, rate and permission, and turns what is thrown into an error. */
import type { Context as HonoContext } from "hono";
import { ApiError } from "../../../lib/errors.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { LoadError } from "../../../lib/runtime/loading.ts";
import type { LogFields } from "../../../lib/runtime/log.ts";
import { storeHeld } from "../../../lib/store/live/hold.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { callerOf, demand } from "../auth.ts";
import { errorAnswer, faultOf } from "../errors.ts";
import { bringsEvents } from "../event_admission.ts";
import { withLastKnownKeys } from "../outage_keys.ts";
import { serve } from "../pipeline.ts";
import type { RateLimiter } from "../../../actors/ingest/rate_limiter.ts";
import type { Services } from "../services.ts";
import type { Intake, Route } from "../table.ts";
import { endsInTypeName, refuseStraySlash, withTypeNamePattern } from "../paths/type_name.ts";
import { recordRejections } from "./rejections.ts";
import { JSON_HEADERS } from "./render.ts";
import { type Env, note } from "./request_log.ts";
import { type AnyResponse, type PlainRequest, toResponse } from "../../../lib/listen/plain_messages.ts";
import type { Client } from "../../../lib/listen/client.ts";
import type { Id } from "../../../lib/ids.ts";

/** An answer of 429 comes this late. Who asks again and again at once is slowed down by it. */
export const RATE_LIMITED_PAUSE_MS = SECOND_MS / 4;

/** `{name}` → `:name` */
export const pattern = (path: string): string => withTypeNamePattern(path).replace(/\{([a-z_]+)\}/g, ":$1");

/** A request whose row is found. */
export interface Routed {
  request: PlainRequest;
  /** Path parameters, decoded. */
  params: Record<string, string>;
  client: Partial<Client> | undefined;
  requestId: Id<"request">;
  /** Unix ms. */
  started: number;
}

export const routedOf = (c: HonoContext<Env>): Routed => ({
  request: c.req.raw,
  get params() {
    return c.req.param() as Record<string, string>;
  },
  client: c.env,
  requestId: c.get("requestId"),
  started: c.get("started"),
});

/** Svix's SDKs get or create the application before each message. */
const worksWhileHeld = (row: Route, request: PlainRequest): boolean =>
  row.whileHeld ?? row.getsOrCreates?.(request) ?? row.sendsEvents;

/** `answer` as a handler of the router. */
export const answerInRouter = async (
  c: HonoContext<Env>,
  row: Route,
  services: Services,
  limiter: RateLimiter,
): Promise<Response> => toResponse(await answer(routedOf(c), row, services, limiter));

export async function answer(
  routed: Routed,
  row: Route,
  services: Services,
  limiter: RateLimiter,
): Promise<AnyResponse> {
  const { request, requestId } = routed;
  const headers: Record<string, string> = {}, intake: Intake = {};
  let key: KeyRow | null = null;
  const work = async (): Promise<AnyResponse> => {
    if (row.permission !== "public") {
      const client = routed.client?.address ?? "";
      const keys = row.outlastsStore ? withLastKnownKeys(services) : services;
      key = await (row.dialect?.callerOf ?? callerOf)(request.headers, client, keys, limiter);
      const hold = services.hold();
      if (hold !== null && !worksWhileHeld(row, request)) throw storeHeld(hold);
      if (!bringsEvents(row, key, request)) Object.assign(headers, limiter.take("key", key.id));
      (row.dialect?.demand ?? demand)(key, row.permission);
    }
    if (endsInTypeName(row.path)) refuseStraySlash(row.path, request.url);
    const call = {
      row,
      request,
      params: routed.params,
      key,
      requestId,
      headers,
      intake,
      isClientGone: routed.client?.isGone,
    };
    return await serve(call, services, limiter);
  };
  try {
    const kind = row.method === "GET" ? "read" : "write";
    const needsStore = row.permission !== "public" && !row.outlastsStore;
    const response = await (needsStore ? services.away.unless(kind, work) : work());
    const rejected = intake.results && recordRejections(services, { row, key, routed, intake });
    note(routed, row.method, row.path, response.status, "ok", services, key, rejected);
    return response;
  } catch (thrown) {
    if (thrown instanceof ApiError && thrown.code === "rate_limited") {
      await new Promise<void>((resume) => services.timers.after(RATE_LIMITED_PAUSE_MS, resume));
    }
    const rejected = row.sendsEvents
      ? recordRejections(services, { row, key, routed, intake }, thrown)
      : undefined;
    return refuse(routed, thrown, row.path, services, headers, key, row, rejected);
  }
}

export function refuse(
  routed: Routed,
  thrown: unknown,
  path: string,
  services: Services,
  headers: Record<string, string> = {},
  key: { id: string } | null = null,
  row: Route | null = null,
  rejected?: LogFields,
): Response {
  const error = (row?.dialect?.errorAnswer ?? errorAnswer)(thrown, routed.requestId, row);
  if (!(thrown instanceof ApiError)) {
    services.log.error("http_failed", { request_id: routed.requestId, route: path, ...faultOf(thrown) });
  }
  if (thrown instanceof LoadError) services.log.error("load_failed", thrown.fields);
  note(routed, routed.request.method, path, error.status, error.code, services, key, rejected);
  return new Response(error.body, {
    status: error.status,
    headers: { ...headers, ...JSON_HEADERS, ...error.headers },
  });
}
