/** A later import keeps what was changed here, and reports it. */
import assert from "node:assert/strict";
import { importRecordKeys } from "../../../lib/store/rows/import_records.ts";
import { type Json, URL_OK, world } from "../../routes/api/support.ts";
import { succeeded } from "../../routes/svix/support/api.ts";
import { secretOf } from "./mock_svix.ts";
import { assertSettled, pathOf, type Scene, shown, withScene, writesOf } from "./support.ts";

const LATER = "2027-01-01T00:00:00Z", ELSEWHERE = "https://hooks.example.com:8443/new";
const fieldsIn = (rows: Json[]): string[] => rows.map(({ fields }) => fields.join());

/** The headers of a test request. */
async function sentTo({ v1, api }: Scene, id: string): Promise<Headers> {
  await v1("POST", `/webhooks/${id}/test`, {});
  return new Headers(api.dialled.at(-1)!.headers);
}

Deno.test(
  "import: what was changed here since the last import is kept and reported, while other fields follow Svix",
  withScene(async (scene) => {
    const { svix, api, v1 } = scene, app = svix.app("acme", { metadata: { a: "1" }, throttleRate: 5 });
    const type = svix.type("a", { featureFlags: ["beta"] });
    svix.type("b");
    const fields = {
      uid: "main",
      eventTypes: ["a", "b"],
      channels: ["eu", "us"],
      metadata: { a: "1", b: "1" },
    };
    const endpoint = svix.endpoint(app, fields, { headers: { "X-A": "1", "X-B": "1" } });
    await scene.run();
    const { id } = await scene.imported(app, endpoint), path = pathOf(app, endpoint);
    succeeded(
      await api.svix("PATCH", "/app/acme", { name: "New", uid: null, metadata: {}, throttleRate: null }),
    );
    succeeded(await api.svix("PATCH", "/event-type/a", { featureFlags: ["alpha"], archived: true }));
    const limits = { eventTypes: ["b"], channels: ["eu"], disabled: true };
    succeeded(await api.svix("PATCH", path, { url: URL_OK, uid: "other", metadata: { a: "2" }, ...limits }));
    await v1("PATCH", `/webhooks/${id}`, { headers: { "X-A": "2", "X-B": null } });
    await v1("POST", `/webhooks/${id}/rotate-secret`, { secret: secretOf("n") });
    const state = (): Promise<Json[]> =>
      Promise.all(
        [`/app/${app.row.id}`, "/event-type/a", path, `${path}/headers`, `${path}/secret`].map((it) =>
          shown(scene, it)
        ),
      );
    const before = await state();

    const report = await scene.run();
    assert.deepEqual([writesOf(scene), report.problems, await state()], [[], [], before]);
    assert.deepEqual(fieldsIn(report.kept), [
      "archived,feature_flags",
      "metadata.a,name,uid,endpoint_max_per_second",
      "url,events,external_id,channels,metadata.a,metadata.b,headers.x-a,headers.x-b,secret,enabled",
    ]);
    assert.match(report.text, /^Changed here, and kept.*\n {2}event type a: archived, feature_flags$/m);

    type.description = endpoint.row.description = "From Svix.";
    const later = await scene.run();
    assert.deepEqual([fieldsIn(later.updates), later.kept], [["description", "description"], report.kept]);

    assert.deepEqual((await scene.run({ overwrite: [endpoint.row.id, "a"] })).kept, [report.kept[1]]);
    const { url, disabled, metadata } = await shown(scene, path);
    assert.deepEqual([url, disabled, metadata], [endpoint.row.url, false, fields.metadata]);
    assert.equal((await shown(scene, `${path}/secret`)).key, endpoint.secret);
  }),
);

