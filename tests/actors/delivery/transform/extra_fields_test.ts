/** Code that release 0.4.0 delivered still delivers, and its author is told what has no effect. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { transformationKeys } from "../../../../lib/store/rows/transformations.ts";
import type { Json } from "../../../routes/api/support.ts";
import { check, type Row } from "../../../lib/runtime/sandbox/language/table.ts";
import { FAILS_ON_FIRST, returning, scene, URL } from "./support.ts";

Deno.test("transformation: a harmless extra field is ignored, in stored and in newly saved code", async () => {
  const extras = [
    "...event",
    "status: 200",
    "readers: ['a']",
    "cancel: 'false'",
    "get debug() { return d.no.such }",
    "contentType: 'application/json; charset=ISO-8859-1'",
    "method: 'post'",
    "cancel: 0",
    "cancel: ''",
    "skip: false",
    "contentType: 'json'",
  ];
  const payloads = [
    { url: "https://example.com/orders/1", method: "DELETE" },
    { id: 1, type: "a", data: {} },
    { cancelled: true, skip: true, header: { a: 1 } },
    { order: 1, cancel: true },
    { order: 1, cancel: "tomorrow" },
    { file: "a.txt", contentType: "text/plain" },
  ];
  await check('{"n":2.0,"contentType":"image/png"}', [
    ...extras.map((extra): Row => [`{ ${extra}, body: [1] }`, "[1]"]),
    ["(event.body = [1], event)", "[1]"],
    ["{ ...d, body: [d.contentType] }", '["image/png"]'],
    ["{ body: (12).toLocaleString('en_US') }", "12"],
    ["{ body: { 2: 'two' }[String(d.n)] }", "two"],
    ["{ body: { 2: 'two' }[`${d.n}`].length }", "3"],
  ]);
  for (const data of payloads) {
    await check(JSON.stringify(data), [["{ ...d, body: [1] }", "[1]"], [
      "{ ...d, body: [{ cancel: d.cancel, type: d.contentType }].length /* cancel */ }",
      "1",
    ]]);
  }
});

Deno.test("transformation: a payload's cancel counts if the code names it, or if the payload is a whole result", async () => {
  await check('{"order":1,"cancel":true}', [["{ ...d, body: 1, cancel: d.cancel }", "skipped"]]);
  await check('{"skip":true,"header":"a","cancel":false}', [
    ["{ body: 1, skip: d.skip }", /Did you mean "cancel"/],
    ["{ body: 1, skip: 1 }", /Did you mean "cancel"/],
    ["{ body: 1, header: {} }", /Did you mean "headers"/],
    ["((r) => (r.cancel = true, r))({ ...d, body: 1 })", "skipped"],
  ]);
  await check('{"body":1,"cancel":true}', [["d", "skipped"]]);
  await check('{"body":"a","contentType":"text/xml","method":"POST"}', [["d", "text/xml|a"]]);
});

Deno.test(
  "transformation: saving warns of extra fields, before the endpoint has an event",
  scene(async ({ tenant, call, set }) => {
    const cases: [code: string, warning: RegExp][] = [
      ["(e) => ({ ...e, body: e.data })", /ignores the other fields of e\.$/],
      ["(e) => { e.body = e.data; return e }", /ignores the other fields of e\.$/],
      ["(e) => Object.assign({ 'a b': 1 }, e.data, { body: 1 })", /"a b", the other fields of e\.data\.$/],
      ["(e) => e.data.test ? { cancel: true } : { body: e.data.a.b, status: 200 }", /ignores "status"\.$/],
      [
        "f; function f(e) { return g(e) } const g = () => { const r = { body: 1 }; r.n = 1; return r }",
        /"n"/,
      ],
      ["() => ({ body: 1, method: 'PUT' })", /cannot have this "method"\. Every request is a POST/],
      ["(e) => ({ body: 1, url: e.data.url })", /cannot have this "url"/],
      ["(e) => ({ body: 1, skip: e.data.test })", /"skip"\. Did you mean "cancel"/],
      ["(e) => e", /names no body.*Events may wait/],
      ["() => ({ body: 1, header: {} })", /Did you mean "headers"\? Events may wait/],
      ["(e) => ({ body: { ...e, body: 1, n: 2 }, cancel: e.data.test, contentType: 'a/json' })", /^$/],
      [
        "function f(e) { const body = e.a.map((n) => { return { n } }); return e.b ? f(e.b) : { body } }",
        /^$/,
      ],
    ];
    for (const [code, warning] of cases) {
      const { warnings = [] } = await set(`export default ${code}`);
      assert.match(warnings.map(({ message }: Json) => message).join(" "), warning, code);
    }
    const transformation = { code: returning("{ body: 1, status: 200 }") };
    const created = await call("POST", `/v1/tenants/${tenant.id}/webhooks`, {
      url: URL,
      events: ["*"],
      transformation,
    });
    assert.deepEqual(created.warnings.map(({ path }: Json) => path), ["transformation.code"]);
  }),
);

Deno.test(
  "transformation: extra fields are delivered, and a try-out names them",
  scene(async ({ w, tenant, path, call, set, bodies }) => {
    const code = returning("{ ...event, body: (1000).toLocaleString('en') }");
    await set(code);
    await w.done(w.append(tenant, 1));
    await w.advance(1_000);
    assert.deepEqual(bodies(), ["1,000"]);
    const { results: [tried] } = await call("POST", `${path}/try`, { code });
    assert.match(tried.warnings.join("\n"), /ignores "id", "type"/);
  }),
);

Deno.test(
  "U1: an event that waits by the rules of an earlier release is run again, once",
  scene(async ({ w, tenant, id, set, bodies, outputs }) => {
    await set(FAILS_ON_FIRST);
    await w.done(w.append(tenant, 1));
    await w.advance(1_000);
    const [error] = await outputs(), key = transformationKeys.transformation(id, 1);
    const { value } = await w.store.get(key);
    await w.store.atomic().set(key, { ...value, code: returning("{ ...event, body: 7 }") }).commit();
    await w.jump(62 * MINUTE_MS); // the cached code expires
    await w.done(w.first.system.sweep());
    await w.advance(1_000);
    assert.deepEqual(bodies(), []);
    await w.store.atomic().set(error!, { error: "The function returns the event itself." }).commit();
    await w.done(w.first.system.sweep());
    await w.advance(1_000);
    assert.deepEqual(bodies(), ["7"]);
  }),
);
