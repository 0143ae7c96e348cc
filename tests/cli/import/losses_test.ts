/** What Svix has and the service lacks never widens an audience, and is a problem until the user accepts it. */
import assert from "node:assert/strict";
import { type Json, URL_OK } from "../../routes/api/support.ts";
import { pathOf as ownPathOf, withApp } from "../../routes/svix/endpoints/support.ts";
import { listen, succeeded } from "../../routes/svix/support/api.ts";
import { assertSettled, type Scene, shown, withScene } from "./support.ts";

const acceptedNamesIn = ({ problems }: Json): string[] =>
  problems.map(({ fix }: Json) => /--accept ([\w-]+)/.exec(fix)?.[1]);

async function typesOfCustomer({ api }: Scene): Promise<string[]> {
  const { token } = succeeded(
    await api.svix("POST", "/auth/app-portal-access/acme", { featureFlags: ["beta"] }),
  );
  return succeeded(await api.svix("GET", "/event-type", undefined, token)).data.map(({ name }: Json) => name);
}

Deno.test(
  "import: an unknown field that has a value disables its endpoints or hides its type, until it is accepted",
  withScene(async (scene) => {
    const { svix } = scene, unset = { a: null, b: false, c: [], d: "" };
    const app = svix.app("acme", unset), limited = svix.app("limited", { region: "eu" });
    const pairs = [[app, svix.endpoint(app, unset)], [app, svix.endpoint(app, { tagsQuery: "a" })], [
      limited,
      svix.endpoint(limited),
    ]] as const;
    svix.type("plain", unset);
    svix.type("private", { audience: "staff" });
    const states = (): Promise<boolean[]> =>
      Promise.all(pairs.map(async ([app, endpoint]) => (await scene.imported(app, endpoint)).enabled));
    const accept = acceptedNamesIn(await scene.run());
    assert.deepEqual(accept, ["audience", "tagsQuery", "region", "region"]);
    assert.deepEqual([await states(), await typesOfCustomer(scene)], [[true, false, false], ["plain"]]);
    assert.deepEqual((await scene.run({ accept })).problems, []);
    assert.deepEqual([await states(), await typesOfCustomer(scene)], [[true, true, true], [
      "plain",
      "private",
    ]]);
  }),
);

Deno.test(
  "import: a type with featureFlagsQuery is hidden until it has flags, and lost translations are a problem",
  withScene(async (scene) => {
    const { svix, v1 } = scene;
    svix.app("acme");
    svix.type("beta", { featureFlagsQuery: 'any("beta")' });
    svix.type("old", { featureFlag: "alpha", featureFlags: [] });
    svix.type("translated", { descriptionTranslations: { de: "Neu." } });
    assert.deepEqual(acceptedNamesIn(await scene.run()), ["featureFlagsQuery", "descriptionTranslations"]);
    assert.deepEqual(await typesOfCustomer(scene), ["translated"]);
    await v1("PATCH", "/event-types/beta", { feature_flags: ["beta"] });
    assert.deepEqual((await scene.run({ accept: ["descriptionTranslations"] })).problems, []);
    assert.deepEqual(await typesOfCustomer(scene), ["beta", "translated"]);
  }),
);

Deno.test(
  "import: no option enables an endpoint that has expired",
  withScene(async (scene) => {
    const { svix } = scene,
      app = svix.app("acme"),
      expired = svix.endpoint(app, { expiry: "2020-01-01T00:00:00Z" });
    await scene.run({ enableAnyway: ["all"] });
    assert.equal((await scene.imported(app, expired)).enabled, false);
  }),
);

Deno.test(
  "import: from another instance, an endpoint with a filter stays disabled",
  withApp(async (other) => {
    await other.create({ uid: "plain" });
    await other.v1("PATCH", ownPathOf(await other.create({ uid: "filtered", url: `${URL_OK}/2` })), {
      filter: { a: 1 },
    });
    await using source = listen(other);
    await withScene(async (scene) => {
      const { problems } = await scene.run({ url: source.serverUrl, token: other.token });
      assert.deepEqual(problems.map(({ endpoint_uid }: Json) => endpoint_uid), ["filtered"]);
      assert.match(problems[0].reason, /does not show: filter\./);
      const { data } = await shown(scene, "/app/acme/endpoint");
      assert.deepEqual(data.filter(({ disabled }: Json) => disabled).map(({ uid }: Json) => uid), [
        "filtered",
      ]);
    })();
  }),
);

Deno.test(
  "import: a transformation that has changed in Svix after its rewrite is a problem",
  withScene(async (scene) => {
    const { svix, v1 } = scene,
      app = svix.app("acme"),
      endpoint = svix.endpoint(app, {}, { features: ["transformation"] });
    svix.isCloud = true;
    await scene.run();
    const code = "export default (event) => ({ body: event.data });";
    await v1("PUT", `/webhooks/${(await scene.imported(app, endpoint)).id}/transformation`, { code });
    assert.deepEqual((await scene.run()).problems, []);
    svix.others[`/api/v1/app/${app.row.id}/endpoint/${endpoint.row.id}/transformation`] = {
      enabled: true,
      code: "other",
    };
    for (const _ of ["first", "repeated"]) {
      assert.deepEqual(acceptedNamesIn(await scene.run()), ["changed-transformations"]);
    }
    await scene.run({ accept: ["changed-transformations"] });
    assert.deepEqual((await scene.run()).problems, []);
    await assertSettled(scene);
  }),
);

Deno.test(
  "import: an application that is gone in Svix is a problem while it has an enabled endpoint",
  withScene(async (scene) => {
    const { svix, v1 } = scene,
      app = svix.app("acme"),
      gone = svix.app("gone"),
      endpoint = svix.endpoint(gone);
    await scene.run();
    svix.apps = [app];
    assert.deepEqual(acceptedNamesIn(await scene.run()), ["deleted-applications"]);
    await v1("PATCH", `/webhooks/${(await scene.imported(gone, endpoint)).id}`, { enabled: false });
    assert.deepEqual((await scene.run()).problems, []);
  }),
);
