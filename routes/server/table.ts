/**
 * The HTTP server of the API, and the row of its route table.
 *
 * In comes a request. Out goes the answer of one row's handler, or an error (`errors.ts`). A row says its
 * method, path, permission, scope, schemas and handler. The server (`app.ts`), the OpenAPI document and the
 * isolation tests are all made from the rows. A row without a permission or a scope does not compile; an
 * open route says `"public"`.
 *
 * For each request the server checks, in this order:
 * 1. the route (404, 405)
 * 2. the key (401), and the store's hold (423)
 * 3. the rate (429). What makes events is limited by them (`limits/admission.ts`), all else by requests
 * 4. the permission (403)
 * 5. path and query (400)
 * 6. the scope of the thing in the path (404, the same bytes for missing and out of reach)
 * 7. the body (413, 415, 400)
 * 8. the `Idempotency-Key` (409)
 * Then the handler runs.
 */
import type * as z from "zod";
import type { PortalFeature } from "../../lib/portal_features.ts";
import type { ApiError } from "../../lib/errors.ts";
import type { Id, OwnedThing } from "../../lib/ids.ts";
import type { JsonText } from "../../lib/json/json.ts";
import type { ItemList } from "../../lib/json/items.ts";
import type { PayloadPlace } from "../../lib/json/reader/payloads.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { KeyRow, Permission } from "../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import type { PartnerRow, TenantRow } from "../../lib/store/rows/tenants.ts";
import type { Dialect } from "./dialects/dialect.ts";
import type { Parts } from "../../actors/idempotency/parts.ts";
import type { Kept } from "./kept.ts";
import type { KeyedEvent } from "../../actors/idempotency/keyed_event.ts";
import type { AcceptedEvent } from "../../actors/ingest/append_events.ts";
import type { Admission } from "../../actors/ingest/admission.ts";
import type { Services } from "./services.ts";
import { type OtherSuccess, type Success, successesOf, type SuccessStatus } from "./successes.ts";
import type { DialectOptions } from "./dialects/row_options.ts";
import type { HeaderReader } from "../../lib/listen/plain_messages.ts";

export { idOf } from "../../lib/json/id_schemas.ts";

export type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

/**
 * How the thing a request names is found, and which keys reach it. A thing out of reach answers 404,
 * as if it were not there.
 *
 * - `tenant`: a tenant's id in the path, or (`in: "body"`) a top-level field of a JSON body.
 * - `owner`: an owner's id in the path: an identity, a domain, an erasure or an export. `ownerKeys.ownerOf(id)`
 *   holds its `OwnerRef`. An identity-level key reaches its own identity only.
 * - `endpoint`: a `whk_` id in the path. Deleted endpoints are found too: the handler sees `deleted_at`.
 * - `partner`: a `ptn_` id in the path.
 * - `key`, `event`: the handler finds the thing and checks the key's reach itself.
 * - `caller`: the request names nothing. The handler works on the scope of the calling key.
 * - `platform`: platform-level keys only. Any other key gets `scope_denied`.
 * - `any`: there is nothing to check (health, the OpenAPI document).
 *
 * `identityKeys`: identity-level keys may call the row on their own tenant (tenant) or its
 * endpoints (endpoint). The handler then shows only what belongs to `key.identity_id`. Without it
 * they get `scope_denied`. With `tenantKeys: false` the tenant's own keys get that, too.
 *
 * `made`: a tenant that the application names for the first time is made, if the key may. So a new customer needs no
 * call of its own.
 */
export type ScopeRule =
  | {
    by: "tenant";
    param: string;
    in?: "path" | "body";
    identityKeys?: boolean;
    tenantKeys?: boolean;
    made?: boolean;
  }
  | { by: "owner"; param: string; thing: OwnedThing }
  | { by: "endpoint"; param: string; identityKeys?: boolean }
  | { by: "partner"; param: string }
  | { by: "key"; param: string }
  | { by: "event"; param: string }
  | { by: "caller" }
  | "platform"
  | "any";

