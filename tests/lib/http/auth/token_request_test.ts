/** Extra parameters of a token request, and a client certificate in place of the secret. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import type { ExtraParams } from "../../../../lib/http/auth/credentials.ts";
import { issue } from "../mutual_tls/certificates.ts";
import { endpointRow } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";
import { CLIENT, reply, TOKEN_URL, withOAuth2 } from "./support.ts";

const { cert, key } = issue("client"), tls = { client_certificate: cert, client_key: key };
const extra_params = { resource: ["urn:a", "urn:b"], pin: "007 &ä=canary!" };

Deno.test("extra parameters: they are sent, and stay until a change replaces them", () =>
  world(async (w) => {
    const e = await withOAuth2(w, { auth: { ...CLIENT, extra_params } });
    const pin = ["pin", extra_params.pin], all = [["resource", "urn:a"], ["resource", "urn:b"], pin];
    const steps: [change: object, sent: string[][]][] = [
      [{ client_id: "other" }, all],
      [CLIENT, all],
      [(await endpointRow(w, e.id)).auth!, all],
      [{ extra_params: { pin: "***", org: "1" } }, [pin, ["org", "1"]]],
      [{ extra_params: null }, []],
    ];
    for (const [change, sent] of steps) {
      await w.done(updateEndpoint(w.first.system, e.id, { auth: { type: "oauth2", ...change } }, null));
      await e.send();
      assert.deepEqual([...new URLSearchParams(w.net.to(TOKEN_URL).at(-1)!.body)].slice(1), sent);
    }
  }));

Deno.test("extra parameters: a hidden value is not stored in clear, repeated or sent to another server", () =>
  world(async (w) => {
    const e = await withOAuth2(w, { auth: { ...CLIENT, extra_params } }), { system } = w.first;
    w.net.at(TOKEN_URL, ({ body }) => reply(500, body));
    await e.send();
    const exchange = await system.exchanges.of(e.id, (await e.attempts())[0]!);
    assert.match(exchange!.answer!.body, /resource=urn%3Ab&pin=\*\*\*$/);
    assert.doesNotMatch(JSON.stringify(await endpointRow(w, e.id)), /canary!/);
    const url = "https://other.example.com/";
    for (const patch of [{ auth: { ...CLIENT, token_url: url } }, { url, auth: CLIENT }]) {
      await assert.rejects(updateEndpoint(system, e.id, patch, null), /extra_params: must be given again/);
    }
  }));

Deno.test("extra parameters: what cannot be sent is refused with its cause", () =>
  world(async (w) => {
    const e = await withOAuth2(w);
    const table: [ExtraParams, RegExp][] = [
      [{ grant_type: "password" }, /only the client credentials grant/],
      [{ Scope: "a" }, /give it as the scopes/],
      [{ "a b": "c" }, /must have names/],
      [{ a: "" }, /a must not be empty/],
      [{ a: ["b", "c\n"] }, /line breaks/],
      [{ constructor: "***" }, /enter the value itself/],
      [{ a: Array(20).fill("b"), c: "d" }, /at most 20 values/],
      [{ a: "b".repeat(4_096) }, /4096 characters/],
    ];
    for (const [extra_params, message] of table) {
      await assert.rejects(
        updateEndpoint(w.first.system, e.id, { auth: { ...CLIENT, extra_params } }, null),
        message,
      );
    }
  }));

Deno.test("oauth2: a client has a secret or a certificate, and one without a secret only names itself", () =>
  world(async (w) => {
    const auth = { ...CLIENT, client_secret: undefined }, { system } = w.first;
    await assert.rejects(withOAuth2(w, { auth }), /client_secret: is required, unless/);
    const e = await withOAuth2(w, { auth, tls });
    await assert.rejects(
      updateEndpoint(system, e.id, { tls: null }, null),
      /cannot be removed/,
    );
    for (const client_secret of [undefined, "s", undefined, null]) {
      await w.done(updateEndpoint(system, e.id, { auth: { type: "oauth2", client_secret } }, null));
      await e.send();
    }
    const named = "grant_type=client_credentials&client_id=orders", basic = `Basic ${btoa("orders:s")}`;
    assert.deepEqual(w.net.to(TOKEN_URL).map(({ headers, body }) => headers.authorization ?? body), [
      named,
      basic,
      basic,
      named,
    ]);
  }));
