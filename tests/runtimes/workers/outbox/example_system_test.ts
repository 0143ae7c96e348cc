/** The commands of the example's README, as they are written there. */
import assert from "node:assert/strict";
import { blocksOf, program, ROOT } from "../../../docs/support/blocks.ts";
import { end, shell } from "../../../docs/support/terminal.ts";
import { makePlace, statusOf } from "../../../e2e/process/support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { eventually } from "../../../support/within.ts";

Deno.test("example durable-object: its README leads to verified webhooks", async () => {
  const [dev, run, calls] = (await blocksOf("examples/durable-object/README.md")).map(({ code }) => code);
  await using place = await makePlace();
  await using terminals = new AsyncDisposableStack();
  const open = (line: string, env: Record<string, string>) =>
    terminals.adopt(shell(line, ROOT, env), async (terminal) => void await end(terminal, "SIGINT"));

  const service = open(dev!, place.env);
  await service.says(/Sign in to the console/);
  const exported = service.output.matchAll(/export (PYLOTA_\w+)=(\S+)/g), port = String(freePort());
  const env = Object.fromEntries(Array.from(exported, ([, name, value]) => [name!, value!]));
  const shop = open(run!, { ...env, SHOP_PORT: port, SHOP_DATA: `${place.folder}/shop` });
  await eventually("the shop listens", async () => {
    assert.ok(!shop.ended, shop.output);
    return await statusOf(`http://127.0.0.1:${port}/`) === 404;
  });

  const ran = await program("sh", ["-eu"], { stdin: calls!.replace("8787", port) });
  assert.match(ran!.stdout, /Cannot pay more than the total.*"parked":0/, ran!.text);
  const wanted = [
    'order.created {"order_id":"1001","total":50,"paid":0}',
    'order.created {"order_id":"1002","total":10,"paid":0}',
    'order.expired {"order_id":"1002","total":10,"paid":0}',
    'order.paid {"order_id":"1001","total":50,"paid":20}',
  ];
  const shown = () =>
    Array.from(
      service.output.matchAll(/verified +(order\.\w+) +(\{"order_id":"100.*)/g),
      ([, type, data]) => `${type} ${data}`,
    );
  await eventually("the webhooks arrive", () => shown().length >= wanted.length);
  assert.deepEqual(shown().sort(), wanted);
});