/** What the scope rule found. The handler's context has it under the same name. */
export type Resolved<S extends ScopeRule> = S extends { by: "tenant" } ? { tenant: TenantRow }
  : S extends { by: "owner" } ? { tenant: TenantRow; owner: OwnerRef }
  : S extends { by: "endpoint" } ? { endpoint: EndpointRow }
  : S extends { by: "partner" } ? { partner: PartnerRow }
  : Record<never, never>;

/** What the stages learn of a request that sends events, for the log of rejections (`stages/rejections.ts`). */
export interface Intake {
  /** The JSON body, valid or not. */
  body?: unknown;
  /** The tenant of what the path names. */
  tenant?: string | null | undefined;
  /** The result for each event of a batch. */
  results?: readonly unknown[];
  isRelayed?: boolean;
}

/** What a handler is given. */
export interface BaseContext<P, Q, B, K, Needs> {
  params: P;
  query: Q;
  /**
   * The validated JSON body. Its numbers are doubles: where the text of a number matters, use `json` or
   * `bodyText`. Undefined when the body came as one of the row's `raw` media types.
   */
  body: B;
  /** The JSON body as it was sent. "" when there was none, or when it came raw. */
  bodyText: string;
  /**
   * The JSON body as `lib/json/json.ts` read it: each value with its source text. Null when there was
   * none, or when it came raw.
   */
  json: JsonText | null;
  /** Items of the row's `items` list that could not be read, by index. The body has placeholders for them. */
  refusedItems: ReadonlyMap<number, ApiError> | undefined;
  /** The bytes of a body in one of the row's `raw` media types, else null. */
  rawBody: Uint8Array<ArrayBuffer> | null;
  /** The calling key; null on a public route. */
  key: K;
  requestId: Id<"request">;
  /** Of the request. */
  headers: HeaderReader;
  /** Long work that only reads may stop then. Absent where the server cannot tell. */
  isClientGone?: (() => boolean) | undefined;
  /** Method and path of the row plus its filters. A cursor is bound to it. */
  operation: string;
  /** For work whose cost the caller decides (L1). */
  budget: Budget;
  /** Where the request makes events: their tenants' limits. The server asks them itself where the path names the tenant. */
  admission: Admission | null;
  intake: Intake;
  /** Under an `Idempotency-Key`: how far the request came in an earlier try. */
  parts: Parts | null;
  /** Under an idempotency key, for a row with `eventReply` or `replay`: runs the command that appends the event. */
  keyedEvent: KeyedEvent | null;
  /** What the row states that it needs (`Route`). */
  services: Needs;
}

/** The services that a route or a helper uses, by name: `Uses<"now" | "recoveries">`. */
export type Uses<Name extends keyof Services> = Pick<Services, Name>;

/** A row that needs what the server does not have gets `never`, so that its handler does not compile. */
type Provided<Needs> = Services extends Needs ? Needs : never;

/**
 * What a handler answers. `body` is sent as JSON, its `JsonText` parts as written.
 * `bytes` are sent as they are. `kept` is the whole answer, the same for everybody.
 */
export interface Reply<Status extends number = never> {
  /** Default: the row's `status`. Any other must be among its `otherSuccesses`. */
  status?: Status;
  body?: unknown;
  bytes?: Uint8Array<ArrayBuffer>;
  /** Sent piece by piece, as the client takes it. An error of the stream breaks the connection. */
  stream?: ReadableStream<Uint8Array>;
  /** Media type of `bytes` or `stream`; default `application/json; charset=utf-8`. */
  contentType?: string;
  headers?: Record<string, string>;
  kept?: Kept;
}

type Fields = Record<string, z.ZodType>;
type Out<F extends Fields | undefined> = F extends Fields ? { [K in keyof F]: z.output<F[K]> }
  : Record<never, never>;

export interface RouteInput<
  P extends Fields | undefined,
  Q extends Fields | undefined,
  B extends z.ZodType | undefined,
  R extends readonly string[] | undefined,
  N extends Permission | "public",
  S extends ScopeRule,
  Usual extends SuccessStatus,
  Other extends SuccessStatus,
  Needs,
