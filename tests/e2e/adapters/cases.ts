/** The cases that every receiver adapter must pass. `apps/handlers.js` and `apps/handlers.py` hold their handlers. */

/** A language, an adapter or a framework. `node` is `pylota/express`. */
export type Tag =
  | "js"
  | "python"
  | "fetch"
  | "node"
  | "express"
  | "hono"
  | "django"
  | "flask"
  | "fastapi";

export interface Expected {
  status: number;
  body?: RegExp;
  /** Null: the header is absent. */
  headers?: Record<string, string | null>;
  /** Without it, there must be no warning. */
  warning?: RegExp;
}

export interface Case extends Expected {
  /** The event's type, which selects the handler. Default: `returns_nothing`. */
  handler?: string;
  /** How the adapter is set up. On the route `wrapped`, the handler can use the framework's context. */
  route?:
    | "wrapped"
    | "parsed"
    | "raw"
    | "no_secret"
    | "numeric_id"
    | "misspelt"
    | "tolerant"
    | "nan"
    | "generator";
  request?: "changed" | "unsigned" | "old" | "challenge" | "bare" | "largest";
  /** The handler must not run. */
  unhandled?: true;
  /** The warning follows the response. */
  warnsLate?: true;
  only?: Tag[];
  except?: Partial<Record<Tag, Expected>>;
}

const FAILED: Expected = { status: 500 };
const BUSY: Expected = { status: 503, body: /busy/, headers: { "retry-after": "7" } };
const refused = (body: RegExp): Case => ({ status: 400, body, unhandled: true });

/** A value that is no response. Django refuses all of them, and Flask refuses those that are no body. */
const warned = (warning: RegExp, inFlask: "sent" | "refused" = "refused"): Case => ({
  status: 204,
  warning,
  except: { django: FAILED, flask: inFlask === "sent" ? { status: 200, warning } : FAILED },
});

export const CASES: readonly Case[] = [
  // Requests
  { status: 204 },
  { request: "largest", status: 204 },
  { request: "challenge", status: 204, unhandled: true, except: { fastapi: { status: 200 } } },
  { request: "changed", ...refused(/no signature matches/) },
  { request: "unsigned", ...refused(/webhook-signature missing/) },
  { request: "old", ...refused(/300 s are allowed/) },
  { handler: "echoes", only: ["js"], status: 200, body: /^\[\{"type":"echoes","data":"a"\}\]$/ },
  {
    handler: "echoes",
    request: "bare",
    only: ["js"],
    status: 200,
    body: /^\["a",\{"id":"evt_1","type":"echoes"\}\]$/,
  },

  // Set-ups
  { route: "no_secret", ...refused(/environment variable/) },
  { route: "numeric_id", status: 204, warning: /endpoint(Id|_id) is empty or not a string/ },
  { route: "misspelt", only: ["js"], status: 204, warning: /Did you mean toleranceSeconds/ },
  { route: "tolerant", request: "old", only: ["js"], status: 204 },
  { route: "nan", only: ["js"], status: 500, unhandled: true, warning: /not a number of seconds/ },
  { route: "parsed", only: ["node"], ...refused(/above app\.use\(express\.json\(\)\).*bodyParser: false/) },
  { route: "parsed", only: ["fetch"], ...refused(/has read the body/) },
  { route: "raw", only: ["express"], status: 204 },
  { route: "wrapped", only: ["js"], status: 204 },

  // Responses and exceptions
  { handler: "returns_response", ...BUSY },
  { handler: "returns_subclass", ...BUSY },
  { handler: "returns_accepted", status: 202, body: /queued/ },
  { handler: "throws", ...FAILED },
  { handler: "throws_http_error", only: ["python", "hono", "express"], status: 404 },
  { handler: "throws_response", only: ["js"], ...BUSY },
  { handler: "throws_success", only: ["js"], ...FAILED },
  { handler: "throws_undefined", only: ["js"], ...FAILED },
  { handler: "throws_route", only: ["js"], ...FAILED },
  { handler: "returns_foreign_response", only: ["js"], ...BUSY },
  { handler: "returns_read_response", only: ["js"], status: 503 },
  { handler: "returns_network_error", only: ["js"], ...FAILED },
  { handler: "returns_cookies", only: ["js"], status: 200, headers: { "set-cookie": "a=1, b=2" } },

  // The framework's context
  { handler: "sets_status", route: "wrapped", only: ["node", "hono"], status: 503 },
  { handler: "sets_status", only: ["fastapi"], status: 503 },
  { handler: "sends_json", route: "wrapped", only: ["node"], status: 503, body: /busy/ },
  { handler: "sends_success", route: "wrapped", only: ["node"], status: 200, body: /saved/ },
  {
    handler: "responds_twice",
    route: "wrapped",
    only: ["node"],
    status: 200,
    warning: /only once/,
    warnsLate: true,
  },
  { handler: "calls_next", route: "wrapped", only: ["express"], ...FAILED },
  { handler: "returns_context_json", route: "wrapped", only: ["hono"], ...BUSY },
  { handler: "assigns_response", route: "wrapped", only: ["hono"], ...BUSY },

  // Values that only look like a failure
  { handler: "returns_error", ...warned(/returned an error/) },
  { handler: "returns_false", ...warned(/returned false/i) },
  { handler: "returns_500", ...warned(/looks like an error status/) },
  { handler: "returns_status_field", ...warned(/the status 500/, "sent") },
  { handler: "returns_error_field", ...warned(/reports a failure/, "sent") },
  { handler: "returns_failed_item", ...warned(/with an object that reports/, "sent") },
  { handler: "returns_generator", ...warned(/a generator/, "sent") },
  { handler: "returns_function", only: ["js"], ...warned(/never called/) },
  { handler: "returns_promises", only: ["js"], ...warned(/not awaited/) },
  {
    handler: "returns_tuple",
    only: ["python"],
    status: 204,
    warning: /tuple/,
    except: { django: FAILED, flask: BUSY },
  },
  { route: "generator", only: ["fastapi"], status: 200, warning: /remove `yield`/ },

  // Values that are returned by accident
  { handler: "returns_row", status: 204, except: { django: FAILED, flask: { status: 200 } } },
  { handler: "returns_strict_model", only: ["js"], status: 204 },
  { handler: "fetches_200", only: ["js"], status: 204, headers: { "set-cookie": null } },
  { handler: "fetches_410", only: ["js"], status: 502, headers: { "set-cookie": null }, warning: /410/ },
];
