import assert from "node:assert/strict";
import { Svix } from "svix-1.99";
import { blocksOf, ROOT } from "../../docs/support/blocks.ts";
import { svixRoutes } from "../../../routes/svix/all.ts";
import { listen, succeeded, withSvixApi } from "./support/api.ts";

const PAGE = "docs/guides/svix.md";
const shapeOf = (path: string) => path.replace(/\{\w+\}/g, "{}");

Deno.test("docs: the table of routes is the route table", async () => {
  const section = (await Deno.readTextFile(`${ROOT}docs/reference/svix-api.md`)).split("## Routes")[1]!.split(
    "\n## ",
  )[0]!;
  const documented = section.split("\n").filter((line) => line.startsWith("| `")).flatMap((line) => {
    const [, paths, methods] = line.split("|");
    return [...paths!.matchAll(/`(.+?)`/g)].flatMap(([, short]) => {
      const path = short!.replace(/^E/, "A/endpoint/{endpoint}").replace(/^A/, "/app/{app}");
      return methods!.trim().split(", ").map((method) => `${method} /api/v1${shapeOf(path)}`);
    });
  });
  assert.deepEqual(documented.sort(), svixRoutes.map((row) => `${row.method} ${shapeOf(row.path)}`).sort());
});

Deno.test(
  "docs: the first example sends a message",
  withSvixApi(async (api) => {
    await using server = listen(api);
    const [{ code }] = await blocksOf(PAGE), env = { PYLOTA_KEY: api.token, PYLOTA_URL: server.serverUrl };
    assert.match(code, /serverUrl: process\.env\.PYLOTA_URL/); // or the SDK would dial Svix
    await new Function("Svix", "process", `return (async () => { ${code} })()`)(Svix, { env });
    const { data } = succeeded(await api.svix("GET", "/app/customer_42/msg"));
    assert.deepEqual(data.map(({ payload }: { payload: unknown }) => payload), [{ order_id: "ord_1" }]);
  }),
);
