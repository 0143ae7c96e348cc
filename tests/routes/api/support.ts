/**
 * A whole API over an in-memory KV. The committer, owners, guard, sealer and pipeline are the real ones, but
 * the pump does not run. Faked are the clock, randomness (seeded), DNS answers and the dialled socket.
 */
import { RELEASE } from "../../../lib/release.ts";
import { svixRoutes } from "../../../routes/svix/all.ts";
import { fileAssets } from "../../../runtimes/shared/assets/files.ts";
import { within } from "../../support/within.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import { Away } from "../../../lib/store/faults/away.ts";
import assert from "node:assert/strict";
import * as z from "zod";
import { createKey, type KeySpec } from "../../../actors/accounts/keys/api_keys.ts";
import type { ParsedKey } from "../../../lib/api_key_text.ts";
import { makeObserver } from "../../../actors/delivery/observe.ts";
import { makeSystem } from "../../../actors/system.ts";
import type { Addresses, Dialer, DialRequest, Ports, Random, Timers } from "../../../lib/runtime/ports.ts";
import { realClock, realTimers } from "../../../lib/runtime/ports.ts";
import { UNBOUNDED } from "../../../lib/runtime/budget.ts";
import { makeSideWork } from "../../../lib/runtime/workers/side_work.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type KeyRow, permission } from "../../../lib/store/rows/control.ts";
import { ownerKeys } from "../../../lib/store/rows/owners.ts";
import type { Schema } from "../../../lib/store/versions/schema.ts";
import { makeSealer } from "../../../lib/runtime/seal.ts";
import { type Rates, ratesOf } from "../../../lib/settings/rates.ts";
import { makeTelemetry } from "../../../lib/runtime/telemetry.ts";
import { type Id, type IdentityId, makeIds, type TenantId } from "../../../lib/ids.ts";
import { allRoutes } from "../../../routes/all.ts";
import { createApp } from "../../../routes/app.ts";
import { type Services, servicesOf } from "../../../routes/server/services.ts";
import type { Route } from "../../../routes/server/table.ts";
import { parseConfig } from "../../../runtimes/deno/config.ts";
import { asyncContext } from "../../../runtimes/shared/async_context.ts";
import { cpuGuard } from "../../../runtimes/shared/cpu_guard.ts";
import { doctorOf } from "../../actors/doctor/support.ts";
import { patientSandbox } from "../../support/sandbox.ts";
import { openMemoryStore } from "../../support/memory_store.ts";

export const ALL = permission.options;

export const START = Date.parse("2026-10-09T12:00:00.000Z");
export const URL_OK = "https://hooks.example.com/in";

// deno-lint-ignore no-explicit-any
export type Json = any;

export interface Answer {
  status: number;
  headers: Headers;
  text: string;
  body: Json;
}

export interface Call {
  key?: string;
  body?: unknown;
  headers?: Record<string, string>;
  address?: string;
}

export interface Api {
  services: Services;
  kv: Deno.Kv;
  now: number;
  /** Lines logged so far. */
  lines: string[];
  /** DNS answers by host; a name that is absent answers 203 public. */
  dns: Map<string, Addresses>;
  dialled: DialRequest[];
  rows: readonly Route[];
  /** Waits for the background work that earlier requests have caused. */
  idle(): Promise<void>;
  fetch(request: Request, address?: string): Promise<Response>;
  call(method: string, path: string, call?: Call): Promise<Answer>;
  key(spec?: Partial<KeySpec>): Promise<{ secret: string; row: KeyRow }>;
  tenant(key: string, slug: string): Promise<TenantId>;
  /** An identity's owner row, as creating one leaves it. */
  identity(tenant: TenantId): Promise<IdentityId>;
}

export interface ApiOptions {
  extra?: readonly Route[];
  /** The rows of an earlier API with the same options. They keep the pages of the docs that they have rendered. */
  rows?: readonly Route[] | undefined;
  timers?: Timers;
  /** Without it nothing is refused for the time it takes, so that a busy machine changes no answer. */
  budgetOf?: Services["budgetOf"];
  /** Of ids and keys. An API over another one's rows needs another seed, or it would create them again. */
  seed?: number;
  metricsOpen?: boolean;
  /** `PM_SVIX_API`. */
  svixApi?: boolean;
  svixJwtSecret?: string;
  firstKey?: ParsedKey;
  rates?: Rates;
  ready?: Services["ready"];
  /** `PM_UNKNOWN_TYPES`. */
  unknownTypes?: "refuse" | "register";
  /** What differs from a dialler whose every POST gets a 204. */
  dialer?: Partial<Dialer>;
  disk?: Ports["disk"];
  /** `PM_ALLOWED_NETWORKS`. */
  networks?: string;
  /** `PM_INTERNAL_TARGETS`. */
  internalTargets?: string;
  /** `PM_DEFAULT_POLICY`. */
  defaultPolicy?: string;
  /** Opens the store's version for the whole system. Absent: every format is allowed. */
  schema?: (kv: Kv) => Promise<Schema>;
  /** Wraps the store that the API works on, so that a test can watch it. `api.kv` stays the store itself. */
  wrap?: (kv: Deno.Kv) => Kv;
}

