/**
 * The console at `/console`: pages where people look at deliveries and manage endpoints. In comes a browser's
 * request. Out goes a page, a redirect or a file. Forms change things through the API's own rows (`api.ts`).
 *
 * The sign-in and the files are open. For every other request the server checks, in this order: session (or
 * it leads to the sign-in) → row (404, 405) → rate (429) → form (403 unless it is this session's) →
 * permission (403). Then the handler runs. What the visitor does not reach answers like what does not exist.
 */
import type { Context as HonoContext } from "hono";
import { ApiError, notFound } from "../../lib/errors.ts";
import type { Id } from "../../lib/ids.ts";
import type { Client } from "../../lib/listen/client.ts";
import { LoadError } from "../../lib/runtime/loading.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import { storeFault } from "../../lib/store/faults/store_fault.ts";
import { HOUR_MS } from "../../lib/limits.ts";
import { demandOffered } from "../../actors/accounts/endpoints/portal_rules/enforce.ts";
import { newToken } from "../../actors/accounts/portal/portal.ts";
import { holds } from "../../actors/accounts/model/reach.ts";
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
import { CONSOLE_HEADERS, portalHeaders } from "./headers.ts";
import { ConsoleFrame } from "./frame/console_frame.tsx";
import { doorText } from "./frame/document.tsx";
import { PortalFrame } from "./frame/portal_frame.tsx";
import { isInFrame } from "./look.ts";
import { ErrorBody } from "./pages/error.tsx";
import { incidentsFor, recentNowOf } from "../../actors/incidents/incidents.ts";
import { noticeLook } from "./pages/portal/notices.tsx";
import type { Place } from "./reach.ts";
import { consoleRows, openRows } from "./rows.ts";
import type { Hold } from "../../lib/store/live/hold.ts";
import { heldPage } from "./pages/held.tsx";
import { Cookies } from "./session/cookies.ts";
import { type Mount, mounted, mountedHtml, mountOfPath } from "./session/mounts.ts";
import { identify } from "./session/identify.ts";
import type { ConsoleRow, Html, OpenRow, PageView, View, Visitor } from "./table.ts";
import { door, page, patternOf } from "./table.ts";
import { needsPerson } from "../../actors/incidents/trouble.ts";
import { resolveTimeFields } from "./time/input.ts";
import { inViewerZone } from "./time/viewer_zone.ts";
import { readScope, rememberScope } from "./session/chosen_scope.ts";

// deno-lint-ignore no-explicit-any
type AnyContext = HonoContext<any>;

/** A form of the console. The longest names a thousand event types. */
const MAX_FORM_BYTES = 262_144;
const FORM_TYPE = "application/x-www-form-urlencoded";
const GUEST_COOKIE_MS = HOUR_MS;
/** So long a page waits for the number beside "Dashboard". A long backlog's first count takes longer. */
const BADGE_MS = 250;
const DASHBOARD_ROUTE = "/console/{scope}";

const withPattern = <R extends { path: string }>(row: R) => ({ row, pattern: patternOf(row.path) });
const OPEN = openRows.map(withPattern);
const ROWS = consoleRows.map(withPattern);

/** Handles the requests under `/console`, in an app whose context has `requestId` and `started`. */
export function consoleHandler(
  routes: readonly Route[],
  services: Services,
  limiter: RateLimiter,
): (c: AnyContext) => Promise<Response> {
  const rows = rowMap(routes);
  return async (c) => {
    const request = new ConsoleRequest(c, rows, services, limiter);
    const response = await inViewerZone(services.asyncContext, c.req.raw.headers, () => request.answer());
    note(c, request, response.status, services);
    return response;
  };
}

const TITLES: Record<number, string> = { 403: "Not allowed", 404: "Not found", 429: "Too many requests" };

class ConsoleRequest {
  readonly url: URL;
  readonly mount: Mount;
  readonly cookies: Cookies;
  /** Pattern and code for the log: never the path itself. */
  route = "/console/none";
  code = "ok";
  visitor: Visitor | null = null;
  csrf = "";

