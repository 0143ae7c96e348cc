/** A backup and its restore on Workers, as docs/operate/restore.md has them. */
import assert from "node:assert/strict";
import { newSecrets } from "../../actors/transfer/rows.ts";
import { json, pmail } from "../../cli/support.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { onWorkers } from "./support/service.ts";

Deno.test("workers: a restored backup is held until the transfer key promotes it", async () => {
  await using receiver = startReceiver();
  const settings = { ...newSecrets(), PM_ALLOWED_TARGETS: receiver.target };
  await using worker = await onWorkers(settings);
  const { call, env } = worker, PYLOTA_URL = `http://127.0.0.1:${env.PM_PORT}`, store = `api+${PYLOTA_URL}`;
  const backup = `${env.PM_STORE}.backup.db`, audit = `${env.PM_STORE}.jsonl`;
  const tenant = await makeTenant(call, "shop"),
    { id } = await makeEndpoint(call, tenant, receiver.url("/a"));
  const send = (n: string) => expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n } }));
  const key = await expecting(
    201,
    call("POST", "/v1/keys", { name: "app", level: "platform", role: "admin" }),
  );
  await expecting(200, call("PATCH", `/v1/webhooks/${id}`, { paused: true }));
  await send("cancelled");
  await json(settings, ["store", "copy", "--backup", "--from", store, "--to", backup]);
  await expecting(202, call("POST", `/v1/webhooks/${id}/cancellations`, {}));
  await call("DELETE", `/v1/keys/${key.id}`);
  const exported = await pmail({ PYLOTA_URL, PYLOTA_KEY: FIRST_KEY }, "audit", "list", "--format", "jsonl");
  await Deno.writeTextFile(audit, exported.stdout);

  await json(settings, ["store", "freeze", "--store", store, "--yes"]);
  await json(settings, ["store", "copy", "--from", backup, "--to", store, "--replace", "--yes"]);
  assert.equal((await expecting(200, call("GET", "/v1/status"))).hold.reason, "backup");
  await expecting(403, call("POST", "/v1/store/promotion/finish", {}));
  await json(settings, ["store", "promote", "--store", store, "--audit", audit]);

  await expecting(401, makeApi(env.PM_PORT!, key.secret)("GET", "/v1/status"));
  await expecting(200, call("PATCH", `/v1/webhooks/${id}`, { paused: false }));
  await send("later");
  await eventually("it arrives", () => receiver.arrivals.length > 0);
  assert.deepEqual(receiver.arrivals.map(({ body }) => JSON.parse(body).data.n), ["later"]);
});
