/** Requests that `/v1` refuses or reads differently, and that work on `/api/v1` as they do in Svix. */
import assert from "node:assert/strict";
import { TENANT_CACHE_MS } from "../../../actors/outbox/owner.ts";
import { bareBody } from "../../../lib/events/bare_body.ts";
import { URL_OK } from "../api/support.ts";
import { send, storedEvent, withSecondInstance } from "./messages/support.ts";
import { failed, invalidFields, succeeded, type SvixApi, withSvixApi } from "./support/api.ts";

Deno.test(
  "a uid can be changed and removed, and messages follow it on every instance",
  withSvixApi((api) =>
    withSecondInstance(api, async (second) => {
      const expect = async (instance: SvixApi, uid: string, app: { id: string }): Promise<void> => {
        const { id } = succeeded(await send(instance, {}, uid), 202);
        succeeded(await api.svix("GET", `/app/${app.id}/msg/${id}`));
      };
      const first = await api.app("a");
      for (const instance of [api, second]) await expect(instance, "a", first);
      assert.equal(succeeded(await api.svix("PATCH", "/app/a", { uid: "b" })).uid, "b");
      const next = await api.app("a");
      second.now += TENANT_CACHE_MS;
      for (const instance of [api, second]) {
        await expect(instance, "a", next);
        await expect(instance, "b", first);
      }
      failed(await api.svix("PATCH", "/app/b", { uid: "a" }), 409, "conflict");
      assert.equal(succeeded(await api.svix("PUT", "/app/b", { name: "C", uid: "c" })).id, first.id);
      assert.equal(succeeded(await api.svix("PATCH", "/app/c", { uid: null })).uid, null);
      for (const uid of ["b", "c"]) failed(await send(api, {}, uid), 404, "not_found");
    })
  ),
);

Deno.test(
  "a payload with a cut emoji, a key twice or deep nesting keeps its bytes; the rest of the request stays strict",
  withSvixApi(async (api) => {
    await api.app("acme");
    const post = (rest: string) =>
      api.call("POST", "/api/v1/app/acme/msg", {
        key: api.token,
        body: `{"eventType":"t.a", "payload" : ${rest} }`,
      });
    const payloads = [
      String.raw`{"a":"\ud83d"}`,
      String.raw`{"\uDE00": "\\ud83d ä"}`,
      `{"a":"${"\\ud83d ".repeat(9_000)}"}`,
      `{"a":1, "long":[${"1,".repeat(9_000)}1], "a":2}`,
      `{"a":${"[".repeat(200)}${"]".repeat(200)}}`,
    ];
    for (const payload of payloads) {
      const { id, channels } = succeeded(await post(`${payload},"channels":["c"]`), 202);
      const { body, raw_type } = await storedEvent(api, id);
      assert.deepEqual([JSON.parse(new TextDecoder().decode(bareBody(body!))), raw_type, channels], [
        payload,
        "application/json",
        ["c"],
      ]);
    }
    for (
      const rest of ['{"a":1,"a":}', '{"a":"\\ud8"}', '{},"payload":{}', '{"a":1,"a":2},"eventId":"\\ud83d"']
    ) {
      assert.deepEqual(invalidFields(await post(rest)), ["body"], rest);
    }
  }),
);

Deno.test(
  "an endpoint keeps its version, and its password while the origin stays",
  withSvixApi(async (api) => {
    await api.app("acme");
    const call = (method: string, body?: unknown, part = "") =>
      api.svix(method, `/app/acme/endpoint/e${part}`, body);
    const auth = async () =>
      (await api.call("GET", "/v1/tenants/acme/webhooks", { key: api.token })).body.data[0].auth?.type;
    const withPassword = URL_OK.replace("//", "//u:p@");
    const { url } = succeeded(await call("PUT", { url: withPassword, uid: "e", version: 2 }), 201);
    assert.equal(succeeded(await call("PATCH", { url: `${url}/v2` })).version, 2);
    assert.equal(succeeded(await call("PATCH", { version: 3 })).version, 3);
    assert.equal(succeeded(await call("PUT", { url: `${url}?a=1`, uid: "e" })).version, 1);
    assert.equal(await auth(), "basic");

    succeeded(await call("PUT", { headers: { Authorization: "Bearer x", "a.b": "1" } }, "/headers"), 204);
    succeeded(await call("PATCH", { url: withPassword }));
    assert.equal(await auth(), undefined);
    succeeded(await call("PUT", { headers: { "X.Real.IP": "1" } }, "/headers"), 422);
  }),
);
