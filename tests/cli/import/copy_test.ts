/** What an import copies, and what a repeated one changes. */
import assert from "node:assert/strict";
import { type Json, URL_OK, world } from "../../routes/api/support.ts";
import { listen, succeeded, withSvixApi } from "../../routes/svix/support/api.ts";
import { secretOf, svixFailure } from "./mock_svix.ts";
import { assertSettled, pathOf, type Scene, shown, withScene, writesOf } from "./support.ts";
import { sized } from "../../support/sizes.ts";

const TYPE = {
  description: "Paid",
  deprecated: true,
  groupName: "orders",
  featureFlags: ["beta"],
  schemas: { 1: { type: "object" } },
};
const APP = { name: "Acme Ltd", metadata: { plan: "gold" }, throttleRate: 7 };
const ENDPOINT = {
  url: "https://user:pass@hooks.example.com/in",
  uid: "main",
  description: "Billing",
  eventTypes: ["order.paid"],
  channels: ["eu"],
  throttleRate: 3,
  metadata: { team: "a" },
  disabled: true,
};

const without = (row: Json, ...fields: string[]): Json =>
  Object.fromEntries(Object.entries(row).filter(([field]) => !fields.includes(field)));

Deno.test(
  "import: the rows equal those that /api/v1 creates, and the old ids work, from the mock and from a second instance",
  withSvixApi(async (other) => {
    succeeded(await other.svix("POST", "/event-type", { name: "order.paid", ...TYPE }), 201);
    const app = succeeded(await other.svix("POST", "/app", { uid: "acme", ...APP }), 201);
    const given = { ...ENDPOINT, secret: secretOf("s"), headers: { "X-Region": "eu" } };
    const endpoint = succeeded(await other.svix("POST", "/app/acme/endpoint", given), 201);
    await using source = listen(other);
    const assertEqualRows = async (scene: Scene): Promise<void> => {
      for (const path of ["/tenants/acme", "/tenants/acme/webhooks", "/event-types/order.paid"]) {
        const theirs = (await other.call("GET", `/v1${path}`, { key: other.token })).body;
        const [a, b] = [await scene.v1("GET", path), theirs]
          .map((body) => without(body.data?.[0] ?? body, "id", "tenant_id", "svix_id"));
        assert.deepEqual(a, b, path);
      }
      assert.deepEqual(await shown(scene, "/app/acme/endpoint/main/secret"), { key: secretOf("s") });
      assert.deepEqual((await shown(scene, "/app/acme/endpoint/main/headers")).headers, { "X-Region": "eu" });
    };
    await withScene(async (scene) => {
      const { svix } = scene, acme = svix.app("acme", APP);
      svix.type("order.paid", TYPE);
      const main = svix.endpoint(acme, ENDPOINT, { secret: secretOf("s"), headers: given.headers });
      assert.deepEqual((await scene.run()).problems, []);
      await assertEqualRows(scene);
      assert.equal((await shown(scene, pathOf(acme, main))).id, main.row.id);
      await assertSettled(scene);
    })();
    await withScene(async (scene) => {
      const from = { url: source.serverUrl, token: other.token };
      // /api/v1 never shows a URL's password.
      const { problems } = await scene.run(from),
        [{ id }] = (await scene.v1("GET", "/tenants/acme/webhooks")).data;
      assert.deepEqual(problems.map(({ reason }: Json) => /header Authorization/.test(reason)), [true]);
      await scene.v1("PATCH", `/webhooks/${id}`, { url: ENDPOINT.url });
      assert.deepEqual((await scene.run(from)).problems, []);
      await assertEqualRows(scene);
      assert.deepEqual(await shown(scene, `/app/${app.id}/endpoint/${endpoint.id}`), endpoint);
      await assertSettled(scene, from);
      await assert.rejects(
        scene.run({ url: scene.serverUrl, token: (await scene.api.app("own"), scene.api.token) }),
        /same service/,
      );
      assert.deepEqual(writesOf(scene), []);
    })();
  }, { seed: 99 }),
);

