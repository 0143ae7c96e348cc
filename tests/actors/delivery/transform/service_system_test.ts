/** Transformations in real processes: with the permissions of `deno task start`, and on Deno Deploy, which has no threads. */
import assert from "node:assert/strict";
import { deploy } from "../../../runtimes/deno/platform/deployed.ts";
import { eventOf, startWorld, type Tenant } from "../../../runtimes/deno/platform/world.ts";
import { expecting } from "../../../e2e/process/support/api.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { eventually } from "../../../support/within.ts";

/** @param wake lets a service go on that sleeps */
async function loopIsCorrected(
  { id, call, append, receiver }: Tenant,
  wake: () => unknown = () => {},
): Promise<void> {
  const { data: [endpoint] } = await expecting(200, call("GET", `/v1/tenants/${id}/webhooks`));
  const set = (first: string) =>
    eventually("the code is taken", async () => {
      const code = `export default ({ data }) => { ${first}; return { body: [data.n] }; }`;
      return (await call("PUT", `/v1/webhooks/${endpoint.id}/transformation`, { code })).status === 200;
    });
  const arrives = (body: string) =>
    eventually(
      `${body} arrives`,
      async () => (await wake(), receiver.arrivals.some((one) => one.body === body)),
    );
  await set("while (data.n === '1')");
  for (const n of ["1", "2"]) await eventOf(append(n));
  await arrives('["2"]');
  await set("");
  await arrives('["1"]');
  assert.deepEqual(receiver.arrivals.filter(({ error }) => error !== null), [], "every signature verifies");
}

Deno.test("transformation: a service that is started as usual runs code, and still ends", async () => {
  await using world = await startWorld();
  await loopIsCorrected(world);
  assert.equal((await world.service.end("SIGTERM")).code, 0);
});

Deno.test("transformation: on Deno Deploy code runs on the event loop", async () => {
  await using receiver = startReceiver();
  await using app = await deploy(receiver, { PM_ALLOWED_TARGETS: receiver.target });
  await loopIsCorrected(app.tenant, () => app.platform.cron());
});
