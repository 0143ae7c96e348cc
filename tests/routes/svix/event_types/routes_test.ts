/** `/api/v1/event-type`, through the SDKs and by hand. */
import assert from "node:assert/strict";
import { Svix as Svix145 } from "svix-1.45";
import { Svix as Svix199 } from "svix-1.99";
import { Svix as Svix2 } from "svix-2";
import { MAX_SCHEMA_BYTES } from "../../../../actors/event_types/documented.ts";
import type { Json } from "../../api/support.ts";
import { failed, invalidFields, listen, succeeded, type SvixApi, withSvixApi } from "../support/api.ts";

const create = (api: SvixApi, name: string, more: object = {}, token?: string) =>
  api.svix("POST", "/event-type", { name, description: "", ...more }, token);
const send = (api: SvixApi, eventType: string) => api.svix("POST", "/app/a/msg", { eventType, payload: {} });
const namesOf = ({ data }: Json): string[] => data.map(({ name }: Json) => name);

for (const [version, Svix] of Object.entries({ "1.45": Svix145, "1.99": Svix199, "2.12": Svix2 })) {
  Deno.test(
    `svix ${version}: a type is created, read, replaced, changed, archived, revived and imported`,
    withSvixApi(async (api) => {
      await using server = listen(api);
      const types: Json = new Svix(api.token, { serverUrl: server.serverUrl }).eventType, name = "order.paid";
      const replace = (types.upsert ?? types.update).bind(types);
      const schemas = { 1: { type: "object", required: ["id"] } };
      assert.deepEqual((await types.create({ name, description: "Paid.", schemas })).schemas, schemas);
      await assert.rejects(types.create({ name, description: "" }), { code: 409 });
      const patched = await types.patch(name, { deprecated: true });
      assert.deepEqual([patched.description, patched.deprecated, patched.schemas], ["Paid.", true, schemas]);
      assert.deepEqual((await types.list({ withContent: true })).data[0].schemas, schemas);
      const replaced = await replace(name, { description: "New." });
      assert.deepEqual([replaced.deprecated, replaced.schemas ?? null], [false, null]);
      await types.delete(name);
      assert.equal((await types.get(name)).archived, true);
      assert.deepEqual(namesOf(await types.list()), []);
      assert.deepEqual(namesOf(await types.list({ includeArchived: true })), [name]);
      assert.equal((await types.create({ name, description: "Again." })).archived, false);
      const spec = { webhooks: { "order.sent": { post: { description: "Sent." } } } };
      const imported = await (types.importOpenapi ?? types.importOpenApi).call(types, { spec });
      assert.deepEqual(imported.data.modified, ["order.sent"]);
      assert.deepEqual(namesOf(await types.list({ order: "descending" })), ["order.sent", name]);
    }),
  );
}

Deno.test(
  "a type that a message registered does not block its creation, and no schema or archiving refuses a message",
  withSvixApi(async (api) => {
    await api.app("a");
    for (const name of ["member.removed", "a..b", ".x", "123", "-", "__proto__", "A".repeat(256)]) {
      succeeded(await send(api, name), 202);
      succeeded(await create(api, name, { schemas: { 1: { required: ["id"] } } }), 201);
      failed(await create(api, name), 409, "event_type_exists");
      const endpoint = { url: "https://hooks.example.com/in", eventTypes: [name] };
      const { id } = succeeded(await api.svix("POST", "/app/a/endpoint", endpoint), 201);
      succeeded(await api.svix("DELETE", `/event-type/${name}`), 204);
      succeeded(await api.svix("POST", "/app/a/endpoint", endpoint), 422);
      succeeded(await api.svix("PUT", `/app/a/endpoint/${id}`, { ...endpoint, description: "Edited." }));
      succeeded(await send(api, name), 202);
      assert.equal(succeeded(await api.svix("GET", `/event-type/${name}`)).archived, true);
      succeeded(await api.svix("DELETE", `/event-type/${name}?expunge=true`), 204);
      for (const method of ["GET", "PATCH", "DELETE"]) {
        failed(
          await api.svix(method, `/event-type/${name}`, method === "PATCH" ? {} : undefined),
          404,
          "not_found",
        );
      }
    }
    const racing = await Promise.all([create(api, "once"), create(api, "once")]);
    assert.deepEqual(racing.map(({ status }) => status).sort(), [201, 409]);
    for (const name of ["endpoint.failing", "webhook.test", "..", "a/b", "", "A".repeat(257)]) {
      assert.deepEqual(invalidFields(await create(api, name)), ["body.name"], name);
    }
    assert.deepEqual(invalidFields(await create(api, "a", { schemas: { type: "object" } })), [
      "body.schemas",
    ]);
  }),
);