Deno.test(
  "import: an old server's names, archived types, exact numbers and text of several lines",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app(null, { name: "Two\nlines", metadata: undefined, rateLimit: 9 });
    svix.app(null, { name: "Two lines" });
    svix.type("old", { archived: true, deprecated: undefined, featureFlag: "beta" });
    svix.type("big", { schemas: { 1: { maximum: (JSON as Json).rawJSON("9007199254740993") } } });
    const fields = {
      filterTypes: ["old"],
      rateLimit: 2,
      metadata: undefined,
      description: "a\r\nb",
      version: 1,
    };
    const endpoint = svix.endpoint(app, fields, { secret: secretOf("b").slice("whsec_".length) });
    assert.deepEqual((await scene.run()).problems, []);
    const { uid, name, throttleRate } = await shown(scene, `/app/${app.row.id}`);
    assert.deepEqual([uid, name, throttleRate], [null, "Two lines", 9]);
    const here = await scene.imported(app, endpoint), old = await shown(scene, "/event-type/old");
    assert.deepEqual([here.events, here.max_per_second, here.description, here.enabled], [
      ["old"],
      2,
      "a\r\nb",
      true,
    ]);
    assert.deepEqual([old.archived, old.featureFlags], [true, ["beta"]]);
    assert.match((await scene.api.svix("GET", "/event-type/big")).text, /9007199254740993/);
    await assertSettled(scene);
  }),
);

Deno.test(
  "import: a later run brings changes over, keeps what was added here, and deletes nothing",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme"), goneApp = svix.app("gone"), type = svix.type("a");
    svix.type("b", { archived: true });
    const main = svix.endpoint(app, { channels: ["eu"] }, { headers: { "X-A": "1", "Api-Key": "k" } });
    const gone = svix.endpoint(app, { uid: "spare" }), off = svix.endpoint(app), moved = svix.endpoint(app);
    await scene.run();
    const { id } = await scene.imported(app, main), filter = { amount: 1 };
    await scene.v1("PATCH", `/webhooks/${id}`, {
      filter,
      metadata: { own: "1" },
      headers: { Authorization: "mine" },
    });
    await assertSettled(scene);

    Object.assign(main.row, {
      url: URL_OK,
      eventTypes: ["b"],
      channels: null,
      updatedAt: "2027-01-01T00:00:00Z",
    });
    Object.assign(main, { secret: secretOf("n"), headers: { "X-A": "2", "Api-Key": "k2" } });
    Object.assign(app.row, { name: "Renamed", throttleRate: 5 });
    type.description = "New";
    off.row.disabled = true;
    moved.row.url = "http://hooks.example.com/";
    app.endpoints = [main, off, moved];
    const heir = svix.endpoint(app, { uid: "spare" });
    svix.apps = [app];
    const planned = await scene.run({ dryRun: true }), report = await scene.run();
    assert.deepEqual(planned.updates, report.updates);
    assert.deepEqual(report.updates.map(({ fields }: Json) => fields.join()), [
      "description",
      "name,policy.endpoint_max_per_second",
      "external_id,enabled",
      "url,events,channels,headers,secret",
      "enabled",
      "enabled",
    ]);
    const here = await scene.imported(app, main);
    assert.deepEqual([here.url, here.events, here.channels, here.filter, here.metadata], [
      URL_OK,
      ["b"],
      null,
      filter,
      { own: "1" },
    ]);
    assert.ok(here.previous_secret_expires_at);
    assert.equal((await shown(scene, "/event-type/b")).archived, true);
    assert.equal((await shown(scene, `${pathOf(app, main)}/secret`)).key, secretOf("n"));
    await scene.v1("POST", `/webhooks/${id}/test`, {});
    const sent = new Headers(scene.api.dialled.at(-1)!.headers);
    assert.deepEqual(["x-a", "api-key", "authorization"].map((name) => sent.get(name)), ["2", "k2", "mine"]);
    for (const endpoint of [gone, off, moved]) {
      assert.equal((await scene.imported(app, endpoint)).enabled, false);
    }
    assert.equal((await scene.imported(app, heir)).external_id, "spare");
    assert.match(report.text, new RegExp(`${gone.row.id}.*gone in Svix[^]*${goneApp.row.id}.*is kept here`));
    await shown(scene, "/app/gone");
  }),
);

