/** Chromium signs in through a provider on another site, which has TLS from a private authority. */
import assert from "node:assert/strict";
import { mintKey } from "../../../lib/api_key_text.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import type { Browser, Page } from "playwright-core";
import { hasNode } from "../../../tools/test/nodes.ts";
import { faults, withPage } from "../../routes/console/browser/page.ts";
import { HAS_CHROMIUM, launch, newPage } from "../../routes/console/browser/support.ts";
import { issue } from "../http/mutual_tls/certificates.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { SECRETS } from "../../e2e/process/support/remote_place.ts";
import { freePort } from "../../support/free_port.ts";
import { HAS_NGINX, startNginx } from "../../support/nginx.ts";
import { eventually, within } from "../../support/within.ts";
import { startOnWorkers } from "../../runtimes/workers/support/service.ts";
import { startProvider } from "./provider.ts";
import { START } from "./support.ts";

/** The subject alternative name `localhost`. */
const { cert, key } = issue("provider", { extension: "30140603551d11040d300b82096c6f63616c686f7374" });
const OPTIONS = { sanitizeOps: false, sanitizeResources: false }, CONTEXT = { ignoreHTTPSErrors: true };

async function setUp(stack: AsyncDisposableStack, base: string) {
  const idp = stack.use(await startProvider(base, { host: "localhost", tls: { cert, key } }));
  const { folder, env } = stack.use(await makePlace({ ...SECRETS, ...idp.env, PM_PUBLIC_URL: base }));
  const pem = `${folder}/cert.pem`;
  await Deno.writeTextFile(pem, cert);
  await Deno.writeTextFile(`${folder}/key.pem`, key);
  return { idp, folder, env, trust: { DENO_CERT: pem, NODE_EXTRA_CA_CERTS: pem } };
}

const browserOf = async (stack: AsyncDisposableStack): Promise<Browser> =>
  stack.adopt(await launch(), (browser) => within("the browser closes", browser.close()));

async function logIn(page: Page, login: string, link = "single sign-on") {
  await page.getByRole("link", { name: link }).click();
  await page.locator("[name=login]").fill(login);
  await page.getByRole("button", { name: "Log in" }).click();
}

async function looksRight(page: Page, heading: string) {
  await page.getByRole("heading", { name: heading }).waitFor();
  await page.waitForLoadState();
  assert.deepEqual(await faults(page, `sso ${heading}`, [["dark", 390], ["light", 1366]]), []);
}

Deno.test("sso: behind nginx under a path, a sign-in starts on Deno and ends on Node", {
  ...OPTIONS,
  ignore: !HAS_CHROMIUM || !HAS_NGINX || !hasNode(),
}, async () => {
  await using stack = new AsyncDisposableStack();
  const address = `127.0.0.1:${freePort()}`, base = `https://${address}/hooks`, PM_PORT = String(freePort());
  const { idp, folder, env, trust } = await setUp(stack, base),
    production = { ...env, ...trust, PM_ENV: "production", PM_FIRST_KEY: mintKey("live", realRandom).text };
  stack.use(await startService(production, { runtime: "deno" }));
  stack.use(await startService({ ...production, PM_PORT }, { runtime: "node" }));
  stack.use(
    await startNginx(
      folder,
      `server { listen ${address} ssl; ssl_certificate cert.pem; ssl_certificate_key key.pem;
        location /hooks/ { proxy_pass http://127.0.0.1:${env.PM_PORT}; }
        location ~ /(callback|end)$ { proxy_pass http://127.0.0.1:${PM_PORT}; } }`,
    ),
  );
  const browser = await browserOf(stack);
  idp.accounts.stranger = {
    groups: Array.from({ length: 300 }, (_, i) => `/departments/${"sales".repeat(i % 20)}${i}`),
  };
  await withPage(browser, CONTEXT, async (support) => {
    // This page does not poll. A poll after the end of the session would log a failed request.
    await support.goto(`${base}/console/platform/audit?action=key.created`);
    await looksRight(support, "Sign in");
    await logIn(support, "cancel");
    await looksRight(support, "Cannot sign in");
    await logIn(support, "stranger", "Try again");
    await looksRight(support, "You have no role");
    await logIn(support, "support", "Use another account");
    await support.waitForURL(`${base}/console/platform/audit?action=key.created`);
    assert.match(await support.locator(".account").innerText(), /Ada support\s+Support/);
    const cookies = (await support.context().cookies(base)).map(({ name, path }) => `${name} ${path}`);
    assert.deepEqual(cookies.sort(), ["__Secure-pm_guest /hooks", "__Secure-pm_session /hooks"]);
    await withPage(browser, CONTEXT, async (admin) => {
      await admin.goto(`${base}/console/platform/team`);
      await logIn(admin, "admin");
      await looksRight(admin, "Settings");
      await admin.getByRole("link", { name: "End sessions of Ada support" }).click();
      await looksRight(admin, "End sessions");
      await admin.getByRole("button", { name: "End sessions" }).click();
      await admin.getByText("The sessions have ended").waitFor();
      await admin.locator(".account").click();
      await admin.getByRole("button", { name: "Sign out" }).click();
      await admin.waitForURL(`${base}/console/sign-in`);
    });
    await support.reload();
    assert.match(support.url(), /\/hooks\/console\/sign-in\?.*ended=1/);
  });
});

Deno.test("sso: on Workers, two tabs sign in at once", { ...OPTIONS, ignore: !HAS_CHROMIUM }, async () => {
  await using stack = new AsyncDisposableStack();
  const PM_PORT = String(freePort()), base = `http://127.0.0.1:${PM_PORT}/hooks`;
  const { env, trust } = await setUp(stack, base);
  stack.use(await startOnWorkers({ ...env, ...trust, PM_PORT }));
  await withPage(await browserOf(stack), CONTEXT, async (first) => {
    const tabs = new Map([[first, `${base}/console/platform/audit`], [
      await newPage(first.context()),
      `${base}/console/help`,
    ]]);
    for (const [tab, url] of tabs) {
      await tab.goto(url);
      await tab.getByRole("link", { name: "single sign-on" }).click();
      await tab.locator("[name=login]").fill("viewer");
    }
    for (const [tab, url] of tabs) {
      await tab.getByRole("button", { name: "Log in" }).click();
      await tab.waitForURL(url);
      assert.match(await tab.locator(".account").innerText(), /Ada viewer\s+Viewer/);
    }
  });
});

for (const runtime of ["deno", "node"] as const) {
  Deno.test(`sso: on ${runtime}, an unusable provider is named, and stops neither the start nor deliveries`, {
    ...OPTIONS,
    ignore: runtime === "node" && !hasNode(),
  }, async () => {
    await using stack = new AsyncDisposableStack();
    const { env } = await setUp(stack, "http://127.0.0.1:1"), receiver = stack.use(startReceiver());
    const call = makeApi(env.PM_PORT!, FIRST_KEY);
    for (
      const [n, PM_OIDC_ISSUER, cause] of [
        ["untrusted", env.PM_OIDC_ISSUER!, /certificate.*NODE_EXTRA_CA_CERTS/],
        ["down", `http://127.0.0.1:${freePort()}`, /connection refused/],
      ] as const
    ) {
      await using _ = await startService({ ...env, PM_OIDC_ISSUER, PM_ALLOWED_TARGETS: receiver.target }, {
        runtime,
      });
      assert.match((await call("GET", START)).text, cause);
      const tenant = await makeTenant(call, n);
      await makeEndpoint(call, tenant, receiver.url(`/${n}`));
      await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n } }));
      await eventually("the event arrives", () => receiver.accepted(`/${n}`).length === 1);
    }
  });
}
