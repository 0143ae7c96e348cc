/** After an import, Svix's tokens reach the applications, and no key creates a twin of one in silence. */
import assert from "node:assert/strict";
import { sign } from "hono/jwt";
import { TENANT_CACHE_MS } from "../../../actors/outbox/owner.ts";
import { type Answer, type Json, URL_OK, world } from "../../routes/api/support.ts";
import { MESSAGE, rowsOf, storedEvent, withSecondInstance } from "../../routes/svix/messages/support.ts";
import { failed, succeeded } from "../../routes/svix/support/api.ts";
import { TOKEN } from "./mock_svix.ts";
import { assertSettled, JWT_SECRET, type Scene, withScene } from "./support.ts";

const tokenOf = (sub: string, secret = JWT_SECRET): Promise<string> => sign({ sub }, secret);
const [PROD, STAGING] = [await tokenOf("org_prod"), await tokenOf("org_staging")];
const ACME = { name: "Acme", uid: "acme" };

async function partnerKey({ api, v1 }: Scene): Promise<string> {
  const { id } = await v1("POST", "/partners", { name: "Environment" });
  return (await api.key({ level: "partner", partner_id: id })).secret;
}

/** Imports a new environment. @returns the id of its first application */
async function imported(scene: Scene, key: string, token: string, uids = ["acme"]): Promise<string> {
  const svix = Object.assign(scene.svix, { token, apps: [] as Json[], types: [] });
  svix.type("order.paid");
  for (const uid of uids) svix.endpoint(svix.app(uid), { filterTypes: ["order.paid"] });
  assert.deepEqual((await scene.run({ key })).problems, []);
  return svix.apps[0].row.id;
}

/** The imported id of the application that a message is stored for. */
async function receiverOf({ api, v1 }: Scene, name: string, token: string, fields = {}): Promise<string> {
  const { id } = succeeded(await api.svix("POST", `/app/${name}/msg`, { ...MESSAGE, ...fields }, token), 202);
  return (await v1("GET", `/tenants/${(await storedEvent(api, id)).tenant}`)).svix_id;
}

const refusalOf = (answer: Answer): string => succeeded(answer, 422).detail[0].msg;

for (const level of ["platform", "partner"]) {
  for (const [kind, given] of [["that token", PROD], ["another kind of token", TOKEN]]) {
    Deno.test(
      `old tokens reach what a ${level} key imported with ${kind}`,
      withScene(async (scene) => {
        const { api } = scene, key = level === "platform" ? api.token : await partnerKey(scene);
        const call = (method: string, path: string, body?: unknown) => api.svix(method, path, body, PROD);
        failed(await call("GET", "/app/acme"), 404, "not_found");
        const id = await imported(scene, key, given, ["acme", "other"]);
        await assertSettled(scene, { key });
        const ofApp = await sign({ org: "org_prod", sub: id }, JWT_SECRET);
        for (const name of ["acme", id]) {
          assert.equal(succeeded(await call("PUT", `/app/${name}`, ACME)).id, id);
          assert.equal(await receiverOf(scene, name, PROD, { application: ACME }), id);
          assert.equal(
            succeeded(await api.svix("GET", `/app/${name}/endpoint`, undefined, ofApp)).data.length,
            1,
          );
          succeeded(await call("POST", `/auth/app-portal-access/${name}`, { application: ACME }));
        }
        failed(await api.svix("GET", "/app/other", undefined, ofApp), 404, "not_found");
        assert.equal(succeeded(await call("POST", "/app?get_if_exists=true", ACME)).id, id);
        failed(await call("POST", "/app", ACME), 409, "conflict");
        assert.equal((await rowsOf(api, "tenant")).length, 2);

        failed(
          await call("POST", "/event-type", { name: "order.paid", description: "" }),
          409,
          "event_type_exists",
        );
        succeeded(await call("PATCH", "/event-type/order.paid", { description: "New" }));
        for (const token of [PROD, ofApp, key]) {
          const { data } = succeeded(await api.svix("GET", "/event-type", undefined, token));
          assert.deepEqual(data, [succeeded(await call("GET", "/event-type/order.paid"))]);
          assert.equal(data[0].description, "New");
        }

        succeeded(await call("POST", "/app", { name: "New", uid: "new" }), 201);
        succeeded(await call("POST", "/app/new/endpoint", { url: URL_OK, filterTypes: ["order.paid"] }), 201);
        succeeded(await api.svix("GET", "/app/new", undefined, key));
      }),
    );
  }
}