Deno.test(
  "import: a run that stops after any request is completed by the next",
  async () => {
    for (let requests = 2, isDone = false; !isDone; requests += sized(2, 1)) {
      await withScene(async (scene) => {
        const { svix } = scene, app = svix.app("acme");
        svix.type("old", { archived: true });
        const endpoint = svix.endpoint(app, { eventTypes: ["old"], disabled: true }, { headers: { A: "1" } });
        scene.requestsLeft = requests;
        isDone = await scene.run().then(() => true, () => false);
        assert.notEqual((await scene.imported(app, endpoint).catch(() => null))?.enabled, true);
        scene.requestsLeft = Infinity;
        assert.deepEqual((await scene.run()).problems, []);
        assert.equal((await shown(scene, "/app/acme/endpoint")).data.length, 1);
        assert.equal((await shown(scene, "/event-type/old")).archived, true);
        await assertSettled(scene);
      })();
    }
  },
);

Deno.test(
  "import: a tenant with the same uid keeps its policy unless it is adopted, and a partner's is another tenant",
  withScene(async (scene) => {
    const { svix, api } = scene, { p } = await world(api), acme = svix.app("acme"), early = svix.app("early");
    svix.endpoint(acme);
    const twin = svix.endpoint(early, { url: URL_OK.replace("//", "//me:secret@") });
    const before = await scene.v1("PUT", "/tenants/acme", { metadata: { own: "1" } });
    await api.app("early");
    await api.svix("POST", "/app/early/endpoint", { url: URL_OK });
    const { problems } = await scene.run();
    assert.match(problems[0].fix, /--adopt.*readable_secrets/);
    assert.deepEqual(await scene.v1("GET", "/tenants/acme"), without(before, "event"));
    assert.match(problems[1].reason, /messages twice/);
    assert.equal((await scene.imported(early, twin)).enabled, false);

    assert.match((await scene.run({ adopt: true })).text, /policy\.readable_secrets/);
    const adopted = await scene.v1("GET", `/tenants/${acme.row.id}`);
    assert.deepEqual([adopted.id, adopted.metadata, adopted.policy.endpoint_events], [
      before.id,
      { own: "1" },
      false,
    ]);

    assert.equal((await scene.run({ key: p.key, separate: true })).applications.created, 2);
    await assertSettled(scene, { key: p.key });
    await assertSettled(scene);
  }),
);

Deno.test(
  "import: a first run costs the service two requests a row, and the open server two an endpoint",
  withScene(async (scene) => {
    const { svix } = scene, count = 30;
    for (let i = 0; i < count; i++) svix.endpoint(svix.app(`app-${i}`));
    assert.equal((await scene.run()).endpoints.created, count);
    assert.equal(scene.requests.length, 4 + 4 * count);
    assert.deepEqual(
      scene.requests.filter((line) => !line.includes(" /v1/")),
      ["GET /health"],
      "PM_SVIX_API may be off",
    );
    // Each of four workers may find out that six routes are missing.
    // Four applications at once find nine routes missing, and five are missing in the environment.
    assert.ok(svix.requests.length <= 2 + 3 * count + 4 * 9 + 5, String(svix.requests.length));
    await assertSettled(scene);
    assert.equal(scene.requests.length, 4 + 2 * count);
  }),
);

Deno.test(
  "import: applications keep their order, whichever Svix responds for first",
  withScene(async (scene) => {
    const { svix } = scene, apps = Array.from({ length: 12 }, (_, i) => svix.app(`app-${i}`));
    const fourthIsAsked = Promise.withResolvers<void>();
    svix.intercept = ({ pathname }) => {
      if (pathname.includes(apps[3]!.row.id)) fourthIsAsked.resolve();
      if (pathname.includes(apps[1]!.row.id)) return svixFailure(404);
      if (!pathname.includes(apps[0]!.row.id)) return undefined;
      return fourthIsAsked.promise.then(() => Response.json({ data: [], done: true }));
    };
    await scene.run();
    assert.deepEqual(
      (await shown(scene, "/app")).data.map(({ id }: Json) => id),
      apps.toSpliced(1, 1).map(({ row }) => row.id),
    );
  }),
);
