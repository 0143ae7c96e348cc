/** Runs the recipes for REST hooks and for environments with the keys that they name, and checks what they promise. */
import assert from "node:assert/strict";
import { expecting, listAll, makeApi, makeEndpoint } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { blocksOf, program, ROOT } from "../support/blocks.ts";

Deno.test("docs: test and live are separate, and a REST hook's samples equal its deliveries", async () => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  await using _service = await startService(place.env);
  const port = place.env.PM_PORT!;
  async function follow(guide: string, key: string, lastLine = ""): Promise<string> {
    const { code } = (await blocksOf(`docs/guides/${guide}.md`)).find(({ language, mark }) =>
      language === "js" && mark === "run"
    )!;
    const stdin = code.replace('"pylota"', `"${ROOT}clients/js/index.js"`).replace(
      "https://hooks.example.com",
      receiver.url(""),
    ) + lastLine;
    const env = { PYLOTA_KEY: key, PYLOTA_URL: `http://127.0.0.1:${port}` };
    const ran = (await program(Deno.execPath(), ["run", "--allow-env", "--allow-net", "-"], { env, stdin }))!;
    assert.equal(ran.code, 0, ran.text);
    return ran.stdout;
  }

  const platform = makeApi(port, FIRST_KEY);
  await expecting(
    201,
    platform("PUT", "/v1/event-types/order.paid", { schema: { type: "object" }, example: {} }),
  );
  const lines = (await follow("tenants", FIRST_KEY)).trim().split("\n");
  assert.equal(lines.length, 2);
  for (const [name, key] of lines.map((line) => line.split(" "))) {
    const call = makeApi(port, key!),
      { id } = await expecting(201, call("PUT", "/v1/tenants/customer_42", {}));
    await makeEndpoint(call, "customer_42", receiver.url(`/${name}`));
    await expecting(
      201,
      call("POST", "/v1/events", { tenant: "customer_42", type: "order.paid", data: { name } }),
    );
    const { body } = await eventually("the event arrives", () => receiver.accepted(`/${name}`)[0]);

    const permissions = ["webhooks:manage", "events:read"];
    const { secret } = await expecting(
      201,
      call("POST", "/v1/keys", { name, level: "tenant", tenant_id: id, permissions }),
    );
    const samples = await follow("endpoints", secret, "console.log(JSON.stringify(samples));");
    assert.deepEqual(JSON.parse(samples), [JSON.parse(body)]);
    assert.equal((await listAll(call, `/v1/tenants/${id}/webhooks`)).length, 1, "the hook is unsubscribed");
  }
  assert.deepEqual(receiver.arrivals.map(({ path }) => path), ["/test", "/live"]);
  await expecting(404, platform("GET", "/v1/tenants/customer_42"));
});
