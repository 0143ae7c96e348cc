/**
 * Makes the HTTP server from the route table. Every row runs through the same steps (`table.ts` has their
 * order), every error through one mapper, and every answer has a `Request-Id`. Only the path decides the
 * route: an absolute-form request target or a foreign `Host` changes nothing.
 */
import { type Context as HonoContext, Hono } from "hono";
import { ApiError, invalidRequest, notFound } from "../lib/errors.ts";
import type { Id } from "../lib/ids.ts";
import type { Client } from "../lib/listen/client.ts";
import { RATE_LIMITED_PAUSE_MS } from "../lib/limits.ts";
import { Entrance } from "../lib/runtime/fair/entrance.ts";
import type { KeyRow } from "../lib/store/rows/control.ts";
import { callerOf, demand } from "./server/auth.ts";
import { mountConsole } from "./console/console.tsx";
import type { Dialect } from "./server/dialect.ts";
import { errorAnswer, faultOf } from "./server/errors.ts";
import { unknownPackage } from "./packages/packages.ts";
import { bringsEvents } from "./server/event_admission.ts";
import { JSON_HEADERS, serve } from "./server/pipeline.ts";
import { HoldingLimiter } from "../actors/ingest/holding_limiter.ts";
import { makeRateLimiter, type RateLimiter } from "../actors/ingest/rate_limiter.ts";
import type { Services } from "./server/services.ts";
import type { Route } from "./server/table.ts";
import { endsInTypeName, refuseStraySlash, withTypeNamePattern } from "./server/paths/type_name.ts";

type Env = { Bindings: Partial<Client>; Variables: { requestId: Id<"request">; started: number } };

/** Requests that begin in one round of the event loop. Each takes well under a millisecond until it first waits for something. */
const BEGIN_IN_A_ROUND = 16;

/** How much callers may send, of whatever way they come. */
export const limiterOf = (services: Services): RateLimiter =>
  makeRateLimiter(
    services.config.rates,
    services,
    (bucket) => services.metrics.count("rate_limited_total", { bucket }),
  );

/** The server over the rows. `app.fetch(request, client)` answers a request of that client. */
export function createApp(
  routes: readonly Route[],
  services: Services,
  limiter = limiterOf(services),
): Hono<Env> {
  const app = new Hono<Env>();

  const entrance = new Entrance(services.timers, BEGIN_IN_A_ROUND);
  app.use("*", async (c, next) => {
    c.set("requestId", services.ids.next("request"));
    c.set("started", services.now());
    await entrance.pass(c.req.raw.headers.get("authorization") ?? c.req.path);
    await next();
    c.res.headers.set("request-id", c.get("requestId"));
  });

  const byPath = new Map<string, Route[]>();
  for (const row of routes.filter((row) => !row.dialect)) {
    byPath.set(row.path, [...byPath.get(row.path) ?? [], row]);
  }
  // "{" sorts behind letters, so of two paths that fit the literal one comes first.
  const paths = [...byPath.keys()].sort((a, b) => a < b ? -1 : 1);
  for (const path of paths) {
    const rows = byPath.get(path)!;
    for (const row of rows) app.on(row.method, pattern(path), (c) => answer(c, row, services, limiter));
    const allow = allowed(rows);
    app.options(pattern(path), (c) => {
      note(c, c.req.method, path, 204, "ok", services, null);
      return c.body(null, 204, { allow });
    });
    app.all(pattern(path), (c) => refuse(c, methodNotAllowed(allow), path, services));
  }
  for (const [dialect, rows] of Map.groupBy(routes, (row) => row.dialect)) {
    if (dialect !== undefined) mountDialect(app, dialect, rows, services, limiter);
  }
  mountConsole(app, routes, services, limiter);
  // Whoever opens the bare address in a browser finds the way from there.
  app.get("/", (c) => {
    note(c, c.req.method, "/", 302, "ok", services, null);
    return c.redirect("/docs");
  });
  app.notFound((c) => {
    const error = unknownPackage(c.req.path, services.config.version) ?? notFound("route");
    return refuse(c, error, "none", services);
  });
  app.onError((thrown, c) => refuse(c, thrown, "none", services));
  return app;
}

function mountDialect(
  app: Hono<Env>,
  dialect: Dialect,
  rows: readonly Route[],
  services: Services,
  limiter: RateLimiter,
): void {
  const all = `${dialect.prefix}/*`;
  app.use(all, async (c, next) => {
    await next();
    const headers = dialect.corsHeaders(c.req.raw);
    if (headers !== null) { for (const name in headers) c.res.headers.set(name, headers[name]!); }
  });
  for (const row of rows.toSorted((a, b) => a.path < b.path ? -1 : 1)) {
    const path = pattern(row.path);
    app.on(
      row.method,
      [path, `${path}/`],
      (c) => answer(c, row, services, new HoldingLimiter(limiter, services)),
    );
  }
  app.options(all, (c) => {
    note(c, c.req.method, all, 204, "ok", services, null);
    return c.body(null, 204);
  });
  app.all(all, (c) => {
    const error = dialect.errorAnswer(dialect.unknownRoute(c.req.path), c.get("requestId"), null);
    note(c, c.req.method, all, error.status, error.code, services, null);
    return new Response(error.body, { status: error.status, headers: JSON_HEADERS });
  });
}

