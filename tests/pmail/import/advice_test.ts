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

Deno.test(
  "import: a fragment is dropped, and the advice for a refused URL fits its cause",
  withScene(async (scene) => {
    const { svix, api } = scene, app = svix.app("acme");
    api.dns.set("inner.example.com", { a: ["10.0.0.1"], aaaa: [] });
    const cases: [url: string, fix: RegExp][] = [
      ["http://hooks.example.com/", /an https:\/\/ URL/],
      ["https://10.0.0.1/", /full host name/],
      ["https://orders/", /full host name/],
      ["https://orders.internal/", /PM_ALLOWED_NETWORKS/],
      ["https://inner.example.com/", /PM_ALLOWED_NETWORKS/],
      ["https://hooks.example.com:25/", /^Change it in Svix/],
      [`https://hooks.example.com/${"x".repeat(5_000)}`, /^Change it in Svix/],
    ];
    for (const [url] of cases) svix.endpoint(app, { url });
    const endpoint = svix.endpoint(app, { url: "https://hooks.example.com/in?a=%23#part#2" });
    for (const dryRun of [true, false]) {
      const { problems } = await scene.run({ dryRun });
      assert.equal(problems.length, cases.length);
      for (const [i, [url, fix]] of cases.entries()) assert.match(problems[i].fix, fix, url);
    }
    assert.equal((await scene.imported(app, endpoint)).url, "https://hooks.example.com/in?a=%23");
    assert.equal((await scene.run()).changed, false);
  }),
);

Deno.test(
  "import: each note about what was removed in Svix names what removes it here",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme", { metadata: { a: "1", b: "2" } });
    const fields = { url: "https://me:pass@hooks.example.com/", metadata: { a: "1", b: "2" } };
    const endpoint = svix.endpoint(app, fields, { headers: { "X-A": "1", "X-B": "2", "X-$'": "3" } });
    await scene.run();
    app.row.metadata = endpoint.row.metadata = { a: "1" };
    endpoint.row.url = "https://hooks.example.com/";
    endpoint.headers = { "X-A": "1" };
    const { text } = await scene.run(), [, path, body] = /PATCH \/v1(\S+) with (.*?)\)/.exec(text)!;
    await scene.v1("PATCH", path!, JSON.parse(body!));
    for (const command of commandsIn(text)) assert.equal(await scene.pmail(...command), 0);
    assert.deepEqual((await scene.run()).notes, []);
    const { headers, metadata, auth } = await scene.imported(app, endpoint);
    assert.deepEqual([Object.keys(headers), metadata, auth], [["x-a"], { a: "1" }, null]);
    assert.deepEqual((await scene.v1("GET", "/tenants/acme")).metadata, { a: "1" });
  }),
);

Deno.test(
  "import: a line names its endpoint, and nobody is told to register a reserved type",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme"), eventTypes = ["endpoint.disabled"];
    svix.type("endpoint.disabled");
    svix.endpoint(app, { eventTypes, uid: "billing", description: "Unused" });
    svix.endpoint(app, { eventTypes, description: `Two\nlines ${"x".repeat(100)}` });
    const { text, problems } = await scene.run();
    assert.match(text, /\(billing, https:\/\/hooks\.example\.com\)[^]*\("Two lines x{1,30}…?", https:/);
    assert.deepEqual(problems.map(({ fix }: Json) => /^Use another name/.test(fix)), [true, true, true]);
  }),
);