Deno.test(
  "import: a field that was changed on both sides keeps its value here, and is a problem until that is accepted",
  withScene(async (scene) => {
    const { svix, v1 } = scene, app = svix.app("acme"), endpoint = svix.endpoint(app);
    await scene.run();
    const { id } = await scene.imported(app, endpoint);
    await v1("POST", `/webhooks/${id}/rotate-secret`, { secret: secretOf("h") });
    await v1("PATCH", `/webhooks/${id}`, { url: URL_OK });
    endpoint.secret = secretOf("s");
    Object.assign(endpoint.row, { url: `${URL_OK}/svix`, updatedAt: LATER });
    for (const dryRun of [true, false, false]) {
      const { problems } = await scene.run({ dryRun });
      assert.equal(problems.length, 1);
      assert.match(
        `${problems[0].reason} ${problems[0].fix}`,
        /here: url, secret\..*--overwrite ep_.*--accept conflicts/,
      );
      assert.deepEqual(writesOf(scene), []);
    }
    assert.deepEqual((await scene.run({ accept: ["conflicts"] })).problems, []);
    const { problems, kept } = await scene.run();
    assert.deepEqual([problems, fieldsIn(kept)], [[], ["url,secret"]]);
    assert.equal((await v1("GET", `/webhooks/${id}/secret`)).secret, secretOf("h"));
  }),
);

Deno.test(
  "import: what was deleted here is not created again, unless it is overwritten",
  withScene(async (scene) => {
    const { svix, api } = scene,
      app = svix.app("acme"),
      gone = svix.app("gone"),
      endpoint = svix.endpoint(app);
    svix.endpoint(gone);
    svix.type("a");
    await scene.run();
    for (const path of [pathOf(app, endpoint), "/app/gone", "/event-type/a?expunge=true"]) {
      succeeded(await api.svix("DELETE", path), 204);
    }
    const { kept, problems } = await scene.run();
    assert.deepEqual([writesOf(scene), problems, fieldsIn(kept)], [[], [], [
      "deleted",
      "deleted",
      "deleted",
    ]]);
    const report = await scene.run({ overwrite: ["all"] });
    assert.deepEqual([report.event_types.created, report.applications.created, report.endpoints.created], [
      1,
      1,
      2,
    ]);
    await assertSettled(scene);
  }),
);

Deno.test(
  "import: a header, a password and metadata that were removed in Svix are removed here",
  withScene(async (scene) => {
    const { svix, v1 } = scene, metadata = { a: "1", b: "2" }, app = svix.app("acme", { metadata });
    const endpoint = svix.endpoint(app, { url: "https://me:pass@hooks.example.com/", metadata }, {
      headers: { "X-A": "1", "X-B": "2", "X-Api-Key": "hidden" },
    });
    await scene.run();
    const { id } = await scene.imported(app, endpoint);
    await v1("PATCH", `/webhooks/${id}`, {
      headers: { "X-Api-Key": "supplied", "X-Own": "1" },
      metadata: { own: "1" },
    });
    await scene.run();
    app.row.metadata = endpoint.row.metadata = { a: "1" };
    endpoint.row.url = "https://hooks.example.com/";
    endpoint.headers = { "X-A": "1" };
    assert.deepEqual(fieldsIn((await scene.run()).kept), ["metadata.own,headers.x-own"]);
    const here = await scene.imported(app, endpoint);
    assert.deepEqual([Object.keys(here.headers).sort(), here.metadata, here.auth], [["x-a", "x-own"], {
      a: "1",
      own: "1",
    }, null]);
    assert.deepEqual((await v1("GET", "/tenants/acme")).metadata, { a: "1" });
    await assertSettled(scene);
  }),
);

Deno.test(
  "import: a password that was set here survives other changes in Svix, and Svix's never goes to an origin set here",
  withScene(async (scene) => {
    const { svix, v1 } = scene, app = svix.app("acme");
    const endpoint = svix.endpoint(app, { url: "https://me:old@hooks.example.com/" });
    await scene.run();
    const { id } = await scene.imported(app, endpoint);
    await v1("PATCH", `/webhooks/${id}`, { auth: { type: "basic", username: "me", password: "mine" } });
    Object.assign(endpoint.row, { url: "https://me:old@hooks.example.com/in", updatedAt: LATER });
    assert.deepEqual(fieldsIn((await scene.run()).updates), ["url"]);
    assert.equal((await sentTo(scene, id)).get("authorization"), `Basic ${btoa("me:mine")}`);
    endpoint.row.url = "https://me:new@hooks.example.com/in";
    await scene.run();
    assert.equal((await sentTo(scene, id)).get("authorization"), `Basic ${btoa("me:new")}`);

    await v1("PATCH", `/webhooks/${id}`, {
      url: ELSEWHERE,
      auth: { type: "basic", username: "me", password: "mine" },
    });
    endpoint.row.url = "https://me:newer@hooks.example.com/in";
    endpoint.headers = { "X-Token": "for Svix's URL" };
    assert.match((await scene.run()).problems[0].reason, /here: auth, headers\.x-token\./);
    const sent = await sentTo(scene, id);
    assert.deepEqual([sent.get("authorization"), sent.get("x-token")], [`Basic ${btoa("me:mine")}`, null]);
  }),
);

