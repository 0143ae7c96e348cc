/**
 * The rows of the console: method, path, what the key must hold, handler. The server (`console.tsx`) and the
 * isolation test both use them. A page finds what it names through `reach.ts`. A form changes things through
 * the API's own rows (`api.ts`). So permissions and reach are those of the API.
 */
import type { PortalFeature } from "../../lib/portal_features.ts";
import type { PortalOptionsRow, SessionRow } from "../../lib/store/rows/console.ts";
import { MAX_TYPE_NAME_CHARS } from "../../lib/events/type_names.ts";
import type { KeyRow, Permission } from "../../lib/store/rows/control.ts";
import type { Kept } from "../server/kept.ts";
import type { Services } from "../server/services.ts";
import type { ApiClient } from "./api.ts";
import type { NavName } from "./frame/nav.ts";
import type { Look } from "./look.ts";
import type { Place } from "./reach.ts";
import type { Cookies } from "./session/cookies.ts";
import type { Mount } from "./session/mounts.ts";

// deno-lint-ignore no-explicit-any
export type Html = any;

/** A signed-in browser: its session, and the key it acts as. */
export interface Visitor {
  key: KeyRow;
  session: SessionRow;
  /** Came through a portal link. */
  portal: boolean;
  /** Only in the portal: what it offers (`offers.ts`), and the application's look. */
  options?: PortalOptionsRow;
  look?: Look;
}

interface RequestContext {
  /** Without the session's mount. */
  url: URL;
  mount: Mount;
  cookies: Cookies;
  query: URLSearchParams;
  /** Fields of the form that was sent; empty for a GET. */
  form: URLSearchParams;
  services: Services;
  /** What every form carries (`csrf.ts`). */
  csrf: string;
}

export interface ConsoleContext extends RequestContext {
  /** Parameters of the path, well-formed. */
  params: Record<string, string>;
  visitor: Visitor;
  now: number;
  api: ApiClient;
}

/** A page inside the frame of the console. */
export interface PageView {
  kind: "page";
  title: string;
  /** The place it shows. Without it, the page is the same in every scope. */
  place?: Place;
  /** The entry of the navigation that is current. */
  nav?: NavName;
  status?: number;
  body: Html;
  /** The number beside "Dashboard", where the page has counted it. */
  needs?: number;
}

export interface RedirectView {
  kind: "redirect";
  to: string;
}

export interface FileView {
  kind: "file";
  kept: Kept;
}

/** A response of the API, passed on as it is. */
export interface DownloadView {
  kind: "download";
  response: Response;
}

/** A page outside a session, such as the sign-in. `body` is the content of its card. */
export interface DoorView {
  kind: "door";
  title: string;
  status?: number;
  body: Html;
  /** The whole page, when it is there already. */
  html?: string;
  /** Of the application, for a page of its portal. */
  look?: Look | undefined;
}

export type View = PageView | RedirectView | FileView | DownloadView | DoorView;

export interface ConsoleRow {
  readonly method: "GET" | "POST";
  readonly path: string;
  /** What the key must hold to see the page; `session`: any signed-in browser. */
  readonly needs: Permission | "session";
  readonly feature?: PortalFeature;
  /** The size limit of its form, where that is over `MAX_FORM_BYTES`. */
  readonly maxFormBytes?: number;
  readonly handler: (c: ConsoleContext) => Promise<View> | View;
}

/** What the handler of a page without a session is given. */
export interface OpenContext extends RequestContext {
  request: Request;
  /** The client's address. It is only a key in the limiter's map. */
  client: string;
  /** Sets the guest cookie, to which `csrf` is bound, unless the browser has it. `maxAgeMs` renews it. */
  keepGuest(isCrossSite?: boolean, maxAgeMs?: number): void;
  /** Counts failed sign-ins of an address; throws 429. */
  limiter: import("../../actors/ingest/rate_limiter.ts").RateLimiter;
}

export interface OpenRow {
  readonly method: "GET" | "POST";
  readonly path: string;
  /** Its GET needs the store. */
  readonly reads?: true;
  /** A token in its URL authorizes it, and no cookie does. So its POST has no form and may come from anywhere. */
  readonly tokenInUrl?: true;
  /** What a frame shows instead of the 403 for a form that does not match the guest cookie. It changes nothing. */
  readonly refusedInFrame?: (url: URL, hasCookie: boolean) => View;
  readonly handler: (c: OpenContext) => Promise<View> | View;
}

const ULID = "[0-7][0-9A-HJKMNP-TV-Z]{25}";
/** What each parameter of a path looks like; anything else is not found. */
const PARAMS: Record<string, string> = {
  scope: `platform|ptn_${ULID}|ten_${ULID}`,
  deleted_tenant_id: `ten_${ULID}`,
  payload_erasure_id: `per_${ULID}`,
  webhook_id: `whk_${ULID}`,
  delivery_id: `dlv_${ULID}`,
  event_id: `(?:evt_|msg_0)${ULID}`,
  recovery_id: `rec_${ULID}`,
  recipient_id: `alr_${ULID}`,
  dead_letter_id: `dlq_${ULID}`,
  source_id: `src_${ULID}`,
  key_id: `key_${ULID}`,
  operator_id: `(?:psn|key)_${ULID}`,
  run: ULID,
  name: `(?:[\\w.:/-]|%2[Ff]|%3[Aa]){1,${MAX_TYPE_NAME_CHARS}}`,
  file: "[a-z0-9_.-]{1,64}",
};

/** The pattern of a row's path, with its parameters as named groups. */
export function patternOf(path: string): RegExp {
  const source = path.replace(/[.]/g, "\\.").replace(
    /\{([a-z_]+)\}/g,
    (_, name: string) => `(?<${name}>${PARAMS[name]})`,
  );
  return new RegExp(`^${source}$`);
}

export function page(title: string, body: Html, more: Partial<PageView> = {}): PageView {
  return { kind: "page", title, body, ...more };
}

export function door(title: string, body: Html, more: Partial<DoorView> = {}): DoorView {
  return { kind: "door", title, body, ...more };
}

export const redirect = (to: string): RedirectView => ({ kind: "redirect", to });

const rowFor =
  (method: ConsoleRow["method"]) =>
  (path: string, needs: ConsoleRow["needs"], handler: ConsoleRow["handler"]): ConsoleRow => ({
    method,
    path: `/console${path}`,
    needs,
    handler,
  });
export const get = rowFor("GET"), post = rowFor("POST");

export const ENDPOINT = "/endpoints/{webhook_id}";
