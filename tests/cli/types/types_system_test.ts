/** `pylota-webhooks types`: a file of event types goes to a service, and becomes types of TypeScript and Python. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { expecting, makeApi, makeTenantKey } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { needsPython, python, typeCheck } from "../../support/python.ts";
import { runProgram } from "../../support/within.ts";
import { json, pmail } from "../support.ts";

const PAID = {
  description: "An order was paid.",
  schema: {
    type: "object",
    properties: { amount: { type: "number" }, note: { type: "string" } },
    required: ["amount"],
  },
  example: { amount: 42.5 },
};
const SHIPPED = {
  description: 'An order """ was */ shipped.',
  schema: { type: "object", properties: { carrier: { enum: ["dhl", "ups"] } }, required: ["carrier"] },
  example: { carrier: "dhl" },
};
const CLIENT = fileURLToPath(new URL("../../../clients/js/index.js", import.meta.url));

/** Lines of `code` on which the strict compiler finds an error. */
async function compile(folder: string, code: string): Promise<{ lines: number[]; text: string }> {
  await Deno.writeTextFile(`${folder}/use.ts`, code);
  const options = { cwd: folder, env: { NO_COLOR: "1" } };
  const { stderr } = await runProgram(Deno.execPath(), ["check", "--no-config", "use.ts"], options);
  const lines = [...stderr.matchAll(/use\.ts:(\d+):\d+/g)].map((match) => Number(match[1]));
  return { lines: [...new Set(lines)], text: stderr };
}

Deno.test("types generate: a wrong event does not compile, for its sender and for its receiver", async (t) => {
  await using place = await makePlace();
  const file = `${place.folder}/types.json`, generate = ["types", "generate", "--from", file, "--lang"];
  await Deno.writeTextFile(file, JSON.stringify({ "order.paid": PAID, "order.shipped": SHIPPED }));

  await t.step("TypeScript", async () => {
    const { code } = await json({}, [...generate, "ts"]);
    assert.equal((await pmail({}, ...generate, "ts")).stdout, code);
    await Deno.writeTextFile(`${place.folder}/events.ts`, code);
    const found = await compile(
      place.folder,
      `import { Pylota, verify } from ${JSON.stringify(CLIENT)};
import type { EventData, WebhookEvent } from "./events.ts";
const hooks = new Pylota<EventData>("pmk_test_x", { url: "https://hooks.example.com" });
await hooks.send("customer_42", "order.paid", { amount: 42.5 });
await hooks.send("customer_42", "order.paid", { amount: "42.5" });
await hooks.send("customer_42", "order.payed", { amount: 42.5 });
await hooks.sendBatch([{ tenant: "customer_42", type: "order.shipped", data: { carrier: "dhl" } }]);
await hooks.sendBatch([{ tenant: "customer_42", type: "order.shipped", data: { amount: 42.5 } }]);
const event = await verify<WebhookEvent>("whsec_x", {}, "{}");
if (event.type === "order.paid") console.log(event.data.amount.toFixed(2), event.data.note?.length);
if (event.type === "order.shipped") console.log(event.data.amount);
await new Pylota("pmk_test_x", { url: "https://hooks.example.com" }).send("customer_42", "any.type", 1);
`,
    );
    assert.deepEqual(found.lines, [5, 6, 8, 11], found.text);
  });

  const inPython = async () => {
    const { code } = await json({}, [...generate, "python"]);
    await Deno.writeTextFile(`${place.folder}/events.py`, code);
    const use = `${place.folder}/use.py`;
    await Deno.writeTextFile(
      use,
      `from events import OrderPaid, OrderShipped, WebhookEvent
paid: OrderPaid = {"amount": 42.5}
wrong: OrderPaid = {"amount": "42.5"}
shipped: OrderShipped = {"carrier": "pigeon"}
def receive(event: WebhookEvent) -> None:
    if event["type"] == "order.paid":
        print(event["data"]["amount"] + 1, event["data"]["note"].upper())
        print(event["data"]["carrier"])
`,
    );
    const { lines, text } = await typeCheck(use);
    assert.deepEqual(lines, [3, 4, 8], text);
    const ran = await python([use]);
    assert.equal(ran.code, 0, ran.stderr);
    const { code: exact } = await json({}, [...generate, "python", "--decimal"]);
    assert.match(exact, /amount: Union\[int, Decimal\]/);
    assert.equal((await python(["-c", exact])).code, 0);
  };
  await t.step({ ...needsPython("Python", "mypy"), fn: inPython });
});

