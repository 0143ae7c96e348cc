/** What a producer gets with default settings, from a real process. */
import { expecting, makeApi, makeTenant, makeTenantKey, TYPE } from "./support/api.ts";
import { FIRST_KEY, makePlace, startService } from "./support/process.ts";

const CALLERS = 32, EVENTS = 2_000;

Deno.test("limits: with default settings none of 2,000 events from one tenant key and 32 callers is refused", async () => {
  await using place = await makePlace();
  await using _service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "producer");
  const producer = makeApi(place.env.PM_PORT!, await makeTenantKey(call, tenant));
  const event = { type: TYPE, data: { n: "1" } };
  let left = EVENTS;
  await Promise.all(Array.from({ length: CALLERS }, async (_, i) => {
    while (left-- > 0) {
      await expecting(201, producer("POST", `/v1/tenants/${tenant}/owners/order-${i}/events`, event));
    }
  }));
});
