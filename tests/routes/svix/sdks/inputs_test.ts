/** Every input of Svix's SDK is read, refused or declared harmless. These tests fail when the SDK gains one. */
import assert from "node:assert/strict";
import { Svix as Svix199 } from "svix-1.99";
import { Svix as Newest } from "svix-2";
import * as z from "zod";
import type { Route } from "../../../../routes/server/table.ts";
import { svixRoutes } from "../../../../routes/svix/all.ts";
import type { Json } from "../../api/support.ts";
import { nameOf } from "../../api/things.ts";
import { rowOf } from "./contracts.ts";
import { type Operation, operationsOf } from "./surface.ts";

/** The inputs that a row accepts without obeying them. The row's schema has the reason. */
const HARMLESS = ["POST /api/v1/app/{tenant_id}/msg tags"];

/** Rows that only older SDKs and deployment templates call. */
const NOT_IN_NEWEST = [
  "GET /api/v1/app/{tenant_id}/msg/{msg_id}/attempt",
  "GET /api/v1/app/{tenant_id}/msg/{msg_id}/endpoint/{endpoint_id}/attempt",
  "GET /api/v1/health/ping",
  "POST /api/v1/auth/dashboard-access/{app_id}",
];

/** The JSON Schema of a field of the row's body. Undefined: the row does not declare it. */
function declaredField(row: Route, path: string): Json {
  const propertiesOf = (schema: Json): Json => schema?.properties ?? schema?.anyOf?.[0].properties;
  const body = z.toJSONSchema(row.body!, { io: "input", unrepresentable: "any" });
  return path.split(".").reduce((schema, name) => propertiesOf(schema)?.[name], body);
}

function compare(operations: Operation[]): { unknown: string[]; ignored: string[]; called: Set<Route> } {
  const unknown: string[] = [], ignored: string[] = [], called = new Set<Route>();
  for (const operation of operations) {
    const row = rowOf(operation);
    if (row === undefined) continue; // it gets 501
    called.add(row);
    const inputs = [
      ...operation.query.map((name) => [`?${name}`, row.query[name]]),
      ...operation.body.map((path) => [path, declaredField(row, path)]),
    ];
    for (const [name, schema] of inputs) {
      if (schema === undefined) unknown.push(`${nameOf(row)} ${name}`);
      else if (schema.description?.startsWith("Ignored: ")) ignored.push(`${nameOf(row)} ${name}`);
    }
  }
  return { unknown, ignored, called };
}

Deno.test("each field and query name of the newest SDK is read, refused or listed as harmless", async () => {
  const { unknown, ignored, called } = compare(await operationsOf(Newest));
  assert.deepEqual(unknown, [], "obey each, or declare it as `unsupported` or `ignored`");
  assert.deepEqual(ignored, HARMLESS);
  assert.deepEqual(svixRoutes.filter((row) => !called.has(row)).map(nameOf).sort(), NOT_IN_NEWEST);
});

Deno.test("no input of the last SDK 1.x is refused as unknown", async () => {
  const { unknown, ignored, called } = compare(await operationsOf(Svix199));
  assert.deepEqual([unknown, ignored], [[], HARMLESS]);
  assert.ok(called.size >= svixRoutes.length - NOT_IN_NEWEST.length);
});

Deno.test("the comparison notices a new query name, a new field and a new field of a nested model", async () => {
  const message = (await operationsOf(Newest))
    .find(({ method, path }) => method === "POST" && path === "/api/v1/app/x/msg")!;
  assert.ok(message.body.includes("application.uid") && message.query.includes("with_content"));
  const grown = { ...message, query: [...message.query, "a"], body: [...message.body, "b", "application.c"] };
  assert.deepEqual(compare([grown]).unknown.map((text) => text.split(" ").at(-1)), [
    "?a",
    "b",
    "application.c",
  ]);
});
