/** A type's name in the API's paths and cursors. */
import assert from "node:assert/strict";
import { AWKWARD_NAMES, REAL_NAMES } from "../../support/type_names.ts";
import { refused, withApi, world } from "../../routes/api/support.ts";

Deno.test(
  "type names: a slash in a path may be encoded or not, and is decoded once",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api);
    for (const base of ["/v1/event-types", `/v1/tenants/${lone}/event-types`]) {
      const put = (path: string) => api.call("PUT", `${base}/${path}`, { key, body: {} });
      for (const name of ["orders/create", "a//b", "https://x.example/y"]) {
        const created = await put(name);
        assert.deepEqual([created.status, created.body.name], [201, name]);
        assert.equal((await put(encodeURIComponent(name))).status, 200);
        assert.equal((await api.call("GET", `${base}/${name}`, { key })).body.name, name);
      }
      for (const path of ["orders%252Fcreate", "orders/create/", "/orders", "%E0", "x".repeat(257)]) {
        refused(await put(path), 400, "invalid_request", ["name"]);
      }
      refused(await api.call("POST", `${base}/orders/create`, { key }), 405, "method_not_allowed");
    }
  }),
);

Deno.test(
  "type names: every name can be read, and a list pages through all of them",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api), names = [...REAL_NAMES, ...AWKWARD_NAMES];
    for (const base of ["/v1/event-types", `/v1/tenants/${lone}/event-types`]) {
      for (const name of names) {
        const path = `${base}/${encodeURIComponent(name)}`;
        assert.equal((await api.call("PUT", path, { key, body: {} })).status, 201, name);
        assert.equal((await api.call("GET", path, { key })).body.name, name);
      }
      const listed: string[] = [];
      for (let cursor = ""; listed.length < names.length;) {
        const { body } = await api.call("GET", `${base}?limit=1${cursor}`, { key });
        listed.push(body.data[0].name);
        cursor = `&cursor=${body.next_cursor}`;
      }
      assert.deepEqual(listed, names.toSorted().reverse());
    }
  }),
);
