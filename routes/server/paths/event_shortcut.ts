/**
 * Takes requests that bring events straight to their row, past the router and its middleware. They run through the same
 * stages as any other. What is unusual about a request (an escape in its path, an `Origin`) is left to the router.
 *
 * Health probes take this path too, so that an idle service on Node never loads `Request` and `Response` (undici).
 */
import { HoldingLimiter } from "../../../actors/ingest/holding_limiter.ts";
import type { RateLimiter } from "../../../actors/ingest/rate_limiter.ts";
import { type Client, networkOf } from "../../../lib/listen/client.ts";
import type { AnswerPlain } from "../../../lib/listen/listen.ts";
import { type AnyResponse, type PlainRequest, setHeader } from "../../../lib/listen/plain_messages.ts";
import type { Entrance } from "../../../lib/runtime/fair/entrance.ts";
import type { Services } from "../services.ts";
import { answer, type Routed } from "../stages/answer.ts";
import type { Route } from "../table.ts";
import { SOURCE_PATH } from "../../../actors/accounts/sources/token.ts";

/** A path parameter that neither URL parsing nor decoding would change. The server has refused `.` and `..`. */
const PARAMETER = "[\\w.~:@-]+";
const SOURCE_URL = new RegExp(`^https?://[^/]+${SOURCE_PATH}(?<token>\\w+)/?(?:\\?|$)`);
const PROBES = ["/health", "/ready"];

interface Shortcut {
  row: Route;
  /** Of the whole URL, with a named group for each path parameter. */
  url: RegExp;
}

function shortcutOf(row: Route): Shortcut {
  const path = row.path.replace(/\{([a-z_]+)\}/g, `(?<$1>${PARAMETER})`);
  return { row, url: new RegExp(`^https?://[^/]+${path}${row.dialect ? "/?" : ""}(?:\\?[\\w=&.-]*)?$`) };
}

/** @param entrance the one that the router's requests pass @param inbound serves the URLs of sources */
export function eventShortcut(
  routes: readonly Route[],
  services: Services,
  limiter: RateLimiter,
  entrance: Entrance,
  inbound: (routed: Routed) => Promise<AnyResponse>,
): AnswerPlain {
  const shortcuts = routes
    .filter((row) => row.method === "POST" && row.events !== null && row.getsOrCreates === undefined)
    .toSorted((a, b) => a.path.length - b.path.length)
    .map(shortcutOf);
  const probes = routes.filter((row) => row.method === "GET" && PROBES.includes(row.path)).map(shortcutOf);

  /** @param row null for the URL of a source, whose callers take turns by their address */
  async function respond(
    row: Route | null,
    params: Record<string, string>,
    request: PlainRequest,
    client: Partial<Client>,
  ): Promise<AnyResponse> {
    const requestId = services.ids.next("request"), started = services.now();
    await entrance.pass(
      row ? request.headers.get("authorization") ?? row.path : networkOf(client.address ?? ""),
    );
    const limits = row?.dialect ? new HoldingLimiter(limiter, services) : limiter;
    const routed = { request, params, client, requestId, started };
    const response = await (row ? answer(routed, row, services, limits) : inbound(routed));
    setHeader(response, "request-id", requestId);
    return response;
  }

  return (request, client) => {
    const { method, url, headers } = request;
    const ofSource = method === "POST" && SOURCE_URL.exec(url);
    if (ofSource) return respond(null, ofSource.groups!, request, client);
    const mayBringEvents = method === "POST" && headers.has("authorization");
    if (!(mayBringEvents || method === "GET") || headers.has("origin")) return null;
    for (const shortcut of mayBringEvents ? shortcuts : probes) {
      const match = shortcut.url.exec(url);
      if (match !== null) return respond(shortcut.row, match.groups ?? {}, request, client);
    }
    return null;
  };
}
