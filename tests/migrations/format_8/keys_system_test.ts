/** Idempotency keys beside release 0.12.0 while it still writes format 7, and after the switch to format 8. */
import assert from "node:assert/strict";
import { checkoutOf } from "../../support/checkouts.ts";
import { RELEASES } from "../../../bench/suite/releases.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import { type SchemaRow, storeKeys } from "../../../lib/store/rows/store.ts";
import { type Answer, type Call, listAll, makeApi, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { freePort } from "../../support/free_port.ts";
import { eventually } from "../../support/within.ts";

Deno.test("U1: a key creates one event and has one response, whichever release gets its repeat", async () => {
  await using place = await makePlace({ PM_SVIX_API: "on" });
  const { env } = place, ours = { ...env, PM_PORT: String(freePort()) };
  const root = await checkoutOf(RELEASES["0.12.0"]!);
  await (await startService(ours)).end("SIGKILL"); // It creates the store and its secrets.
  using kv = await Deno.openKv(env.PM_STORE);
  await kv.set(storeKeys.schema(), { version: 7, job_shards: 1 });
  await using release = await startService(env, { root });
  await using beside = await startService(ours);
  const raised = (await kv.get<SchemaRow>(storeKeys.schema())).value!;
  assert.equal(raised.version, 8);
  // The minute in which 0.12.0 still writes format 7 lasts for the whole test.
  await kv.set(storeKeys.schema(), { ...raised, raised_at: raised.raised_at! + HOUR_MS });
  const older = makeApi(env.PM_PORT!, FIRST_KEY), newer = makeApi(ours.PM_PORT, FIRST_KEY);
  const tenant = await makeTenant(older, "acme"), event = { type: TYPE, data: { n: "1" } };
  const ways: [path: string, body: object][] = [
    ["/v1/events", { ...event, tenant }],
    ["/v1/events/batch", { events: [{ ...event, tenant }] }],
    [`/v1/tenants/${tenant}/owners/cart/events`, event],
    [`/api/v1/app/${tenant}/msg`, { eventType: TYPE, payload: event.data }],
  ];
  const responses = new Map<string, string>();
  async function send(call: Call, name: string): Promise<void> {
    for (const [path, body] of ways) {
      const key = `${name} ${path}`;
      const { status, text }: Answer = await eventually("the key is not held", async () => {
        const response = await call("POST", path, body, { "idempotency-key": key });
        return response.body.error?.code !== "request_in_progress" && response;
      });
      assert.ok(status < 300, text);
      assert.equal(text, responses.get(key) ?? text);
      responses.set(key, text);
    }
  }
  for (const call of [older, newer]) await send(call, "older first");
  for (const call of [newer, older]) await send(call, "newer first");
  const races = Array.from({ length: 10 }, (_, i) => `race ${i}`);
  await Promise.all(races.flatMap((name) => [send(older, name), send(newer, name)]));

  await Promise.all([release.end("SIGKILL"), beside.end("SIGKILL")]);
  await kv.set(storeKeys.schema(), { ...raised, raised_at: 0 });
  await using _alone = await startService(ours);
  for (const name of ["older first", "newer first", ...races, "new", "new"]) await send(newer, name);
  assert.equal((await listAll(newer, `/v1/tenants/${tenant}/events`)).length, responses.size);
  const compact = (await Array.fromAsync(kv.list({ prefix: ["req"] }))).length;
  assert.ok(compact >= 2 * 3 && compact <= (2 + races.length) * 3, "both formats were written");
});
