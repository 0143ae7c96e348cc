/** An application's life cycle through an SDK in any language, against a running service. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import type { Json } from "../../../api/support.ts";
import { type Call, expecting, makeApi } from "../../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../../e2e/process/support/process.ts";
import { type Receiver, startReceiver } from "../../../../e2e/process/support/receiver.ts";
import { eventually } from "../../../../support/within.ts";
import { idsOf } from "../session.ts";
import { Driver } from "./driver.ts";

export const DRIVERS: string = fileURLToPath(new URL("drivers", import.meta.url));

export interface Sdk {
  /** Starts its driver. */
  command: [string, ...string[]];
  /** The calls that it does not have. */
  lacks: string[];
  returnsRotatedSecret?: boolean;
  /** What it throws with any server, before it sends a request. */
  ownBugs?: { resend?: RegExp; sendExample?: RegExp };
}

interface Scene extends Sdk {
  call: Driver["call"];
  /** Calls the service without the SDK. */
  api: Call;
  receiver: Receiver;
}

const APP = "customer_42", ENDPOINT = "orders", TYPE = "order.paid";
/** Its keys are also fields of responses, which some SDKs do not get. */
const PAYLOAD = { item: "Käse 🧀", statusText: "paid", url: "a|b" };

export async function runLifeCycle(sdk: Sdk): Promise<void> {
  await using receiver: Receiver = startReceiver(() => receiver.arrivals.length === 0 ? 500 : 204);
  await using place = await makePlace({
    PM_SVIX_API: "on",
    PM_ALLOWED_TARGETS: receiver.target,
    PM_RETRY_SCHEDULE: "1s",
    PM_REQUESTS_PER_MINUTE: "0",
  });
  await using _service = await startService(place.env);
  await using driver = new Driver(sdk.command, `http://127.0.0.1:${place.env.PM_PORT}`, FIRST_KEY);
  for (const step of [application, eventTypes, endpoint, delivery, history, deletion]) {
    await step({ ...sdk, call: driver.call, api: makeApi(place.env.PM_PORT!, FIRST_KEY), receiver });
  }
  assert.deepEqual([...driver.missing], sdk.lacks);
}

async function application({ call }: Scene): Promise<void> {
  await call("health.get");
  const fields = { name: "Customer", uid: APP };
  const { id } = await call("application.create", fields);
  await assert.rejects(call("application.create", fields), { status: 409 });
  assert.equal((await call("application.getOrCreate", fields)).id, id);
  await call("application.update|upsert", APP, { ...fields, metadata: { plan: "pro" } });
  await call("application.patch", APP, { name: "Renamed" });
  const { name, metadata } = await call("application.get", id);
  assert.deepEqual([name, metadata], ["Renamed", { plan: "pro" }]);
  assert.deepEqual(idsOf(await call("application.list")), [id]);
  assert.match((await call("authentication.appPortalAccess", APP, {})).url, /^http:/);
  await call("authentication.expireAll", APP, {});
}

async function eventTypes({ call }: Scene): Promise<void> {
  const schemas = { 1: { type: "object", examples: [PAYLOAD] } };
  await call("eventType.create", { name: TYPE, description: "Created" });
  await call("eventType.update|upsert", TYPE, { description: "Replaced", schemas });
  await call("eventType.patch", TYPE, { description: "Patched" });
  assert.deepEqual((await call("eventType.get", TYPE)).schemas, schemas);
  assert.deepEqual((await call("eventType.list")).data.map((type: Json) => type.description), ["Patched"]);
  for (const dryRun of [true, false]) {
    await call("eventType.importOpenapi", { specRaw: "webhooks:\n  order.sent:\n    post: {}\n", dryRun });
  }
}

