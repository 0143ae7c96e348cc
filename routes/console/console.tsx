/**
 * The console at `/console`: pages where people look at deliveries and manage endpoints. In comes a browser's
 * request. Out goes a page, a redirect or a file. Forms change things through the API's own rows (`api.ts`).
 *
 * The sign-in and the files are open. For every other request the server checks, in this order: session (or
 * it leads to the sign-in) → row (404, 405) → rate (429) → form (403 unless it is this session's) →
 * permission (403). Then the handler runs. What the visitor does not reach answers like what does not exist.
 */
import type { Context as HonoContext, Hono } from "hono";
import { ApiError, notFound } from "../../lib/errors.ts";
import type { Id } from "../../lib/ids.ts";
import type { Client } from "../../lib/listen/client.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import { storeFault } from "../../lib/store/faults/store_fault.ts";
import { newToken } from "../../actors/accounts/portal/portal.ts";
import { holds } from "../../actors/accounts/reach.ts";
import { demand } from "../server/auth.ts";
import { MAX_OPEN_FORM_BYTES, readBody } from "../server/body.ts";
import { faultOf, unavailable } from "../server/errors.ts";
import { keptAnswer } from "../server/kept.ts";
import type { RateLimiter } from "../../actors/ingest/rate_limiter.ts";
import type { Services } from "../server/services.ts";
import type { Route } from "../server/table.ts";
import { makeApiClient, rowMap } from "./api.ts";
import { csrfToken, demandOwnForm, demandOwnPage } from "./csrf.ts";
import { readLargeForm } from "./forms/large_form.ts";
import { CONSOLE_HEADERS, noticeHeaders, portalHeaders } from "./headers.ts";
import { ConsoleFrame } from "./frame/console_frame.tsx";
import { pageText } from "./frame/document.tsx";
import { PortalFrame } from "./frame/portal_frame.tsx";
import { isInFrame, type Look, lookOf } from "./look.ts";
import { portalBanner } from "./pages/endpoint/banner.tsx";
import { ErrorBody } from "./pages/error.tsx";
import { incidentsFor, nowOf } from "../../actors/incidents/incidents.ts";
import { homeOf, type Place, placeOf } from "./reach.ts";
import { consoleRows, openRows } from "./rows.ts";
import { cookieOf, isSecure, sessionCookie, setCookie, visitorOf, wasInPortal } from "./session.ts";
import {
  type ConsoleContext,
  type ConsoleRow,
  type OpenRow,
  type PageView,
  patternOf,
  redirect,
  type View,
  type Visitor,
} from "./table.ts";
import { needsPerson } from "../../actors/incidents/trouble.ts";
import { resolveTimeFields } from "./time/input.ts";
import { inViewerZone } from "./time/viewer_zone.ts";

// deno-lint-ignore no-explicit-any
type AnyContext = HonoContext<any>;

/** A form of the console. The longest names a thousand event types. */
const MAX_FORM_BYTES = 262_144;
const FORM_TYPE = "application/x-www-form-urlencoded";
/**
 * How long the guest cookie lives. It names a browser before it signs in, so that its
 * forms can be bound to it.
 */
const GUEST_COOKIE_S = 3_600;
/** So long a page waits for the number beside "Dashboard". A long backlog's first count takes longer. */
const BADGE_MS = 250;

const withPattern = <R extends { path: string }>(row: R) => ({ row, pattern: patternOf(row.path) });
const OPEN = openRows.map(withPattern);
const ROWS = consoleRows.map(withPattern);

/** Puts the console under `/console` of an app whose context has `requestId` and `started`. */
export function mountConsole(
  // deno-lint-ignore no-explicit-any
  app: Hono<any>,
  routes: readonly Route[],
  services: Services,
  limiter: RateLimiter,
): void {
  const rows = rowMap(routes);
  const handle = async (c: AnyContext): Promise<Response> => {
    const request = new ConsoleRequest(c, rows, services, limiter);
    const response = await inViewerZone(services.asyncContext, c.req.raw.headers, () => request.answer());
    note(c, request, response.status, services);
    return response;
  };
  app.all("/console", handle);
  app.all("/console/*", handle);
}

