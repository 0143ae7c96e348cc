/** What an import cannot take: it says why, goes on, and never lets a receiver get more than before. */
import assert from "node:assert/strict";
import { MAX_ENDPOINTS_PER_TENANT } from "../../../lib/limits.ts";
import { type Json, world } from "../../routes/api/support.ts";
import { type MockEndpoint, secretOf, svixFailure, TOKEN } from "./mock_svix.ts";
import { assertSettled, shown, withScene, writesOf } from "./support.ts";
import { fullSizeTest } from "../../support/sizes.ts";

type Outcome = "absent" | "disabled" | "enabled";
const CASES: [row: object, more: Partial<MockEndpoint>, outcome: Outcome, reason: RegExp][] = [
  [{ url: "http://hooks.example.com/hidden" }, {}, "absent", /must use https/],
  [{ url: "https://me:hidden@10.0.0.1/" }, {}, "absent", /IP address/],
  [{ url: "https://inner.example.com/?hidden" }, {}, "absent", /private_address/],
  [{ eventTypes: ["order.*"] }, {}, "absent", /eventTypes/],
  [{ channels: ["a b"] }, {}, "absent", /channels/],
  [{ eventTypes: [] }, {}, "disabled", /is empty/],
  [{ channels: [] }, {}, "disabled", /is empty/],
  [{ channelsQuery: 'any("a")' }, {}, "disabled", /channelsQuery is not supported/],
  [{ expiry: "2020-01-01T00:00:00Z" }, {}, "disabled", /has expired/],
  [{ expiry: "2999-01-01T00:00:00Z" }, {}, "disabled", /does not expire/],
  [{}, { headers: { Authorization: "hidden" } }, "disabled", /value of its header Authorization/],
  [{}, { headers: { "Proxy-Authorization": "hidden" } }, "disabled", /cannot be sent/],
  [{}, { headers: { Cookie: "hidden", "X-Ok": "hidden" } }, "disabled", /Cookie cannot be sent/],
  [{}, { secret: `whpk_${btoa("k".repeat(32))}` }, "disabled", /asymmetric/],
  [{}, { secret: "whsec_aGlkZGVu" }, "disabled", /24 to 75 bytes/],
  [{}, { features: ["transformation"] }, "disabled", /transformation/],
  [{}, { features: ["oauth"] }, "disabled", /OAuth/],
  [{}, { features: ["mtls"] }, "disabled", /mutual TLS/],
  [{}, { features: ["ca"] }, "disabled", /authority/],
  [{ uid: "ep_mine" }, {}, "enabled", /without its uid/],
  [{ metadata: { big: "x".repeat(5_000) } }, {}, "enabled", /without its metadata/],
  [{ eventTypes: ["expunged"] }, {}, "enabled", /not registered: expunged/],
];

Deno.test(
  "import: each endpoint that cannot come as it is has a problem, in a dry run too",
  withScene(async (scene) => {
    const { svix, api } = scene, app = svix.app("ten_mine"), fine = svix.endpoint(app);
    svix.isCloud = true;
    svix.type("webhook.test");
    api.dns.set("inner.example.com", { a: ["10.0.0.1"], aaaa: [] });
    const endpoints = CASES.map(([row, more]) => svix.endpoint(app, row, more));
    const rows = () => Array.fromAsync(api.kv.list({ prefix: [] }));
    await scene.v1("GET", "/tenants"); // the first use of a key is stored
    const before = await rows(), planned = await scene.run({ dryRun: true });
    assert.deepEqual(await rows(), before);

    const report = await scene.run();
    for (const [i, [, , outcome, reason]] of CASES.entries()) {
      const here = await scene.imported(app, endpoints[i]!);
      assert.equal(
        here === undefined ? "absent" : here.enabled ? "enabled" : "disabled",
        outcome,
        String(reason),
      );
      for (const { problems } of [planned, report]) {
        const own = problems.filter(({ endpoint }: Json) => endpoint === endpoints[i]!.row.id);
        assert.deepEqual(own.map(({ application }: Json) => application), [app.row.id], String(reason));
        assert.match(own[0].reason, reason);
        assert.ok(own[0].fix);
      }
    }
    for (const kind of ["event_types", "applications", "endpoints"]) {
      assert.deepEqual(planned[kind], report[kind]);
    }
    assert.match(report.text, /webhook\.test: .*reserved[^]*\(ten_mine\): Imported without its uid/);
    assert.equal((await shown(scene, `/app/${app.row.id}`)).uid, null);
    assert.equal((await scene.imported(app, fine)).enabled, true);
    for (const secret of ["hidden", "aGlkZGVu", btoa("k".repeat(32)), secretOf("a"), TOKEN]) {
      assert.ok(!JSON.stringify([planned, report]).includes(secret), secret);
    }
    assert.equal((await scene.run()).changed, false);
  }),
);

