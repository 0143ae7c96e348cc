/** L1 from outside: hostile input is answered, and another tenant's deliveries go on. `deno task bench hostile` measures the stalls. */
import assert from "node:assert/strict";
import { expecting, makeApi, makeEndpoint, makeTenantType, TYPE } from "../process/support/api.ts";
import { startReceiver } from "../process/support/receiver.ts";
import { eventually, within } from "../../support/within.ts";
import { doors, readCorpus } from "./corpus.ts";
import { MAX_TEXT, written } from "./recipe.ts";
import { NO_LIMITS, openWorld } from "./world.ts";

/** So many callers send the text at once. */
const CALLERS = 2;

Deno.test("L1: the worst text of every door is answered without a 500, while another tenant's events arrive", async () => {
  await using receiver = startReceiver();
  await using world = await openWorld({ ...NO_LIMITS, PM_LOG: "off" }, receiver.target);
  const { port, neighbour: { tenant, key } } = world.victim, call = makeApi(port, key);
  await makeTenantType(call, tenant);
  await makeEndpoint(call, tenant, receiver.url("/in"));
  const corpus = readCorpus();
  for (const { name, send } of doors()) {
    const text = written(corpus[name]![0]!, MAX_TEXT); // the first is the worst
    // A sender may be cut off.
    const sent = Promise.allSettled(Array.from({ length: CALLERS }, () => send(text, world)));
    const appended = call("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data: { n: name } });
    const { event } = await expecting(201, appended);
    await eventually(
      `an event arrives beside ${name}`,
      () => receiver.arrivals.some(({ id }) => id === event.id),
    );
    await within(`${name} is answered`, sent);
    assert.equal(world.answers.get(500), undefined, name);
  }
  assert.ok(world.answers.has(400), "the texts reached the service");
  assert.equal((await world.process.end("SIGTERM")).code, 0, "it still stops");
});
