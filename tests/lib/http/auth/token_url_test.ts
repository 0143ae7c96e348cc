/** Token requests through the real guard, with a dialer that opens no socket. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Authenticator } from "../../../../lib/http/auth/authenticator.ts";
import { makeGuardedHttp } from "../../../../lib/http/guard/guarded_http.ts";
import {
  type DialRequest,
  realClock,
  realIds,
  realNow,
  realTimers,
  type TlsIdentity,
} from "../../../../lib/runtime/ports.ts";
import { parseCases } from "../../../../tools/ssrf.ts";
import { ROOT } from "../../../support/runtime.ts";

const HOOK = "https://receiver.example.org/in";

/** @returns the attempt's outcome, and the token request if it reached the dialer */
async function requestToken(token_url: string, addresses: readonly string[], tls?: TlsIdentity) {
  const dialled: DialRequest[] = [], timers = realTimers;
  const answer = {
    a: addresses.filter((address) => !address.includes(":")),
    aaaa: addresses.filter((address) => address.includes(":")),
  };
  const http = makeGuardedHttp({
    rules: { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set() },
    resolver: { resolve: async () => answer },
    dialer: {
      async dial(request) {
        dialled.push(request);
        return { kind: "response", status: 500, retryAfter: null, body: new Uint8Array() };
      },
      close: async () => {},
    },
    timers,
    now: realNow,
  });
  const tokens = { load: async () => null, save() {} };
  const { outcome } = await new Authenticator({ http, tokens, timers, clock: realClock, userAgent: "test" })
    .send(
      { url: HOOK, headers: {}, body: new Uint8Array(), tls },
      {
        endpoint: realIds().next("endpoint"),
        auth: { type: "oauth2", token_url, client_id: "a", client_secret: "b", scopes: [], audience: null },
        version: "1",
        trusted: false,
      },
    );
  return { outcome, request: dialled[0] };
}

test("D3: every row of the guard's corpus is judged the same as a token URL", async () => {
  const cases = parseCases(readFileSync(`${ROOT}tests/corpus/ssrf_urls.tsv`, "utf8"));
  assert.ok(cases.length > 400);
  for (const { url, addresses, expected, line, reason } of cases) {
    const { outcome, request } = await requestToken(url, addresses);
    assert.equal(request === undefined ? "refuse" : "allow", expected, `line ${line}: ${reason}`);
    const causes = expected === "allow" ? /^token_server_error$/ : /^token_(url_blocked|dns)$/;
    assert.match(outcome.kind === "failed" ? outcome.cause! : outcome.kind, causes, `line ${line}`);
  }
});

test("oauth2: a token server gets the endpoint's TLS identity, and may be public if it is elsewhere", async () => {
  const tls = { id: "one", certificate: "certificate", key: "key", ca: "ca" };
  const identityAt = async (url: string) => (await requestToken(url, ["1.1.1.1"], tls)).request!.tls;
  assert.deepEqual(await identityAt("https://receiver.example.org/token"), tls);
  assert.deepEqual(await identityAt("https://login.example.com/"), {
    ...tls,
    id: "one token",
    withPlatformCa: true,
  });
});
