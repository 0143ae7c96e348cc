/** Sign-ins through a provider that behaves. */
import assert from "node:assert/strict";
import { createPublicKey } from "node:crypto";
import { FAILED_AUTH_PER_MINUTE } from "../../../actors/ingest/rate_limiter.ts";
import { FLOW_MS } from "../../../routes/console/session/flow.ts";
import { ORIGIN, signedIn, Visitor } from "../../routes/console/support.ts";
import { configureSso } from "./person.ts";
import { otherKey, resigned } from "./provider.ts";
import { DISCOVERY, refusedWith, roleShown, ssoTest, START } from "./support.ts";

ssoTest("the strongest matching role counts, by group or verified address", async ({ idp, signIn, role }) => {
  idp.accounts = {
    both: { groups: ["viewer", "support"] },
    chief: { groups: ["viewer"], email: "BOSS@example.com", email_verified: true },
    unverified: { groups: ["viewer"], email: "boss@example.com", email_verified: false },
    lookalike: { groups: ["viewer", "boss@example.com"] },
  };
  const expected = {
    admin: "Admin",
    both: "Support",
    unverified: "Viewer",
    chief: "Admin",
    lookalike: "Viewer",
  };
  for (const [login, shown] of Object.entries(expected)) {
    assert.equal((await signIn(login)).location, "/console");
    assert.equal(await role(), shown, login);
  }
});