const TITLES: Record<number, string> = { 403: "Not allowed", 404: "Not found", 429: "Too many requests" };

class ConsoleRequest {
  readonly url: URL;
  readonly secure: boolean;
  /** Pattern and code for the log: never the path itself. */
  route = "/console/none";
  code = "ok";
  visitor: Visitor | null = null;
  csrf = "";
  /** How the page looks to whoever is in an application's portal. */
  look: Look | null = null;

  constructor(
    readonly c: AnyContext,
    readonly rows: ReadonlyMap<string, Route>,
    readonly services: Services,
    readonly limiter: RateLimiter,
  ) {
    this.url = new URL(c.req.url);
    this.secure = isSecure(services, this.url);
  }

  get requestId(): Id<"request"> {
    return this.c.get("requestId");
  }

  async answer(): Promise<Response> {
    try {
      const method = this.c.req.method === "HEAD" ? "GET" : this.c.req.method;
      const open = find(OPEN, this.url.pathname, method);
      const work = async () =>
        await this.#render(open === null ? await this.#signedIn(method) : await this.#open(open.row));
      if (open !== null && method === "GET" && !open.row.reads) return await work();
      return await this.services.away.unless(method === "GET" ? "read" : "write", work);
    } catch (thrown) {
      return await this.#refuse(thrown);
    }
  }

