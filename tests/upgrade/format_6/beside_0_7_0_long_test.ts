/** U1: beside the real release 0.7.0 the forms of format 6 wait, and it keeps the new columns that do not. */
import assert from "node:assert/strict";
import { makeCacheIn, unpackCommit } from "../../../bench/snapshots.ts";
import { type Call, expecting, type Json, makeApi } from "../../process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../process/support/process.ts";
import { startReceiver } from "../../process/support/receiver.ts";
import { freePort } from "../../support/free_port.ts";
import { gatedForms, openForms, sceneOf } from "./forms.ts";

const COMMIT = "bdf930c533627deda85ae09350cee8d785876809";
const TENANT = "/v1/tenants/acme";

const succeeding = (call: Call) => async (method: string, path: string, body?: unknown): Promise<Json> => {
  const answer = await call(method, path, body);
  assert.ok(answer.status < 300, `${method} ${path}: ${answer.text}`);
  return answer.body;
};

Deno.test("U1: beside release 0.7.0", async (t) => {
  await using receiver = startReceiver(() => 204);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  const root = `${place.folder}/0.7.0/`, PM_PORT = String(freePort());
  await unpackCommit(COMMIT, root);
  await using earlier = await startService({
    ...place.env,
    DENO_DIR: await makeCacheIn(place.folder),
    PM_PORT,
  }, { root });
  await using current = await startService({
    ...place.env,
    PM_SVIX_API: "on",
    PM_ENDPOINTS_PER_TENANT: "30",
  });
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
  const old = succeeding(makeApi(PM_PORT, FIRST_KEY)), now = succeeding(call);
  const scene = await sceneOf(old, `http://${receiver.target}/in`),
    webhook = `/v1/webhooks/${scene.endpoint}`;

  await t.step("each form of format 6 waits", async () => {
    for (const [, method, path, body] of gatedForms(scene)) {
      await expecting(path.startsWith("/api/v1") ? 503 : 409, call(method, path, body));
    }
  });

  await t.step("0.7.0 reads the other new forms, and keeps them when it rewrites their rows", async () => {
    for (const [, method, path, body] of openForms(scene)) await now(method, path, body);
    for (const list of ["events", "webhooks"]) await old("GET", `${TENANT}/${list}`);
    await old("GET", "/v1/event-types");
    await old("PATCH", TENANT, { policy: { keep_answers: false } });
    await old("PATCH", webhook, { paused: false });
    await old("POST", `${webhook}/rotate-secret`, {});
    assert.equal((await old("POST", `${webhook}/test`)).status, "succeeded");
    const tenant = await now("GET", "/v1/tenants/app_1"), endpoint = await now("GET", webhook);
    assert.deepEqual([tenant.metadata, tenant.name.length], [{ plan: "pro" }, 1_024]);
    assert.deepEqual([endpoint.metadata, endpoint.external_id, endpoint.max_per_second], [
      { team: "a" },
      "billing",
      65_535,
    ]);
  });

  await t.step("an endpoint's external_id is free once 0.7.0 has deleted it", async () => {
    const named = async () =>
      (await now("GET", `${TENANT}/webhooks?external_id=billing`)).data.map(({ id }: Json) => id);
    await old("DELETE", webhook);
    assert.deepEqual(await named(), []);
    const { id } = await now("POST", `${TENANT}/webhooks`, {
      url: scene.url,
      events: ["*"],
      external_id: "billing",
    });
    assert.deepEqual(await named(), [id]);
  });

  for (const service of [earlier, current]) {
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
    assert.doesNotMatch(service.output, /"level":"error"/);
  }
});