/** Runs a test body over a fresh API and closes it. */
export function withApi(body: (api: Api) => Promise<void>, options: ApiOptions = {}): () => Promise<void> {
  return async () => {
    const kv = await openMemoryStore();
    const api = makeApi(kv, options, options.schema && await options.schema(kv));
    try {
      await body(api);
      await within("background work stops", (api.services.background as BackgroundRunner).stop());
      await api.idle();
    } finally {
      kv.close();
    }
  };
}

function makeApi(store: Deno.Kv, options: ApiOptions, schema?: Schema): Api {
  const kv = options.wrap?.(store) ?? store;
  const secrets = seeded(1), random = seeded(options.seed ?? 7);
  const lines: string[] = [], dialled: DialRequest[] = [], dns = new Map<string, Addresses>();
  const api = { now: START, kv: store, lines, dialled, dns } as unknown as Api;
  const now = () => api.now, ids = makeIds(now, random.unit);
  const { log, metrics } = makeTelemetry({ level: "debug", now, write: (line) => void lines.push(line) });
  const hashKey = secrets.bytes(32), keyPepper = secrets.bytes(32);
  const system = makeSystem({
    kv,
    schema,
    ports: {
      cpu: cpuGuard,
      now,
      clock: realClock,
      timers: realTimers,
      random,
      ids,
      resolver: { resolve: (host) => Promise.resolve(dns.get(host) ?? { a: ["1.1.1.1"], aaaa: [] }) },
      dialer: {
        dial: (request) => {
          dialled.push(request);
          return Promise.resolve({ kind: "response", status: 204, retryAfter: null, body: new Uint8Array() });
        },
        close: () => Promise.resolve(),
        ...options.dialer,
      },
      disk: options.disk,
      sandbox: patientSandbox,
    },
    rules: {
      apiHost: "api.pylota.dev",
      consoleHost: null,
      platformDomain: "pylota.dev",
      allowedTargets: new Set(),
      allowedNetworks: parseConfig({ PM_ALLOWED_NETWORKS: options.networks ?? "" }).allowedNetworks,
      internalTargets: options.internalTargets ? new Set(options.internalTargets.split(",")) : undefined,
    },
    sealer: makeSealer(secrets.bytes(32), null, random),
    hashKey,
    settings: {
      jobShards: 4,
      hotHandOff: false,
      unknownTypes: options.unknownTypes ?? "refuse",
      defaultPolicy: parseConfig({ PM_DEFAULT_POLICY: options.defaultPolicy ?? "" }).pipeline.defaultPolicy,
    },
    observer: makeObserver({ metrics, log, now, spans: null, successesLogged: Infinity }),
  });
  // Its real timer would write in the middle of a test. A read of the rejected events still writes them.
  system.background.disable("rejections");
  system.background.disable("source_activity");
  const served = serve(system, { hashKey, keyPepper, log, metrics }, options);
  return Object.assign(api, served, callsOf({ ...served, kv: store }));
}

/** The routes over a system. */
export function serve(
  system: ReturnType<typeof makeSystem>,
  { log, metrics, ...secrets }:
    & Pick<Services["config"], "hashKey" | "keyPepper">
    & Pick<Services, "log" | "metrics">,
  options: ApiOptions = {},
): Pick<Api, "services" | "rows" | "fetch" | "idle"> {
  const timers = options.timers ?? realTimers;
  const services = servicesOf(system, {
    assets: fileAssets,
    config: {
      ...secrets,
      keyMode: "test",
      firstKey: options.firstKey ?? null,
      metricsOpen: options.metricsOpen ?? false,
      svixApi: options.svixApi ?? false,
      svixJwtSecret: options.svixJwtSecret ? new TextEncoder().encode(options.svixJwtSecret) : undefined,
      bodyDeadlineMs: 30_000,
      rates: options.rates ?? ratesOf({}),
      version: RELEASE,
      transport: "socket",
      consoleUrl: "http://api.pylota.dev",
    },
    log,
    metrics,
    timers,
    asyncContext,
    away: new Away({ timers, clock: () => 0, log }),
    budgetOf: options.budgetOf ?? (() => UNBOUNDED),
    sideWork: makeSideWork(null),
    doctor: doctorOf(system, secrets.hashKey),
    ready: options.ready ?? (() => Promise.resolve([{ name: "store", ok: true }])),
  });
  const rows = options.rows ?? [
    ...allRoutes(services.config, services.config.svixApi ? svixRoutes : []),
    ...options.extra ?? [],
  ];
  const app = createApp(rows, services);
  const fetch = async (request: Request, address = "192.0.2.1") => await app.fetch(request, { address });
  return { services, rows, fetch, idle: () => within("the system is idle", system.idle()) };
}

