/** Roles and "Send events" as presets for keys. */
import assert from "node:assert/strict";
import { createKey } from "../../../../actors/accounts/keys/api_keys.ts";
import { ROLE_LABELS, ROLE_NAMES, roleOf, ROLES } from "../../../../actors/accounts/keys/roles.ts";
import { SVIX_ON } from "../../../routes/server/isolation/svix_applications.ts";
import { ALL, type Json, refused, withApi, world } from "../../../routes/api/support.ts";
import { fill } from "../../../routes/console/management/support.ts";
import { type Got, signedIn } from "../../../routes/console/support.ts";
import { keyOf } from "./support.ts";

const secretOf = ({ text }: Got): string => /<code id="secret">([^<]+)/.exec(text)![1]!;

Deno.test(
  "key roles: an admin of each level creates each role, through the API and the form",
  withApi(async (api) => {
    const { p } = await world(api);
    const scopes = {
      platform: { level: "platform" },
      [p.id]: { level: "partner", partner_id: p.id },
      [p.tenant]: { level: "tenant", tenant_id: p.tenant },
    };
    for (const [place, scope] of Object.entries(scopes)) {
      const key = await keyOf(api, "admin", scope), visitor = await signedIn(api, key);
      for (const role of ROLE_NAMES) {
        const { body } = await api.call("POST", "/v1/keys", { key, body: { name: "API", role, ...scope } });
        assert.equal(body.role, role);
        assert.equal(
          body.permissions.some((one: string) => one.startsWith("tenants:")),
          scope.level !== "tenant",
        );
        await fill(visitor, `/console/${place}/keys/new`, { name: "Form", preset: role });
        const [newest] = (await api.call("GET", "/v1/keys", { key })).body.data;
        assert.deepEqual([newest.name, newest.permissions], ["Form", body.permissions]);
        assert.match(
          (await visitor.get(`/console/${place}/keys`)).text,
          new RegExp(`>${ROLE_LABELS[role]}</td>`),
        );
      }
    }
  }),
);

Deno.test(
  "key roles: a request gives a role or permissions, within the creator's own",
  withApi(async (api) => {
    const { secret: key } = await api.key({ permissions: [...ROLES.viewer, "keys:manage"] });
    const create = (more: Json) =>
      api.call("POST", "/v1/keys", { key, body: { name: "n", level: "platform", ...more } });
    const table: [Json, path: string][] = [
      [{}, "permissions"],
      [{ role: "owner" }, "role"],
      [{ role: "viewer", permissions: ["events:read"] }, "role"],
      [{ role: "viewer", level: "identity" }, "role"],
    ];
    for (const [more, path] of table) {
      assert.equal((await create(more)).body.error.details.errors[0].path, path);
    }
    refused(await create({ role: "support" }), 403, "key_scope_exceeded");
    assert.equal((await create({ role: "viewer" })).status, 201);
  }),
);

Deno.test("key roles: a key with more or less than a role has none", () => {
  assert.equal(roleOf({ level: "platform", permissions: [...ALL] }), "admin");
  assert.equal(roleOf({ level: "platform", permissions: ROLES.admin.slice(0, -1) }), null);
  assert.equal(roleOf({ level: "tenant", permissions: [...ROLES.viewer, "tenants:manage"] }), null);
});

Deno.test(
  "Send events: the default key serves a new customer on every sending route, and does nothing else",
  withApi(async (api) => {
    const { secret: admin } = await api.key(), visitor = await signedIn(api, admin);
    const key = secretOf(await fill(visitor, "/console/platform/keys/new", { name: "Shop" }));
    const { secret: narrow } = await api.key({ permissions: ["events:write"] });
    await api.call("PUT", "/v1/event-types/order.paid", {
      key: admin,
      body: { schema: { type: "object" }, example: {} },
    });
    const type = "order.paid", good = { from_plan: "free", to_plan: "team", reason: "upgrade" };
    const bodies = (tenant: string, data: unknown): Record<string, Json> => ({
      "/v1/events": { type, data, tenant },
      "/v1/events/batch": { events: [{ type, data, tenant }] },
      "/v1/relay/events": { after: null, events: [{ type, data, tenant }] },
      "/v1/tenants/{tenant_id}/owners/{key}/events": { type, data },
      "/v1/tenants/{tenant_id}/owners/{key}/events/batch": { events: [{ type, data: good }, { type, data }] },
      "/v1/tenants/{tenant_id}/platform-events": { type: "billing.plan_changed", data },
      "/api/v1/app/{tenant_id}/msg": {
        eventType: type,
        payload: data,
        application: { name: tenant, uid: tenant },
      },
    });
    const sending = Object.keys(bodies("", good));
    for (const [i, path] of sending.entries()) {
      const tenant = `customer_${i}`;
      const eventsAfter = async (key: string, data: unknown): Promise<Json[] | undefined> => {
        await api.call("POST", path.replace(/\{\w+\}/g, tenant), { key, body: bodies(tenant, data)[path] });
        return (await api.call("GET", `/v1/tenants/${tenant}/events`, { key: admin })).body.data;
      };
      assert.equal(
        await eventsAfter(narrow, good),
        undefined,
        `${path}: events:write alone creates a tenant`,
      );
      if (path.startsWith("/v1/tenants/")) {
        const { secret } = await api.key({ permissions: [...ROLES.admin] });
        assert.equal(
          await eventsAfter(secret, good),
          undefined,
          `${path}: a key of an earlier release loses its 404`,
        );
      }
      assert.equal(await eventsAfter(key, 1), undefined, `${path}: a rejected event creates a tenant`);
      assert.ok((await eventsAfter(key, good))?.length, path);
    }
    const open: string[] = [];
    for (const { method, path } of api.rows.filter(({ permission }) => permission !== "public")) {
      const { status } = await api.call(method, path.replace(/\{\w+\}/g, "x"), { key });
      if (status !== 403) open.push(`${method} ${path}`);
    }
    const relay = ["GET /v1/service", "POST /v1/relay/check", "PUT /v1/outboxes/{name}"];
    assert.deepEqual(open.sort(), [...sending.map((path) => `POST ${path}`), ...relay].sort());
  }, SVIX_ON),
);

Deno.test(
  "keys: a key says who created or rotated it, and a customer learns no operator's name",
  withApi(async (api) => {
    const { secret: admin, row: operator } = await api.key({ name: "Night shift" }),
      tenant_id = await api.tenant(admin, "shop");
    const person = {
      ...operator,
      id: api.services.ids.next("person") as Json,
      name: "Dana Ito",
      email: "dana@example.com",
    };
    const { row, secret } = await createKey(api.services, {
      name: "n",
      level: "tenant",
      tenant_id,
      permissions: ["keys:manage"],
      expires_at: null,
    }, person);
    const rotated = await api.call("POST", `/v1/keys/${row.id}/rotate`, { key: admin, body: {} });
    assert.equal(rotated.body.created_by.name, "Night shift");
    for (const key of [admin, secret]) {
      const page = await (await signedIn(api, key)).get(`/console/${tenant_id}/keys`);
      for (const { text } of [page, await api.call("GET", `/v1/keys?tenant_id=${tenant_id}`, { key })]) {
        for (const name of [person.name, person.email, operator.name]) {
          assert.equal(text.includes(name), key === admin, name);
        }
      }
    }
  }),
);
