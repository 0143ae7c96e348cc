/** The service as a user starts it, on either runtime and without rate limits, and another tenant's process beside it. */
import type { TenantId } from "../../../lib/ids.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { hostileReceiver } from "../../../tests/e2e/hostile/attacker.ts";
import type { Victim } from "../../../tests/e2e/hostile/victim.ts";
import { firstLine, NO_LIMITS, startScript, type World } from "../../../tests/e2e/hostile/world.ts";
import { expecting, makeApi } from "../../../tests/e2e/process/support/api.ts";
import {
  FIRST_KEY,
  type Launch,
  makePlace,
  startService,
} from "../../../tests/e2e/process/support/process.ts";
import { freePort } from "../../../tests/support/free_port.ts";
import type { Beside } from "../beside.ts";

/** The other tenant sends 100 events a second. */
const EVENT_EVERY_MS = 10;
const BESIDE = new URL("../beside.ts", import.meta.url);

export interface Service extends World {
  /** Lets the current tenant create endpoints as if it had none. */
  resetEndpointCount(): Promise<void>;
  /** @returns what takes the other tenant's times from request to receipt since its last call, in ms */
  startNeighbour(): Promise<() => Promise<number[]>>;
}

export async function openService(launch: Launch): Promise<Service> {
  await using stack = new AsyncDisposableStack();
  const receiver = stack.use(hostileReceiver()), neighbourPort = freePort();
  const { env } = stack.use(await makePlace({ ...NO_LIMITS, PM_LOG: "off" }));
  env.PM_ALLOWED_TARGETS = `${receiver.target},127.0.0.1:${neighbourPort}`;
  const process = stack.use(await startService(env, launch)), port = Number(env.PM_PORT);
  const kept = stack.move();
  const service: Service = {
    // The loads need no more of a victim: they create their own tenants.
    victim: { port, keys: { platform: FIRST_KEY } as Victim["keys"] } as Victim,
    origin: `http://127.0.0.1:${port}`,
    attacker: { tenant: "", key: "" },
    made: new Set(),
    answers: new Map(),
    receiver,
    process,
    async resetEndpointCount() {
      using kv = await Deno.openKv(env.PM_STORE);
      const tenant = service.attacker.tenant as TenantId;
      await kv.set(endpointKeys.endpointCount({ level: "tenant", tenant }), 0);
    },
    async startNeighbour() {
      const call = makeApi(port, FIRST_KEY), name = "neighbour";
      const { id } = await expecting(201, call("POST", "/v1/tenants", { slug: name, name }));
      const permissions = ["events:write", "webhooks:manage", "tenants:manage"];
      const key = { name, level: "tenant", tenant_id: id, permissions };
      const { secret } = await expecting(201, call("POST", "/v1/keys", key));
      const args = [name, port, id, secret, neighbourPort, EVENT_EVERY_MS].map(String);
      await firstLine("the other tenant is ready", kept.use(startScript(BESIDE, {}, ...args)));
      const ask = makeApi(neighbourPort, null);
      return async () => (await expecting(200, ask("GET", "/")) as Beside).deliveryMs;
    },
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
  return service;
}