  async #open(row: OpenRow): Promise<View> {
    this.route = row.path;
    const name = guestCookie(this.secure);
    const known = cookieOf(this.c.req.raw.headers, name);
    const guest = known ?? newToken(this.services.random);
    const csrf = csrfToken(guest, this.services.config.hashKey);
    let form: URLSearchParams;
    try {
      form = row.tokenInUrl
        ? new URLSearchParams()
        : await this.#form(row.method, known === null ? null : csrf, MAX_OPEN_FORM_BYTES);
    } catch (thrown) {
      const forged = thrown instanceof ApiError && thrown.status === 403;
      if (!forged || !row.refusedInFrame || !isInFrame(this.c.req.raw)) throw thrown;
      return row.refusedInFrame(this.url, known !== null);
    }
    return await row.handler({
      request: this.c.req.raw,
      url: this.url,
      query: this.url.searchParams,
      form,
      services: this.services,
      client: (this.c.env as Partial<Client> | undefined)?.address ?? "",
      csrf,
      cookie: (framed, maxAgeS) =>
        known === null || maxAgeS
          ? setCookie(name, guest, maxAgeS ?? GUEST_COOKIE_S, this.secure, framed)
          : null,
      secure: this.secure,
      limiter: this.limiter,
    });
  }

  async #signedIn(method: string): Promise<View> {
    const token = cookieOf(this.c.req.raw.headers, sessionCookie(this.secure));
    const visitor = token === null ? null : await visitorOf(this.services, token);
    if (token === null || visitor === null) return await this.#toSignIn(token);
    const { portal } = visitor.session;
    if (portal) {
      visitor.look = this.look = {
        ...await lookOf(this.services.kv, portal.tenant_id),
        ...portal.appearance,
      };
    }
    this.visitor = visitor;
    this.csrf = csrfToken(token, this.services.config.hashKey);
    const found = find(ROWS, this.url.pathname, method);
    if (found === null) throw notFound("route");
    const { row, params } = found;
    this.route = row.path;
    this.limiter.take("key", visitor.key.id);
    const mayBeLarge = row.needs === "session" || holds(visitor.key, row.needs);
    const form = await this.#form(row.method, this.csrf, mayBeLarge && row.maxFormBytes || MAX_FORM_BYTES);
    if (row.needs !== "session") demand(visitor.key, row.needs);
    const { services, requestId, url } = this;
    resolveTimeFields(method === "POST" ? form : url.searchParams);
    const context: ConsoleContext = {
      url,
      params,
      query: url.searchParams,
      form,
      visitor,
      token,
      services,
      requestId,
      now: services.now(),
      csrf: this.csrf,
      api: makeApiClient({
        rows: this.rows,
        services,
        limiter: this.limiter,
        key: visitor.key,
        requestId,
        isClientGone: this.c.env?.isGone,
      }),
    };
    return await row.handler(context);
  }

  /**
   * Leads to the sign-in, and from there back to the page that was asked for. After a session has
   * ended, the sign-in says so. Who was in a portal has no key to sign in with, and is told the way back.
   */
  async #toSignIn(token: string | null): Promise<View> {
    if (token !== null && await wasInPortal(this.services, token)) return redirect("/console/portal");
    const to = new URLSearchParams();
    if (this.c.req.method === "GET" && this.url.pathname !== "/console") {
      to.set("next", this.url.pathname + this.url.search);
    }
    if (token !== null) to.set("ended", "1");
    this.route = "/console/sign-in";
    this.code = "unauthenticated";
    return redirect(`/console/sign-in${to.size > 0 ? `?${to}` : ""}`);
  }

  async #form(method: string, expected: string | null, most: number): Promise<URLSearchParams> {
    if (method !== "POST") return new URLSearchParams();
    const { timers, config } = this.services, request = this.c.req.raw;
    demandOwnPage(request, expected, config.consoleUrl);
    const sender = this.visitor?.key.tenant_id ?? this.visitor?.key.id ?? "anybody";
    const budget = this.services.budgetOf(sender), room = this.services.bodyMemory?.roomOf(sender);
    const reading = { raw: [FORM_TYPE], timers, deadlineMs: config.bodyDeadlineMs, budget, most, room };
    try {
      const body = await readBody(request, reading);
      const form = body.raw && body.bytes.length > MAX_FORM_BYTES
        ? await readLargeForm(body.bytes, budget)
        : new URLSearchParams(body.raw ? new TextDecoder().decode(body.bytes) : "");
      demandOwnForm(form, expected);
      return form;
    } finally {
      room?.release(); // the page's calls of the API wait for room of their own
    }
  }

  async #render(view: View): Promise<Response> {
    if (view.kind === "file") return keptAnswer(view.kept, this.c.req.raw);
    if (view.kind === "download") {
      const { body, headers } = view.response;
      return new Response(body, {
        headers: { ...portalHeaders(this.look?.embed_origins ?? []), ...Object.fromEntries(headers) },
      });
    }
    if (view.kind !== "page") this.look ??= view.look ?? null;
    const headers = new Headers(
      view.kind === "bare" && view.notice ? noticeHeaders() : portalHeaders(this.look?.embed_origins ?? []),
    );
    if (view.kind === "redirect") {
      headers.set("location", view.to);
      if (view.cookie !== undefined) headers.append("set-cookie", view.cookie);
      return new Response(null, { status: 303, headers });
    }
    headers.set("content-type", "text/html; charset=utf-8");
    if (view.kind === "bare") {
      if (view.cookie) headers.append("set-cookie", view.cookie);
      const html = view.html ?? await pageText(view.title, view.body, this.look);
      return new Response(html, { status: view.status ?? 200, headers });
    }
    return new Response(await this.#framed(view, this.visitor!), { status: view.status ?? 200, headers });
  }

  /** The badge's number. Null: not counted in time. A 404 has no badge, so that its bytes never vary. */
  async #needs(place: Place, { key }: Visitor, status = 200): Promise<number | null> {
    if (status === 404 || !holds(key, "webhooks:read")) return 0;
    const now = await inTime(nowOf(this.services, place), BADGE_MS, null, this.services.timers);
    return now && incidentsFor(key, now).filter(needsPerson).length;
  }

  async #framed(view: PageView, visitor: Visitor): Promise<string> {
    const place: Place = view.place ??
      await placeOf({ kv: this.services.kv, key: visitor.key }, homeOf(visitor.key));
    const needs = view.needs ?? await this.#needs(place, visitor, view.status);
    const banner = visitor.portal
      ? await portalBanner(this.services, visitor, place, this.url.pathname)
      : null;
    const Frame = visitor.portal ? PortalFrame : ConsoleFrame;
    const html = String(
      await (
        <Frame
          title={view.title}
          body={<>{banner}{view.body}</>}
          visitor={visitor}
          look={this.look}
          place={place}
          nav={view.nav ?? null}
          csrf={this.csrf}
          reloadable={this.c.req.method === "GET"}
          environment={this.services.config.environment ?? "Local"}
          isDelivering={this.services.isDelivering}
          version={this.services.config.version}
          needs={needs}
          words={view.nav === undefined ? this.url.searchParams.get("q") ?? "" : ""}
        />
      ),
    );
    return `<!doctype html>${html}`;
  }

  /**
   * The page of an error. It repeats nothing of what was asked for, so that missing and out of
   * reach are the same bytes.
   */
  async #refuse(thrown: unknown): Promise<Response> {
    const error = thrown instanceof ApiError ? thrown : storeFault(thrown) === null ? null : unavailable();
    this.code = error?.code ?? "internal_error";
    if (error !== thrown) {
      const { requestId: request_id, route } = this;
      this.services.log.error("http_failed", { request_id, route, ...faultOf(thrown) });
    }
    const status = error?.status ?? 500;
    // The frame of a page reads from the store.
    const framed = this.visitor !== null && this.code !== "unavailable" && this.code !== "rate_limited";
    const title = TITLES[status] ?? "Request failed";
    const body = (
      <ErrorBody
        title={title}
        error={error}
        requestId={this.requestId}
        signedIn={this.visitor !== null}
        portal={this.visitor?.portal ?? false}
        look={this.look}
      />
    );
    try {
      const response = await this.#render(
        framed ? { kind: "page", title, status, body } : {
          kind: "bare",
          title,
          status,
          body: (
            <body class="door">
              <main id="main">{body}</main>
            </body>
          ),
        },
      );
      for (const [name, value] of Object.entries(error?.headers ?? {})) response.headers.set(name, value);
      return response;
    } catch (again) {
      this.services.log.error("http_failed", {
        request_id: this.requestId,
        route: this.route,
        ...faultOf(again),
      });
      return new Response("Something failed on our side.", { status: 500, headers: CONSOLE_HEADERS });
    }
  }
}

