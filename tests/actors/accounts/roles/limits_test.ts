/** What the matrix of routes cannot show: support's limits within one route, and the rights of existing keys. */
import assert from "node:assert/strict";
import { updateBody } from "../../../../actors/accounts/endpoints/settings/all.ts";
import { ROLE_NAMES, ROLES } from "../../../../actors/accounts/keys/roles.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import { createApplication, SVIX_ON } from "../../../routes/server/isolation/svix_applications.ts";
import { withWatchedApi } from "../../../routes/server/isolation/watched_api.ts";
import { ALL, type Json, refused, URL_OK, withApi } from "../../../routes/api/support.ts";
import { fill } from "../../../routes/console/management/support.ts";
import { signedIn, Visitor } from "../../../routes/console/support.ts";
import { endpointPatch } from "../../../../routes/svix/endpoints/input.ts";
import { signedInPerson } from "../../../lib/oidc/person.ts";
import { responseWith } from "../../../routes/svix/history/scene.ts";
import { keyOf, withoutEffect } from "./support.ts";

/** Each field accepts at least one of these. */
const VALUES = [
  null,
  false,
  true,
  2,
  URL_OK,
  ["*"],
  ["v1"],
  {},
  "data",
  "owner",
  "stop",
  `whsec_${"A".repeat(32)}`,
];

Deno.test(
  "roles: support pauses and enables, and changes no other field of an endpoint",
  withWatchedApi(async (api) => {
    const { secret: admin } = await api.key(),
      key = await keyOf(api, "support");
    const id = (await createApplication(api, admin, "shop")).forms[1].endpoint_id,
      own = `/v1/webhooks/${id}`;
    const apis: [path: string, shape: Record<string, Json>, enabling: Json][] = [
      [own, updateBody.shape, { enabled: true }],
      [`/api/v1/app/shop/endpoint/${id}`, endpointPatch.shape, {
        disabled: false,
      }],
    ];
    for (const [path, shape, enabling] of apis) {
      await api.call("PATCH", own, { key: admin, body: { enabled: false } });
      for (
        const [field, schema] of Object.entries(shape).filter(([field]) => field !== "paused")
      ) {
        const values = field in enabling
          ? [!enabling[field]]
          : VALUES.filter((value) => schema.safeParse(value).success);
        assert.ok(values.length > 0, `add a value for ${field}`);
        for (const value of values) {
          const body = { ...enabling, [field]: value };
          const { status } = await withoutEffect(
            api,
            field,
            () => api.call("PATCH", path, { key, body }),
          );
          assert.equal(status, 403, JSON.stringify(body));
        }
      }
      await api.call("PATCH", path, { key, body: enabling });
      for (const paused of [true, false]) {
        const { body } = await api.call("PATCH", own, {
          key,
          body: { paused },
        });
        assert.deepEqual([body.enabled, body.paused_at !== null], [
          true,
          paused,
        ]);
      }
    }
  }, SVIX_ON),
);