> extends DialectOptions<Out<P>, B extends z.ZodType ? z.output<B> : undefined, Needs> {
  method: Method;
  /** `/v1/tenants/{tenant_id}/webhooks` */
  path: string;
  permission: N;
  /** A portal without this feature gets 403. */
  feature?: PortalFeature;
  /** The route also works while the store is away (`outage_keys.ts`). Its handler must not wait for the store. */
  outlastsStore?: boolean;
  /** Whether a key may call the route on a held store, where it may have been revoked. Default: if it sends events. */
  whileHeld?: boolean;
  scope: S;
  /** One line for the OpenAPI document. */
  summary: string;
  /** OpenAPI tag; default: the first word of the path behind `/v1`. */
  tag?: string;
  /** A schema for each `{name}` of the path; ids by `idOf("tenant")`. */
  params?: P;
  /** A schema for each query parameter. Values arrive as text: use `z.coerce` or the helpers of `schemas.ts`. */
  query?: Q;
  /** Use strict objects throughout (`z.strictObject`): they refuse unknown fields with their path. */
  body?: B;
  /** Members that are sent on as written. `body` may have stand-ins for them, so the handler takes them from `json`. */
  payloads?: PayloadPlace;
  /**
   * A list in the body whose items succeed or fail each by itself. The handler commits through `parts` alone, so a
   * repeat under the same `Idempotency-Key` can resume it at any time.
   */
  items?: ItemList;
  /**
   * The reply of a row whose body is one event, which the handler appends through `keyedEvent`. The event's commit then
   * writes the `Idempotency-Key`, and this function builds the reply to a repeat.
   */
  eventReply?: (event: AcceptedEvent, params: Out<P>) => Reply<NoInfer<Usual | Other>>;
  /** Media types accepted besides JSON. Such a body arrives as `rawBody`. */
  raw?: R;
  /** Schema of the answer, for the OpenAPI document; the handler's answer is not checked against it. */
  response?: z.ZodType;
  /** Media types of a response that is not described by `response`. */
  produces?: readonly string[];
  /** The usual status of success. */
  status: Usual;
  /** Every other status that the handler may return. */
  otherSuccesses?: { [Status in Other]: OtherSuccess };
  /** The handler returns `kept`, so a conditional request may get 304. */
  cached?: boolean;
  /** Whether it takes an `Idempotency-Key`. Default: every POST and DELETE does. */
  idempotent?: boolean;
  /**
   * Top-level fields of the answer that are shown once. They are not stored, so a repeat of the
   * request answers without them.
   */
  oneTime?: readonly string[];
  /**
   * How many events a request makes. Default: one where the permission is `events:send` or `events:write` and the path names a
   * tenant or an owner. Without `in`, each event is accepted or refused by itself, and the handler charges the rate limits.
   */
  events?: { atMost: number; in?: (body: B extends z.ZodType ? z.output<B> : undefined) => number } | null;
  /** Begins reads that the handler will need, while the scope is looked up. Changes nothing. */
  expect?: (params: Out<P>, services: Needs, key: KeyRow) => void;
  handler: (
    ctx:
      & Resolved<S>
      & BaseContext<
        Out<P>,
        Out<Q>,
        B extends z.ZodType ? (R extends readonly string[] ? z.output<B> | undefined : z.output<B>)
          : undefined,
        N extends "public" ? null : KeyRow,
        Needs
      >,
  ) => Promise<Reply<NoInfer<Usual | Other>>> | Reply<NoInfer<Usual | Other>>;
}

/**
 * A row with its types erased, as the server uses it.
 *
 * The type argument states which services the row's handlers may use, by name or as an actor's own type of dependencies:
 * `const routes: Route<TenancyDeps & Uses<"storage">>[] = [route({ … })]`. `route` takes it from that annotation, and
 * the compiler refuses any other service. Every handler gets the same object, so a request pays nothing for this.
 */
