/** The policy fields `max_endpoints` and `readable_secrets`. */
import assert from "node:assert/strict";
import { readSecret } from "../../../../actors/accounts/endpoints/credentials/read_back.ts";
import { endpointLimitOf } from "../../../../actors/accounts/endpoints/limit.ts";
import { type Json, refused, URL_OK } from "../../../routes/api/support.ts";
import { withTenant } from "./support.ts";

Deno.test(
  "max_endpoints: a platform key sets it, it overrides the setting, and lowering it harms no endpoint",
  withTenant(async (t) => {
    refused(await t.setPolicy({ max_endpoints: 50 }, t.w.p.key), 403, "scope_denied");
    refused(await t.setPolicy({ max_endpoints: 201 }), 400, "invalid_request", ["policy.max_endpoints"]);
    t.api.services.endpointsPerTenant = 1;
    const { id } = await t.created();
    refused(await t.create(), 422, "webhook_limit_reached");
    await t.setPolicy({ max_endpoints: 3 });
    await t.created();
    await t.created();
    await t.setPolicy({ max_endpoints: null });
    const over = await t.create();
    assert.match(over.body.error.message, /3 already, and the limit is 1\./);
    assert.equal((await t.call("PATCH", `/v1/webhooks/${id}`, { description: "kept" })).status, 200);
    assert.equal((await t.call("GET", `/v1/tenants/${t.id}/webhooks`)).body.data.length, 3);

    const roomy = { kv: t.api.services.kv, endpointsPerTenant: 200 };
    const scope = { level: "tenant", tenant: t.w.p.tenant } as const;
    assert.equal(await endpointLimitOf(roomy, scope), 200);
    assert.equal(await endpointLimitOf(roomy, { level: "platform" }), 20);
  }),
);

Deno.test(
  "readable_secrets: only with it are values read back, each read audited and none logged",
  withTenant(async (t) => {
    const made = await t.created({ headers: { "X-Route": "blue-route", Authorization: "Bearer hidden" } });
    const path = `/v1/webhooks/${made.id}`;
    const reads = async () =>
      (await t.call("GET", "/v1/audit-events")).body.data.map(({ action }: Json) => action)
        .filter((action: string) => action.endsWith("_read"));
    assert.equal(made.secret_readable, undefined);
    for (const what of ["secret", "headers"]) {
      const answer = await t.call("GET", `${path}/${what}`);
      refused(answer, 403, "permission_denied");
      assert.match(answer.body.error.message, /readable_secrets/);
    }
    assert.deepEqual(await reads(), []);

    await t.setPolicy({ readable_secrets: true }, t.w.p.key);
    const read = await t.call("GET", `${path}/secret`);
    assert.deepEqual([read.body, read.headers.get("cache-control")], [{ secret: made.secret }, "no-store"]);
    assert.deepEqual((await t.call("GET", `${path}/headers`)).body, {
      headers: { "x-route": "blue-route" },
      sensitive: ["authorization"],
    });
    assert.deepEqual(await reads(), ["webhook.headers_read", "webhook.secret_read"]);
    const { body: rotated } = await t.call("POST", `${path}/rotate-secret`, {});
    assert.equal(rotated.secret_readable, true);
    assert.equal((await t.call("GET", `${path}/secret`)).body.secret, rotated.secret);
    for (const value of [made.secret, rotated.secret, "blue-route"]) {
      assert.ok(!t.api.lines.join().includes(value));
    }

    const reader = await t.api.key({
      level: "tenant",
      tenant_id: t.w.p.tenant,
      permissions: ["webhooks:read"],
    });
    refused(await t.api.call("GET", `${path}/secret`, { key: reader.secret }), 403, "permission_denied");
    const committer = { ...t.api.services.committer, commit: () => Promise.reject(new Error("disk full")) };
    await assert.rejects(readSecret({ ...t.api.services, committer }, made.id, null), /disk full/);
    await t.call("DELETE", path);
    refused(await t.call("GET", `${path}/secret`), 404, "webhook_not_found");

    const key = t.w.platform;
    const wide = await t.api.call("POST", "/v1/webhooks", { key, body: { url: URL_OK, events: ["*"] } });
    refused(
      await t.api.call("GET", `/v1/webhooks/${wide.body.id}/secret`, { key }),
      403,
      "permission_denied",
    );
  }),
);
