/** An endpoint's `metadata`, `external_id` and `svix_id`. */
import assert from "node:assert/strict";
import { createEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { makeCommitter } from "../../../../lib/store/commit/committer.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { type Json, refused, URL_OK } from "../../../routes/api/support.ts";
import { type Tenant, withTenant } from "./support.ts";

async function found(t: Tenant, name: string): Promise<string[]> {
  const { body } = await t.call(
    "GET",
    `/v1/tenants/${t.id}/webhooks?external_id=${encodeURIComponent(name)}`,
  );
  return body.data.map(({ id }: Json) => id);
}

Deno.test(
  "metadata: it survives other changes, and leaves no column when empty",
  withTenant(async (t) => {
    const metadata = { plan: "pro", "two\nlines": "é😀", empty: "" }, { id } = await t.created({ metadata });
    const patch = async (body: object) => (await t.call("PATCH", `/v1/webhooks/${id}`, body)).body.metadata;
    assert.deepEqual(await patch({ description: "other" }), metadata);
    for (const none of [null, { plan: null, "two\nlines": null, empty: null }]) {
      await patch({ metadata });
      assert.deepEqual(await patch({ metadata: none }), {});
      assert.ok(!("metadata" in (await t.api.services.kv.get(endpointKeys.endpoint(id))).value!));
    }
    refused(await t.create({ metadata: { n: 1 } }), 400, "invalid_request", ["metadata.n"]);
    const manyKeys = Object.fromEntries(Array.from({ length: 1_300 }, (_, i) => [i.toString(36), ""]));
    const events = Array.from({ length: 200 }, (_, i) => `a${i}.${"x".repeat(115)}`);
    const large = { key: t.w.platform, body: { url: URL_OK, events, metadata: manyKeys } };
    refused(await t.api.call("POST", "/v1/webhooks", large), 400, "invalid_request", ["metadata"]);
  }),
);

Deno.test(
  "external_id: it finds its endpoint in its scope alone, and is free once changed, cleared or deleted",
  withTenant(async (t) => {
    const name = "ü/&".padEnd(256, "x"), first = await t.created({ external_id: name });
    assert.deepEqual([await found(t, name), await found(t, first.id), await found(t, "none")], [[first.id], [
      first.id,
    ], []]);
    const taken = await t.create({ external_id: name });
    refused(taken, 409, "already_exists");
    assert.deepEqual(taken.body.error.details, { field: "external_id", webhook_id: first.id });
    const foreign = await t.api.call("POST", `/v1/tenants/${t.w.lone}/webhooks`, {
      key: t.w.loneKey,
      body: { url: URL_OK, events: ["*"], external_id: name },
    });
    assert.equal(foreign.status, 201);
    assert.deepEqual(await found(t, foreign.body.id), []);

    let holder = first.id;
    for (
      const [method, body] of [["PATCH", { external_id: "renamed" }], ["PATCH", { external_id: null }], [
        "DELETE",
      ]] as const
    ) {
      await t.call(method, `/v1/webhooks/${holder}`, body);
      assert.deepEqual(await found(t, name), [], method);
      holder = (await t.created({ external_id: name })).id;
    }
    refused(
      await t.call("PATCH", `/v1/webhooks/${holder}`, { external_id: "renamed" }),
      409,
      "already_exists",
    );
    assert.equal((await t.call("PATCH", `/v1/webhooks/${holder}`, { external_id: name })).status, 200);
    for (const external_id of ["", "x".repeat(257), "a ", "a\nb", first.id, 42]) {
      refused(await t.create({ external_id }), 400, "invalid_request", ["external_id"]);
    }
  }),
);

Deno.test(
  "svix_id: it shares the namespace, outlives an equal external_id, and never changes",
  withTenant(async (t) => {
    const { id } = await t.created({ svix_id: "ep_1", external_id: "ep_1" });
    await t.call("PATCH", `/v1/webhooks/${id}`, { external_id: "mine" });
    assert.deepEqual(await found(t, "ep_1"), [id]);
    for (const fields of [{ external_id: "ep_1" }, { svix_id: "mine" }, { svix_id: id }]) {
      refused(await t.create(fields), 409, "already_exists");
    }
    refused(await t.call("PATCH", `/v1/webhooks/${id}`, { svix_id: "ep_2" }), 400, "invalid_request");
  }),
);

Deno.test(
  "external_id: of requests that race for one, exactly one gets it",
  withTenant(async (t) => {
    const others = [await t.created(), await t.created(), await t.created()];
    const renames = others.map(({ id }) => t.call("PATCH", `/v1/webhooks/${id}`, { external_id: "a" }));
    assert.deepEqual((await Promise.all(renames)).map(({ status }) => status).sort(), [200, 409, 409]);
    const scope = { level: "tenant", tenant: t.w.p.tenant } as const;
    const creates = await Promise.allSettled([1, 2, 3].map(() => {
      const instance = { ...t.api.services, committer: makeCommitter(t.api.services.kv, { maxInFlight: 1 }) };
      return createEndpoint(instance, scope, { url: URL_OK, events: ["*"], external_id: "b" }, null);
    }));
    assert.deepEqual(creates.map((one) => one.status === "rejected" ? one.reason.status : 201).sort(), [
      201,
      409,
      409,
    ]);
  }),
);

Deno.test(
  "U1: a name is free after release 0.7.0 deleted its endpoint and left the index row",
  withTenant(async (t) => {
    const key = endpointKeys.endpoint((await t.created({ external_id: "a" })).id);
    await t.api.kv.set(key, { ...(await t.api.services.kv.get(key)).value, deleted_at: t.api.now });
    assert.deepEqual(await found(t, "a"), []);
    const { id } = await t.created({ external_id: "a" });
    assert.deepEqual(await found(t, "a"), [id]);
  }),
);
