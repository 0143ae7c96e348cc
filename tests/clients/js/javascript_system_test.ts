/**
 * The JavaScript package as its users have it: installed with npm from a running service into an empty project,
 * with the frameworks that people use.
 */
import assert from "node:assert/strict";
import { RELEASE } from "../../../lib/release.ts";
import { makeApi } from "../../e2e/process/support/api.ts";
import { makePlace, platformKey, Process, startService } from "../../e2e/process/support/process.ts";
import { freePort } from "../../support/free_port.ts";
import { needsToolchain, OLD_NODE } from "../../support/toolchains.ts";
import { BUILD_PATIENCE_MS, eventually, runProgram } from "../../support/within.ts";
import { v1aCases } from "./v1a/cases.ts";

const PROJECT = new URL("./project/", import.meta.url);
/** Exact versions, so that a release of somebody else breaks no test. */
const FRAMEWORKS = ["express@5.3.0", "hono@5.0.9", "standardwebhooks@1.4.2"];
const TYPES = ["typescript@7.1.2", "@types/node@26.6.13", "@types/express@5.0.6"];

Deno.test("javascript: the package of a running service, in an empty project", async (t) => {
  const port = freePort(), v1aPort = freePort(), receiver = `http://127.0.0.1:${port}/hook`;
  await using place = await makePlace({
    PM_ALLOWED_TARGETS: `127.0.0.1:${port},127.0.0.1:${v1aPort}`,
    PM_CONSOLE_HOST: "hooks.example.com",
  });
  await using _service = await startService(place.env);
  const PYLOTA_URL = `http://127.0.0.1:${place.env.PM_PORT}`, PYLOTA_KEY = await platformKey(place.env);
  const cwd = `${place.folder}/project`, env: Record<string, string> = { PYLOTA_URL, PYLOTA_KEY };
  const run = async (program: string, ...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runProgram(program, args, {
      cwd,
      env,
      patienceMs: BUILD_PATIENCE_MS,
    });
    assert.equal(code, 0, `${program} ${args.join(" ")}\n${stdout}${stderr}`);
    return stdout;
  };
  await Deno.mkdir(cwd);
  await Deno.writeTextFile(`${cwd}/package.json`, '{ "type": "module" }');
  for await (const { name } of Deno.readDir(PROJECT)) {
    await Deno.copyFile(new URL(name, PROJECT), `${cwd}/${name}`);
  }

  await t.step("npm installs it, and nothing else", async () => {
    const said = await run(
      "npm",
      "install",
      "--no-audit",
      "--no-fund",
      `${PYLOTA_URL}/pylota-${RELEASE}.tgz`,
    );
    assert.match(said, /added 1 package/);
    await run("npm", "install", "--prefer-offline", "--no-audit", "--no-fund", ...FRAMEWORKS, ...TYPES);
  });

  await t.step("Node sends with it, and Express receives the event verified", async () => {
    const webhook = JSON.parse(await run("node", "setup.js", receiver));
    const command = new Deno.Command("node", {
      args: ["receiver.js", String(port)],
      cwd,
      env: { PYLOTA_SECRET: webhook.secret },
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    });
    await using process = new Process(command.spawn());
    const printed = (text: string) =>
      eventually(`Express prints ${text}`, () => {
        assert.ok(!process.ended, process.output);
        return process.output.includes(text);
      });
    await printed("listening");
    const sent = JSON.parse(await run("node", "send.js"));
    assert.match(sent.portal, /^https:\/\/hooks\.example\.com\/console\/portal\?token=/);
    assert.equal(sent.batch, 1_001);
    await printed(`${sent.event} order.paid {"order_id":"ord_1","amount":42.5}`);
    const api = makeApi(place.env.PM_PORT!, PYLOTA_KEY);
    const attempts = await eventually("its attempt is recorded", async () => {
      const { body } = await api("GET", `/v1/webhooks/${webhook.id}/deliveries?event_id=${sent.event}`);
      return body.data.length > 0 && body.data;
    });
    assert.deepEqual(attempts.map((attempt: { status: string }) => attempt.status), ["succeeded"]);
  });

  const cases = v1aCases();
  env.CASES = JSON.stringify(cases);
  await t.step("require() loads it", async () => {
    assert.equal(await run("node", "commonjs.cjs"), `${cases.length}\n`);
  });

  await t.step({
    ...needsToolchain("Node 22 sends with it, and loads it with require()", "old-node"),
    async fn() {
      assert.equal(JSON.parse(await run(OLD_NODE, "send.js")).batch, 1_001);
      assert.equal(await run(OLD_NODE, "commonjs.cjs"), `${cases.length}\n`);
    },
  });

  await t.step("public keys verify the service's deliveries during a rotation", async () => {
    assert.equal(await run("node", "public_key.cjs", String(v1aPort)), "verified\n");
  });

  await t.step("its types hold in a strict project, of ES modules or of CommonJS", async () => {
    await run("npx", "tsc");
    await run("npx", "tsc", "--project", "tsconfig.node16.json");
  });

  await t.step("Deno runs it, too", async () => {
    const args = [
      "run",
      "--allow-env",
      "--allow-net",
      "--allow-read",
      "--node-modules-dir=manual",
      "setup.js",
    ];
    const made = await run(Deno.execPath(), ...args, `${receiver}/deno`);
    assert.match(JSON.parse(made).secret, /^whsec_/);
  });
});