for (const importer of ["platform", "partner"]) {
  Deno.test(
    `no other key creates a twin of what a ${importer} key imported, unless it says so`,
    withScene(async (scene) => {
      const { api } = scene, keys = [api.token, await partnerKey(scene)];
      const [first, key] = importer === "platform" ? keys : keys.toReversed(),
        id = await imported(scene, first, PROD);
      const v1 = (method: string, path: string, body: unknown) =>
        api.call(method, `/v1${path}`, { key, body });
      succeeded(await api.svix("POST", "/app", { name: "Own", uid: "own" }, key), 201);
      await v1("PUT", "/event-types/order.sent", {});
      const tenant = { slug: "acme", name: "Acme", external_id: "acme" };
      const answers = [
        await api.svix("POST", "/app", ACME, key),
        await api.svix("POST", "/app?get_if_exists=true", ACME, key),
        await api.svix("PUT", "/app/acme", ACME, key),
        await api.svix("PATCH", "/app/own", ACME, key),
        await api.svix("POST", "/app/acme/msg", { ...MESSAGE, application: ACME }, key),
        await api.svix("POST", "/auth/app-portal-access/acme", { application: ACME }, key),
        await v1("POST", "/tenants", tenant),
        await v1("PUT", "/tenants/acme", {}),
        await v1("POST", "/events", { tenant: "acme", type: "order.sent", data: {} }),
        await v1("POST", "/events", { tenant: id, type: "order.sent", data: {} }),
      ];
      for (const { status, text } of answers) {
        assert.match(`${status} ${text}`, /^(400|422) .*imported from Svix with another key/);
        assert.equal(/ten_0/.test(text), importer === "partner", "only the platform is told which tenant");
      }
      await assert.rejects(scene.run({ key }), /was imported before with/);
      assert.equal((await rowsOf(api, "tenant")).length, 2);
      assert.equal(
        (await api.svix("GET", `/app/${id}`, undefined, key)).status,
        importer === "partner" ? 200 : 404,
      );

      succeeded(await v1("POST", "/tenants", { ...tenant, separate: true }), 201);
    }),
  );
}

Deno.test(
  "each organization's token keeps to its own import",
  withScene(async (scene) => {
    const { api } = scene, prod = await imported(scene, await partnerKey(scene), PROD);
    const staging = await imported(scene, await partnerKey(scene), STAGING, ["acme", "trial"]);
    assert.equal(await receiverOf(scene, "acme", PROD, { eventType: "order.new" }), prod);
    assert.equal(await receiverOf(scene, "acme", STAGING), staging);
    failed(await api.svix("GET", "/event-type/order.new", undefined, STAGING), 404, "not_found");
    assert.equal(succeeded(await api.svix("GET", "/app", undefined, PROD)).data.length, 1);
    succeeded(await api.svix("POST", "/app", { name: "Trial", uid: "trial" }, PROD), 201);
  }),
);

Deno.test(
  "a uid or a type of two imports is ambiguous, until an import names the organization",
  withScene(async (scene) => {
    const { api } = scene, key = await partnerKey(scene);
    const only = await imported(scene, await partnerKey(scene), TOKEN, ["only", "acme"]);
    await receiverOf(scene, "acme", PROD);
    const id = await imported(scene, key, TOKEN);
    assert.match(refusalOf(await api.svix("POST", "/app/acme/msg", MESSAGE, PROD)), /ambiguous.*ten_.*ten_/);
    assert.match(refusalOf(await api.svix("POST", "/app?get_if_exists=true", ACME, PROD)), /ambiguous/);
    assert.match(refusalOf(await api.svix("DELETE", "/event-type/order.paid", undefined, PROD)), /ambiguous/);
    assert.deepEqual([await receiverOf(scene, "only", PROD), await receiverOf(scene, id, PROD)], [only, id]);

    scene.svix.token = PROD;
    await scene.run({ key });
    assert.equal(await receiverOf(scene, "acme", PROD), id);
    const { svix_token_digest: digest } = (await rowsOf(api, "tenant")).at(-1)!.value as Json;
    assert.equal((await api.svix("GET", "/app", undefined, digest)).status, 401);
    assert.ok(
      !JSON.stringify([await scene.v1("GET", "/tenants"), await rowsOf(api, "audit")]).includes(digest),
    );
  }),
);

