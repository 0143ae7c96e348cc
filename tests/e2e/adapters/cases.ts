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
  /** What the adapter logs. Without it, the adapter must log nothing. */
  log?: RegExp;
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
    | "tests"
    | "tolerant"
    | "nan"
    | "generator";
  request?: "changed" | "unsigned" | "old" | "challenge" | "bare" | "largest" | "test" | "bare_test" | "flag";
  /** The handler must not run. */
  unhandled?: true;
  /** The log line follows the response. */
  logsLate?: true;
  only?: Tag[];
  except?: Partial<Record<Tag, Expected>>;
}

const FAILED: Expected = { status: 500 };
const BUSY: Expected = { status: 503, body: /busy/, headers: { "retry-after": "7" } };
const refused = (body: RegExp): Case => ({ status: 400, body, unhandled: true });

const THREW: Case = { status: 500, log: /^(pylota: The webhook handler threw.*\s*)?$/ };
const SKIPPED: Case = { status: 200, body: /This is a test event/, unhandled: true };

/** A value that reports a failure. In Python the framework logs the adapter's error. */
const failed = (log: RegExp): Case => ({ status: 500, log, except: { python: FAILED } });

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

  // Test events
  { request: "test", ...SKIPPED },
  { request: "bare_test", ...SKIPPED },
  { request: "test", route: "no_secret", ...refused(/environment variable/) },
  { request: "test", route: "tests", status: 204 },
  { request: "flag", status: 204 },
  { handler: "echoes", request: "bare_test", route: "tests", only: ["js"], status: 200, body: /"test":true/ },

  // Set-ups
  { route: "no_secret", ...refused(/environment variable/) },
  { route: "numeric_id", ...THREW, unhandled: true },
  { route: "tolerant", request: "old", only: ["js"], status: 204 },
  { route: "nan", only: ["js"], ...THREW, unhandled: true },
  { route: "parsed", only: ["node"], ...refused(/above app\.use\(express\.json\(\)\).*bodyParser: false/) },
  { route: "parsed", only: ["fetch"], ...refused(/has read the body/) },
  { route: "raw", only: ["express"], status: 204 },
  { route: "wrapped", only: ["js"], status: 204 },

  // Responses and exceptions
  { handler: "returns_response", ...BUSY },
  { handler: "returns_subclass", ...BUSY },
  { handler: "returns_accepted", status: 202, body: /queued/ },
  { handler: "throws", ...THREW },
  { handler: "throws_http_error", ...THREW },
  { handler: "throws_gone", only: ["js"], ...THREW },
  { handler: "throws_response", only: ["js"], ...THREW },
  { handler: "throws_success", only: ["js"], ...THREW },
  { handler: "throws_undefined", only: ["js"], ...THREW },
  { handler: "throws_route", only: ["js"], ...THREW },
  { handler: "throws_verification_error", ...THREW },
  { handler: "throws_handled_error", ...THREW },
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
    log: /only once/,
    logsLate: true,
  },
  { handler: "calls_next", route: "wrapped", only: ["express"], ...FAILED },
  { handler: "returns_context_json", route: "wrapped", only: ["hono"], ...BUSY },
  { handler: "assigns_response", route: "wrapped", only: ["hono"], ...BUSY },
  { handler: "assigns_success_and_fails", route: "wrapped", only: ["hono"], ...failed(/returned false/) },

  // Values that report a failure
  { handler: "returns_error", ...failed(/returned an error/) },
  { handler: "returns_false", ...failed(/returned false/i) },
  { handler: "returns_500", ...failed(/looks like an error status/) },
  { handler: "returns_status_field", ...failed(/the status 500/) },
  { handler: "returns_errors", ...failed(/reports a failure/) },
  { handler: "returns_status_text", ...failed(/reports a failure/) },
  { handler: "returns_error_field", ...failed(/reports a failure/) },
  { handler: "returns_failed_item", ...failed(/with an object that reports/) },
  { handler: "returns_generator", ...failed(/a generator/) },
  { handler: "returns_function", only: ["js"], ...failed(/never called/) },
  { handler: "returns_promises", only: ["js"], ...failed(/not awaited/) },
  { handler: "returns_tuple", only: ["python"], ...FAILED, except: { flask: BUSY } },
  { handler: "returns_error_with_headers", only: ["python"], ...FAILED },
  { route: "generator", only: ["fastapi"], ...FAILED, unhandled: true },

  // Values that are returned by accident
  { handler: "returns_row", status: 204, except: { django: FAILED, flask: { status: 200 } } },
  { handler: "returns_strict_model", only: ["js"], status: 204 },
  { handler: "fetches_200", only: ["js"], status: 204, headers: { "set-cookie": null } },
  { handler: "fetches_410", only: ["js"], status: 502, headers: { "set-cookie": null }, log: /410/ },
];