/** `{name}` → `:name` */
const pattern = (path: string): string => withTypeNamePattern(path).replace(/\{([a-z_]+)\}/g, ":$1");

function allowed(rows: readonly Route[]): string {
  const methods = rows.map((row) => row.method as string);
  if (methods.includes("GET")) methods.push("HEAD");
  return [...methods, "OPTIONS"].join(", ");
}

async function answer(
  c: HonoContext<Env>,
  row: Route,
  services: Services,
  limiter: RateLimiter,
): Promise<Response> {
  const headers: Record<string, string> = {};
  let key: KeyRow | null = null;
  const work = async (): Promise<Response> => {
    if (row.permission !== "public") {
      const client = c.env?.address ?? "";
      key = await row.dialect?.callerOf(c.req.raw.headers, client, services, limiter) ??
        await callerOf(c.req.raw.headers, client, {
          now: services.now,
          kv: services.kv,
          keyCache: services.keyCache,
          keyPepper: services.config.keyPepper,
          limiter,
        });
      if (!bringsEvents(row, key, c.req.raw)) Object.assign(headers, limiter.take("key", key.id));
      demand(key, row.permission);
    }
    if (endsInTypeName(row.path)) refuseStraySlash(row.path, c.req.url);
    const call = {
      row,
      request: c.req.raw,
      params: c.req.param() as Record<string, string>,
      key,
      requestId: c.get("requestId"),
      headers,
    };
    return await serve(call, services, limiter);
  };
  try {
    const kind = row.method === "GET" ? "read" : "write";
    const response = row.permission === "public" ? await work() : await services.away.unless(kind, work);
    note(c, row.method, row.path, response.status, "ok", services, key);
    return response;
  } catch (thrown) {
    if (thrown instanceof ApiError && thrown.code === "rate_limited") {
      await new Promise<void>((resume) => services.timers.after(RATE_LIMITED_PAUSE_MS, resume));
    }
    return refuse(c, thrown, row.path, services, headers, key, row);
  }
}

function refuse(
  c: HonoContext<Env>,
  thrown: unknown,
  path: string,
  services: Services,
  headers: Record<string, string> = {},
  key: KeyRow | null = null,
  row: Route | null = null,
): Response {
  const error = (row?.dialect?.errorAnswer ?? errorAnswer)(thrown, c.get("requestId"), row);
  if (!(thrown instanceof ApiError)) {
    services.log.error("http_failed", { request_id: c.get("requestId"), route: path, ...faultOf(thrown) });
  }
  note(c, c.req.method, path, error.status, error.code, services, key);
  return new Response(error.body, {
    status: error.status,
    headers: { ...headers, ...JSON_HEADERS, ...error.headers },
  });
}

function note(
  c: HonoContext<Env>,
  method: string,
  route: string,
  status: number,
  code: string,
  services: Services,
  key: KeyRow | null,
): void {
  const ms = Math.max(0, services.now() - c.get("started"));
  tell({ id: c.get("requestId"), method, route, status, code, ms, key_id: key?.id }, services);
}

interface Answered {
  id: Id<"request">;
  method: string;
  route: string;
  status: number;
  code: string;
  ms: number;
  key_id?: string | undefined;
}

/** Writes one log line and two metrics for a request. They name the route's pattern, never the path itself. */
function tell({ id, method, route, status, code, ms, key_id }: Answered, { metrics, log }: Services): void {
  const known = KNOWN_METHODS.has(method) ? method : "other";
  const labels = { route, method: known, status: `${Math.floor(status / 100)}xx`, code };
  metrics.count("http_requests_total", labels);
  metrics.observe("http_ms", ms, labels);
  log.info("http_request", { request_id: id, route, method: known, status, code, ms, key_id });
}

/** The answer to a request that is refused on its way in, before there is a route. */
export function refuseEarly(status: 400 | 429, method: string, services: Services): Response {
  const error = status === 400
    ? invalidRequest([{
      path: "path",
      message: "must have no . or .. between its slashes, and no backslash. TRACE is refused, too",
    }])
    : new ApiError(
      "rate_limited",
      "Cannot answer now: too many requests of this client are under way.",
      "Send again when some of them are answered.",
      undefined,
      { "retry-after": "1" },
    );
  const id = services.ids.next("request"), { code, headers, body } = errorAnswer(error, id);
  tell({ id, method, route: "none", status, code, ms: 0 }, services);
  return new Response(body, { status, headers: { ...JSON_HEADERS, ...headers, "request-id": id } });
}

const KNOWN_METHODS = new Set(["GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE"]);

const methodNotAllowed = (allow: string) =>
  new ApiError(
    "method_not_allowed",
    "Cannot use this method here.",
    `Use one of: ${allow}.`,
    { allow: allow.split(", ") },
    { allow },
  );
