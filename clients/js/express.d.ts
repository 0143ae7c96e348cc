import type { AdapterOptions, BareEvent, WebhookEvent } from "./verify.js";

/**
 * A handler that verifies a webhook and passes its event on. It responds with 204, or with 400 to what is not signed.
 * It responds to a test event and to a challenge of endpoint verification without calling `handle`.
 *
 * If `handle` throws, or returns a value that reports a failure, such as `false` or `{ status: 500 }`, the response is
 * 500 and the webhook comes again. Express's error handlers get what it throws, but cannot change that status.
 * A `Response` that `handle` returns is sent. The result of `fetch` gives 204, or 502 if it is not `ok`.
 *
 *     app.post("/hook", webhook(process.env.PYLOTA_SECRET, async (event) => { … })); // above express.json()
 *
 * In the Pages Router of Next.js, the route needs `export const config = { api: { bodyParser: false } }`.
 *
 * @param secret the endpoint's signing secret (`whsec_…`) or its public key (`whpk_…`)
 * @param handle at an endpoint with `body: "data"` it gets the data, and then the event's id and type
 */
export function webhook<Event = WebhookEvent>(
  secret: string | undefined,
  handle: (event: Event, bare?: BareEvent) => unknown,
  options?: AdapterOptions,
  // deno-lint-ignore no-explicit-any
): (request: any, response: any, next: (error?: unknown) => void) => Promise<void>;
