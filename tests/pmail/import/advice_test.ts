/** What an import advises fits the cause, and works when it is followed. */
import assert from "node:assert/strict";
import type { Json } from "../../api/support.ts";
import { assertSettled, withScene } from "./support.ts";

/** The arguments of each `pmail` command in a text, up to a comma or parenthesis. */
const commandsIn = (text: string): string[][] =>
  Array.from(
    text.matchAll(/pmail ([^,)\n]+)/g),
    ([, command]) =>
      command!.match(/('[^']*'|\\'|[^ '])+/g)!.map((word) => word.replace(/'([^']*)'|\\(')/g, "$1$2")),
  );

Deno.test(
  "import: the commands that set hidden headers do not undo each other",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme");
    const endpoint = svix.endpoint(app, {}, {
      headers: { Authorization: "x", "X-Api-Key": "y", "X-A": "1" },
    });
    for (const command of commandsIn((await scene.run()).text)) {
      assert.equal(await scene.pmail(...command), 0);
    }
    const { id, headers } = await scene.imported(app, endpoint);
    assert.deepEqual(Object.keys(headers).sort(), ["authorization", "x-a", "x-api-key"]);
    assert.deepEqual((await scene.run()).problems, []);
    await assertSettled(scene);

    const update = (...options: string[]) => scene.pmail("webhooks", "update", id, ...options);
    assert.equal(await update("--set-header", "X-A: 2", "--remove-header", "x-a"), 2);
    assert.equal(await update("--remove-header", "X-A: 1"), 2);
    assert.equal(await update("--set-header", "X-A"), 2);
    assert.equal(await update("--header", "X-B: 1"), 0);
    assert.deepEqual(Object.keys((await scene.imported(app, endpoint)).headers), ["x-b"]);
  }),
);
