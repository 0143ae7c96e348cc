/** Creating, editing and deleting event types in the console. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { MAX_SCHEMA_BYTES } from "../../../../actors/event_types/documented.ts";
import { type Budget, UNBOUNDED } from "../../../../lib/runtime/budget.ts";
import { readLargeForm } from "../../../../routes/console/forms/large_form.ts";
import { URL_OK, withApi, world } from "../../api/support.ts";
import { signedIn } from "../support.ts";
import { errorAt, fill, formOf, submit } from "./support.ts";
import { fullSizeTest } from "../../../support/sizes.ts";

const NEW = "/console/platform/event-types/new";

Deno.test(
  "console types: any name works, pasted JSON is stored as the API stores it, and an edit keeps other fields",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api), visitor = await signedIn(api, key);
    const schema = '\ufeff{\r\n\t"properties": {"id": {"maximum": 18446744073709551615}}\r\n}\r\n';
    const example = '{"id": 9007199254740993, "note": "</textarea> &amp; é  x"}';
    for (const name of ["new", "orders/edit", "jira:issue_created", "a/../b"]) {
      const path = `/v1/event-types/${encodeURIComponent(name)}`;
      const created = await fill(visitor, NEW, { name, schema, example, description: "One\nTwo" });
      assert.match((await visitor.get(created.location!)).text, /The type is saved/, name);
      const form = await visitor.get(`/console/platform/event-types/edit/${encodeURIComponent(name)}`);
      const meanwhile = {
        schemas: { 1: { type: "object" } },
        archived: true,
        feature_flags: ["beta"],
        example: { id: 1 },
      };
      assert.ok(
        (await api.call("GET", path, { key })).text.includes(
          '{"id":9007199254740993,"note":"</textarea> &amp; é  x"}',
        ),
      );
      await api.call("PATCH", path, { key, body: meanwhile });
      assert.equal((await submit(visitor, form, { group: "shop", deprecated: "true" })).status, 303);
      const { body, text } = await api.call("GET", path, { key });
      assert.deepEqual(body, {
        ...body,
        ...meanwhile,
        description: "One\nTwo",
        group: "shop",
        deprecated: true,
      });
      assert.match(text, /"maximum":18446744073709551615/);
    }
    await fill(visitor, "/console/platform/event-types/edit/new", { schema: "", example: "", group: "" });
    const { body } = await api.call("GET", "/v1/event-types/new", { key });
    assert.deepEqual([body.schema, body.example, body.group, body.schemas], [{}, null, null, {
      1: { type: "object" },
    }]);
    await fill(visitor, NEW, { name: "new", tenant_id: lone });
    await fill(visitor, `/console/${lone}/event-types/new`, { name: "own" });
    const own = (await api.call("GET", `/v1/tenants/${lone}/event-types`, { key })).body.data;
    assert.deepEqual(own.map(({ name }: { name: string }) => name), ["own", "new"]);
    assert.match(
      (await fill(visitor, NEW, { name: "typo", schema: '{"flavour":[]}' })).text,
      /ignored[^]*flavour/,
    );
  }),
);

Deno.test(
  "console types: an error stands at its field, and what was typed stays",
  withApi(async (api) => {
    const { platform: key } = await world(api), visitor = await signedIn(api, key);
    await api.call("PUT", "/v1/event-types/taken", { key, body: { description: "first" } });
    const table: [fields: Record<string, string>, id: string, message: RegExp][] = [
      [{ schema: '\n{\n  "type": "object",\n}' }, "schema", /line [34], column \d/],
      [{ example: '{"a": 1, "a": "</textarea>"}' }, "example", /line 1, column \d/],
      [{ example: '1, "archived": true' }, "example", /line 1/],
      [{ schema: '{"type": "text"}' }, "schema", /type/],
      [{ schema: '{"required": ["id"]}', example: "{}" }, "example", /id/],
      [{ name: "taken" }, "name", /already exists/],
      [{ name: "two words" }, "name", /letters/],
      [{ name: "" }, "name", /letters/],
      [{ name: "endpoint.failing" }, "name", /reserved/],
      [{ group: "a b" }, "group", /letters/],
      [{ description: "a".repeat(8_001) }, "description", /8,?000/],
    ];
    for (const [fields, id, message] of table) {
      const typed = { name: "order.paid", description: "Typed", ...fields },
        got = await fill(visitor, NEW, typed);
      assert.match(errorAt(got, id), message, JSON.stringify(fields));
      const shown = formOf(got).fields;
      for (const [name, text] of Object.entries(typed)) assert.equal(shown[name]!.replaceAll("\r", ""), text);
    }
    const edit = await visitor.get("/console/platform/event-types/edit/taken");
    const refused = await submit(visitor, edit, { schema: '{"type":"object"}', example: "{" });
    await submit(visitor, refused, { example: "{}" });
    const { body } = await api.call("GET", "/v1/event-types/taken", { key });
    assert.deepEqual([body.description, body.schema], ["first", { type: "object" }]);
    await api.call("DELETE", "/v1/event-types/taken", { key });
    const late = await submit(visitor, edit, { description: "late" });
    assert.match(late.text, /deleted or replaced/);
    await submit(visitor, late);
    assert.equal((await api.call("GET", "/v1/event-types/taken", { key })).body.description, "late");
  }),
);

fullSizeTest(
  "console types: a schema near the size limit fits through the form, indented",
  withApi(async (api) => {
    const key = (await api.key()).secret, visitor = await signedIn(api, key);
    const fields = Array.from({ length: 1_000 }, (_, i) => [`f${i}`, { description: "é€".repeat(95) }]);
    const schema = { properties: Object.fromEntries(fields) }, text = JSON.stringify(schema, null, 8);
    assert.ok(new Blob([JSON.stringify(schema)]).size > 0.95 * MAX_SCHEMA_BYTES);
    assert.equal((await fill(visitor, NEW, { name: "large", schema: text })).status, 303);
    assert.equal(
      (await fill(visitor, "/console/platform/event-types/edit/large", { group: "g" })).status,
      303,
    );
    assert.deepEqual((await api.call("GET", "/v1/event-types/large", { key })).body.schema, schema);
    const over = JSON.stringify({ description: "a".repeat(MAX_SCHEMA_BYTES) });
    const got = await fill(visitor, NEW, { name: "larger", schema: over });
    assert.match(errorAt(got, "schema"), /at most 524288 bytes/);
    assert.equal(formOf(got).fields.schema, over);
    const long = await fill(visitor, NEW, { name: "long", description: "<".repeat(500_000) });
    assert.equal(errorAt(long, "description"), "is too long");
    assert.ok(long.text.length < 500_000, "L1: only the JSON fields are shown again at any length");
  }),
);

Deno.test("L1: a large form is decoded in pieces, and no character is cut between them", async () => {
  let pieces = 0;
  const counting: Budget = { run: async (_, work) => (pieces++, work()) }, schema = "€ ".repeat(100_000);
  const bytes = new TextEncoder().encode(String(new URLSearchParams({ schema })));
  assert.ok((await readLargeForm(bytes, counting)).get("schema") === schema);
  assert.equal(pieces, 4);
});

Deno.test("console types: the reader of large forms agrees with URLSearchParams", async () => {
  const part = fc.constantFrom("a", "=", "+", "%", "%4", "%41", "%zz", "%C3%A9", "%C3", "%EF%BB%BF", "%26");
  const field = fc.array(part, { minLength: 1 }).map((parts) => parts.join(""));
  await fc.assert(
    fc.property(fc.array(field), async (fields) => {
      const text = fields.join("&"), form = await readLargeForm(new TextEncoder().encode(text), UNBOUNDED);
      const expected = new URLSearchParams(text);
      for (const one of [form, expected]) one.sort();
      assert.deepEqual([...form], [...expected]);
    }),
    { seed: 1 },
  );
});

Deno.test(
  "console types: the confirmation lists the subscribers in reach, and wider types cannot be changed",
  withApi(async (api) => {
    const { platform: key, p, q } = await world(api);
    for (const name of ["order.paid", "user.created"]) {
      await api.call("PUT", `/v1/event-types/${name}`, { key });
    }
    const endpoints = [[p, "order.paid"], [p, "user.created"], [q, "order.*"], [q, "*"]] as const;
    for (const [i, [{ tenant }, type]] of endpoints.entries()) {
      const body = { url: URL_OK, events: [type], description: `Hook ${i}` };
      await api.call("POST", `/v1/tenants/${tenant}/webhooks`, { key, body });
    }
    const operator = await signedIn(api, key), partner = await signedIn(api, p.key);
    const confirmation = await operator.get("/console/platform/event-types/delete/order.paid");
    assert.deepEqual(confirmation.text.match(/Hook \d/g)!.sort(), ["Hook 0", "Hook 2", "Hook 3"]);
    const base = `/console/${p.id}/event-types`;
    for (const action of ["edit", "delete"]) {
      assert.equal((await partner.get(`${base}/${action}/order.paid`)).status, 404);
    }
    assert.equal(
      (await partner.post(`${base}/edit/order.paid`, { whose: "platform", group: "g" })).status,
      404,
    );
    const foreign = await fill(partner, `${base}/new`, { name: "order.paid", tenant_id: q.tenant });
    assert.equal(errorAt(foreign, "tenant_id"), "was not found");
    await fill(partner, `${base}/new`, { name: "order.paid" });
    assert.deepEqual((await partner.get(`${base}/delete/order.paid`)).text.match(/Hook \d/g), ["Hook 0"]);
    await submit(operator, confirmation);
    assert.equal((await api.call("GET", "/v1/event-types/order.paid", { key })).status, 404);
  }),
);