Deno.test(
  "import: an endpoint is enabled once its missing part is supplied or waived, and disabled when one appears",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme");
    svix.isCloud = true;
    const guarded = svix.endpoint(app, {}, { headers: { Authorization: "x", "X-A": "1" } });
    const coded = svix.endpoint(app, {}, { features: ["transformation"] });
    const waived = svix.endpoint(app, {}, { headers: { Cookie: "x" } }), later = svix.endpoint(app);
    const states = () => Promise.all(app.endpoints.map(async (e) => (await scene.imported(app, e)).enabled));
    const { problems } = await scene.run(), { id } = await scene.imported(app, guarded);
    assert.ok(problems[0].fix.includes(`update ${id} --header 'Authorization: VALUE'`));
    assert.deepEqual(await states(), [false, false, false, true]);

    await scene.v1("PATCH", `/webhooks/${id}`, { headers: { Authorization: "x" } });
    const code = "export default (event) => ({ body: event.data });";
    await scene.v1("PUT", `/webhooks/${(await scene.imported(app, coded)).id}/transformation`, { code });
    const options = { enableAnyway: [waived.row.id] };
    assert.deepEqual((await scene.run(options)).problems, []);
    assert.deepEqual(Object.keys((await scene.imported(app, guarded)).headers), ["authorization", "x-a"]);
    await assertSettled(scene, options);

    later.features = ["oauth"];
    await scene.run(options);
    assert.deepEqual(await states(), [true, true, true, false]);
  }),
);

fullSizeTest(
  "import: the limit of endpoints is raised as far as the key and the service allow",
  withScene(async (scene) => {
    const { svix, api } = scene, app = svix.app("acme"), { p } = await world(api);
    for (let i = 0; i < 21; i++) svix.endpoint(app);
    const { problems } = await scene.run({ key: p.key });
    assert.deepEqual(problems.map(({ fix }: Json) => /PM_ENDPOINTS_PER_TENANT/.test(fix)), [true]);
    assert.equal((await scene.run({ separate: true })).endpoints.created, 21);
    assert.equal((await scene.v1("GET", "/tenants/acme")).policy.max_endpoints, 41);

    const large = svix.app("large");
    for (let i = 0; i <= MAX_ENDPOINTS_PER_TENANT; i++) svix.endpoint(large);
    svix.apps = [large];
    assert.match((await scene.run({ dryRun: true })).text, /at most 200[^]*200 to create.* 1 failed/);
  }),
);

Deno.test(
  "import: what Svix deletes, hides or fails to read meanwhile concerns only that row",
  withScene(async (scene) => {
    const { svix } = scene,
      [deleted, broken, app] = ["deleted", "broken", "acme"].map((uid) => svix.app(uid));
    svix.isCloud = true;
    const [vanished, failing, secretless, unknown, fine] = Array.from(
      { length: 5 },
      () => svix.endpoint(app!),
    );
    const statuses = Object.entries({
      [`${deleted!.row.id}/endpoint`]: 404,
      [`${broken!.row.id}/endpoint`]: 500,
      [`${vanished!.row.id}/secret`]: 404,
      [`${failing!.row.id}/headers`]: 502,
      [`${secretless!.row.id}/secret`]: 403,
      [`${unknown!.row.id}/transformation`]: 403,
      [`${fine!.row.id}/oauth-config`]: 401,
    });
    svix.intercept = ({ pathname }) => {
      const [, status] = statuses.find(([end]) => pathname.endsWith(end)) ?? [];
      return status === undefined ? undefined : svixFailure(status);
    };
    assert.match((await scene.run({ dryRun: true })).problems[0].fix, /--accept endpoint-authentication/);
    const report = await scene.run({ accept: ["endpoint-authentication"] });
    assert.deepEqual(
      report.problems.map(({ endpoint, application }: Json) => endpoint ?? application),
      [broken, failing, secretless, unknown].map((it) => it!.row.id),
    );
    assert.match(
      report.text,
      /which endpoints use OAuth[^]*deleted in Svix during[^]*deleted in Svix during/,
    );
    assert.deepEqual((await shown(scene, "/app")).data.map(({ uid }: Json) => uid), ["acme"]);
    const states = await Promise.all(
      app!.endpoints.map(async (e) => (await scene.imported(app!, e))?.enabled),
    );
    assert.deepEqual(states, [undefined, undefined, false, false, true]);

    svix.intercept = ({ pathname }) => pathname.endsWith("/secret") ? svixFailure(503) : undefined;
    await scene.run();
    assert.deepEqual(writesOf(scene).filter((line) => !line.endsWith("/import-records")), [
      "POST /v1/tenants",
      "POST /v1/tenants",
    ], "a failure disables nothing");
  }),
);

