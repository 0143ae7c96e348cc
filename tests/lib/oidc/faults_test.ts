/** A provider that lies, refuses, hangs or is down. */
import assert from "node:assert/strict";
import { MAX_PROVIDER_RESPONSE_BYTES, PROVIDER_DEADLINE_MS } from "../../../lib/oidc/bounded_fetch.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { eventually, within } from "../../support/within.ts";
import { secretFile } from "../../support/secret_file.ts";
import { configureSso } from "./person.ts";
import { otherKey, resigned } from "./provider.ts";
import { DISCOVERY, refusedWith, ssoTest, START } from "./support.ts";

const TOKENS: [fault: string, change: (token: string) => string | undefined, cause: RegExp][] = [
  ["has a wrong nonce", (token) => resigned(token, { nonce: "other" }), /"nonce"/],
  ["has no nonce", (token) => resigned(token, { nonce: undefined }), /"nonce"/],
  ["has a wrong issuer", (token) => resigned(token, { iss: "https://example.org" }), /"iss"/],
  ["has a wrong audience", (token) => resigned(token, { aud: "other" }), /"aud"/],
  ["has expired", (token) => resigned(token, { exp: Date.now() / 1_000 - 60 }), /"exp"[^]*clocks/],
  [
    "is signed with another key",
    (token) => resigned(token, {}, { key: otherKey() }),
    /signature verification/,
  ],
  ["is not signed", (token) => resigned(token, {}, { header: { alg: "none" } }), /signature is not valid/],
  [
    "is signed with HS256",
    (token) => resigned(token, {}, { header: { alg: "HS256" } }),
    /HS256 is not supported/,
  ],
  ["is of another person than userinfo", (token) => resigned(token, { sub: "other" }), /userinfo.*"sub"/],
  ["is missing", () => undefined, /"id_token"/],
];

