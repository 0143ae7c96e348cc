/** Versions, the try-out and tests, and who may see what of them. */
import assert from "node:assert/strict";
import { CODE_VERSIONS_KEPT, MAX_CODE_CHARS } from "../../../../lib/runtime/sandbox/limits.ts";
import { JsonText } from "../../../../routes/console/ui/json_text.tsx";
import { changesOf } from "../../../../routes/console/pages/endpoint/settings/transformation/changes.ts";
import { type Json, refused } from "../../../routes/api/support.ts";
import { FAILS_ON_FIRST, RANDOM, returning, scene } from "./support.ts";

Deno.test(
  "transformation: each change is a version that says who made it, and one can go back",
  scene(async ({ api, key, tenant, path, call, set }) => {
    const ann = await api.key({ name: "Ann", level: "tenant", tenant_id: tenant.id });
    await set(RANDOM);
    for (let i = 0; i < 2; i++) await call("DELETE", path);
    await api.call("PUT", path, { key: ann.secret, body: { version: 1 } });
    const { body: { version, versions } } = await api.call("GET", path, { key: ann.secret });
    assert.deepEqual([version, versions[0].key_id], [3, ann.row.id]);
    assert.deepEqual(versions.map((one: Json) => [one.code, one.key_name]), [[RANDOM, "Ann"], [null, null], [
      RANDOM,
      null,
    ]]);
    assert.equal((await call("GET", "/v1/audit-events")).data[0].action, "webhook.transformation_changed");
    for (let i = 0; i < CODE_VERSIONS_KEPT; i++) await set(`${RANDOM}//`.padEnd(MAX_CODE_CHARS, "€"));
    assert.equal((await call("GET", path)).versions.length, CODE_VERSIONS_KEPT);
    refused(await api.call("PUT", path, { key, body: { version: 1 } }), 400, "invalid_request", ["version"]);
  }),
);

Deno.test(
  "transformation: code that does not load is refused",
  scene(async ({ api, key, path, call }) => {
    const codes = ["export default (", "export default 1", `import "node:fs"; ${RANDOM}`];
    for (const body of [...codes.map((code) => ({ code })), {}, { code: RANDOM, ready: "slack" }]) {
      refused(await api.call("PUT", path, { key, body }), 400, "invalid_request", ["code"]);
    }
    assert.deepEqual(await call("GET", path), { version: null, waiting: 0, error: null, versions: [] });
  }),
);

Deno.test(
  "S1: a try-out takes what waits and the endpoint's last events, and sends and keeps nothing",
  scene(async ({ w, tenant, path, call, set, bodies, outputs }) => {
    const tried = async () =>
      (await call("POST", `${path}/try`, { code: returning("{ body: event.data.n ?? event.type }") }))
        .results.map(({ output, waiting }: Json) => output.body + (waiting ? " waits" : ""));
    assert.deepEqual(await tried(), ["webhook.test"]);
    await set(FAILS_ON_FIRST);
    await w.done(w.append(tenant, 30));
    await w.done(w.append(await w.tenant(), 3));
    await w.done(w.append(tenant, [{ type: "webhook.disabled" }])); // no tenant's endpoint may see it
    const before = [bodies(), await outputs()];
    assert.deepEqual(await tried(), ["0 waits", "29", "28", "27", "26"]);
    assert.deepEqual([bodies(), await outputs()], before);
  }),
);

Deno.test(
  "transformation: a key that may not read events sees no try-out, output or error",
  scene(async ({ w, api, tenant, base, path, call, set }) => {
    await set(FAILS_ON_FIRST);
    await w.done(w.append(tenant, 2));
    const { secret: key } = await api.key({ permissions: ["webhooks:manage"] });
    refused(await api.call("POST", `${path}/try`, { key, body: { version: 1 } }), 403, "permission_denied");
    assert.partialDeepStrictEqual((await api.call("GET", path, { key })).body, { waiting: 1, error: null });
    const { data: [{ id }] } = await call("GET", `${base}/deliveries`);
    assert.equal((await api.call("GET", `${base}/deliveries/${id}`, { key })).body.transformed, null);
  }),
);

Deno.test(
  "transformation: a test is transformed, and says when the code fails on it",
  scene(async ({ api, key, base, call, set, bodies }) => {
    await set(returning("{ body: [event.data.message] }"));
    const { id } = await call("POST", `${base}/test`);
    assert.equal((await call("GET", `${base}/deliveries/${id}`)).transformed.body, '["hello"]');
    await set(FAILS_ON_FIRST);
    refused(await api.call("POST", `${base}/test`, { key }), 409, "invalid_state");
    assert.deepEqual(bodies(), ['["hello"]']);
  }),
);

Deno.test("L1: a string without its last quote is marked by one search, not by one from each quote in it", async () => {
  const html = String(await JsonText({ text: '\\"'.repeat(9_999) }));
  assert.equal(html, `\\<span class="string">&quot;${"\\&quot;".repeat(9_998)}</span>`);
});

Deno.test("transformation: what a version changed, line by line", () => {
  assert.deepEqual(changesOf("a\nb\nc\nd\ne\nf", "a\nB\nc\nd\ne\nf"), [
    "  a",
    "- b",
    "+ B",
    "  c",
    "  d",
    "  …",
  ]);
  assert.deepEqual([changesOf("", "a"), changesOf("a", ""), changesOf("a", "a")], [["+ a"], ["- a"], []]);
});
