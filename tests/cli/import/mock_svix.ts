/** A read-only Svix on loopback. Its responses have the shapes of Svix's OpenAPI documents. */
import type { Json } from "../../routes/api/support.ts";

export const TOKEN = "testsk_mock-token.eu";
const TIMES = { createdAt: "2026-01-01T00:00:00Z", updatedAt: "2026-01-01T00:00:00Z" };
const OAUTH = {
  grantType: "clientCredentials",
  authMethod: "clientSecretBasic",
  clientId: "c",
  tokenUrl: "https://auth.example.com/token",
};

export const secretOf = (character: string): string => `whsec_${btoa(character.repeat(24))}`;

export interface MockEndpoint {
  row: Json;
  secret: string;
  headers: Record<string, string>;
  /** Of the cloud. */
  features: ("transformation" | "oauth" | "mtls" | "ca")[];
  /** What differs from a plain OAuth client. */
  oauthConfig?: object;
}

export interface MockApp {
  row: Json;
  endpoints: MockEndpoint[];
}

const SENSITIVE = /^(authorization|proxy-authorization|x-api-key|x-auth-token)$/i;
export const svixFailure = (status: number, headers: HeadersInit = {}): Response =>
  Response.json({ code: status === 404 ? "not_found" : "error", detail: `Refused ${TOKEN}` }, {
    status,
    headers,
  });

export class MockSvix implements AsyncDisposable {
  token = TOKEN;
  types: Json[] = [];
  apps: MockApp[] = [];
  /** Also has the routes of transformations, OAuth and mutual TLS. */
  isCloud = false;
  /** Further routes of the cloud, by path: a list's rows, or a body. */
  others: Record<string, object> = {};
  /** Path and query of each request. */
  readonly requests: string[] = [];
  /** A response that replaces the usual one. */
  intercept: (url: URL) => Response | Promise<Response> | undefined = () => undefined;
  #ids = 0;
  readonly #server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    const url = new URL(request.url);
    this.requests.push(url.pathname + url.search);
    if (request.method !== "GET") return svixFailure(405);
    if (request.headers.get("authorization") !== `Bearer ${this.token}`) return svixFailure(401);
    return this.intercept(url) ?? this.#respond(url);
  });
  readonly url = `http://127.0.0.1:${this.#server.addr.port}`;

  type(name: string, fields: object = {}): Json {
    const row = {
      name,
      description: `About ${name}`,
      archived: false,
      deprecated: false,
      ...TIMES,
      ...fields,
    };
    this.types.push(row);
    return row;
  }

  app(uid: string | null, fields: object = {}): MockApp {
    const row = { id: this.#id("app"), uid, name: uid ?? "No uid", metadata: {}, ...TIMES, ...fields };
    this.apps.push({ row, endpoints: [] });
    return this.apps.at(-1)!;
  }

  endpoint(app: MockApp, fields: object = {}, more: Partial<MockEndpoint> = {}): MockEndpoint {
    const id = this.#id("ep"), url = `https://hooks.example.com/${id}`;
    const row = { id, url, description: "", disabled: false, metadata: {}, ...TIMES, ...fields };
    app.endpoints.push({ row, secret: secretOf("a"), headers: {}, features: [], ...more });
    return app.endpoints.at(-1)!;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }

  #id(prefix: string): string {
    return `${prefix}_2mock${String(++this.#ids).padStart(22, "0")}`;
  }

  #respond(url: URL): Response {
    const other = this.others[url.pathname];
    if (other) return Array.isArray(other) ? page(url, other, "id") : Response.json(other);
    const [collection, appId, kind, endpointId, part] = url.pathname.split("/api/v1/")[1]?.split("/") ?? [];
    if (kind !== undefined && kind !== "endpoint") return new Response(null, { status: 404 });
    if (collection === "event-type") {
      const has = (flag: string): boolean => url.searchParams.get(flag) === "true";
      const types = this.types.filter(({ archived }) => !archived || has("include_archived"));
      return page(url, types.map((type) => has("with_content") ? type : { ...type, schemas: null }), "name");
    }
    if (collection !== "app") return new Response(null, { status: 404 });
    if (appId === undefined) return page(url, this.apps.map(({ row }) => row), "id");
    const app = this.apps.find(({ row }) => row.id === appId);
    if (app === undefined) return svixFailure(404);
    if (endpointId === undefined) return page(url, app.endpoints.map(({ row }) => row), "id");
    if (!this.isCloud && part !== "secret" && part !== "headers") return new Response(null, { status: 404 });
    const endpoint = app.endpoints.find(({ row }) => row.id === endpointId);
    const body = endpoint && partsOf(endpoint)[part!];
    return body ? Response.json(body) : svixFailure(404);
  }
}

function partsOf({ secret, headers, features, oauthConfig }: MockEndpoint): Record<string, object> {
  const [transformation, oauth, mtls, ca] = (["transformation", "oauth", "mtls", "ca"] as const)
    .map((feature) => features.includes(feature));
  return {
    secret: { key: secret },
    headers: {
      headers: Object.fromEntries(Object.entries(headers).filter(([name]) => !SENSITIVE.test(name))),
      sensitive: Object.keys(headers).filter((name) => SENSITIVE.test(name)),
    },
    transformation: { enabled: transformation, code: "function handler(webhook) { return webhook; }" },
    "oauth-config": { enabled: oauth, ...oauth && { config: { ...OAUTH, ...oauthConfig } } },
    "mtls-config": { enabled: mtls, ...mtls && { config: {} } },
    ca: { cert: ca ? "a certificate" : null },
  };
}

function page({ searchParams }: URL, rows: Json[], key: string): Response {
  const from = rows.findIndex((row) => row[key] === searchParams.get("iterator")) + 1;
  const to = from + Number(searchParams.get("limit") ?? 50), data = rows.slice(from, to);
  return Response.json({
    data,
    iterator: data.at(-1)?.[key] ?? null,
    prevIterator: null,
    done: to >= rows.length,
  });
}
