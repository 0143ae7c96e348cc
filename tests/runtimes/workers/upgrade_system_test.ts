/** An object's storage that the previous release wrote, which is bundled from the repository's history. */
import assert from "node:assert/strict";
import { checkoutOf } from "../../support/checkouts.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { RELEASES } from "../../support/releases.ts";
import { WORKERS_MAIN } from "../../../tools/workers/bundle_worker.ts";
import {
  type Answer,
  expecting,
  listAll,
  makeApi,
  makeEndpoint,
  makeTenant,
  TYPE,
} from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, run } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { refusalOnWorkers, spawnOnWorkers, startOnWorkers } from "./support/service.ts";
import { newSecrets } from "../../actors/transfer/rows.ts";
import { writeOldBacklog } from "../../migrations/support/old_rows.ts";

const EVENTS = 4;

Deno.test("U1: a Workers store of 0.15.0 opens with its events, its keys and its pending deliveries", async () => {
  let isUp = false;
  await using receiver = startReceiver(() => isUp ? 204 : 503);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.002" });
  const { env } = place, call = makeApi(env.PM_PORT!, FIRST_KEY);
  const releasedMain = await checkoutOf(RELEASES["0.15.0"]!) + WORKERS_MAIN;
  await using release = await startOnWorkers(env, releasedMain);
  assert.equal((await call("GET", "/health")).body.version, "0.15.0");
  const tenant = await makeTenant(call, "acme");
  receiver.secrets.set("/in", (await makeEndpoint(call, tenant, receiver.url("/in"))).secret);
  const send = (n: number): Promise<Answer> =>
    call("POST", "/v1/events", { tenant, type: TYPE, owner: "cart", data: { n: `${n}` } }, {
      "idempotency-key": `k${n}`,
    });
  const firsts = await Array.fromAsync({ length: EVENTS }, (_, n) => send(n));
  const refusedBodies = await eventually("each delivery has failed", () => {
    const bodies = new Set(receiver.arrivals.map(({ body }) => body));
    return bodies.size === EVENTS && bodies;
  });
  await release.end("SIGKILL");

  assert.match(
    await refusalOnWorkers({ ...env, PM_WORKERS_JURISDICTION: "eu" }),
    /without a jurisdiction.* Unset PM_WORKERS_JURISDICTION/,
  );
  await using _upgraded = await startOnWorkers({ ...env, PM_WORKERS_LOCATION: "weur" });
  isUp = true;
  for (const [n, first] of firsts.entries()) {
    const { status, text, headers } = await send(n);
    assert.deepEqual([status, text, headers.get("idempotent-replayed")], [201, first.text, "true"]);
  }
  assert.equal((await send(EVENTS)).body.event.sequence, EVENTS + 1);
  const delivered = (): Set<string> => new Set(receiver.accepted("/in").map(({ body }) => body));
  await eventually("old and new events arrive", () => delivered().size === EVENTS + 1);
  assert.ok(refusedBodies.isSubsetOf(delivered()));
  assert.ok(receiver.arrivals.every(({ error }) => error === null));
  assert.equal((await listAll(call, `/v1/tenants/${tenant}/events`)).length, EVENTS + 1);
});

Deno.test("migration: on Workers a long one continues over several starts, by the alarm alone", async () => {
  const count = 11_000;
  await using place = await makePlace({ ...newSecrets(), PM_LOG: "info" });
  const { env } = place, file = `${place.folder}/old.db`;
  using kv = await Deno.openKv(file);
  await writeOldBacklog(kv, { tenant: "ten_1", endpoint: "whk_1", count, due: Date.now() + DAY_MS });
  await using release = await startOnWorkers(env, await checkoutOf(RELEASES["0.15.0"]!) + WORKERS_MAIN);
  const to = `api+http://127.0.0.1:${env.PM_PORT}`;
  const copied = await run("pylota-webhooks", env, ["store", "copy", "--from", file, "--to", to]);
  assert.equal(copied.code, 0, copied.stderr);
  await release.end("SIGKILL");

  await using upgraded = spawnOnWorkers(env);
  await upgraded.says(/Listening on/);
  const call = makeApi(env.PM_PORT!, FIRST_KEY);
  assert.match((await expecting(503, call("GET", "/ready"))).error.message, /is migrating its store/);
  await upgraded.says(new RegExp(`"migrated","migration":"event_rows","rows":${count}[^]*"started"`));
  await expecting(200, call("GET", "/ready"));
});
