/** Adds a dialect's rows to the server, with its CORS headers and its error for an unknown route. */
import type { Hono } from "hono";
import type { Dialect } from "./dialect.ts";
import { HoldingLimiter } from "../../../actors/ingest/holding_limiter.ts";
import type { RateLimiter } from "../../../actors/ingest/rate_limiter.ts";
import type { Services } from "../services.ts";
import type { Route } from "../table.ts";
import { JSON_HEADERS } from "../stages/render.ts";
import { type Env, note } from "../stages/request_log.ts";
import { answerInRouter, pattern } from "../stages/answer.ts";

export function mountDialect(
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
      (c) => answerInRouter(c, row, services, new HoldingLimiter(limiter, services)),
    );
  }
  app.options(all, (c) => {
    note(c.var, c.req.method, all, 204, "ok", services, null);
    return c.body(null, 204);
  });
  app.all(all, (c) => {
    const error = dialect.errorAnswer(dialect.unknownRoute(c.req.path), c.get("requestId"), null);
    note(c.var, c.req.method, all, error.status, error.code, services, null);
    return new Response(error.body, { status: error.status, headers: JSON_HEADERS });
  });
}