Deno.test(
  "partners do not notice each other's uids, and one with another Svix gets nothing of the organization",
  withScene(async (scene) => {
    const { api } = scene,
      id = await imported(scene, await partnerKey(scene), PROD),
      key = await partnerKey(scene);
    for (const name of ["acme", id]) {
      failed(await api.svix("GET", `/app/${name}`, undefined, key), 404, "not_found");
    }
    await assert.rejects(scene.run({ key }), /imported before with another key/);
    succeeded(await api.svix("POST", "/app", ACME, key), 201);
    await imported(scene, key, await tokenOf("org_prod", "another secret"), ["later"]);
    assert.equal(await receiverOf(scene, "acme", PROD), id);
    succeeded(await api.svix("POST", "/app?get_if_exists=true", { name: "L", uid: "later" }, PROD), 201);
  }),
);

Deno.test(
  "a token that served the platform first stays there, and an empty twin is refused",
  withScene(async (scene) => {
    const { api } = scene;
    for (const uid of ["acme", "idle"]) await api.app(uid);
    succeeded(await api.svix("POST", "/app/acme/endpoint", { url: URL_OK }), 201);
    await imported(scene, await partnerKey(scene), TOKEN, ["acme", "idle", "empty", "theirs"]);
    await scene.v1("POST", "/tenants", { slug: "empty", name: "Twin", external_id: "empty", separate: true });
    for (const token of [PROD, api.token]) {
      assert.equal(await receiverOf(scene, "acme", token), null);
      assert.equal(
        (await api.svix("POST", "/app/idle/msg", MESSAGE, token)).status,
        token === PROD ? 422 : 202,
      );
      assert.match(refusalOf(await api.svix("POST", "/app/empty/msg", MESSAGE, token)), /ambiguous/);
      assert.match(refusalOf(await api.svix("POST", "/app/theirs/msg", MESSAGE, token)), /another key/);
    }
  }),
);

Deno.test(
  "a partner that used /v1 before the platform's import keeps all its names",
  withScene(async (scene) => {
    const { api } = scene, { p } = await world(api);
    await imported(scene, api.token, PROD);
    succeeded(await api.call("PUT", "/v1/tenants/acme", { key: p.key, body: {} }), 201);
  }),
);

Deno.test(
  "an instance that has not seen the import yet creates no twin",
  withScene((scene) =>
    withSecondInstance(scene.api, async (second) => {
      const getOrCreate = () =>
        second.call("POST", "/api/v1/app?get_if_exists=true", { key: PROD, body: ACME });
      await second.svix("GET", "/app");
      const id = await imported(scene, await partnerKey(scene), PROD);
      assert.match(refusalOf(await getOrCreate()), /another key/);
      second.now += TENANT_CACHE_MS;
      assert.equal(succeeded(await getOrCreate()).id, id);
    }, { svixJwtSecret: JWT_SECRET })
  ),
);

Deno.test(
  "a partner's unproven import gets none of the platform's new customers, and blocks none on /v1",
  withScene(async (scene) => {
    const { api, v1 } = scene, key = await partnerKey(scene);
    await v1("PUT", "/tenants/first", {});
    const id = await imported(scene, key, TOKEN, ["acme", "later"]);
    assert.equal(await receiverOf(scene, "acme", PROD), id);
    succeeded(await api.svix("POST", "/app", { name: "New", uid: "new" }, PROD), 201);
    failed(await api.svix("GET", "/app/new", undefined, key), 404, "not_found");
    assert.equal((await v1("PUT", "/tenants/later", {})).partner_id, null);
  }),
);

Deno.test(
  "uids that look like Svix's ids do not hide an import",
  withScene(async (scene) => {
    const uids = Array.from({ length: 12 }, (_, i) => `app_0-${i}`);
    const id = await imported(scene, await partnerKey(scene), PROD);
    for (const uid of uids) succeeded(await scene.api.svix("POST", "/app", { name: uid, uid }, PROD), 201);
    scene.api.now += 2 * TENANT_CACHE_MS;
    assert.equal(await receiverOf(scene, "acme", PROD, { application: ACME }), id);
  }),
);

Deno.test(
  "another organization's token does not reach a proven import by uid",
  withScene(async (scene) => {
    await imported(scene, await partnerKey(scene), PROD);
    assert.match(refusalOf(await scene.api.svix("POST", "/app/acme/msg", MESSAGE, STAGING)), /another key/);
  }),
);

Deno.test(
  "an import names a partner's namesake, and the partner learns nothing of later applications",
  withScene(async (scene) => {
    const { api } = scene, key = await partnerKey(scene);
    succeeded(await api.svix("POST", "/app", ACME, key), 201);
    await imported(scene, api.token, PROD);
    assert.match(
      JSON.stringify((await scene.run({ dryRun: true })).notes),
      /of the partner ptn_\w+ has the same uid/,
    );
    await api.app("later");
    succeeded(await api.svix("POST", "/app", { name: "Later", uid: "later" }, key), 201);
  }),
);
