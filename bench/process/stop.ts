/** How long a real process takes from SIGTERM to its end. */
import assert from "node:assert/strict";
import { makeApi } from "../../tests/e2e/process/support/api.ts";
import { type Env, FIRST_KEY, makePlace, startService } from "../../tests/e2e/process/support/process.ts";
import { makeTenants, startPublishers } from "../../tests/e2e/process/support/publishers.ts";
import { startReceiver } from "../../tests/e2e/process/support/receiver.ts";
import { eventually } from "../../tests/support/within.ts";
import type { Found } from "../roles/role.ts";

/** @param prepare runs once the service is ready; what it puts on the stack lasts until the service has ended */
async function stopMs(
  env: Env,
  prepare?: (port: string, stack: AsyncDisposableStack) => Promise<void>,
): Promise<number> {
  await using place = await makePlace(env);
  await using service = await startService(place.env);
  await using stack = new AsyncDisposableStack();
  await prepare?.(place.env.PM_PORT!, stack);
  const at = performance.now();
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);
  return performance.now() - at;
}

export async function stop(): Promise<Found> {
  await using receiver = startReceiver();
  using collector = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  return {
    aloneMs: await stopMs({}),
    idleMs: await stopMs({}, async (port, stack) => {
      stack.use(await Deno.connect({ hostname: "127.0.0.1", port: Number(port) }));
      await makeApi(port, null)("GET", "/health"); // its connection is kept alive
    }),
    loadMs: await stopMs({ PM_ALLOWED_TARGETS: receiver.target }, async (port, stack) => {
      const call = makeApi(port, FIRST_KEY);
      const publishers = stack.use(await startPublishers(call, await makeTenants(call, receiver), [port]));
      await eventually("events are acknowledged", () => publishers.acknowledged.length > 500);
    }),
    collectorMs: await stopMs({
      OTEL_DENO: "true",
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${collector.addr.port}`,
      PM_LOG: "debug",
    }),
  };
}