  constructor(
    readonly c: AnyContext,
    readonly rows: ReadonlyMap<string, Route>,
    readonly services: Services,
    readonly limiter: RateLimiter,
  ) {
    this.url = new URL(c.req.url);
    this.mount = mountOfPath(this.url.pathname);
    this.url.pathname = this.url.pathname.replace(this.mount.path, "/console");
    this.cookies = new Cookies(c.req.raw, services);
  }

  get requestId(): Id<"request"> {
    return this.c.get("requestId");
  }

  async answer(): Promise<Response> {
    try {
      const method = this.c.req.method === "HEAD" ? "GET" : this.c.req.method;
      const open = find(OPEN, this.url.pathname, method);
      const hold = this.services.hold();
      if (hold !== null && !open?.row.path.startsWith("/console/assets/")) return await this.#held(hold);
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
    const { url, mount, cookies, services, limiter } = this, known = cookies.tokens.get("guest") ?? null;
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
    const keepGuest = (isCrossSite?: boolean, maxAgeMs?: number): void => {
      if (known === null || maxAgeMs) cookies.set("guest", guest, maxAgeMs ?? GUEST_COOKIE_MS, isCrossSite);
    };
    const client = (this.c.env as Partial<Client> | undefined)?.address ?? "";
    const context = { url, mount, cookies, query: url.searchParams, form, services, csrf };
    return await row.handler({ ...context, request: this.c.req.raw, client, keepGuest, limiter });
  }

  async #signedIn(method: string): Promise<View> {
    const { url, mount, cookies, services, requestId, rows, limiter } = this;
    const visitor = await identify(this, method);
    if ("to" in visitor) {
      this.route = "/console/sign-in";
      this.code = "unauthenticated";
      return visitor;
    }
    this.visitor = visitor;
    this.csrf = csrfToken(cookies.tokens.get(mount.cookie)!, services.config.hashKey);
    if (mount.preview && method !== "GET") {
      throw new ApiError("scope_denied", "Cannot do this in the preview.", "Open a portal link instead.");
    }
    const found = find(ROWS, this.url.pathname, method);
    if (found === null) throw notFound("route");
    const { row, params } = found;
    this.route = row.path;
    this.limiter.take("key", visitor.key.id);
    const mayBeLarge = row.needs === "session" || holds(visitor.key, row.needs);
    const form = await this.#form(row.method, this.csrf, mayBeLarge && row.maxFormBytes || MAX_FORM_BYTES);
    if (row.needs !== "session") demand(visitor.key, row.needs);
    demandOffered(visitor.options, row.feature);
    resolveTimeFields(method === "POST" ? form : url.searchParams);
    const isClientGone = this.c.env?.isGone;
    const api = makeApiClient({ rows, services, limiter, key: visitor.key, requestId, isClientGone });
    const context = { url, mount, cookies, query: url.searchParams, form, services, csrf: this.csrf };
    return await row.handler({ ...context, params, visitor, now: services.now(), api });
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
    const look = view.kind === "door" ? view.look : this.visitor?.look;
    // The frame may set a cookie.
    const framed = view.kind === "page" && await this.#framed(view, this.visitor!);
    const headers = new Headers(portalHeaders(this.mount.preview ? ["'self'"] : look?.embed_origins ?? []));
    for (const cookie of this.cookies.changes) headers.append("set-cookie", cookie);
    if (view.kind === "download") {
      for (const [name, value] of view.response.headers) headers.set(name, value);
      return new Response(view.response.body, { headers });
    }
    if (view.kind === "redirect") {
      headers.set("location", mounted(this.mount, view.to));
      return new Response(null, { status: 303, headers });
    }
    headers.set("content-type", "text/html; charset=utf-8");
    const html = view.kind === "door"
      ? view.html ?? await doorText(view, isInFrame(this.c.req.raw))
      : `<!doctype html>${await framed.toString()}`;
    return new Response(mountedHtml(this.mount, this.#reopenable(html, view.status)), {
      status: view.status ?? 200,
      headers,
    });
  }

