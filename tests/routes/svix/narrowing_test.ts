/** An input that would narrow what is listed, shown or delivered is obeyed or refused. */
import assert from "node:assert/strict";
import { svixRoutes } from "../../../routes/svix/all.ts";
import { type Json, URL_OK } from "../api/support.ts";
import { nameOf } from "../api/things.ts";
import { createApplication, SVIX_ON } from "../server/isolation/svix_applications.ts";
import { rowsOf, withWatchedApi } from "../server/isolation/watched_api.ts";
import { pathOf, withApp } from "./endpoints/support.ts";
import { invalidFields, succeeded } from "./support/api.ts";
import { svixRequest } from "./support/requests.ts";

Deno.test(
  "every row refuses an unknown field or query name that has a value, and changes nothing",
  withWatchedApi(async (api) => {
    const { secret: key } = await api.key(), { forms: [names] } = await createApplication(api, key, "acme");
    await api.idle();
    const before = await rowsOf(api);
    for (const row of svixRoutes.filter(({ path }) => !path.includes("/health"))) {
      const { method, path, body } = svixRequest(row, names, api.now);
      const inQuery = await api.call(method, `${path}?region=eu`, { key, body });
      assert.deepEqual(invalidFields(inQuery), ["query.region"], nameOf(row));
      if (body === undefined) continue;
      const inBody = await api.call(method, path, { key, body: { ...body as object, region: "eu" } });
      assert.deepEqual(invalidFields(inBody), ["body.region"], nameOf(row));
    }
    assert.equal(await rowsOf(api), before);
  }, SVIX_ON),
);

Deno.test(
  "an unknown field passes while it asks for nothing, and so does an object that is sent back as it was read",
  withApp(async (api) => {
    const endpoint = await api.create({ a: null, b: false, c: "", d: [], e: {}, channelsQuery: null });
    succeeded(await api.ep("GET", "?a=&b=False"));
    for (const path of ["/app/acme", `/app/acme/endpoint/${endpoint.id}`, "/event-type/order.paid"]) {
      const read = succeeded(await api.svix("GET", path));
      for (const method of ["PUT", "PATCH"]) succeeded(await api.svix(method, path, read));
    }
    for (const value of [0, true, ["a"], { a: null }]) {
      assert.deepEqual(invalidFields(await api.ep("POST", "", { url: URL_OK, a: value })), ["body.a"]);
    }
    const message = { eventType: "a", payload: { any: 1 }, transformationsParams: { extra: { a: 1 } } };
    succeeded(await api.svix("POST", "/app/acme/msg", message), 202);
    const nested = await api.svix("POST", "/app/b/msg", {
      ...message,
      application: { name: "B", uid: "b", a: 1 },
    });
    assert.deepEqual(invalidFields(nested), ["body.application.a"]);
    const misspelt = await api.ep("POST", "", { url: URL_OK, event_types: ["order.paid"] });
    assert.match(succeeded(misspelt, 422).detail[0].msg, /did you mean "eventTypes"/);
  }),
);

Deno.test(
  "an endpoint's channelsQuery and empty lists are refused, and its limits stay",
  withApp(async (api) => {
    const made = await api.create({ channels: ["a"], eventTypes: ["order.paid"] });
    const table: [fields: Json, refused: string][] = [
      [{ channels: null, channelsQuery: 'any("a")' }, "channelsQuery"],
      [{ channels: null, channelsQuery: "" }, "channelsQuery"],
      [{ channels: [] }, "channels"],
      [{ eventTypes: [] }, "eventTypes"],
      [{ expiry: "2026-01-01T00:00:00Z" }, "expiry"],
    ];
    for (const [method, path] of [["POST", ""], ["PUT", `/${made.id}`], ["PATCH", `/${made.id}`]] as const) {
      for (const [fields, refused] of table) {
        assert.deepEqual(invalidFields(await api.ep(method, path, { url: URL_OK, ...fields })), [
          `body.${refused}`,
        ]);
      }
    }
    assert.deepEqual(invalidFields(await api.ep("PATCH", `/${made.id}`, { filterTypes: [] })), [
      "body.filterTypes",
    ]);
    assert.deepEqual(succeeded(await api.ep("GET", "")).data, [made]);
  }),
);

