/**
 * What the HTTP server responds while no pipeline runs, in the forms of the service's own routes: the start waits for
 * the store or migrates it, or the store is in a transfer.
 */
import { parseKey } from "../lib/api_key_text.ts";
import { ApiError } from "../lib/errors.ts";
import type { Ids } from "../lib/ids.ts";
import { RELEASE } from "../lib/release.ts";
import { PROMETHEUS_TEXT } from "../lib/runtime/instruments.ts";
import type { Log } from "../lib/runtime/log.ts";
import type { Settings } from "../lib/settings/config.ts";
import type { Progress } from "../lib/store/drivers/driver.ts";
import { bearerOf } from "../routes/server/auth.ts";
import { errorAnswer, faultOf } from "../routes/server/errors.ts";
import { JSON_HEADERS } from "../routes/server/stages/render.ts";
import type { Handlers } from "./wire_routes.ts";

/** Why requests are refused. */
export interface Cause {
  /** Follows "Cannot accept requests now: ". */
  message: string;
  fix: string;
  /** For `/health`. */
  note: string;
  /** What `/ready` says of the store, and whether a load balancer should still send requests. */
  check: string;
  ready: boolean;
}

export interface WaitingDeps {
  settings: Pick<Settings, "httpTransport" | "metrics" | "env" | "envName">;
  ids: Pick<Ids, "next">;
  log: Pick<Log, "error">;
  cause(): Cause;
  /** Prometheus text, or null. No key can be verified without the store, so it may say no more than the public `/ready`. */
  publicMetrics?(): string | null;
}

/** @param problem what is wrong with the store, in sentences */
export const storeAway = (problem: string): Cause => ({
  message: `the service is waiting for its store. ${problem}`,
  fix: "Send the request again in a moment. Nothing was changed.",
  note: `The service is waiting for its store. ${problem}`,
  check: problem,
  ready: false,
});

export function storeMigrating({ name, rows }: Progress): Cause {
  const note = `The service is migrating its store (${name}, ${rows} rows so far).`;
  return {
    message: "the service is migrating its store after an upgrade.",
    fix: "Send the request again in a moment. Nothing was changed.",
    note,
    check: note,
    ready: false,
  };
}

/** `/health` is 200, because a restart does not help. Everything but `/ready` and a scrape is 503 with `Retry-After`. */
export function waitingHandlers({ settings, ids, log, cause, publicMetrics }: WaitingDeps): Handlers {
  const unavailable = (details?: Record<string, unknown>): Response => {
    const { message, fix } = cause();
    const error = new ApiError("unavailable", `Cannot accept requests now: ${message}`, fix, details, {
      "retry-after": "5",
    });
    const id = ids.next("request"), { status, headers, body } = errorAnswer(error, id);
    return new Response(body, { status, headers: { ...JSON_HEADERS, ...headers, "request-id": id } });
  };
  const ok = (body: unknown): Response =>
    new Response(JSON.stringify(body), { headers: { ...JSON_HEADERS, "request-id": ids.next("request") } });
  return {
    async answer({ method, url, headers }) {
      const path = method === "GET" || method === "HEAD" ? new URL(url).pathname : null;
      const { note, check, ready } = cause();
      if (path === "/health") {
        const transport = settings.httpTransport === "fetch" ? "fetch" : "socket";
        const environment = settings.envName ?? settings.env;
        return ok({ status: "ok", version: RELEASE, environment, transport, notes: [note] });
      }
      if (path === "/metrics" && (settings.metrics === "open" || parseKey(bearerOf(headers)) !== null)) {
        const text = publicMetrics?.();
        if (text) return new Response(text, { headers: { "content-type": PROMETHEUS_TEXT } });
      }
      if (path !== "/ready") return unavailable();
      const checks = [{ name: "store", ok: false, message: check }];
      return ready ? ok({ status: "ready", checks }) : unavailable({ checks });
    },
    refuse: () => unavailable(),
    failed: (error) => log.error("http_failed", faultOf(error)),
  };
}
