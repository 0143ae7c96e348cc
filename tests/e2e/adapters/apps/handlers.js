// The handlers and set-ups that ../cases.ts names, for all JavaScript frameworks.
import { appendFileSync } from "node:fs";
import { HTTPException } from "hono/http-exception";
import { VerificationError } from "pylota";
import { Response as ForeignResponse } from "undici";

const record = (line) => appendFileSync(process.env.JOURNAL, `${line}\n`);
if (process.env.JOURNAL) {
  console.warn = console.error = (line) => String(line).startsWith("pylota") && record(line);
}

const BUSY = { status: 503, headers: { "retry-after": "7" } };
const busy = () => Response.json({ error: "busy" }, BUSY);

/** `context` is Hono's context or Node's response. */
const HANDLERS = {
  returns_nothing() {},
  echoes: ({ args }) => Response.json(args),
  returns_response: () => Promise.resolve(busy()),
  returns_subclass: () => new (class extends Response {})("busy", BUSY),
  returns_accepted: () => new Response("queued", { status: 202 }),
  throws() {
    throw new Error("no database");
  },
  throws_http_error: () => Promise.reject(new HTTPException(404)),
  throws_gone: () => Promise.reject(Object.assign(new Error("gone"), { status: 410, statusCode: 410 })),
  throws_verification_error: () => Promise.reject(new VerificationError("too_old", "of another request.")),
  throws_handled_error: () => Promise.reject(Object.assign(new Error("handled"), { isHandled: true })),
  throws_response: () => Promise.reject(busy()),
  throws_success: () => Promise.reject(new Response("fine")),
  throws_undefined: () => Promise.reject(),
  throws_route: () => Promise.reject("route"),
  returns_foreign_response: () => new ForeignResponse("busy", BUSY),
  async returns_read_response() {
    const response = busy();
    await response.text();
    return response;
  },
  returns_network_error: () => Response.error(),
  returns_cookies: () => new Response("", { headers: [["set-cookie", "a=1"], ["set-cookie", "b=2"]] }),
  sets_status: ({ context }) => context.status(503),
  sends_json: ({ context }) => context.status(503).json({ error: "busy" }),
  sends_success: ({ context }) => context.json({ saved: true }),
  responds_twice({ context }) {
    context.json({ saved: true });
    return busy();
  },
  calls_next: ({ next }) => next(new Error("no database")),
  returns_context_json: ({ context }) => context.json({ error: "busy" }, BUSY),
  assigns_response({ context }) {
    context.res = busy();
  },
  assigns_success_and_fails({ context }) {
    context.res = new Response("saved");
    return false;
  },
  returns_error: () => new Error("no database"),
  returns_false: () => false,
  returns_500: () => 500,
  returns_status_field: () => ({ status: 500 }),
  returns_errors: () => ({ errors: ["no database"] }),
  returns_status_text: () => ({ status: "FAILURE" }),
  returns_error_field: () => ({ data: null, error: { code: "23505" } }),
  returns_failed_item: () => Promise.allSettled([1, Promise.reject(new Error("no database"))]),
  async *returns_generator() {},
  returns_function: () => () => {},
  returns_promises: () => [1, 2].map(async () => {}),
  returns_row: () => ({ id: 500, status: "paid", error: null }),
  returns_strict_model: () => ({
    get status() {
      throw new Error("this column was not selected");
    },
  }),
  fetches_200: () => fetch(`${process.env.UPSTREAM}/200`),
  fetches_410: () => fetch(`${process.env.UPSTREAM}/410`),
};

export const handler = (context, next) => (...args) => {
  const handle = HANDLERS[args.at(-1).type] ?? (() => process.exit(1)); // a TypeError would pass as a 500
  record("handled");
  return handle({ args, context, next });
};

const OPTIONS = {
  numeric_id: { endpointId: 7 },
  tests: { handleTests: true },
  tolerant: { toleranceSeconds: 7_200 },
  nan: { toleranceSeconds: NaN },
};

/** The arguments of `webhook` on this route. */
export function setUp(route, context, next) {
  const secret = route === "no_secret" ? undefined : process.env.PYLOTA_SECRET;
  return [secret, handler(context, next), OPTIONS[route]];
}