Deno.test(
  "import: an endpoint that a person has enabled stays so, until there is a new reason to disable it",
  withScene(async (scene) => {
    const { svix, v1 } = scene, app = svix.app("acme");
    const limited = svix.endpoint(app, { channelsQuery: 'all("a")' }), deleted = svix.endpoint(app);
    const refused = svix.endpoint(app), all = [limited, deleted, refused];
    const states = (): Promise<boolean[]> =>
      Promise.all(all.map(async (it) => (await scene.imported(app, it)).enabled));
    await scene.run();
    app.endpoints = [limited, refused];
    refused.row.url = "http://hooks.example.com/";
    await scene.run();
    assert.deepEqual(await states(), [false, false, false]);
    for (const endpoint of all) {
      const channels = endpoint === limited ? ["a"] : undefined;
      await v1("PATCH", `/webhooks/${(await scene.imported(app, endpoint)).id}`, { enabled: true, channels });
    }
    await scene.run();
    assert.deepEqual([await states(), (await scene.imported(app, limited)).channels], [[true, true, true], [
      "a",
    ]]);
    limited.row.channelsQuery = 'all("a", "b")';
    await scene.run();
    assert.deepEqual(await states(), [false, true, true]);
  }),
);

Deno.test(
  "import: without a record, only an endpoint that was never changed here follows Svix",
  withScene(async (scene) => {
    const { svix, api, v1 } = scene,
      app = svix.app("acme"),
      plain = svix.endpoint(app),
      edited = svix.endpoint(app);
    await scene.run();
    for await (const { key } of api.kv.list({ prefix: importRecordKeys.importRecords("platform") })) {
      await api.kv.delete(key);
    }
    api.now += 1;
    await v1("PATCH", `/webhooks/${(await scene.imported(app, edited)).id}`, { url: URL_OK });
    plain.row.url = `${URL_OK}/svix`;
    for (const _ of ["first", "repeated"]) {
      assert.deepEqual((await scene.run()).problems.map(({ endpoint }: Json) => endpoint), [edited.row.id]);
    }
    const urls = [(await scene.imported(app, plain)).url, (await scene.imported(app, edited)).url];
    assert.deepEqual(urls, [plain.row.url, URL_OK]);
  }),
);

Deno.test(
  "import: its records are sealed, and each partner has its own",
  withScene(async ({ api, v1 }) => {
    const { p, q } = await world(api), record = { name: "endpoint:ep_1", digests: { auth: "a digest" } };
    const call = (key: string, method: string, body?: unknown) =>
      api.call(method, "/v1/import-records", { key, body });
    succeeded(await call(p.key, "PUT", record), 204);
    assert.deepEqual(succeeded(await call(p.key, "GET")).data, [record]);
    assert.deepEqual([succeeded(await call(q.key, "GET")).data, (await v1("GET", "/import-records")).data], [
      [],
      [],
    ]);
    succeeded(await call(p.tenantKey, "GET"), 403);
    assert.doesNotMatch(
      JSON.stringify(await Array.fromAsync(api.kv.list({ prefix: ["import_record"] }))),
      /a digest/,
    );
    succeeded(await call(p.key, "PUT", { ...record, digests: { a: "x".repeat(44_990) } }), 204);
    succeeded(await call(p.key, "PUT", { ...record, digests: { a: "x".repeat(45_000) } }), 400);
  }),
);
