/** Both kits with the real command. */
import assert from "node:assert/strict";
import { RecordingPylota, sign, startService } from "../../../clients/js/testing.js";
import { ROOT } from "../../docs/support/blocks.ts";
import { pathWithCommand } from "../../docs/support/installed.ts";
import { commandOf } from "../process/support/process.ts";
import { inFolder } from "../../support/folder.ts";
import { needsToolchain, OLDEST_PYTHON, runTool } from "../../support/toolchains.ts";
import { eventually, PATIENCE_MS, runProgram } from "../../support/within.ts";

const KIT = new URL("../../../clients/js/testing.js", import.meta.url).href;
/** Each would stop the start if the service inherited it. */
const DEVELOPERS_OWN = { PM_ENV: "production", PM_STORE: "/dev/null/pm.db", PM_MASTER_KEY: "short" };
const command = commandOf("pylota-webhooks"), timeoutMs = PATIENCE_MS;

const isClosed = (url: string): Promise<boolean> =>
  fetch(url, { method: "HEAD" }).then(() => false, () => true);

Deno.test("startService: waitFor returns each webhook once, and explains one that is missing", async () => {
  const types = { "order.paid": { schema: { type: "object", required: ["n"] } } };
  await using service = await startService<Record<string, { n?: number }>>({ command, types });
  const { hooks, waitFor } = service, last = waitFor("order.paid", { tenant: 7, timeoutMs });
  await assert.rejects(hooks.send("a", "order.payed", { n: 0 }), { status: 400 });
  await assert.rejects(hooks.send("a", "order.paid", {}), /data\.n/);
  for (const n of [1, 2, 3]) await hooks.send("a", "order.paid", { n }, { owner: "o" });
  await hooks.send(7, "order.paid", { n: 4 });
  assert.equal((await last).data.n, 4);
  assert.equal((await waitFor("order.paid", { where: ({ data }) => data.n === 3, timeoutMs })).sequence, 3);
  for (const n of [1, 2]) assert.equal((await waitFor("order.paid")).data.n, n);

  const failure = (): Promise<string> => waitFor("order.paid", { timeoutMs: 0 }).then(() => "", String);
  assert.match(await failure(), /order\.paid for 7: \{"n":4\} \(already returned\)/);
  // The service stores rejections in the background.
  await eventually(
    "the rejection is listed",
    async () => /Rejected[^]*data\.n is required/.test(await failure()),
  );
  await assert.rejects(waitFor("order.paid", { tenantId: "a" } as never), /"tenantId" is not an option/);
  const config = await fetch(`${service.url}/v1/config`, {
    headers: { authorization: `Bearer ${service.key}` },
  });
  assert.equal(config.status, 200);
  assert.doesNotMatch(await config.text(), /receiver/, "config export and --prune leave the receiver alone");
  service.clear();
  await service.stop();
  await assert.rejects(waitFor("order.paid"), /before the service stopped\.\nNothing was received/);
  assert.ok(await isClosed(service.url));
});

Deno.test("startService: applies production's configuration without its endpoints, and says what it ignores", async () => {
  const types = {
    environment: "production",
    types: { "order.paid": { schema: { mandatory: [] } } },
    branding: { name: "${PYLOTA_NAME}" },
    portal_options: { disabled_kinds: ["s3"] },
    policies: { a: { max_endpoints: "${PYLOTA_MAX}" } },
    endpoints: { crm: { url: "http://127.0.0.1:9/crm", events: ["*"] }, erp: { secret: "${PYLOTA_SECRET}" } },
  };
  const warnings: string[] = [], { warn } = console;
  using _ = { [Symbol.dispose]: () => void (console.warn = warn) };
  console.warn = (text) => warnings.push(text);
  await using service = await startService({
    command,
    types,
    env: { PYLOTA_MAX: "3", PM_HOST: "127.0.0.2" },
  });
  const headers = { authorization: `Bearer ${service.key}` };
  const config = await (await fetch(`${service.url}/v1/config`, { headers })).json();
  assert.deepEqual([config.endpoints, config.branding, config.portal_options.disabled_kinds], [{}, {}, [
    "s3",
  ]]);
  assert.equal((await service.hooks.tenants.get("a")).policy.max_endpoints, 3);
  await assert.rejects(service.hooks.send("a", "order.payed", {}), { status: 400 });
  await service.hooks.send("a", "order.paid", {});
  await assert.rejects(Reflect.apply(service.waitFor, null, ["order.paid", { timeoutMs }, 5]), /2 arguments/);
  await assert.rejects(sign("whsec_c2VjcmV0", "{}", { time: 0 } as never), /"time" is not an option/);
  assert.throws(() => Reflect.construct(RecordingPylota, [{ types }]), /takes 0 arguments/);
  assert.match(warnings.join(), /endpoints are not applied.*branding is not applied.*mandatory.*PM_HOST/);
});

Deno.test("startService: a failed start has its reason", async () => {
  await assert.rejects(startService({ command, env: { PM_PORT: "x" } }), /exited with 1[^]*\n +PM_PORT/);
  await assert.rejects(startService({ command: "/dev/no-such-command" }), /Cannot start the service.*ENOENT/);
  await assert.rejects(startService({ command: ["sh", "-c", "cat"], timeoutMs: 1 }), /not ready within 1 ms/);
});

Deno.test("startService: ignores the developer's settings, and ends when the test process is killed", async () => {
  await inFolder(async (folder) => {
    const script = `const { url } = await (await import("${KIT}")).startService();
      process.stdout.write(url, () => process.kill(process.pid, "SIGKILL"));`;
    const run = (PATH: string) =>
      runProgram(Deno.execPath(), ["eval", script], { cwd: ROOT, env: { ...DEVELOPERS_OWN, PATH } });
    assert.match((await run(folder)).stderr, /neither in node_modules\/\.bin nor on the PATH/);
    const { code, stdout, stderr } = await run(await pathWithCommand(folder));
    assert.equal(code, 137, stderr);
    await eventually("the service ends", () => isClosed(new URL(stdout).href));
  });
});

Deno.test(
  needsToolchain("pylota.testing: keeps the same rules on a bare Python 3.11", "python"),
  async () => {
    await inFolder(async (folder) => {
      const env = {
        ...DEVELOPERS_OWN,
        PATH: await pathWithCommand(folder),
        PYTHONPATH: `${ROOT}clients/python`,
      };
      const { code, stderr } = await runTool(OLDEST_PYTHON, ["tests/e2e/test_kits/kit_rules.py"], {
        cwd: ROOT,
        env,
      });
      assert.equal(code, 0, stderr);
      assert.doesNotMatch(stderr, /ResourceWarning/);
    });
  },
);