async function endpoint({ call, api, receiver }: Scene): Promise<void> {
  assert.deepEqual(idsOf(await call("endpoint.list", APP)), []);
  await assert.rejects(call("endpoint.create", APP, { url: "ftp://127.0.0.1/" }), { status: 422 });
  const { id, url } = await call("endpoint.create", APP, { url: receiver.url(""), uid: ENDPOINT });
  assert.equal(url, receiver.url("/"));
  await call("endpoint.update|upsert", APP, id, { url: receiver.url("/orders"), uid: ENDPOINT });
  await call("endpoint.patch", APP, ENDPOINT, { description: "Patched" });
  assert.equal((await call("endpoint.get", APP, ENDPOINT)).description, "Patched");
  await call("endpoint.updateHeaders|setHeaders", APP, id, { headers: { "X-A": "1" } });
  await call("endpoint.patchHeaders", APP, id, { headers: { "X-B": "2" } });
  assert.deepEqual((await call("endpoint.getHeaders", APP, id)).headers, { "X-A": "1", "X-B": "2" });

  // A customer types a URL that is no URI. Every later list of endpoints or attempts shows it.
  await expecting(
    200,
    api("PATCH", `/v1/webhooks/whk_${id.slice(-26)}`, { url: receiver.url("/hooks/{id}/[a|b]?c={d}^%") }),
  );
  assert.deepEqual(idsOf(await call("endpoint.list", APP)), [id]);
}

async function delivery({ call, receiver, returnsRotatedSecret, ownBugs }: Scene): Promise<void> {
  const previous = await call("endpoint.getSecret", APP, ENDPOINT);
  const rotated = await call("endpoint.rotateSecret", APP, ENDPOINT, {});
  const current = await call("endpoint.getSecret", APP, ENDPOINT);
  assert.notEqual(current.key, previous.key);
  assert.deepEqual(rotated, returnsRotatedSecret ? current : null);

  const { id } = await call("message.create", APP, { eventType: TYPE, payload: PAYLOAD });
  const { body, headers } = await eventually("the retry arrives", () => receiver.accepted()[0]);
  assert.deepEqual([JSON.parse(body), headers["svix-id"], headers["x-b"]], [PAYLOAD, id, "2"]);
  for (const { key } of [previous, current]) await call("webhook.verify", key, body, headers);
  await assert.rejects(call("webhook.verify", current.key, `${body} `, headers), /signature/i);

  const example = call("endpoint.sendExample", APP, ENDPOINT, { eventType: TYPE });
  if (ownBugs?.sendExample) await assert.rejects(example, ownBugs.sendExample);
  else assert.deepEqual((await example).payload, PAYLOAD);
}

async function history({ call, receiver, ownBugs }: Scene): Promise<void> {
  const [id] = idsOf(await call("message.list", APP));
  const { eventType, timestamp } = await call("message.get", APP, id);
  assert.equal(eventType, TYPE);
  const attempts: Json[] = await eventually("both attempts are listed", async () => {
    const { data } = await call("messageAttempt.listByMsg", APP, id);
    return data.length === 2 && data;
  });
  assert.deepEqual(attempts.map((attempt) => attempt.responseStatusCode), [204, 500]);
  const failure = attempts[1];
  assert.equal((await call("messageAttempt.get", APP, id, failure.id)).msgId, id);
  assert.ok(idsOf(await call("messageAttempt.listByEndpoint", APP, ENDPOINT)).includes(failure.id));
  assert.deepEqual(idsOf(await call("messageAttempt.listAttemptedMessages", APP, ENDPOINT)), [id]);
  assert.deepEqual(idsOf(await call("messageAttempt.listAttemptedDestinations", APP, id)), [
    failure.endpointId,
  ]);
  assert.equal(typeof (await call("endpoint.getStats", APP, ENDPOINT)).fail, "number");

  const resend = call("messageAttempt.resend", APP, id, ENDPOINT);
  if (ownBugs?.resend) await assert.rejects(resend, ownBugs.resend);
  else {
    await resend;
    await eventually(
      "the resend arrives",
      () => receiver.accepted().filter((got) => got.id === id).length === 2,
    );
  }
  const task = await call("endpoint.recover", APP, ENDPOINT, { since: timestamp });
  await call("backgroundTask.get", task.id);
  await call("messageAttempt.expungeContent", APP, id, failure.id);
  await call("message.expungeContent", APP, id);
}

async function deletion({ call }: Scene): Promise<void> {
  await call("endpoint.delete", APP, ENDPOINT);
  await call("eventType.delete", TYPE);
  await call("application.delete", APP);
  await assert.rejects(call("application.get", APP), { status: 404 });
}