Deno.test(
  "roles: a portal link grants no more than its creator may do, and says what it grants",
  withApi(async (api) => {
    const admin = await keyOf(api, "admin"),
      support = await keyOf(api, "support");
    const { tenant_id, endpoint_id } = (await createApplication(api, admin, "shop")).forms[1];
    const link = (key: string, mode: string, tenant = "shop") =>
      api.call("POST", `/v1/tenants/${tenant}/portal-links`, {
        key,
        body: { mode },
      });
    for (const mode of ["read", "operate", "manage"]) {
      assert.equal((await link(admin, mode)).body.mode, mode);
      assert.equal(
        (await link(support, mode)).body.mode,
        mode.replace("manage", "operate"),
      );
    }
    refused(await link(support, "read", "stranger"), 404, "tenant_not_found");
    const body = {
      capabilities: [
        "ViewBase",
        "ManageEndpoint",
        "ManageTransformations",
        "CreateAttempts",
      ],
    };
    assert.equal(
      (await api.call("POST", "/api/v1/auth/app-portal-access/shop", {
        key: support,
        body,
      })).status,
      403,
    );

    const visitor = await signedInPerson(api, "support");
    const { text } = await fill(visitor, `/console/${tenant_id}/portal`, {
      mode: "manage",
    });
    assert.match(text, /Resend, test and pause\. Valid/);
    assert.doesNotMatch(text, /Manage endpoints/);
    const customer = new Visitor(api),
      endpoint = `/console/endpoints/${endpoint_id}`;
    await customer.enter(/<code id="link">([^<]+)/.exec(text)![1]!);
    assert.equal((await customer.post(`${endpoint}/pause`)).status, 303);
    assert.equal(
      (await customer.post(`${endpoint}/settings`, { url: URL_OK })).status,
      403,
    );
    const preview = await visitor.get(
      `/console/preview/${tenant_id}/endpoints/${endpoint_id}`,
    );
    assert.deepEqual([
      /Send test/.test(preview.text),
      /Rotate secret/.test(preview.text),
    ], [true, false]);
    assert.match(
      (await visitor.get("/console/platform/keys")).text,
      /Your role, Support, does not allow this/,
    );
    const viewer = await signedIn(api, await keyOf(api, "viewer"));
    assert.equal(
      (await viewer.get(`/console/preview/${tenant_id}`)).status,
      404,
    );
  }, SVIX_ON),
);

Deno.test("permissions: each includes only its own narrower forms", () => {
  const included = ALL.map((held) =>
    [
      held,
      ALL.filter((one) => one !== held && holds({ permissions: [held] }, one)),
    ] as const
  );
  assert.deepEqual(
    Object.fromEntries(included.filter(([, others]) => others.length > 0)),
    {
      "webhooks:operate": ["webhooks:read"],
      "webhooks:manage": ["webhooks:read", "webhooks:operate"],
      "events:write": ["events:send"],
      "tenants:manage": ["tenants:read", "tenants:create"],
      "partners:manage": ["partners:read"],
      "platform:ops": ["platform:read"],
    },
  );
});

Deno.test(
  "permissions: a refusal names the permission that earlier releases named",
  withApi(async (api) => {
    const { secret: key } = await api.key({ permissions: ["audit:read"] });
    const { error } = (await api.call("GET", "/v1/tenants", { key })).body;
    assert.deepEqual(error.details, { required: "tenants:manage" });
    assert.match(error.fix, /narrower tenants:read/);
  }),
);

Deno.test("permissions: the guide's table lists each one with its weakest role", async () => {
  const guide = await Deno.readTextFile(
    new URL("../../../../docs/reference/security.md", import.meta.url),
  );
  assert.deepEqual(
    Array.from(
      guide.matchAll(/^\| `(\w+:\w+)` .*\| (\w+) +\|$/gm),
      ([, name, role]) => [name, role!.toLowerCase()],
    ),
    ALL.map((
      name,
    ) => [
      name,
      ROLE_NAMES.find((role) => holds({ permissions: [...ROLES[role]] }, name)),
    ]),
  );
});

Deno.test(
  "roles: a test shows support no credential that the receiver repeats",
  withApi(async (api) => {
    const admin = await keyOf(api, "admin"),
      key = await keyOf(api, "support"),
      secret = "NotForSupport0123456789a";
    for (
      const settings of [
        { headers: { "x-plan": secret } },
        { auth: { type: "bearer", token: secret } },
        { integration: "slack", url: `https://chat.example.com/hooks/${secret}` },
      ]
    ) {
      const created = await api.call("POST", "/v1/webhooks", {
        key: admin,
        body: { url: URL_OK, events: ["*"], ...settings },
      });
      assert.equal(created.status, 201, created.text);
      const { body } = await api.call("POST", `/v1/webhooks/${created.body.id}/test`, { key });
      assert.equal(body.answer, "Unknown: ***");
    }
  }, { dialer: { dial: () => Promise.resolve(responseWith(404, "Unknown: NotForSupport0123456789a")) } }),
);
