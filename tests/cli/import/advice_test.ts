/** What an import advises fits the cause, and works when it is followed. */
import assert from "node:assert/strict";
import { DAY_MS } from "../../../lib/limits.ts";
import type { Json } from "../../routes/api/support.ts";
import { secretOf } from "./mock_svix.ts";
import { assertSettled, pathOf, shown, withScene } from "./support.ts";

/** The arguments of each `pylota-webhooks` command in a text, up to a comma or parenthesis. */
const commandsIn = (text: string): string[][] =>
  Array.from(
    text.matchAll(/pylota-webhooks ([^,)\n]+)/g),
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

    const update = (...options: string[]) => scene.pmail("endpoints", "update", id, ...options);
    assert.equal(await update("--header", "X-A: 2", "--remove-header", "x-a"), 2);
    assert.equal(await update("--remove-header", "X-A: 1"), 2);
    assert.equal(await update("--header", "X-A"), 2);
    assert.equal(await update("--header", "X-B: 1", "--remove-header", "x-a,X-Api-Key"), 0);
    assert.deepEqual(Object.keys((await scene.imported(app, endpoint)).headers), ["authorization", "x-b"]);
    assert.equal(await update("--metadata", "a=1", "--metadata", "b=2"), 0);
    assert.equal(await update("--metadata", "c=3", "--remove-metadata", "a"), 0);
    assert.deepEqual((await scene.imported(app, endpoint)).metadata, { b: "2", c: "3" });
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
      ["https://orders.internal/", /PM_INTERNAL_TARGETS/],
      ["https://inner.example.com/", /PM_INTERNAL_TARGETS/],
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

Deno.test(
  "import: an Authorization header overrides the password in a URL, as in Svix",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme"), url = "https://u:p@hooks.example.com/";
    const later = svix.endpoint(app, { url });
    await scene.run();
    const endpoints = [later, svix.endpoint(app, { url })];
    const expect = async (...state: unknown[]): Promise<void> => {
      assert.deepEqual((await scene.run()).problems, []);
      for (const endpoint of endpoints) {
        const { enabled, auth, headers } = await scene.imported(app, endpoint);
        assert.deepEqual([enabled, auth?.type, Object.keys(headers)], state);
      }
      await assertSettled(scene);
    };
    for (const endpoint of endpoints) endpoint.headers = { Authorization: "Bearer x" };
    for (const command of commandsIn((await scene.run()).text)) {
      assert.equal(await scene.pmail(...command), 0);
    }
    await expect(true, undefined, ["authorization"]);
    for (const endpoint of endpoints) endpoint.headers = {};
    await expect(true, "basic", []);
  }),
);

Deno.test(
  "import: a secret that may be in its grace period is noted, and the advice makes both secrets sign",
  withScene(async (scene) => {
    const { svix } = scene,
      app = svix.app("acme"),
      ago = (days: number) => new Date(Date.now() - days * DAY_MS).toISOString();
    const now = ago(0), rotated = svix.endpoint(app, { uid: "today", updatedAt: now, createdAt: ago(9) });
    svix.endpoint(app, { uid: "this-week", updatedAt: ago(6), createdAt: ago(9) });
    svix.endpoint(app, { updatedAt: ago(8), createdAt: ago(9) });
    svix.endpoint(app, { updatedAt: now, createdAt: now });
    svix.endpoint(app, {}, { secret: `whpk_${btoa("k".repeat(32))}` });
    const { notes, problems } = await scene.run();
    assert.deepEqual(notes.map((note: Json) => note.endpoint_uid), ["today", "this-week"]);
    assert.match(problems[0].fix, /v1a signatures of their key end with the switch/);
    assert.equal(
      await scene.pmail(...commandsIn(notes[0].note)[0].slice(0, 3), "--secret", secretOf("o")),
      0,
    );
    const overwrite = [/--overwrite (\w+)/.exec(notes[0].note)![1]!];
    assert.deepEqual((await scene.run({ overwrite })).updates.map(({ fields }: Json) => fields), [[
      "secret",
    ]]);
    const { id, previous_secret_expires_at } = await scene.imported(app, rotated);
    assert.equal(Date.parse(previous_secret_expires_at), scene.api.now + DAY_MS);
    assert.equal((await scene.v1("GET", `/webhooks/${id}/secret`)).secret, rotated.secret);
  }),
);

Deno.test(
  "import: a version, a header with a dot and a type with a long description arrive, and a new uid can follow",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme");
    svix.type("order.paid", { description: "😀".repeat(15_000) });
    const endpoint = svix.endpoint(app, { version: 2, filterTypes: ["order.paid"] }, {
      headers: { "a.b": "1" },
    });
    assert.match((await scene.run()).problems[0].reason, /Its description is cut to 8000 characters/);
    const accept = ["long-text"];
    assert.deepEqual((await scene.run({ accept })).problems, []);
    assert.equal((await shown(scene, pathOf(app, endpoint))).version, 2);
    app.row.uid = "renamed";
    const [, path, body] = /PATCH \/api\/v1(\S+) with (\{.*\})/.exec((await scene.run()).text)!;
    await scene.api.svix("PATCH", path, JSON.parse(body));
    assert.deepEqual((await scene.run({ accept })).problems, []);
    await assertSettled(scene);
  }),
);