/** How a test calls a server and makes what it needs there. */
export function callsOf(
  { services, fetch, kv }: Pick<Api, "services" | "fetch"> & { kv: Pick<Deno.Kv, "atomic"> },
): Pick<Api, "call" | "key" | "tenant" | "identity"> {
  async function call(
    method: string,
    path: string,
    { key, body, headers = {}, address }: Call = {},
  ): Promise<Answer> {
    const sent = new Headers(headers);
    if (key !== undefined) sent.set("authorization", `Bearer ${key}`);
    if (body !== undefined && !sent.has("content-type")) sent.set("content-type", "application/json");
    const init: RequestInit = { method, headers: sent };
    if (body !== undefined) init.body = typeof body === "string" ? body : JSON.stringify(body);
    const response = await fetch(new Request(`http://api.pylota.dev${path}`, init), address);
    const text = await response.text();
    const json = response.headers.get("content-type")?.startsWith("application/json") && text !== "";
    return {
      status: response.status,
      headers: response.headers,
      text,
      body: json ? JSON.parse(text) : undefined,
    };
  }
  return {
    call,
    async key(spec: Partial<KeySpec> = {}) {
      const { keyPepper: pepper, keyMode: mode } = services.config;
      return await createKey(
        { ...services, pepper, mode },
        { name: "test", level: "platform", permissions: ALL, expires_at: null, ...spec },
        null,
      );
    },
    async tenant(key: string, slug: string): Promise<TenantId> {
      const answer = await call("POST", "/v1/tenants", { key, body: { slug, name: slug } });
      assert.equal(answer.status, 201, answer.text);
      return answer.body.id;
    },
    async identity(tenant: TenantId): Promise<IdentityId> {
      const id = services.ids.next("identity");
      await kv.atomic().set(ownerKeys.ownerOf(id), { kind: "mailbox", tenant, id }).commit();
      return id;
    },
  };
}

/** Two partners with a tenant each, a tenant of nobody, and a key of every level. */
export async function world(api: Api) {
  const platform = (await api.key()).secret;
  const partner = async (name: string) => {
    const { body } = await api.call("POST", "/v1/partners", { key: platform, body: { name } });
    const id = body.id as Id<"partner">;
    const key = (await api.key({ level: "partner", partner_id: id })).secret;
    const tenant = await api.tenant(key, `${name}-one`);
    const tenantKey = (await api.key({ level: "tenant", tenant_id: tenant })).secret;
    return { id, key, tenant, tenantKey };
  };
  const p = await partner("pp"), q = await partner("qq");
  const lone = await api.tenant(platform, "lone");
  const loneKey = (await api.key({ level: "tenant", tenant_id: lone })).secret;
  const identity = await api.identity(p.tenant);
  const identityKey = (await api.key({ level: "identity", identity_id: identity })).secret;
  return { platform, p, q, lone, loneKey, identity, identityKey };
}

/** Asserts an error answer: its status, its code and, when given, the paths it refuses. */
export function refused(answer: Answer, status: number, code: string, paths?: string[]): void {
  assert.equal(answer.status, status, answer.text);
  assert.equal(answer.body.error.code, code, answer.text);
  assert.deepEqual(Object.keys(answer.body.error), [
    "code",
    "message",
    "retryable",
    "fix",
    "request_id",
    "details",
  ]);
  assert.equal(answer.body.error.request_id, answer.headers.get("request-id"));
  if (paths !== undefined) {
    assert.deepEqual(answer.body.error.details.errors.map((error: Json) => error.path), paths, answer.text);
  }
}

/** `dom` for the schema of a domain's id, null for other texts. */
export function prefixOf(id: z.ZodType): string | null {
  const { pattern } = z.toJSONSchema(id, { io: "input", unrepresentable: "any" });
  return /^\^([a-z]{3})_\[0-7\]/.exec(pattern ?? "")?.[1] ?? null;
}

/** The body without what differs from request to request. */
export const sameBytes = (answer: Answer): string => answer.text.replace(/req_[0-9A-Z]{26}/, "req_");

function seeded(seed: number): Random {
  let state = seed;
  const unit = () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
  return { unit, bytes: (length) => Uint8Array.from({ length }, () => Math.floor(unit() * 256)) };
}
