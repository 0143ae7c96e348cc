/**
 * The receiver at `/dev/receiver`, for development. It verifies requests with the `standardwebhooks` package,
 * as a customer would. It shows the last deliveries as a page, or as JSON with `Accept: application/json`.
 */
import { Webhook } from "standardwebhooks";
import { pretty } from "../../lib/json/json.ts";
import { makeLru } from "../../lib/lru.ts";
import { MAX_LARGE_PAYLOAD_BYTES } from "../../lib/limits.ts";
import { CHALLENGE_HEADER, CHALLENGE_RESPONSE_HEADER } from "../../lib/signing/challenge.ts";

export const RECEIVER_PATH = "/dev/receiver";
const KEPT = 50, REMEMBERED_IDS = 10_000;

export interface Received {
  webhook_id: string;
  at: string;
  verified: boolean;
  /** Why it was not verified. */
  error: string | null;
  body: string;
}

/** @param show is told of each request before its response */
export function makeReceiver(
  secret: () => Promise<string> | string,
  now: () => number,
  show: (request: Received) => Promise<void> | void,
) {
  const received: Received[] = [];
  /** Two endpoints may get the same event. The second copy is not shown, but a resend is. */
  const urlsById = makeLru<string, Set<string>>(REMEMBERED_IDS);

  async function take(request: Request): Promise<Response> {
    const body = await request.text();
    if (body.length > MAX_LARGE_PAYLOAD_BYTES) return new Response(null, { status: 413 });
    const headers = Object.fromEntries(request.headers);
    const challenge = headers[CHALLENGE_HEADER], key = await secret();
    if (challenge) {
      const response = new Webhook(key).endpointVerificationResponse(challenge);
      return new Response(null, { status: 204, headers: { [CHALLENGE_RESPONSE_HEADER]: response } });
    }
    let error: string | null = null;
    try {
      new Webhook(key).verify(body, headers);
    } catch (thrown) {
      error = (thrown as Error).message;
    }
    const entry: Received = {
      webhook_id: headers["webhook-id"] ?? "",
      at: new Date(now()).toISOString(),
      verified: error === null,
      error,
      body,
    };
    if (entry.verified) {
      const urls = urlsById.get(entry.webhook_id) ?? new Set(),
        isCopy = urls.size > 0 && !urls.has(request.url);
      urlsById.set(entry.webhook_id, urls.add(request.url));
      if (isCopy) return new Response(null, { status: 204 });
    }
    received.unshift(entry);
    received.length = Math.min(received.length, KEPT);
    await show(entry);
    return new Response(null, { status: error === null ? 204 : 400 });
  }

  return (request: Request): Promise<Response> | Response | null => {
    if (new URL(request.url).pathname !== RECEIVER_PATH) return null;
    if (request.method === "POST") return take(request);
    if (request.method !== "GET") return new Response(null, { status: 405, headers: { allow: "GET, POST" } });
    if (request.headers.get("accept")?.includes("application/json")) return Response.json({ data: received });
    return new Response(page(received), {
      headers: {
        "content-type": "text/html; charset=utf-8",
        "content-security-policy": "default-src 'none'; style-src 'unsafe-inline'",
      },
    });
  };
}

const escaped = (text: string): string => text.replace(/[&<>"]/g, (c) => `&#${c.charCodeAt(0)};`);

function page(received: readonly Received[]): string {
  const rows = received.map(({ at, webhook_id, verified, error, body }) =>
    `<article><h2>${verified ? "✓ verified" : `✗ ${escaped(error ?? "")}`}</h2><p>${at} · <code>${
      escaped(webhook_id)
    }</code></p>` +
    `<pre>${escaped(pretty(body))}</pre></article>`
  );
  return `<!doctype html><html lang="en"><meta charset="utf-8"><meta http-equiv="refresh" content="2">
<title>Receiver</title><style>body{font:16px/1.5 system-ui;max-width:60rem;margin:2rem auto;padding:0 1rem;color-scheme:light dark}
article{border:1px solid #8888;border-radius:.5rem;padding:0 1rem;margin:1rem 0}pre{overflow:auto}h2{font-size:1rem}</style>
<h1>Received ${received.length === KEPT ? `(last ${KEPT})` : ""}</h1>${
    rows.join("\n") || "<p>Nothing yet: run the curl command.</p>"
  }</html>`;
}
