/** The rules that keep the OpenAPI documents usable for generators. The generators themselves run in the long tier. */
import assert from "node:assert/strict";
import { pascalCase } from "../../../../lib/json_schema/types/names.ts";
import { type Json, withApi, world } from "../support.ts";
import { withDocs } from "../../docs/with_docs.ts";

const NAMES = new URL("names.txt", import.meta.url);

const operationsOf = (paths: Json): Json[] =>
  Object.entries<Json>(paths).flatMap(([path, methods]) =>
    Object.entries<Json>(methods).map(([method, operation]) => ({ path, method, ...operation }))
  );
const bodyOf = (part: Json) => part?.content?.["application/json"]?.schema ?? [];

/** A schema and all that it holds or refers to. */
function* reachable(schema: Json, classes: Json = {}): Generator<Json> {
  yield schema;
  const { $ref, properties = {}, items, additionalProperties, anyOf, oneOf, allOf } = schema;
  const inner = [
    classes[$ref?.split("/").at(-1)],
    Object.values(properties),
    items,
    additionalProperties,
    anyOf,
    oneOf,
    allOf,
  ];
  for (const child of inner.flat()) if (typeof child === "object") yield* reachable(child, classes);
}

const optionalFields = ({ properties = {}, required = [] }: Json) =>
  Object.entries<Json>(properties).filter(([name]) => !required.includes(name));

Deno.test("openapi: the documents", (t) =>
  withDocs(async (api) => {
    const { body: full, text: fullText } = await api.call("GET", "/openapi.json");
    const { body: document, text } = await api.call("GET", "/openapi-webhooks.json");
    const classes = document.components.schemas, operations = operationsOf(document.paths);
    const within = (schemas: Json[]) => schemas.flatMap((schema) => [...reachable(schema, classes)]);
    const requests = within(operations.flatMap(({ requestBody }) => bodyOf(requestBody)));
    const responses = within(operations.flatMap(({ responses }) => Object.values(responses).flatMap(bodyOf)));

    await t.step("a DELETE has no header, which Go and Java would make an argument of each call", () => {
      const withHeaders = [...operations, ...operationsOf(full.paths)]
        .filter(({ parameters }) => parameters.some((parameter: Json) => parameter.in === "header"));
      assert.deepEqual(new Set(withHeaders.map(({ method }) => method)), new Set(["post"]));
    });

    await t.step(
      "operations and classes keep their names: after adding one, run with UPDATE_GOLDEN=1",
      async () => {
        const names = [
          ...operations.map(({ method, path, tags, operationId }) =>
            `${tags}.${operationId} ${method} ${path}`
          ),
          ...Object.keys(classes),
        ].sort();
        const known = (await Deno.readTextFile(NAMES)).split("\n").filter(Boolean);
        assert.deepEqual(known.filter((name) => !names.includes(name)), [], "programs compile against these");
        if (Deno.env.get("UPDATE_GOLDEN")) await Deno.writeTextFile(NAMES, names.join("\n") + "\n");
        else assert.deepEqual(names, known);
        assert.doesNotMatch(
          Object.keys(document.paths).join(),
          /identities|domains|suppressions|tgz|whl|docs|relay/,
        );
        assert.equal(
          full.paths["/v1/webhooks/{webhook_id}"].patch.operationId,
          "patch_webhooks_by_webhook_id",
        );
      },
    );

    await t.step("no name collides with another, or with one that a generator derives", () => {
      const derived = Object.entries<Json>(classes).flatMap(([name, { properties }]) =>
        Object.entries<Json>(properties).filter(([, field]) => field.enum || field.type === "object")
          .map(([field]) => name + pascalCase(field))
      );
      const all = [
        ...Object.keys(classes),
        ...derived,
        ...operations.map(({ operationId }) => `${pascalCase(operationId)}Response`),
      ];
      assert.deepEqual(all.filter((name, index) => all.indexOf(name) < index), []);
      const tags = new Set(operationsOf(full.paths).flatMap(({ tags }) => tags));
      assert.deepEqual(operationsOf(full.webhooks).filter((webhook) => tags.has(webhook.tags[0])), []);
    });

    await t.step("it has only forms that generators handle, and every object is a class that is used", () => {
      assert.doesNotMatch(text, /"(anyOf|oneOf|const|propertyNames|\$schema)":|"type":(\[|"null")/);
      assert.doesNotMatch(text + fullText, /\\[pP]\{/);
      assert.deepEqual(
        new Set([...requests, ...responses].filter(({ properties }) => properties)),
        new Set(Object.values(classes)),
      );
      for (const { $ref } of [...requests, ...responses]) {
        assert.ok(!$ref || $ref.split("/").at(-1) in classes, $ref);
      }
    });

    await t.step("one class covers each result of a call, and stays open for later releases", () => {
      for (const { operationId, responses: { default: _, ...successes } } of operations) {
        assert.ok(new Set(Object.values(successes).map((one) => bodyOf(one).$ref)).size === 1, operationId);
      }
      assert.deepEqual(Object.keys(classes.BatchResult.properties), [
        "tenant_id",
        "event",
        "duplicate",
        "warnings",
        "error",
      ]);
      assert.equal(classes.BatchResult.required, undefined);
      assert.deepEqual(
        optionalFields(classes.PortalLink).map(([name]) => name),
        ["url"],
        "a repeat lacks it",
      );
      assert.deepEqual(
        responses.filter((one) => one.enum || one.pattern || one.additionalProperties === false),
        [],
      );
      assert.deepEqual(document.paths["/v1/export/events"].get.responses[200].content["text/csv"].schema, {
        type: "string",
      });
    });

    await t.step("neither makes a client send a field that was not set", () => {
      for (const [name, field] of requests.flatMap(optionalFields)) {
        assert.ok(field.type || field.$ref || field.allOf, name);
        assert.equal(field.default, undefined, name);
        if (field.type === "array" || field.type === "object") assert.ok(field.nullable, name);
        if (field.nullable) assert.ok(field["x-omitempty"], name);
      }
      const updates = operationsOf(full.paths).filter(({ method }) => method === "patch" || method === "put");
      const fields = within(updates.flatMap(({ requestBody }) => bodyOf(requestBody))).flatMap(
        optionalFields,
      );
      assert.ok(fields.some(([name]) => name === "feature_flags"));
      for (const [name, field] of fields) {
        if (field.items) assert.equal(field.type === "array", "enum" in field.items, name);
        assert.ok(field.type || field.anyOf, name);
        const types = (field.anyOf ?? [field]).flatMap(({ type }: Json) => type);
        if (types.includes("null")) assert.ok(field["x-omitempty"], name);
      }
    });
  })());

Deno.test(
  "openapi: an export is plain text only for a client that asks for that first",
  withApi(async (api) => {
    const { platform: key } = await world(api);
    const cases = [["text/plain, text/csv, application/json", "plain"], ["text/plain, */*", "csv"], [
      "text/csv, text/plain",
      "csv",
    ]];
    for (const [accept, type] of cases) {
      const { headers } = await api.call("GET", "/v1/export/events", { key, headers: { accept } });
      assert.equal(headers.get("content-type"), `text/${type}; charset=utf-8`);
    }
  }),
);
