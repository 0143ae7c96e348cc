/** The commands of the on-call guides that need a state of their own: a failed event, or a store without faults. */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../e2e/process/support/api.ts";
import { makePlace, platformKey, startService } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { eventually } from "../support/within.ts";
import { type Block, blocksOf, program } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";

const commandsOf = async (page: string): Promise<Block[]> =>
  (await blocksOf(page)).filter(({ mark }) => mark === "in tests/docs/on_call_system_test.ts");

Deno.test("docs: the on-call guides find and resend a missing webhook, and check the store", async () => {
  let status = 500;
  await using receiver = startReceiver(() => status);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCHEDULE: "1h" });
  const key = await platformKey(place.env);
  await using _service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, key);
  await expecting(201, call("PUT", "/v1/tenants/customer_42", { name: "Customer 42" }));
  await expecting(
    201,
    call("PUT", "/v1/event-types/order.paid", { schema: { type: "object" }, example: {} }),
  );
  const endpoint = { url: receiver.url("/hook"), events: ["order.paid"] };
  await expecting(201, call("POST", "/v1/tenants/customer_42/webhooks", endpoint));
  const order = { tenant: "customer_42", type: "order.paid", data: { order_id: "ord_1001" } };
  const { event } = await expecting(201, call("POST", "/v1/events", order));
  await eventually("the failure is recorded", async () => {
    const { endpoints } = await expecting(200, call("GET", `/v1/events/${event.id}/trace`));
    return endpoints[0]?.status === "retrying";
  });

  const env = {
    ...place.env,
    PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`,
    PYLOTA_KEY: key,
    PATH: await pathWithCommand(place.folder),
    EVENT: event.id,
  };
  const run = async (block: Block | undefined): Promise<string> => {
    const ran = (await program("sh", ["-euc", block!.code], { env }))!;
    assert.equal(ran.code, 0, `${block!.at}\n${ran.text}`);
    return ran.stdout;
  };

  const [search, trace, resend, ...untested] = await commandsOf("docs/operate/troubleshoot.md");
  assert.match(await run(search), new RegExp(`${event.id} +order.paid .* retrying`));
  assert.match(await run(trace), /HTTP 500 from .*status: retrying \(backoff\)/s);
  status = 204;
  assert.match(await run(resend), /1 delivered\./);
  assert.deepEqual(receiver.accepted().map(({ id }) => id), [event.id]);

  const [doctor, reports, ...alsoUntested] = await commandsOf("docs/operate/damage.md");
  assert.match(await run(doctor), /^0 failed/m);
  assert.equal(await run(reports), "none\n");
  assert.deepEqual([...untested, ...alsoUntested], []);
});
