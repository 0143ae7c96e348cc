/** What a request costs the event loop of a real process, with one tenant key and 32 callers. */
import { expecting, makeApi, makeTenant, makeTenantKey, TYPE } from "../../tests/e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../tests/e2e/process/support/process.ts";
import type { Found } from "../roles/role.ts";

const CALLERS = 32, WARM_UP = 500, REQUESTS = 1_500;

/** What the main thread of a process has computed. Time in which others had the processor does not count. */
const cpuMs = (pid: number): number =>
  Number(Deno.readTextFileSync(`/proc/${pid}/task/${pid}/schedstat`).split(" ")[0]) / 1e6;

export async function intake(): Promise<Found> {
  await using place = await makePlace();
  await using service = await startService(place.env);
  const port = place.env.PM_PORT!,
    call = makeApi(port, FIRST_KEY),
    tenant = await makeTenant(call, "producer");
  const producer = makeApi(port, await makeTenantKey(call, tenant)), event = { type: TYPE, data: { n: "1" } };

  const cpuMsOf = async (send: (caller: number) => Promise<unknown>): Promise<number> => {
    const flood = (left: number) =>
      Promise.all(Array.from({ length: CALLERS }, async (_, caller) => {
        while (left-- > 0) await send(caller);
      }));
    await flood(WARM_UP);
    const before = cpuMs(service.child.pid);
    await flood(REQUESTS);
    return (cpuMs(service.child.pid) - before) / REQUESTS;
  };
  return {
    healthMs: await cpuMsOf(() => expecting(200, producer("GET", "/health"))),
    eventMs: await cpuMsOf((i) =>
      expecting(201, producer("POST", `/v1/tenants/${tenant}/owners/order-${i}/events`, event))
    ),
  };
}