Deno.test(
  "import: text from Svix cannot control the terminal",
  withScene(async (scene) => {
    scene.svix.app("a\x1b[2J\nb\u202e");
    const { text } = await scene.run();
    assert.match(text, /^ {2}application .*\[2J.*without its uid/m);
    assert.ok(!text.includes("\x1b") && !text.includes("\u202e"));
  }),
);

Deno.test(
  "import: an endpoint that moves to another origin takes along only the headers that Svix shows",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme");
    const dropped = svix.endpoint(app, {}, { headers: { "X-Token": "old", "X-A": "1" } });
    const [hidden, basic] = [0, 1].map(() => svix.endpoint(app, {}, { headers: { Authorization: "x" } }));
    await scene.run();
    const supplied: [MockEndpoint, object][] = [
      [hidden!, { headers: { Authorization: "old" } }],
      [basic!, { auth: { type: "basic", username: "me", password: "old" } }],
    ];
    for (const [endpoint, patch] of supplied) {
      await scene.v1("PATCH", `/webhooks/${(await scene.imported(app, endpoint)).id}`, patch);
    }
    assert.deepEqual((await scene.run()).problems, []);

    for (const { row } of app.endpoints) row.url = `https://hooks.example.com:8443/${row.id}`;
    dropped.headers = { "X-A": "1" };
    assert.match((await scene.run()).text, /Removed headers.*: x-token\./);
    const moved = await Promise.all(app.endpoints.map((endpoint) => scene.imported(app, endpoint)));
    assert.deepEqual(moved.map(({ enabled, headers, auth }) => [enabled, Object.keys(headers), auth]), [
      [true, ["x-a"], null],
      [false, [], null],
      [false, [], null],
    ]);
    await assertSettled(scene);
  }),
);

Deno.test(
  "import: an empty or another Svix disables nothing, and joins no application to a tenant by its uid",
  withScene(async (scene) => {
    const { svix, api } = scene, app = svix.app("acme"), endpoint = svix.endpoint(app);
    await scene.run();
    await api.app("late");

    svix.apps = [];
    const { text } = await scene.run();
    assert.deepEqual(writesOf(scene), []);
    assert.match(text, /None of the applications that were imported before .* Check --url/);
    assert.doesNotMatch(text, /DELETE/);

    for (const uid of ["acme", "late"]) svix.endpoint(svix.app(uid, { id: `app_staging${uid}` }));
    for (const _ of ["first", "repeated"]) {
      const { problems } = await scene.run({ accept: ["deleted-applications"] });
      assert.match(problems[0].reason, /without its uid/);
      assert.match(problems[1].reason, /may belong to another Svix environment/);
      assert.deepEqual((await shown(scene, "/app/late/endpoint")).data, []);
    }
    const { data } = await shown(scene, "/app/acme/endpoint");
    assert.deepEqual(data.map(({ id, disabled }: Json) => [id, disabled]), [[endpoint.row.id, false]]);
    await scene.run({ adopt: true });
    assert.equal((await shown(scene, "/app/late/endpoint")).data.length, 1);
  }),
);

Deno.test(
  "import: a route that has worked does not count as missing after a bare 404",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme");
    svix.isCloud = true;
    svix.endpoint(app);
    const [coded] = [0, 1].map(() => svix.endpoint(app, {}, { features: ["transformation"] }));
    const guarded = svix.endpoint(app, {}, { headers: { Authorization: "x" } });
    const ends = [`${coded!.row.id}/transformation`, `${guarded.row.id}/headers`];
    svix.intercept = ({ pathname }) =>
      ends.some((end) => pathname.endsWith(end)) ? new Response("Not Found", { status: 404 }) : undefined;
    assert.equal((await scene.run()).endpoints.failed, 2);
    const states = await Promise.all(app.endpoints.map(async (e) => (await scene.imported(app, e))?.enabled));
    assert.deepEqual(states, [true, undefined, false, undefined]);
  }),
);

Deno.test(
  "import: the fix for OAuth names the extra parameters, and what is not supported",
  withScene(async (scene) => {
    const { svix } = scene, app = svix.app("acme");
    svix.isCloud = true;
    const table: [oauthConfig: object, text: RegExp][] = [
      [
        { extraParams: { resource: "hidden", audience: "hidden" } },
        /Set it .*--token-param '?resource=VALUE'? --audience/,
      ],
      [{ grantType: "refreshToken" }, /the grant refreshToken, which .* not support/],
      [
        { authMethod: "clientSecretJwt", extraHeaders: { "X-Key": "hidden" } },
        /clientSecretJwt and extra headers \(X-Key\)/,
      ],
    ];
    const ids = table.map(([oauthConfig]) =>
      svix.endpoint(app, {}, { features: ["oauth"], oauthConfig }).row.id
    );
    const { problems } = await scene.run();
    for (const [i, [, text]] of table.entries()) {
      const { reason, fix } = problems.find(({ endpoint }: Json) => endpoint === ids[i]);
      assert.match(`${reason} ${fix}`, text);
    }
    assert.doesNotMatch(JSON.stringify(problems), /hidden/);
  }),
);