for (const [fault, change, cause] of TOKENS) {
  ssoTest(`an ID token that ${fault} is refused`, async ({ api, idp, signIn, rows }) => {
    idp.alter[DISCOVERY] = (body) => body.id_token_signing_alg_values_supported.push("none", "HS256");
    idp.alter["/token"] = (body) => body.id_token = change(body.id_token);
    const before = await rows();
    refusedWith(await signIn("admin"), 502, cause);
    assert.deepEqual(await rows(), before);
    assert.match(api.lines.join(), /"sign_in_failed","stage":"\w+","error":"oauth_/);
  });
}

ssoTest("a wrong issuer in the redirect or in discovery is refused", async ({ api, idp, begin, browser }) => {
  refusedWith(await browser.get((await begin("admin")).replace(/iss=[^&]+/, "iss=other")), 400, /"iss"/);
  configureSso(api, { PM_OIDC_ISSUER: `${idp.issuer}/hooks` });
  idp.intercept[`/hooks${DISCOVERY}`] = (response) =>
    response.end(JSON.stringify({ issuer: `${idp.issuer}/hooks/` }));
  refusedWith(await browser.get(START), 502, /PM_OIDC_ISSUER is "http\S+\/hooks", .* "http\S+\/hooks\/"/);
});

ssoTest(
  "a refusal shows and logs the provider's code, and never the secret",
  async ({ api, idp, signIn }) => {
    refusedWith(await signIn("cancel"), 403, /access_denied/);
    configureSso(api, { ...idp.env, PM_OIDC_CLIENT_SECRET: "the-wrong-secret" });
    idp.alter["/token"] = (body) => body.error_description = "<i>got</i> the-wrong-secret";
    const page = await signIn("admin");
    refusedWith(page, 502, /invalid_client \(&lt;i&gt;got.*PM_OIDC_CLIENT_SECRET/);
    assert.doesNotMatch(page.text + api.lines.join(), /wrong-secret/);
    assert.match(api.lines.join(), /"error":"access_denied".*"error":"invalid_client"/);
  },
);

ssoTest("a refused client secret is read from its file again", async ({ api, idp, signIn, role }) => {
  using file = secretFile("the-old-secret");
  configureSso(api, { ...idp.env, PM_OIDC_CLIENT_SECRET: "", PM_OIDC_CLIENT_SECRET_FILE: file.path });
  file.write(idp.env.PM_OIDC_CLIENT_SECRET!);
  await signIn("admin");
  assert.notEqual(await role(), null);
});

for (const path of [DISCOVERY, "/token", "/jwks", "/me"]) {
  ssoTest(`a provider that hangs at ${path} meets the deadline, and the next sign-in works`, async (site) => {
    const { api, idp, browser, signIn } = site, time = new ManualTime();
    for (const sendsHead of [false, true]) {
      configureSso(api, idp.env, time.group().timers);
      idp.requests.length = 0;
      idp.intercept[path] = (response) => void (sendsHead && response.write("{"));
      const page = path === DISCOVERY ? browser.get(START) : signIn("admin");
      await eventually("the request arrives", () => idp.requests.includes(path));
      time.jump(time.now + PROVIDER_DEADLINE_MS);
      refusedWith(await within("the page", page), 502, /did not respond within 10 seconds/);
      idp.intercept = {};
      assert.equal((await signIn("admin")).status, 303);
    }
  });
}

ssoTest(
  "a discovery document that is unusable is named, and no redirect is followed",
  async ({ idp, browser }) => {
    for (
      const [status, body, cause] of [
        [302, "", /HTTP status 302/],
        [404, "", /HTTP status 404.*PM_OIDC_ISSUER/],
        [503, "", /HTTP status 503/],
        [200, "<html>", /application\/json/],
        [200, " ".repeat(MAX_PROVIDER_RESPONSE_BYTES + 1), /too large/],
        [
          200,
          JSON.stringify({ issuer: idp.issuer, authorization_endpoint: "javascript:1" }),
          /authorization_endpoint/,
        ],
      ] as const
    ) {
      idp.intercept[DISCOVERY] = (response) =>
        response.writeHead(status, { location: "/elsewhere" }).end(body);
      refusedWith(await browser.get(START), 502, cause);
    }
    assert.deepEqual([...new Set(idp.requests)], [DISCOVERY]);
  },
);

ssoTest("a refused groups scope is dropped for one more try", async ({ idp, browser }) => {
  let page = await browser.get(START);
  for (const scope of ["openid email profile groups", "openid email profile"]) {
    const query = new URL(page.location!).searchParams;
    assert.equal(query.get("scope"), scope);
    page = await browser.get(
      `/console/sign-in/callback?error=invalid_scope&state=${query.get("state")}&iss=${idp.issuer}`,
    );
  }
  refusedWith(page, 502, /invalid_scope.*PM_OIDC_SCOPES/);
});

ssoTest(
  "userinfo may fail if the ID token gives a role or rules one out",
  async ({ api, idp, signIn, role }) => {
    idp.intercept["/me"] = (response) => response.writeHead(401, { "www-authenticate": "Bearer" }).end();
    const signInWith = (claims: object) => {
      idp.alter["/token"] = (body) => body.id_token = resigned(body.id_token, claims);
      return signIn("viewer");
    };
    refusedWith(await signInWith({ groups: ["sales"] }), 502, /userinfo.*HTTP status 401.*email_verified/);
    refusedWith(await signInWith({ email_verified: false }), 502, /userinfo.*HTTP status 401/);
    refusedWith(await signInWith({ groups: ["sales"], email_verified: false }), 403, /no role/);
    for (const [group, isLogged] of [["admin", false], ["viewer", true]] as const) {
      await signInWith({ groups: [group], email: "boss@example.com" });
      assert.equal((await role())?.toLowerCase(), group);
      assert.equal(api.lines.join().includes("userinfo_failed"), isLogged);
    }
  },
);

ssoTest("an unused field of the token response may be malformed", async ({ idp, signIn }) => {
  for (
    const fields of [
      { refresh_token: null, error: null },
      { refresh_token: "", error: "" },
      { scope: ["openid"], expires_in: null, token_type: undefined },
    ]
  ) {
    idp.alter["/token"] = (body) => Object.assign(body, fields);
    assert.equal((await signIn("admin")).status, 303, JSON.stringify(fields));
  }
});

ssoTest("groups in an unknown form are not reported as absent", async ({ idp, signIn }) => {
  idp.accounts = { odd: { groups: [{ id: 1, name: "admin" }] }, none: { groups: [] } };
  refusedWith(await signIn("odd"), 403, /has a form that cannot be read/);
  refusedWith(await signIn("none"), 403, /None in the claim/);
});

ssoTest("a provider's own code for a setup error names the setting", async ({ idp, browser, signIn }) => {
  const state = new URL((await browser.get(START)).location!).searchParams.get("state");
  const query = `error=invalid_request&error_description=invalid_scope&state=${state}&iss=${idp.issuer}`;
  refusedWith(await browser.get(`/console/sign-in/callback?${query}`), 502, /PM_OIDC_SCOPES/);
  for (const [sent, shown, fix] of [[401, 502, /PM_OIDC_CLIENT_SECRET/], [403, 403, /assign you/]] as const) {
    idp.intercept["/token"] = (response) => response.writeHead(sent).end('{"error":"access_denied"}');
    refusedWith(await signIn("admin"), shown, fix);
  }
});