Deno.test("types push: a file's types are registered, and what is wrong is said before anything changes", async (t) => {
  await using place = await makePlace();
  await using _service = await startService(place.env);
  const env = { ...place.env, PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const api = makeApi(place.env.PM_PORT!, FIRST_KEY), file = `${place.folder}/types.json`;
  const write = (types: unknown) => Deno.writeTextFile(file, JSON.stringify(types));
  const { id } = await expecting(201, api("PUT", "/v1/tenants/customer_42", { name: "Customer" }));

  for (const [whose, more] of [["all tenants", []], ["one tenant", ["--tenant", "customer_42"]]] as const) {
    await t.step(`for ${whose}`, async () => {
      const push = ["types", "push", file, ...more], none: string[] = [];
      await write({ "order.paid": PAID, "order.any": { schema: true, example: 1 } });
      const first = { new: ["order.paid", "order.any"], changed: none, unchanged: none };
      assert.deepEqual(await json(env, [...push, "--check"], 1), first);
      assert.deepEqual(await json(env, push), first, "the check changed nothing");
      const again = { new: none, changed: none, unchanged: ["order.paid", "order.any"] };
      assert.deepEqual(await json(env, [...push, "--check"]), again);

      await write({ "order.paid": { ...PAID, description: "Paid." }, "order.shipped": SHIPPED });
      const said = await pmail(env, ...push);
      assert.equal(said.stdout, "new: order.shipped\nchanged: order.paid\nunchanged: none\n", said.stderr);
      const { code } = await json(env, ["types", "generate", "--lang", "ts", ...more]);
      assert.match(code, /"order\.any": OrderAny;\n {2}"order\.paid": OrderPaid;\n {2}"order\.shipped"/);
    });
  }

  await t.step(
    "a type is archived, restored and deleted, and a push keeps what no file defines",
    async () => {
      const path = "/v1/event-types/order.payed", schemas = { 1: { properties: { of_version_1: {} } } };
      await expecting(201, api("PUT", path, { schemas, feature_flags: ["beta"] }));
      const output = async (...args: string[]) => (await pmail(env, "types", ...args)).stdout;
      assert.equal(await output("archive", "order.payed"), "archived order.payed\n");
      assert.doesNotMatch(await output("generate", "--lang", "ts"), /order\.payed/);
      assert.match(await output("list", "--archived"), /^order\.payed \(archived\)$/m);
      await output("restore", "order.payed");
      assert.match(await output("generate", "--lang", "ts"), /of_version_1/);
      await output("archive", "order.payed");
      await write({ "order.payed": {} });
      assert.deepEqual((await json(env, ["types", "push", file, "--yes"])).changed, ["order.payed"]);
      const { archived, feature_flags } = await expecting(200, api("GET", path));
      assert.deepEqual([archived, feature_flags], [false, ["beta"]]);
      assert.match((await pmail(env, "types", "delete", "order.payed")).stderr, /--yes is needed/);
      assert.equal(await output("delete", "order.payed", "--yes"), "deleted order.payed\n");
      const again = await pmail(env, "types", "delete", "order.payed", "--yes");
      assert.equal(again.code, 1);
      assert.match(again.stderr, /Check its name and its scope/);
    },
  );

  await t.step("a long number is stored as written, and its last digit is a change", async () => {
    const withId = (id: string) => Deno.writeTextFile(file, `{"order.long": {"example": {"id": ${id}}}}`);
    await withId("1234567890123456789");
    await json(env, ["types", "push", file]);
    assert.deepEqual((await json(env, ["types", "push", file, "--check"])).unchanged, ["order.long"]);
    await withId("1234567890123456788");
    assert.deepEqual((await json(env, ["types", "push", file, "--check"], 1)).changed, ["order.long"]);
  });

  await t.step("an OpenAPI document in YAML", async () => {
    const yaml = `${place.folder}/openapi.yaml`;
    await Deno.writeTextFile(
      yaml,
      `openapi: 3.1.0
webhooks:
  orders/create:
    post:
      requestBody:
        content:
          application/json: { schema: { type: object }, example: no }
`,
    );
    const { stdout, stderr } = await pmail(env, "types", "push", yaml);
    assert.equal(stdout, "new: orders/create\nchanged: none\nunchanged: none\n", stderr);
    assert.match(stderr, /^warning: orders\/create gets no example/m);
  });

  await t.step("a tenant's key pushes to its own tenant", async () => {
    await write({ "order.own": { schema: true, example: 1 } });
    const own = { ...env, PYLOTA_KEY: await makeTenantKey(api, id) };
    assert.deepEqual((await json(own, ["types", "push", file])).new, ["order.own"]);
    const again = await json(own, ["types", "push", file, "--tenant", "customer_42"]);
    assert.deepEqual(again.unchanged, ["order.own"]);
  });

  await t.step("a file with faults changes nothing, and every fault is named", async () => {
    await write({
      "order.new": { schema: true, example: 1 },
      "order.paid": { ...PAID, example: { amount: "1" } },
      "order paid": { schema: true, example: 1 },
      "webhook.test": { schema: true, example: 1 },
    });
    const { code, stderr } = await pmail(env, "types", "push", file);
    assert.equal(code, 1);
    for (
      const fault of [
        /order\.paid: example\.amount must be/,
        /order paid: name must be/,
        /webhook\.test: name /,
      ]
    ) {
      assert.match(stderr, fault);
    }
    assert.match(stderr, /^Correct the file/m);
    const missing = await pmail(env, "types", "push", "no-such.json");
    assert.match(missing.stderr, /the file \/.*\/no-such\.json cannot/, "deno task changes the folder");
    await Deno.writeTextFile(file, "{ no");
    assert.match(
      (await pmail(env, "types", "push", file)).stderr,
      /types\.json: it is not valid JSON: line 1/,
    );
    assert.equal((await api("GET", "/v1/event-types/order.new")).status, 404);
  });
});
