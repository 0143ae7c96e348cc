/**
 * Lets the console call the API without the network. It runs a row of the route table under the
 * visitor's key. The call takes the same permission check and the same steps (scope, schemas,
 * idempotency, audit) as a request over HTTP.
 */
import type { Id } from "../../lib/ids.ts";
import { JsonText } from "../../lib/json/json.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { demand } from "../server/auth.ts";
import { serve } from "../server/pipeline.ts";
import type { RateLimiter } from "../../actors/ingest/rate_limiter.ts";
import type { Services } from "../server/services.ts";
import type { Route } from "../server/table.ts";
import { toResponse } from "../../lib/listen/plain_messages.ts";

export interface ApiCall {
  params?: Record<string, string>;
  query?: Record<string, string | undefined>;
  /** A `JsonText` is sent as it is. */
  body?: unknown;
  /** Sent as the `Idempotency-Key`, so that a form sent twice runs once. */
  once?: string | null;
}

export interface ApiClient {
  /**
   * @param row `"GET /v1/webhooks/{webhook_id}"`
   * @returns the JSON of the answer
   * @throws ApiError as the API answers it
   */
  call<T>(row: string, call?: ApiCall): Promise<T>;
  /** The same, but returns the text of the answer as it is. */
  text(row: string, call?: ApiCall): Promise<string>;
  /** The same, but returns the response with its body unread. */
  response(row: string, call: ApiCall): Promise<Response>;
}

export interface ApiClientDeps {
  rows: ReadonlyMap<string, Route>;
  services: Services;
  limiter: RateLimiter;
  key: KeyRow;
  requestId: Id<"request">;
  isClientGone?: (() => boolean) | undefined;
}

export const rowMap = (routes: readonly Route[]): ReadonlyMap<string, Route> =>
  new Map(routes.map((row) => [`${row.method} ${row.path}`, row]));

export function makeApiClient(d: ApiClientDeps): ApiClient {
  async function ask(name: string, call: ApiCall): Promise<Response> {
    const row = d.rows.get(name);
    if (row === undefined) throw new Error(`The API has no row ${name}`);
    if (row.permission !== "public") demand(d.key, row.permission);
    const { params = {}, query = {}, body, once } = call;
    const path = row.path.replace(/\{([a-z_]+)\}/g, (_, param) => encodeURIComponent(params[param] ?? ""));
    const url = new URL(path, "http://service.invalid"); // routes go by the path alone
    for (const [param, value] of Object.entries(query)) {
      if (value !== undefined && value !== "") url.searchParams.set(param, value);
    }
    const headers = new Headers();
    if (body !== undefined) headers.set("content-type", "application/json");
    if (once) headers.set("idempotency-key", `console-${once}`);
    const init: RequestInit = { method: row.method, headers };
    if (body !== undefined) init.body = body instanceof JsonText ? body.text : JSON.stringify(body);
    const request = new Request(url, init);
    const { key, requestId, isClientGone } = d;
    const asked = { row, request, params, key, requestId, headers: {}, isClientGone };
    return toResponse(await serve(asked, d.services, d.limiter));
  }

  return {
    async call<T>(name: string, call: ApiCall = {}): Promise<T> {
      const response = await ask(name, call);
      return (response.status === 204 ? undefined : await response.json()) as T;
    },
    text: async (name, call = {}) => await (await ask(name, call)).text(),
    response: ask,
  };
}
