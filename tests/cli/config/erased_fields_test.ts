/** A file states the whole truth, so what it would erase needs confirmation. */
import assert from "node:assert/strict";
import { URL_OK } from "../../routes/api/support.ts";
import { type Operator, withOperator } from "./support.ts";

const TYPE = {
  description: "An order was paid.",
  schema: { type: "object" },
  example: { total: 1 },
  group: "orders",
  feature_flags: ["beta", "eu"],
  schemas: { 1: { type: "object" }, 2: { type: "object" } },
};
const HOOK = {
  url: URL_OK,
  all_tenants: true,
  events: ["order.paid", "order.sent"],
  filter: { total: 1 },
  headers: { "X-A": "1", "X-B": "2" },
  metadata: { team: "a", zone: "b" },
  auth: { type: "bearer", token: "t" },
  timeout_seconds: 5,
  catch_up: false,
  transformation: { code: "export default () => ({ body: {} });" },
};
const SOURCE = { forward_headers: ["X-A"], endpoints: { app: { url: URL_OK, description: "Ours" } } };
const WHOLE = {
  types: { "order.paid": TYPE, "order.sent": {} },
  branding: { name: "Shop", embed_origins: ["https://shop.example.com"] },
  endpoints: { crm: HOOK },
  sources: { github: SOURCE },
};

const withType = (change: object): object => ({ types: { "order.paid": { ...TYPE, ...change } } });
const withHook = (change: object): object => ({ endpoints: { crm: { ...HOOK, ...change } } });

/** The script is stopped, and `--yes` then makes the service match the file. */
async function expectErasure(o: Operator, words: string, file: object, erased: string): Promise<void> {
  const { text } = await o.expectNoWrite(1, words, file);
  assert.ok(text.includes(`loses what the file does not have: ${erased}. `), text);
  await o.expect(0, `${words} --yes`, file);
  await o.expectNoWrite(0, words, file);
}

Deno.test(
  "config apply: each field, header or member that a file lacks needs --yes, and config diff says so",
  withOperator(async (o) => {
    const cases: [file: object, erased: string][] = [
      [withType({ description: undefined }), "description"],
      [withType({ example: null, group: undefined }), "group, example"],
      [withType({ feature_flags: ["eu"] }), "beta of feature_flags"],
      [withType({ schemas: { 2: TYPE.schemas[2] } }), "1 of schemas"],
      [{ branding: { name: "Shop" } }, "embed_origins"],
      [withHook({ events: ["order.paid"] }), "order.sent of events"],
      [withHook({ filter: undefined }), "filter"],
      [withHook({ headers: { "X-A": "1" } }), "headers.x-b"],
      [withHook({ metadata: { team: "a" } }), "metadata.zone"],
      [withHook({ timeout_seconds: null }), "timeout_seconds"],
      [withHook({ catch_up: undefined }), "catch_up"],
      [withHook({ transformation: undefined }), "transformation"],
      [{ sources: { github: {} } }, "forward_headers"],
      [{ sources: { github: { ...SOURCE, endpoints: { app: { url: URL_OK } } } } }, "description"],
    ];
    for (const [file, erased] of cases) {
      await o.expect(0, "config apply --yes", WHOLE);
      assert.ok((await o.expectNoWrite(4, "config diff", file)).text.endsWith(`have: ${erased}`), erased);
      await expectErasure(o, "config apply", file, erased);
    }
  }),
);

Deno.test(
  "config apply: what a file adds or states anew needs no --yes",
  withOperator(async (o) => {
    await o.expect(0, "config apply", WHOLE);
    const files = [
      withType({ description: "Paid.", example: { total: 2 }, feature_flags: ["beta", "eu", "us"] }),
      withHook({ events: ["order.*"], filter: { total: 2 }, timeout_seconds: 6, catch_up: true }),
      { branding: { ...WHOLE.branding, name: "Store" } },
    ];
    for (const file of files) {
      await o.expectNoWrite(3, "config diff", file);
      await o.expect(0, "config apply", file);
    }
  }),
);

Deno.test(
  "types push: a bare name erases nothing without --yes, and the further fields stay",
  withOperator(async (o) => {
    const bare = { "order.paid": {} };
    await o.call("PUT", "/v1/event-types/order.paid", TYPE);
    assert.match((await o.expectNoWrite(1, "types push --check", bare)).notices.join(), /have: description/);
    await expectErasure(o, "types push", bare, "description, schema, example");
    const { description, group } = await o.call("GET", "/v1/event-types/order.paid");
    assert.deepEqual([description, group], ["", "orders"]);
    await o.call("PATCH", "/v1/event-types/order.paid", { archived: true });
    await expectErasure(o, "types push", bare, "archived");
  }),
);

Deno.test(
  "config export: an edited file is replaced only with --yes",
  withOperator(async (o) => {
    const path = `${o.folder}/webhooks.yaml`, words = `config export --output ${path}`;
    await o.expect(0, words);
    await o.expect(0, words);
    await Deno.writeTextFile(path, "# ours\n", { append: true });
    assert.match((await o.expect(1, words)).text, /exists with other content/);
    assert.match(await Deno.readTextFile(path), /# ours/);
    await o.expect(0, `${words} --yes`);
    assert.doesNotMatch(await Deno.readTextFile(path), /# ours/);
  }),
);
