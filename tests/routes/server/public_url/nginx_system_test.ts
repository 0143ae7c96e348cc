/** Chromium, the clients and the commands behind a real nginx under `/hooks/`. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { listenCommand } from "../../../../clients/command.ts";
import { RELEASE } from "../../../../lib/release.ts";
import { withPage } from "../../console/browser/page.ts";
import { HAS_CHROMIUM, launch, shoot } from "../../console/browser/support.ts";
import { json, pmail } from "../../../cli/support.ts";
import { expecting, makeEndpoint, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, Process, spawnDeno } from "../../../e2e/process/support/process.ts";
import { HAS_NGINX } from "../../../support/nginx.ts";
import { python, whyNoPython } from "../../../support/python.ts";
import { ROOT } from "../../../support/runtime.ts";
import { eventually, within } from "../../../support/within.ts";
import { behindNginx, type Proxied } from "./behind_nginx.ts";

async function useConsole(page: Page, { base, call }: Proxied): Promise<void> {
  await makeTenant(call, "previewed");
  await page.goto(`${base}/console/platform/portal`);
  await page.getByLabel("API key").fill(FIRST_KEY);
  await page.getByRole("button", { name: "Sign in" }).click();
  await page.waitForURL(`${base}/console/platform/portal`);
  await Promise.all([
    page.waitForResponse(`${base}/console/assets/theme-0f766e.css`),
    page.getByLabel("Colour").fill("#0f766e"),
  ]);
  await shoot(page, "nginx-console");
  assert.match(await page.locator(".zone-note").innerText(), /Tokyo/);
  assert.deepEqual((await page.context().cookies()).map(({ name, path }) => `${name} ${path}`).sort(), [
    "__Secure-pm_guest /hooks",
    "__Secure-pm_session /hooks",
    "pm_zone /hooks/console",
  ]);
  await page.locator(".account").click();
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.waitForURL(`${base}/console/sign-in`);
}

async function usePortal(page: Page, { call, receiver, smtp }: Proxied): Promise<void> {
  const tenant = `/v1/tenants/${await makeTenant(call, "acme")}`;
  await page.goto((await expecting(201, call("POST", `${tenant}/portal-links`, { mode: "manage" }))).url);
  await page.getByRole("button", { name: "Open" }).click();
  await page.getByRole("link", { name: "Add endpoint" }).first().click();
  await page.getByLabel("URL", { exact: true }).fill(receiver.url("/in"));
  await page.getByRole("button", { name: "Add endpoint" }).click();
  await page.locator("#secret").waitFor();
  await page.waitForLoadState();
  await page.getByRole("button", { name: "Send test" }).click();
  await page.locator("#test-result [data-status=delivered]").waitFor();
  await shoot(page, "nginx-portal");
  assert.equal(receiver.arrivals.length, 1);

  const { data: [{ id }] } = await expecting(200, call("GET", `${tenant}/webhooks`));
  await expecting(
    200,
    call("POST", `/v1/webhooks/${id}/alert-recipients`, { addresses: ["ops@example.com"] }),
  );
  const email = await eventually("the confirmation arrives", () => smtp.received[0]);
  await page.goto(/https\S+confirm\S+/.exec(email.text!)![0]);
  await page.getByRole("button").click();
  await page.getByRole("heading", { name: /confirmed/i }).waitFor();
}

/** The application's page has the service's origin, or is another site. */
async function embedPortal(page: Page, { base, call }: Proxied): Promise<void> {
  const { origin, port } = new URL(base), embed_origins = [origin, `https://localhost:${port}`];
  await expecting(200, call("PUT", "/v1/branding", { name: "Northwind", embed_origins }));
  const links = `/v1/tenants/${await makeTenant(call, "framed")}/portal-links`;
  for (const parent of embed_origins) {
    const { url } = await expecting(201, call("POST", links, { mode: "manage" }));
    await page.goto(`${parent}/app`);
    await page.evaluate(`document.querySelector("iframe").src = "${url}"`);
    await page.frameLocator("iframe").getByRole("link", { name: "Add endpoint" }).first().waitFor();
  }
}

async function useDocs(page: Page, { base }: Proxied): Promise<void> {
  await page.goto(base);
  await page.getByRole("searchbox").fill("reverse proxy");
  await page.keyboard.press("Enter");
  await page.waitForURL(`${base}/docs/search?*`);
  await page.getByRole("main").getByRole("link", { name: "Behind a reverse proxy" }).click();
  await page.waitForURL(`${base}/docs/operate/reverse-proxy#behind-a-reverse-proxy`);
  await page.getByRole("button", { name: "Copy" }).first().waitFor({ state: "attached" });
  await shoot(page, "nginx-docs");
}