ssoTest(
  "no match gives no entry and no write, and the page says what arrived",
  async ({ idp, signIn, rows }) => {
    idp.accounts.boss = { groups: ["<b>sales</b>", "/admin"] };
    const before = await rows(), page = await signIn("boss");
    refusedWith(
      page,
      403,
      /boss@example.com \(not verified[^]*\/admin\n&lt;b&gt;sales[^]*email, exp, groups/,
    );
    assert.deepEqual(await rows(), before);
    idp.accounts.boss = { groups: undefined };
    idp.alter["/token"] = (body) =>
      body.id_token = resigned(body.id_token, { _claim_names: { groups: "src1" } });
    refusedWith(await signIn("boss"), 403, /above 200 groups/);
  },
);

ssoTest(
  "300 groups fit, and neither they nor a token is kept or logged",
  async ({ api, idp, begin, browser, role, rows }) => {
    const groups = [...Array.from({ length: 299 }, (_, i) => `unrelated-${i}-${"x".repeat(250)}`), "support"];
    const secrets = ["unrelated-", idp.env.PM_OIDC_CLIENT_SECRET];
    idp.alter["/token"] = (body) =>
      secrets.push(body.access_token, body.id_token = resigned(body.id_token, { groups }));
    const callback = await begin("many");
    secrets.push(new URL(callback, ORIGIN).searchParams.get("code")!);
    await browser.get(callback);
    assert.equal(await role(), "Support");
    assert.deepEqual([...browser.cookies].map(([name, value]) => [name, value.length]), [["pm_session", 43]]);
    const kept = JSON.stringify([await rows(), api.lines]);
    assert.deepEqual(secrets.filter((secret) => kept.includes(secret)), []);
    assert.doesNotMatch(api.lines.join(), /many@|Ada many/);
  },
);

ssoTest("two tabs finish in either order, each on its page", async ({ api, begin, browser, role }) => {
  const pages = ["/console/tenants", "/console/platform/events?status=failed"],
    { secret: key } = await api.key();
  for (const order of [[0, 1], [1, 0]]) {
    const callbacks = [await begin("viewer", pages[0]), await begin("viewer", pages[1])];
    for (const tab of order) assert.equal((await browser.get(callbacks[tab]!)).location, pages[tab]);
    assert.equal(await role(), "Viewer");
  }
  assert.equal((await api.call("GET", "/v1/sign-ins", { key })).body.data[0].sessions, 1);
});

ssoTest(
  "abandoned sign-ins write nothing, and leave a bounded Cookie header",
  async ({ idp, browser, rows }) => {
    const before = await rows();
    for (let i = 0; i < 20; i++) await browser.get(`${START}?next=/console/find?q=${"x".repeat(780)}`);
    assert.equal(browser.cookies.size, 5);
    assert.ok([...browser.cookies].join().length < 6_000);
    assert.deepEqual([await rows(), idp.requests], [before, [DISCOVERY]]);
  },
);

ssoTest("a sign-in returns only to a page of the console", async ({ signIn }) => {
  for (
    const [next, expected = "/console"] of [
      ["https://example.org/console"],
      ["//example.org"],
      ["/console/../v1/keys"],
      ["/console/%2e%2e/x"],
      [START],
      ["/console/find?q=東京", "/console/find?q=%E6%9D%B1%E4%BA%AC"],
      [`/console/find?q=${"x".repeat(5_000)}`, "/console/find"],
    ]
  ) assert.equal((await signIn("viewer", next)).location, expected, next);
});

ssoTest(
  "a wrong state, another browser and a late callback redeem no code",
  async ({ api, idp, begin, browser }) => {
    for (const state of ["", "state=other", "$&0"]) {
      refusedWith(
        await browser.get((await begin("admin")).replace(/state=\w+/, state)),
        400,
        /not started in this browser/,
      );
    }
    const callback = await begin("admin");
    refusedWith(await new Visitor(api).get(callback), 400, /not started in this browser/);
    api.now += FLOW_MS;
    refusedWith(await browser.get(callback), 400, /has expired/);
    assert.ok(!idp.requests.includes("/token"));
  },
);

ssoTest(
  "a code works once, and only in the flow that asked for it",
  async ({ api, begin, browser, role }) => {
    const callback = await begin("admin"), copy = new Visitor(api);
    for (const [name, value] of browser.cookies) copy.cookies.set(name, value);
    await browser.get(callback);
    const again = await browser.get(callback);
    assert.deepEqual([again.location, again.headers.get("set-cookie")], ["/console", null]);
    refusedWith(await copy.get(callback), 400, /invalid_grant/);
    const code = /code=[^&]+/, foreign = code.exec(await begin("admin"))![0];
    refusedWith(await browser.get((await begin("viewer")).replace(code, foreign)), 400, /invalid_grant/);
    assert.deepEqual([await role(), await roleShown(copy)], ["Admin", null]);
  },
);

ssoTest(
  "made-up codes reach the provider only up to a limit, and keys still sign in",
  async ({ api, idp, browser }) => {
    let status = 0;
    for (let i = 0; i <= FAILED_AUTH_PER_MINUTE; i++) {
      const state = new URL((await browser.get(START)).location!).searchParams.get("state");
      ({ status } = await browser.get(`/console/sign-in/callback?code=x&state=${state}&iss=${idp.issuer}`));
    }
    assert.deepEqual([status, idp.requests.filter((path) => path === "/token").length], [
      429,
      FAILED_AUTH_PER_MINUTE,
    ]);
    assert.equal(await roleShown(await signedIn(api, (await api.key()).secret)), "API key, Admin");
  },
);

ssoTest(
  "the redirect URI comes from the settings, and the scopes suit the provider",
  async ({ api, idp }) => {
    const browser = new Visitor(api, "http://other.example");
    assert.ok((await browser.get("/console/sign-in")).text.includes(`href="${ORIGIN}${START}?`));
    const scope = async (env = {}) => {
      configureSso(api, { ...idp.env, ...env });
      const query = new URL((await browser.get(START)).location!).searchParams;
      assert.equal(query.get("redirect_uri"), `${ORIGIN}/console/sign-in/callback`);
      return query.get("scope");
    };
    assert.equal(await scope(), "openid email profile groups");
    assert.equal(await scope({ PM_OIDC_SCOPES: "email, roles" }), "openid email roles");
    assert.equal(
      await scope({ PM_OIDC_ADMINS: "a@example.com", PM_OIDC_SUPPORT: "", PM_OIDC_VIEWERS: "" }),
      "openid email profile",
    );
    idp.alter[DISCOVERY] = (body) => body.scopes_supported = ["openid"];
    assert.equal(await scope(), "openid email profile");
  },
);

ssoTest("a client that is registered for basic authentication needs no setting", async ({ idp, signIn }) => {
  idp.intercept["/token"] = (response, { headers }) =>
    !headers.authorization && response.writeHead(401).end('{"error":"invalid_client"}');
  for (const requests of [2, 3]) {
    assert.equal((await signIn("admin")).status, 303);
    assert.equal(idp.requests.filter((path) => path === "/token").length, requests);
  }
});

ssoTest("a rotated signing key works at once", async ({ idp, signIn }) => {
  assert.equal((await signIn("admin")).status, 303);
  const key = otherKey();
  idp.alter["/jwks"] = (body) =>
    body.keys = [{ ...createPublicKey(key).export({ format: "jwk" }), kid: "new" }];
  idp.alter["/token"] = (body) =>
    body.id_token = resigned(body.id_token, {}, { key, header: { kid: "new" } });
  assert.equal((await signIn("admin")).status, 303);
});

ssoTest("without the settings nothing offers it", async ({ api, browser }) => {
  api.services.oidc = undefined;
  assert.doesNotMatch((await browser.get("/console/sign-in")).text, /single sign-on/);
  assert.equal((await browser.get(START)).status, 404);
});