const guestCookie = (secure: boolean): string => secure ? "__Host-pm_guest" : "pm_guest";

/**
 * The row of a path, with its parameters.
 * @throws ApiError 405 when only the method is wrong
 */
function find<R extends ConsoleRow | OpenRow>(
  rows: readonly { row: R; pattern: RegExp }[],
  path: string,
  method: string,
): { row: R; params: Record<string, string> } | null {
  const allowed: string[] = [];
  for (const { row, pattern } of rows) {
    const match = pattern.exec(path);
    if (match === null) continue;
    if (row.method === method) return { row, params: { ...match.groups } };
    allowed.push(row.method);
  }
  if (allowed.length === 0) return null;
  throw new ApiError(
    "method_not_allowed",
    "Cannot use this method here.",
    "Open the page from the console.",
    {},
    {
      allow: allowed.join(", "),
    },
  );
}

/** Writes the same log line and metrics as a request to the API (`app.ts`). */
function note(c: AnyContext, request: ConsoleRequest, status: number, services: Services): void {
  const { route, code, visitor } = request;
  const ms = Math.max(0, services.now() - c.get("started"));
  const method = ["GET", "HEAD", "POST"].includes(c.req.method) ? c.req.method : "other";
  const labels = { route, method, status: `${Math.floor(status / 100)}xx`, code };
  services.metrics.count("http_requests_total", labels);
  services.metrics.observe("http_ms", ms, labels);
  services.log.info("http_request", {
    request_id: request.requestId,
    route,
    method,
    status,
    code,
    ms,
    key_id: visitor?.key.id,
  });
}