Deno.test(
  "a message with a built-in name keeps no other tenant from the feature of that name",
  withSvixApi(async (api) => {
    await api.app("a"), await api.app("b");
    const key = api.token, user_id = "usr_01JD8T4Y0Z3M5Q7R9S1V2W4X6Y";
    for (const round of ["before", "after"]) {
      for (const name of ["message.sent", "member.removed"]) succeeded(await send(api, name), 202);
      const calls = {
        identities: { display_name: round },
        "platform-events": { type: "member.removed", data: { user_id } },
      };
      for (const [path, body] of Object.entries(calls)) {
        const { status, text } = await api.call("POST", `/v1/tenants/b/${path}`, { key, body });
        assert.ok(status < 300, text);
      }
    }
  }),
);

Deno.test(
  "a list pages in both directions and orders, over names that begin with a hyphen and large schemas",
  withSvixApi(async (api) => {
    const list = async (query: string) => succeeded(await api.svix("GET", `/event-type?${query}`));
    for (const name of ["b", "-a", "a.b", "a"]) await create(api, name);
    await api.call("PUT", "/v1/event-types/orders%2Fcreate", { key: api.token });
    const walk = async (query: string): Promise<string[][]> => {
      const pages = [await list(query)];
      while (!pages.at(-1).done) pages.push(await list(`${query}&iterator=${pages.at(-1).iterator}`));
      return pages.map(namesOf);
    };
    assert.deepEqual(await walk("limit=1"), [["-a"], ["a"], ["a.b"], ["b"]]);
    assert.deepEqual(await walk("limit=3&order=descending"), [["b", "a.b", "a"], ["-a"]]);
    const { prevIterator } = await list("iterator=a");
    assert.deepEqual(namesOf(await list(`iterator=${prevIterator}`)), ["-a", "a"]);

    const schemas = { 1: { title: "x".repeat(MAX_SCHEMA_BYTES - 20) } };
    for (let i = 0; i < 11; i++) {
      await api.services.eventTypes.put("platform", { name: `large.${i}`, schemas });
    }
    assert.deepEqual((await walk("with_content=true")).map(({ length }) => length), [14, 1]);
  }),
);

Deno.test(
  "a token reads the types of its application and of its feature flags, and changes none",
  withSvixApi(async (api) => {
    await api.app("a"), await api.app("b");
    await create(api, "open");
    await create(api, "beta.one", { featureFlag: "beta" });
    await create(api, "beta.two", { featureFlags: ["alpha", "gamma"], groupName: "g" });
    for (const app of ["a", "b"]) {
      await api.call("PUT", `/v1/tenants/${app}/event-types/of.${app}`, { key: api.token });
    }
    succeeded(await api.svix("POST", "/app/b/msg", { eventType: "sent.to.b", payload: {} }), 202);
    assert.ok(namesOf(succeeded(await api.svix("GET", "/event-type"))).includes("sent.to.b"));
    const seen: [featureFlags: string[], names: string[]][] = [
      [[], ["of.a", "open"]],
      [["gamma"], ["beta.two", "of.a", "open"]],
    ];
    for (const [featureFlags, names] of seen) {
      const { token } = succeeded(await api.svix("POST", "/auth/app-portal-access/a", { featureFlags }));
      assert.deepEqual(namesOf(succeeded(await api.svix("GET", "/event-type", undefined, token))), names);
      for (const name of ["beta.one", "of.b", "sent.to.b", "endpoint.failing"]) {
        failed(await api.svix("GET", `/event-type/${name}`, undefined, token), 404, "not_found");
      }
      failed(await create(api, "new", {}, token), 403, "insufficient access");
      failed(await api.svix("DELETE", "/event-type/of.a", undefined, token), 403, "insufficient access");
    }
    const patch = async (body: object) => succeeded(await api.svix("PATCH", "/event-type/beta.two", body));
    assert.deepEqual((await patch({ groupName: null })).featureFlags, ["alpha", "gamma"]);
    assert.equal((await patch({ featureFlag: null })).featureFlags, null);
  }),
);