for (const strips of [false, true]) {
  Deno.test(`nginx: console, portal and docs work when it ${strips ? "strips" : "passes on"} /hooks`, {
    ignore: !HAS_NGINX || !HAS_CHROMIUM,
    sanitizeOps: false,
    sanitizeResources: false,
  }, async () => {
    await using site = await behindNginx({ strips });
    const browser = await launch(), wrong: string[] = [];
    await withPage(browser, { ignoreHTTPSErrors: true, timezoneId: "Asia/Tokyo" }, async (page) => {
      page.on("response", (response) => {
        if (response.status() >= 400) wrong.push(response.url());
      });
      for (const use of [useConsole, usePortal, embedPortal, useDocs]) await use(page, site);
    }).finally(() => within("the browser closes", browser.close()));
    assert.deepEqual(wrong, []);
  });
}

Deno.test("nginx: clients and commands take a URL with a path", {
  ignore: !HAS_NGINX || whyNoPython() !== null,
}, async (t) => {
  await using site = await behindNginx({ strips: false });
  const { base, call, folder, receiver } = site,
    env = { ...site.env, PYLOTA_URL: `${base}/`, PYLOTA_KEY: FIRST_KEY };
  const tenant = await makeTenant(call, "acme");
  await makeEndpoint(call, tenant, receiver.url("/in"));
  const arrives = (n: string, path = "/in"): Promise<unknown> =>
    eventually(
      `the event of ${n}`,
      () => receiver.accepted(path).some(({ body }) => body.includes(`"${n}"`)),
    );

  await t.step("the JavaScript client and Svix's SDKs", async () => {
    const sdks = ["svix-1.45", "svix-1.99", "svix-2"];
    const code = `import { Pylota } from "./clients/js/index.js";
      await new Pylota("${FIRST_KEY}", { url: "${base}" }).send("${tenant}", "${TYPE}", { n: "js" });
      for (const n of ${JSON.stringify(sdks)}) {
        const svix = new (await import(n)).Svix("${FIRST_KEY}", { serverUrl: "${base}" });
        const { data: [{ id }] } = await svix.application.list();
        await svix.message.create(id, { eventType: "${TYPE}", payload: { n } });
        console.log((await svix.authentication.appPortalAccess(id, {})).url.split("?")[0]);
      }`;
    const { stdout, stderr } = await spawnDeno(["eval", code], env).done();
    assert.equal(stdout, `${base}/console/portal\n`.repeat(sdks.length), stderr);
    for (const name of ["js", ...sdks]) await arrives(name);
  });

  await t.step("the Python client, and pylota listen as npx downloads it", async () => {
    const command = listenCommand({ origin: base, version: RELEASE }, FIRST_KEY, receiver.url("/local"));
    // The end of a terminal ends npx's children, too.
    await using cli = new Process(
      new Deno.Command("script", {
        args: ["-qfec", `${command} --tenant ${tenant}`, "/dev/null"],
        cwd: folder,
        env: {
          ...env,
          npm_config_cache: `${folder}/npm`,
          npm_config_cafile: site.env.DENO_CERT!,
          npm_config_update_notifier: "false",
          npm_config_audit: "false",
        },
        stdin: "piped",
        stdout: "piped",
        stderr: "piped",
      }).spawn(),
    );
    await cli.says(/whsec_/);
    const code =
      `import pylota; pylota.Pylota("${FIRST_KEY}", url="${base}").send("${tenant}", "${TYPE}", {"n": "py"})`;
    const ran = await python(["-Bc", code], { env: { ...env, PYTHONPATH: `${ROOT}clients/python` } });
    assert.equal(ran.code, 0, ran.stderr);
    await arrives("py", "/local");
    await new Blob(["q"]).stream().pipeTo(cli.child.stdin);
    await cli.done();
  });

  await t.step("doctor, with its probe", async () => {
    const { stdout, stderr } = await pmail(env, "doctor", "--api", "--skip", "dns,endpoints");
    assert.match(stdout, /concurrency/, stderr);
    assert.doesNotMatch(stdout, /concurrency\W+not checked/);
  });

  await t.step("a transfer", async () => {
    await json(env, ["store", "copy", "--from", `api+${base}`, "--to", `${folder}/copy.db`]);
    for (const path of ["/health", "/hooks/health"]) {
      assert.match((await call("GET", path)).text, /"ok".*frozen/);
    }
  });
});
