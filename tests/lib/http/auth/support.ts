/** A scripted token server and an endpoint that uses it, in a world on manual time. */
import type { AuthGiven } from "../../../../actors/accounts/endpoints/credentials/auth_input.ts";
import type { DialResult } from "../../../../lib/runtime/ports.ts";
import { attempts } from "../../../support/rows.ts";
import type { World } from "../../../support/world.ts";

export const HOOK = "https://hooks.example.com/in", TOKEN_URL = "https://login.example.com/token";

export const CLIENT = {
  type: "oauth2",
  token_url: TOKEN_URL,
  client_id: "orders",
  client_secret: "client-s3cret",
} as const satisfies AuthGiven;

export const reply = (status: number, body: unknown, retryAfter: string | null = null): DialResult => ({
  kind: "response",
  status,
  retryAfter,
  headers: {},
  body: new TextEncoder().encode(typeof body === "string" ? body : JSON.stringify(body)),
});

/** The token `t1`, `t2`, … */
export const token = (n: number, expires_in = 3_600): DialResult =>
  reply(200, { access_token: `t${n}`, token_type: "Bearer", expires_in });

export async function withOAuth2(w: World, more: Partial<Parameters<World["endpoint"]>[2]> = {}) {
  w.net.at(TOKEN_URL, (_, n) => token(n));
  const url = w.secrets.size === 0 ? HOOK : `${HOOK}/${w.secrets.size}`;
  const tenant = await w.tenant(), { id } = await w.endpoint(tenant, url, { auth: CLIENT, ...more });
  return {
    id,
    url,
    tenant,
    send: (events = 1) => w.done(w.append(tenant, events, "owner", w.isolates.at(-1))),
    fetches: () => w.net.to(TOKEN_URL).length,
    /** The token of each request to the receiver. */
    tokens: () => w.net.to(url).map(({ headers }) => headers.authorization!.replace("Bearer ", "")),
    attempts: () => attempts(w, id),
  };
}