// deno-lint-ignore no-explicit-any
export interface Route<_Needs = unknown> extends Readonly<DialectOptions<any, any, any>> {
  readonly method: Method;
  readonly path: string;
  readonly permission: Permission | "public";
  readonly feature?: PortalFeature | undefined;
  readonly outlastsStore?: boolean | undefined;
  readonly whileHeld?: boolean | undefined;
  readonly scope: ScopeRule;
  readonly summary: string;
  readonly tag: string;
  /** Absent for our own API. */
  readonly dialect?: Dialect;
  readonly params: Fields;
  readonly query: Fields;
  readonly payloads: PayloadPlace | undefined;
  readonly body: z.ZodType | null;
  readonly items: ItemList | undefined;
  // deno-lint-ignore no-explicit-any
  readonly eventReply: ((event: AcceptedEvent, params: any) => Reply<number>) | undefined;
  readonly raw: readonly string[];
  readonly response: z.ZodType | null;
  readonly produces: readonly string[];
  readonly status: number;
  readonly successes: readonly Success[];
  readonly idempotent: boolean;
  readonly oneTime: readonly string[];
  /** Its body is an event or a batch of them, and not a command that causes one. */
  readonly sendsEvents: boolean;
  /** Null: requests are limited as such. Else they are limited by their events and bytes. */
  // deno-lint-ignore no-explicit-any
  readonly events: { atMost: number; in?: (body: any) => number } | null;
  // deno-lint-ignore no-explicit-any
  readonly expect: ((params: any, services: any, key: KeyRow) => void) | undefined;
  // deno-lint-ignore no-explicit-any
  readonly handler: (ctx: any) => Promise<Reply<number>> | Reply<number>;
}

const writesEvents = (permission: string): boolean =>
  permission === "events:send" || permission === "events:write";
const ONE_EVENT = { atMost: 1, in: () => 1 };
const makesEvents = ({ permission, scope }: { permission: string; scope: ScopeRule }): boolean =>
  writesEvents(permission) && typeof scope === "object" &&
  (scope.by === "tenant" || scope.by === "owner");

/** Makes a row. Throws at start-up when `params` does not name exactly the parameters of the path. */
export function route<
  const N extends Permission | "public",
  const S extends ScopeRule,
  Usual extends SuccessStatus,
  Other extends SuccessStatus = never,
  P extends Fields | undefined = undefined,
  Q extends Fields | undefined = undefined,
  B extends z.ZodType | undefined = undefined,
  const R extends readonly string[] | undefined = undefined,
  Needs = unknown,
>(input: RouteInput<P, Q, B, R, N, S, Usual, Other, NoInfer<Provided<Needs>>>): Route<Needs> {
  const named = [...input.path.matchAll(/\{([a-z_]+)\}/g)].map((match) => match[1]!);
  const declared = Object.keys(input.params ?? {});
  if (named.length !== declared.length || named.some((name) => !declared.includes(name))) {
    throw new Error(`Cannot make the route ${input.method} ${input.path}: its params do not match its path`);
  }
  return {
    method: input.method,
    path: input.path,
    permission: input.permission,
    feature: input.feature,
    outlastsStore: input.outlastsStore,
    whileHeld: input.whileHeld,
    scope: input.scope,
    summary: input.summary,
    tag: input.tag ?? input.path.replace(/^\/v1\//, "/").split("/")[1] ?? "platform",
    params: input.params ?? {},
    query: input.query ?? {},
    payloads: input.payloads,
    body: input.body ?? null,
    items: input.items,
    eventReply: input.eventReply,
    raw: input.raw ?? [],
    response: input.response ?? null,
    produces: input.produces ?? [],
    status: input.status,
    successes: successesOf(input),
    idempotent: input.idempotent ?? (input.method === "POST" || input.method === "DELETE"),
    oneTime: input.oneTime ?? [],
    isUsable: input.isUsable,
    replay: input.replay,
    getsOrCreates: input.getsOrCreates,
    missingTenant: input.missingTenant,
    sendsEvents: writesEvents(input.permission) && /(events|events\/batch|msg)$/.test(input.path),
    events: input.events !== undefined
      ? input.events
      : input.getsOrCreates || makesEvents(input)
      ? ONE_EVENT
      : null,
    expect: input.expect,
    handler: input.handler,
  };
}
