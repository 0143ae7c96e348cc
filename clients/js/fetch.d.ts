import type { AdapterOptions, BareEvent, WebhookEvent } from "./verify.js";

export interface Handler {
  (context: { req: { raw: Request } }): Promise<Response>;
  (request: Request): Promise<Response>;
}

/**
 * A handler that verifies a webhook and passes its event on. It responds with 204, or with 400 to what is not signed.
 * It responds to a test event and to a challenge of endpoint verification without calling `handle`.
 *
 * If `handle` throws, or returns a value that reports a failure, such as `false` or `{ status: 500 }`, the response is
 * 500 and the webhook comes again. The failure is logged with `console.error`.
 * A `Response` that `handle` returns is sent. The result of `fetch` gives 204, or 502 if it is not `ok`.
 *
 *     export const POST = webhook(process.env.PYLOTA_SECRET, async (event) => { … }); // Next.js
 *     app.post("/hook", webhook(secret, async (event) => { … })); // Hono
 *     Deno.serve(webhook(secret, async (event) => { … }));
 *
 * @param secret the endpoint's signing secret (`whsec_…`) or its public key (`whpk_…`)
 * @param handle at an endpoint with `body: "data"` it gets the data, and then the event's id and type
 */
export function webhook<Event = WebhookEvent>(
  secret: string | undefined,
  handle: (event: Event, bare?: BareEvent) => unknown,
  options?: AdapterOptions,
): Handler;
