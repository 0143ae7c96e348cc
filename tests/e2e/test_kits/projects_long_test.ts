/** The testing guide and the example shop, in new projects outside the checkout that install the release's files. */
import assert from "node:assert/strict";
import { cp } from "node:fs/promises";
import { delimiter, dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { buildPackage } from "../../../clients/archives.ts";
import { JAVASCRIPT_PACKAGE, PYTHON_PACKAGE } from "../../../clients/packages.ts";
import { RELEASE } from "../../../lib/release.ts";
import { requireNode } from "../../../tools/test/nodes.ts";
import { showing } from "../../routes/console/browser/page.ts";
import { HAS_CHROMIUM, launch, newPage } from "../../routes/console/browser/support.ts";
import { codeWith } from "../../docs/guides/support.ts";
import { blocksOf, ROOT } from "../../docs/support/blocks.ts";
import { end, shell } from "../../docs/support/terminal.ts";
import { cloneInto } from "../../support/clone.ts";
import { inFolder } from "../../support/folder.ts";
import { freePort } from "../../support/free_port.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { needsToolchain, runCommands, toolchainEnv } from "../../support/toolchains.ts";

const MAX_TEST_LINES = 15;
const APPLICATION = {
  "package.json": '{ "type": "module" }',
  ".env": "PM_ENV=production\n",
  "receiver.js": `import { webhook } from "pylota/fetch";
    export const SECRET = "whsec_c2VjcmV0", POST = webhook(SECRET, () => {});`,
  "never_stops.cjs": 'require("pylota/testing").startService().then(({ url }) => console.log(url));',
};

interface Project {
  cwd: string;
  env: Record<string, string>;
}

Deno.test(needsToolchain("testing: new projects use the kit", "python"), async (t) => {
  await inFolder(async (folder) => {
    const PATH = dirname(requireNode().path) + delimiter + toolchainEnv().PATH;
    const env = { PATH, NO_COLOR: "1", npm_config_prefer_offline: "true", npm_config_audit: "false" };
    const app = { cwd: `${folder}/my app`, env }, shop = { cwd: `${folder}/shop`, env };
    await Deno.mkdir(app.cwd);
    await cloneInto(`${folder}/clone`);
    await runCommands("npm pack --pack-destination '../my app'", { cwd: `${folder}/clone`, env });
    for (const client of [JAVASCRIPT_PACKAGE, PYTHON_PACKAGE]) {
      await Deno.writeFile(`${app.cwd}/${client.fileName(RELEASE)}`, await buildPackage(client, RELEASE));
    }
    for (const source of [app.cwd, `${ROOT}examples/shop`]) await cp(source, shop.cwd, { recursive: true });

    await t.step({
      name: "the guide's tests pass in Vitest and pytest, and fail for another event",
      ignore: whyNoPostgres !== null,
      fn: () => runGuide(app, pathToFileURL(shop.cwd).href),
    });
    await t.step({
      name: "the shop works as its README says",
      ignore: whyNoPostgres !== null || !HAS_CHROMIUM,
      fn: () => runShop(shop),
    });
  });
});

/** @param downloads the URL of a folder with the clients' files, which stands in for a service */
async function runGuide(project: Project, downloads: string): Promise<void> {
  const write = (name: string, text: string) => Deno.writeTextFile(`${project.cwd}/${name}`, text);
  for (const [name, text] of Object.entries(APPLICATION)) await write(name, text);
  const blocks = await blocksOf("docs/guides/testing.md");
  for (const { at, code } of blocks.filter(({ language }) => language !== "text")) {
    const name = /^(?:\/\/|#) (\S+)\n/.exec(code)?.[1];
    assert.ok(name, `${at} does not name its file`);
    assert.ok(!name.includes("test") || code.trimEnd().split("\n").length <= MAX_TEST_LINES, at);
    await write(name, code);
  }
  await using postgres = await PgServer.start();
  const env = { ...project.env, DATABASE_URL: postgres.url() };
  const run = (commands: string) => runCommands(commands, { ...project, env });
  const { dependencies: { pg }, devDependencies: { vitest } } = JSON.parse(
    await Deno.readTextFile(`${ROOT}examples/shop/package.json`),
  );
  // The pinned Python has pytest and psycopg, and must not keep the client.
  const installing = (text: string) => codeWith("docs/guides/clients.md", text);
  const install = await installing("npm install") +
    (await installing("pip install")).replace("pip install", "pip install --target site");
  await run(
    `PYLOTA_URL=${downloads}\n${install}npm install ./pylota-webhooks-*.tgz pg@${pg} vitest@${vitest}`,
  );
  assert.match(await run("npx vitest run"), /Tests +4 passed/);
  assert.match(await run("PYTHONPATH=site pytest"), /3 passed/);
  assert.match(await run("node never_stops.cjs"), /^http:/);

  await run("sed -i s/order.paid/order.payed/ shop.js shop.py orders.js orders.py");
  for (const runner of ["npx vitest run", "PYTHONPATH=site pytest"]) {
    assert.match(await run(`! ${runner} 2>&1`), /Received:\s.*order\.payed for customer_42[^]*3 failed/);
  }
}

async function runShop({ cwd, env: common }: Project): Promise<void> {
  await using postgres = await PgServer.start();
  const env = { ...common, DATABASE_URL: postgres.url(), PM_PORT: "0", PORT: String(freePort()) };
  const [test, startService, startShop] = (await blocksOf("examples/shop/README.md"))
    .map(({ code }) => code.replace(/postgres:\S+/, "$DATABASE_URL"));
  assert.match(await runCommands(test!, { cwd, env }), /Tests +2 passed/);
  await runCommands("cp src/events.ts committed; npm run types; diff committed src/events.ts", { cwd, env });

  await using stack = new AsyncDisposableStack();
  const start = (lines: string) =>
    stack.adopt(
      shell('sh -ec "$SCRIPT"', cwd, { ...env, SCRIPT: lines }),
      async (one) => void await end(one, "SIGINT"),
    );
  const service = start(startService!);
  await service.says(/Sign in to the console: \S+\n/);
  await start([...service.output.match(/^export .*/gm)!, startShop].join("\n")).says(/The shop is at/);

  const browser = stack.adopt(await launch(), (one) => one.close());
  const page = await newPage(await browser.newContext()), portal = page.frameLocator("iframe");
  const shows = showing(page, "shop");
  await page.goto(`http://127.0.0.1:${env.PORT}`);
  for (const name of ["Place order", "Pay", "Place order"]) await page.getByRole("button", { name }).click();
  await service.says(/✓ verified {2}order\.paid {2}\{"order_id":1001,"total":\{"cents":2450,/);
  await shows("Paid", "orders");
  await page.getByRole("link", { name: "Webhooks" }).click();
  await portal.getByRole("link", { name: "Events", exact: true }).click();
  await portal.getByRole("link", { name: "order.paid" }).first().waitFor();
  await shows("Webhooks", "webhooks");

  await page.goto(/console: (\S+)/.exec(service.output)![1]!);
  await page.goto(`${page.url()}/audit?portal_links=include`);
  await page.getByText(/Ada Byron|ada@example\.com/).first().waitFor({ state: "attached" });
}