  /** Tells the script which URL Back and a reload open in place of a POST (`history.js`). */
  #reopenable(html: string, status = 200): string {
    // In the console a reload repeats a form that succeeded, and its page then says that nothing was created twice.
    if (this.visitor?.portal === false && status < 300) return html;
    if (this.c.req.method !== "POST") return html;
    const hasPage = [...OPEN, ...ROWS].some(({ row, pattern }) =>
      row.method === "GET" && pattern.test(this.url.pathname)
    );
    return html.replace("<html ", `<html data-reopen="${hasPage ? "self" : "referrer"}" `);
  }

  /** The badge's number. Null: not counted in time. A 404 has no badge, so that its bytes never vary. */
  async #needs(place: Place, { key, portal }: Visitor, status = 200): Promise<number | null> {
    if (portal || status === 404 || !holds(key, "webhooks:read")) return 0;
    const now = await inTime(recentNowOf(this.services, place), BADGE_MS, null, this.services.timers);
    return now && incidentsFor(key, now).filter(needsPerson).length;
  }

  async #framed(view: PageView, visitor: Visitor): Promise<Html> {
    const { cookies, services } = this, c = { cookies, services, visitor };
    const place = this.route === DASHBOARD_ROUTE && view.place || await readScope(c, view.place);
    rememberScope(c, place, this.c.req.raw);
    const needs = view.needs ?? await this.#needs(place, visitor, view.status);
    const Frame = visitor.portal ? PortalFrame : ConsoleFrame;
    return (
      <Frame
        title={view.title}
        body={view.body}
        visitor={visitor}
        look={visitor.look ?? null}
        place={place}
        pagePlace={view.place}
        nav={view.nav ?? null}
        csrf={this.csrf}
        reloadable={this.c.req.method === "GET"}
        environment={this.services.config.environment ?? "Local"}
        isDelivering={this.services.isDelivering}
        version={this.services.config.version}
        needs={needs}
        words={view.nav === undefined ? this.url.searchParams.get("q") ?? "" : ""}
        isEmbedded={isInFrame(this.c.req.raw) && !this.mount.preview}
      />
    );
  }

  /** Without a visitor, only the URL tells that this is a customer. */
  get #isPortal(): boolean {
    return this.mount.cookie !== "session" || this.url.pathname === "/console/portal";
  }

  /** Nobody is let in, because a key or a session may have been revoked since the copy was made. */
  async #held(hold: Hold): Promise<Response> {
    this.code = "store_held";
    return await this.#render(heldPage(hold, this.#isPortal ? noticeLook(this.url) : undefined));
  }

  async #refuse(thrown: unknown): Promise<Response> {
    const error = thrown instanceof ApiError ? thrown : storeFault(thrown) === null ? null : unavailable();
    this.code = error?.code ?? "internal_error";
    if (error !== thrown) {
      const { requestId: request_id, route } = this;
      this.services.log.error("http_failed", { request_id, route, ...faultOf(thrown) });
    }
    if (thrown instanceof LoadError) this.services.log.error("load_failed", thrown.fields);
    const status = error?.status ?? 500;
    // The frame of a page reads from the store.
    const framed = this.visitor !== null && this.code !== "unavailable" && this.code !== "rate_limited";
    const title = TITLES[status] ?? "Request failed";
    // A customer's frame must not stay blank while the store is away.
    const look = this.visitor?.look ?? (this.#isPortal ? noticeLook(this.url) : undefined);
    const body = <ErrorBody error={error} requestId={this.requestId} visitor={this.visitor} look={look} />;
    const heading = <h1>{title}</h1>;
    try {
      const response = await this.#render(
        framed ? page(title, <>{heading}{body}</>, { status }) : door(title, body, { status, look }),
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
  const fix = "Open the page from the console.", allow = allowed.join(", ");
  throw new ApiError("method_not_allowed", "Cannot use this method here.", fix, {}, { allow });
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
