/**
 * Makes the HTTP server from the route table. Every row runs through the same steps (`table.ts` has their
 * order), every error through one mapper, and every answer has a `Request-Id`. Only the path decides the
 * route: an absolute-form request target or a foreign `Host` changes nothing.
 */
import { type Context, Hono } from "hono";
import { ApiError, invalidRequest, notFound } from "../lib/errors.ts";
import { Entrance } from "../lib/runtime/fair/entrance.ts";
import { loadOnce } from "../lib/runtime/loading.ts";
import { loadConsole } from "./console/load.ts";
import { errorAnswer, methodNotAllowed } from "./server/errors.ts";
import { unknownPackage } from "./packages/packages.ts";
import { makeRateLimiter, type RateLimiter } from "../actors/ingest/rate_limiter.ts";
import type { Services } from "./server/services.ts";
import type { Route } from "./server/table.ts";
import { JSON_HEADERS } from "./server/stages/render.ts";
import { type Env, note, tell } from "./server/stages/request_log.ts";
import { answerInRouter, pattern, refuse, routedOf } from "./server/stages/answer.ts";
import type { Dialect } from "./server/dialects/dialect.ts";
import { mountDialect } from "./server/dialects/mount.ts";
import { rebaseResponses } from "./server/paths/base_path.ts";
import { eventShortcut } from "./server/paths/event_shortcut.ts";
import type { AnswerPlain } from "../lib/listen/listen.ts";
import { INBOUND_PATH, inboundHandler } from "./server/inbound/handler.ts";
import { toResponse } from "../lib/listen/plain_messages.ts";

/** Requests that begin in one round of the event loop. Each takes well under a millisecond until it first waits for something. */
const BEGIN_IN_A_ROUND = 16;

/** How much callers may send, of whatever way they come. */
export const limiterOf = (services: Services): RateLimiter =>
  makeRateLimiter(
    services.config.rates,
    services,
    (bucket) => services.metrics.count("rate_limited_total", { bucket }),
  );

export type App = Hono<Env> & { answerPlain: AnswerPlain };

/** The server over the rows. `app.fetch(request, client)` answers a request of that client. */
export function createApp(
  routes: readonly Route[],
  services: Services,
  limiter = limiterOf(services),
): App {
  const app = new Hono<Env>();

  const entrance = new Entrance(services.timers, BEGIN_IN_A_ROUND);
  app.use("*", async (c, next) => {
    c.set("requestId", services.ids.next("request"));
    c.set("started", services.now());
    await entrance.pass(c.req.raw.headers.get("authorization") ?? c.req.path);
    await next();
    c.res.headers.set("request-id", c.get("requestId"));
  });
  const basePath = services.config.publicUrl?.basePath ?? "";
  if (basePath !== "") app.use("*", rebaseResponses(basePath));

  const byPath = new Map<string, Route[]>();
  for (const row of routes.filter((row) => !row.dialect)) {
    byPath.set(row.path, [...byPath.get(row.path) ?? [], row]);
  }
  // "{" sorts behind letters, so of two paths that fit the literal one comes first.
  const paths = [...byPath.keys()].sort((a, b) => a < b ? -1 : 1);
  for (const path of paths) {
    const rows = byPath.get(path)!;
    for (const row of rows) {
      app.on(row.method, pattern(path), (c) => answerInRouter(c, row, services, limiter));
    }
    app.all(pattern(path), (c) => answerOtherMethod(c, rows, services));
  }
  for (const [dialect, rows] of Map.groupBy(routes, (row) => row.dialect)) {
    if (dialect !== undefined) mountDialect(app, dialect, rows, services, limiter);
  }
  const inbound = inboundHandler(services, limiter);
  for (const end of ["", "/"]) {
    app.all(pattern(INBOUND_PATH) + end, async (c) => toResponse(await inbound(routedOf(c))));
  }
  const consoleHandler = loadOnce(async () =>
    (await loadConsole(services.timers)).consoleHandler(routes, services, limiter)
  );
  app.all("/console/*", async (c) => (await consoleHandler())(c)); // it also matches /console
  // Whoever opens the bare address in a browser finds the way from there.
  app.get("/", (c) => {
    note(c.var, c.req.method, "/", 302, "ok", services, null);
    return c.redirect("/docs");
  });
  app.notFound((c) => {
    const error = unknownPackage(c.req.path, services.config.version, basePath) ?? notFound("route");
    return refuse(routedOf(c), error, "none", services);
  });
  app.onError((thrown, c) => refuse(routedOf(c), thrown, "none", services));
  return Object.assign(app, { answerPlain: eventShortcut(routes, services, limiter, entrance, inbound) });
}

/** The response to a method that none of a path's rows has. */
function answerOtherMethod(c: Context<Env>, rows: readonly Route[], services: Services): Response {
  const allow = allowed(rows), { path } = rows[0]!;
  if (c.req.method !== "OPTIONS") return refuse(routedOf(c), methodNotAllowed(allow), path, services);
  note(c.var, c.req.method, path, 204, "ok", services, null);
  return c.body(null, 204, { allow });
}

function allowed(rows: readonly Route[]): string {
  const methods = rows.map((row) => row.method as string);
  if (methods.includes("GET")) methods.push("HEAD");
  return [...methods, "OPTIONS"].join(", ");
}

/** The answer to a request that is refused on its way in, before there is a route. */
export function refuseEarly(
  status: 400 | 429,
  method: string,
  services: Services,
  dialect?: Dialect,
): Response {
  const error = status === 400
    ? invalidRequest([{
      path: "path",
      message: "must have no . or .. between its slashes, and no backslash. TRACE is refused, too",
    }])
    : new ApiError(
      "rate_limited",
      "Cannot accept the request: this client has too many requests in flight.",
      "Retry when some of them have completed.",
      undefined,
      { "retry-after": "1" },
    );
  const id = services.ids.next("request");
  const { code, headers, body } = dialect?.errorAnswer(error, id, null) ?? errorAnswer(error, id);
  tell({ id, method, route: "none", status, code, ms: 0 }, services);
  return new Response(body, { status, headers: { ...JSON_HEADERS, ...headers, "request-id": id } });
}
