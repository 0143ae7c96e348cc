/** Token servers as they really are: how they want the client to authenticate, and what they respond. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import {
  DEFAULT_TOKEN_LIFETIME_MS,
  fieldsOf,
  MAX_TOKEN_CHARS,
  MAX_TOKEN_LIFETIME_MS,
  tokenOf,
} from "../../../../lib/http/auth/token_response.ts";
import type { DialResult } from "../../../../lib/runtime/ports.ts";
import { type Received, refused } from "../../../support/network.ts";
import { endpointRow } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";
import { CLIENT, reply, token, TOKEN_URL, withOAuth2 } from "./support.ts";

const SECRET = "a+b/c= ä%41~";
const basicOf = ({ headers }: Received) =>
  Buffer.from(headers.authorization?.slice(6) ?? "", "base64").toString();
const INVALID_CLIENT = reply(401, { error: "invalid_client" });

Deno.test("oauth2: each method of client authentication is found, and remembered", () =>
  world(async (w) => {
    const servers: [reason: string, accepts: (request: Received) => boolean, requests: number][] = [
      ["basic", (r) => new URLSearchParams(`s=${basicOf(r).split(":")[1]}`).get("s") === SECRET, 1],
      ["post", (r) =>
        !r.headers.authorization && new URLSearchParams(r.body).get("client_secret") === SECRET, 2],
      ["basic without decoding", (r) =>
        basicOf(r) === `orders:${SECRET}`, 3],
    ];
    for (const [reason, accepts, requests] of servers) {
      const auth = {
        ...CLIENT,
        client_secret: SECRET,
        scopes: "a b:c",
        audience: "https://api.example.com/",
      };
      const e = await withOAuth2(w, { auth }), before = e.fetches();
      w.net.at(TOKEN_URL, (request) =>
        accepts(request) ? token(1, 8) : INVALID_CLIENT);
      await e.send();
      await w.jump(8_000);
      await e.send();
      assert.equal(e.fetches() - before, requests + 1, reason);
      assert.deepEqual((await e.attempts()).map(({ status }) => status), ["succeeded", "succeeded"], reason);
    }
    const [{ body, headers }] = w.net.to(TOKEN_URL) as [Received];
    assert.equal(
      body,
      "grant_type=client_credentials&scope=a+b%3Ac&audience=https%3A%2F%2Fapi.example.com%2F",
    );
    assert.deepEqual(Object.keys(headers).sort(), [
      "accept",
      "accept-encoding",
      "authorization",
      "content-type",
      "user-agent",
    ]);
    assert.equal(headers["accept-encoding"], "identity", "without it a server may compress the token");
  }));

Deno.test("oauth2: a failed token request names its cause, and is not taken for the receiver's response", () =>
  world(async (w) => {
    const missed = reply(400, { error: "invalid_request", error_description: "client_id is missing" });
    const expired = { kind: "failed", error: "tls", cause: "certificate_expired", detail: "x" } as const;
    const table: [cause: string, status: number | null, ...replies: DialResult[]][] = [
      ["token_invalid_client", 401, INVALID_CLIENT, missed],
      ["token_invalid_client", 400, missed, reply(400, { error: "invalid_client" })],
      ["token_invalid_client", 200, reply(200, { error: "invalid_client" }), missed],
      ["token_refused", 403, INVALID_CLIENT, reply(403, { error: "access_denied" })],
      ["token_grant_refused", 400, reply(400, { error: "unauthorized_client" }), INVALID_CLIENT],
      ["token_dpop_required", 400, reply(400, { error: "invalid_dpop_proof" }), INVALID_CLIENT],
      [
        "token_dpop_required",
        400,
        INVALID_CLIENT,
        reply(400, { error: "invalid_request", error_description: "No DPoP proof" }),
      ],
      ["token_invalid_scope", 400, reply(400, { error: "invalid_scope" })],
      ["token_url_not_found", 410, reply(410, "<h1>Gone</h1>")],
      ["token_rate_limited", 429, reply(429, "", "3600")],
      ["token_server_error", 503, reply(503, "<html>", "3600")],
      [
        "token_redirect",
        307,
        { ...reply(307, ""), headers: { location: "https://other.example.com/" } } as DialResult,
      ],
      ["token_missing", 200, reply(200, "<html>Sign in</html>")],
      ["token_unusable", 200, reply(200, { access_token: "a\r\nx-admin: 1" })],
      ["token_unreachable", null, refused],
      ["token_certificate", null, expired],
    ];
    for (const [cause, status, ...replies] of table) {
      const e = await withOAuth2(w, { success_statuses: [307] }), before = e.fetches();
      const row = await endpointRow(w, e.id);
      w.net.at(TOKEN_URL, (_, n) => replies[n - before - 1]!);
      await e.send();
      const [attempt] = await e.attempts(), exchange = await w.first.system.exchanges.of(e.id, attempt!);
      assert.deepEqual([attempt!.cause, attempt!.status, attempt!.http_status], [cause, "failed", null]);
      assert.deepEqual([exchange!.token_url, exchange!.answer?.status ?? null], [TOKEN_URL, status], cause);
      assert.equal(e.fetches() - before, replies.length, cause);
      assert.deepEqual(await endpointRow(w, e.id), row, `${cause}: neither disabled nor paused`);
      assert.ok(attempt!.next_attempt_at! < w.now() + 600_000, `${cause}: Retry-After is not the receiver's`);
    }
    assert.ok(w.net.received.every(({ url }) => url === TOKEN_URL));
  }));

Deno.test("oauth2: a token response is read as real servers write it", () => {
  const read = (body: unknown) =>
    tokenOf(fieldsOf(new TextEncoder().encode(typeof body === "string" ? body : JSON.stringify(body))));
  const table: [reason: string, body: unknown, result: number | string][] = [
    ["lower case", { access_token: "t", token_type: "bearer", expires_in: 60 }, 60_000],
    ["a string", { access_token: "t", expires_in: "3599" }, 3_599_000],
    ["no lifetime", { access_token: "t", token_type: "Bearer", issued_at: "1" }, DEFAULT_TOKEN_LIFETIME_MS],
    ["null", { access_token: "t", token_type: null, expires_in: null }, DEFAULT_TOKEN_LIFETIME_MS],
    ["zero", { access_token: "t", expires_in: 0 }, DEFAULT_TOKEN_LIFETIME_MS],
    [
      "a time, not a span",
      { access_token: "t", token_type: "BearerToken", expires_in: 18e8 },
      MAX_TOKEN_LIFETIME_MS,
    ],
    ["a byte order mark", '\ufeff {"access_token":"t\\n","expires_in":1}', 1_000],
    ["a form", "access_token=t&token_type=bearer&expires_in=5\n", 5_000],
    ["cut off", '{"access_token":"t', "token_missing"],
    ["no object", "null", "token_missing"],
    ["no string", { access_token: { value: "t" } }, "token_missing"],
    ["bound to a key", { access_token: "t", token_type: "DPoP" }, "token_unusable"],
    ["not ASCII", { access_token: "tö" }, "token_unusable"],
    ["too long", { access_token: "t".repeat(MAX_TOKEN_CHARS + 1) }, "token_unusable"],
  ];
  for (const [reason, body, result] of table) {
    assert.deepEqual(
      read(body),
      typeof result === "string" ? result : { value: "t", lifetimeMs: result },
      reason,
    );
  }
});