Deno.test(
  "a type's featureFlagsQuery, translations and contradicting flags are refused",
  withApp(async (api) => {
    const table: [fields: Json, refused: string][] = [
      [{ featureFlagsQuery: 'any("beta")' }, "featureFlagsQuery"],
      [{ descriptionTranslations: { de: "Neu." } }, "descriptionTranslations"],
      [{ featureFlag: "beta", featureFlags: [] }, "featureFlags"],
    ];
    const type = { name: "beta.made", description: "New." };
    for (const [method, path] of [["POST", ""], ["PUT", "/beta.made"], ["PATCH", "/order.paid"]] as const) {
      for (const [fields, refused] of table) {
        const answer = await api.svix(method, `/event-type${path}`, { ...type, ...fields });
        assert.deepEqual(invalidFields(answer), [`body.${refused}`]);
      }
    }
    const unset = { featureFlagsQuery: null, descriptionTranslations: {} };
    succeeded(await api.svix("POST", "/event-type", { ...type, ...unset }), 201);
  }),
);

Deno.test(
  "archive_status selects the types of a list, and overrides include_archived",
  withApp(async (api) => {
    succeeded(await api.svix("DELETE", "/event-type/order.sent"), 204);
    const table: [query: string, names: string[]][] = [
      ["archive_status=archived", ["order.sent"]],
      ["archive_status=archived&include_archived=false&with_content=true", ["order.sent"]],
      ["archive_status=active&include_archived=true", ["order.paid", "user.created"]],
      ["archive_status=all", ["order.paid", "order.sent", "user.created"]],
    ];
    for (const [query, names] of table) {
      const { data } = succeeded(await api.svix("GET", `/event-type?${query}`));
      assert.deepEqual(data.map(({ name }: Json) => name), names, query);
    }
    assert.deepEqual(invalidFields(await api.svix("GET", "/event-type?archive_status=old")), [
      "query.archive_status",
    ]);
  }),
);

Deno.test(
  "an older SDK's dry_run of an OpenAPI import changes nothing",
  withApp(async (api) => {
    const before = succeeded(await api.svix("GET", "/event-type"));
    const body = { spec: { webhooks: { "order.new": { post: {} } } }, dry_run: true, replaceAll: true };
    assert.deepEqual(succeeded(await api.svix("POST", "/event-type/import/openapi", body)).data.modified, [
      "order.new",
    ]);
    assert.deepEqual(succeeded(await api.svix("GET", "/event-type")), before);
  }),
);

Deno.test(
  "a list can exclude the applications that have only endpoints at Svix Play",
  withApp(async (api) => {
    await api.create({ url: "https://play.svix.com/in/e_1/" });
    await api.app("empty");
    const listed = async (): Promise<string[]> =>
      succeeded(await api.svix("GET", "/app?exclude_apps_with_svix_play_endpoints=true")).data
        .map(({ uid }: Json) => uid);
    assert.deepEqual(await listed(), ["empty"]);
    await api.create();
    assert.deepEqual(await listed(), ["acme", "empty"]);
  }),
);

Deno.test(
  "send-example sends a given payload as it was written, for a key that may know the secret",
  withApp(async (api) => {
    const { id } = await api.create(), payload = `{"n": 12345678901234567890,"text":"${"x".repeat(300)}"}`;
    const send = (rest: string, key = api.token): Promise<Response> =>
      api.fetch(
        new Request(`http://api.pylota.dev/api/v1/app/acme/endpoint/${id}/send-example`, {
          method: "POST",
          headers: { authorization: `Bearer ${key}` },
          body: `{"eventType":"order.paid",${rest}}`,
        }),
      );
    const response = await send(`"payload":${payload}`);
    assert.ok((await response.text()).includes(`"payload":${payload}`));
    const { secret: operator } = await api.key({ permissions: ["webhooks:operate"] });
    const refused = [
      await send('"payload":[1]'),
      await send('"payload":{}', operator),
      await send('"payload":null'),
    ];
    assert.deepEqual(refused.map(({ status }) => status), [422, 403, 400]);
    assert.deepEqual(api.dialled.map(({ body }) => new TextDecoder().decode(body)), [payload]);
  }),
);

Deno.test(
  "an endpoint names its settings that this API cannot show",
  withApp(async (api) => {
    const made = await api.create();
    assert.equal(made.otherSettings, undefined);
    await api.v1("PATCH", pathOf(made), { filter: { amount: 1 }, body: "envelope" });
    assert.deepEqual(succeeded(await api.ep("GET", `/${made.id}`)).otherSettings, ["filter", "body"]);
  }),
);
