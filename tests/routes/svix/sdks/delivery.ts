/** Scenarios for messages: who receives them, what their history shows, and sending them again. */
import assert from "node:assert/strict";
import type { Json } from "../../api/support.ts";
import { eventually } from "../../../support/within.ts";
import { allOf, arrivals, idsOf, rejects, type Scenario, verify } from "./session.ts";

const SUCCESS = 0, FAIL = 2, SENDING = 3;

export const messages: Scenario = async (session) => {
  const { svix, name, typesField, receiver } = session, { message, endpoint } = svix;
  const { id: app } = await svix.application.create({ name }), paid = `${name}.paid`, other = `${name}.Other`;
  await svix.eventType.create({ name: paid, description: "" });
  const create = (path: string, more: Json) =>
    endpoint.create(app, { url: receiver.url(`/${name}/${path}`), ...more });
  const all = await create("all", {}), typed = await create("typed", { [typesField]: [paid] });
  const inChannel = await create("channel", { channels: ["eu", "us"] });

  const payload = { z: "Grüße 🎉", a: [1.5, null, { "<b>": true }] };
  const input = { eventType: paid, eventId: "order-1", payload };
  const first = await message.create(app, input, { idempotencyKey: "k" });
  assert.deepEqual([first.eventType, first.eventId], [paid, "order-1"]);
  assert.equal((await message.create(app, input, { idempotencyKey: "k" })).id, first.id);
  await rejects(message.create(app, input), 409, "conflict");
  await rejects(message.create(`${name}-missing`, input), 404, "not_found");
  const second = await message.create(app, { eventType: other, payload: { n: 2 }, channels: ["eu"] });

  const bodies = { [first.id]: JSON.stringify(payload), [second.id]: '{"n":2}' };
  for (const [{ id, url }, expected] of [[all, [first, second]], [typed, [first]], [inChannel, [second]]]) {
    const { key } = await endpoint.getSecret(app, id), got = await arrivals(session, url, expected.length);
    for (const arrival of got) verify(session, key, arrival);
    assert.deepEqual(
      got.map(({ headers, body }) => [headers["svix-id"], body]).sort(),
      expected.map(({ id }: Json) => [id, bodies[id]]).sort(),
    );
  }
  const destinations = await svix.messageAttempt.listAttemptedDestinations(app, first.id);
  assert.deepEqual(idsOf(destinations).sort(), [all.id, typed.id].sort());

  for (const ref of [first.id, "order-1"]) {
    const read = await message.get(app, ref, { withContent: true });
    assert.deepEqual([read.id, read.payload, read.timestamp], [first.id, payload, first.timestamp]);
  }
  const listed = async (filter: Json) =>
    idsOf({ data: await allOf((page) => message.list(app, { ...page, ...filter })) });
  assert.deepEqual(await listed({ eventTypes: [paid, other] }), [second.id, first.id]);
  assert.deepEqual(await listed({ eventTypes: [paid] }), [first.id]);
  assert.deepEqual(await listed({ channel: "eu" }), [second.id]);
  assert.deepEqual(await listed({ before: first.timestamp }), []);

  await message.expungeContent(app, first.id);
  assert.deepEqual((await message.get(app, first.id, { withContent: true })).payload, { expired: true });
  await rejects(svix.messageAttempt.resend(app, first.id, all.id), 400, "missing_payload");
};

export const rawPayload: Scenario = async (session) => {
  const { sdk, svix, name, receiver } = session, uid = `${name}-raw`, url = receiver.url(`/${name}/raw`);
  await svix.message.create(uid, { eventType: `${name}.raw`, payload: {}, application: { name, uid } });
  await svix.endpoint.create(uid, { url });
  const { id } = await svix.message.create(uid, sdk.messageInRaw(`${name}.raw`, "a;b\r\n1;ä", "text/csv"));
  const { body, headers } = await eventually(
    "the message",
    () => receiver.arrivals.find((one) => one.id === id),
  );
  assert.deepEqual([body, headers["content-type"]], ["a;b\r\n1;ä", "text/csv"]);
};

export const attempts: Scenario = async (session) => {
  const { svix, name, receiver } = session, { messageAttempt, endpoint } = svix;
  const { id: app } = await svix.application.create({ name }), url = receiver.url(`/${name}/flaky`);
  const { id: ep } = await endpoint.create(app, { url });
  const { id: msg } = await svix.message.create(app, { eventType: `${name}.tried`, payload: { n: 1 } });
  const recorded = (count: number): Promise<Json[]> =>
    eventually(`${count} attempts`, async () => {
      const { data } = await messageAttempt.listByEndpoint(app, ep);
      return data.length === count && data;
    });
  const progress = async () => {
    const [ofEndpoint] = (await messageAttempt.listAttemptedMessages(app, ep)).data;
    const [ofMessage] = (await messageAttempt.listAttemptedDestinations(app, msg)).data;
    assert.deepEqual([ofEndpoint.id, ofMessage.id], [msg, ep]);
    return [ofEndpoint.status, ofMessage.status];
  };
  const summaryOf = (
    one: Json,
  ) => [one.msgId, one.endpointId, one.url, one.status, one.responseStatusCode, one.triggerType];

  const [failure] = await recorded(1);
  assert.deepEqual(summaryOf(failure), [msg, ep, url, FAIL, 500, 0]);
  assert.deepEqual(summaryOf(await messageAttempt.get(app, msg, failure.id)), summaryOf(failure));
  assert.deepEqual(await progress(), [SENDING, SENDING]);

  await messageAttempt.resend(app, msg, ep);
  const [success] = await recorded(2);
  assert.deepEqual(summaryOf(success), [msg, ep, url, SUCCESS, 204, 1]);
  assert.deepEqual((await arrivals(session, url, 2)).map(({ id }) => id), [msg, msg]);
  assert.deepEqual(await progress(), [SUCCESS, SUCCESS]);
  assert.deepEqual(idsOf(await messageAttempt.listByMsg(app, msg)), [success.id, failure.id]);
  assert.deepEqual(idsOf(await messageAttempt.listByMsg(app, msg, { status: SUCCESS })), [success.id]);
  assert.deepEqual(idsOf(await messageAttempt.listByEndpoint(app, ep, { statusCodeClass: 500 })), [
    failure.id,
  ]);
  const stats = await endpoint.getStats(app, ep);
  assert.deepEqual([stats.success, stats.fail, stats.pending], [1, 1, 0]);

  await messageAttempt.expungeContent(app, msg, failure.id);
  assert.equal((await messageAttempt.get(app, msg, failure.id)).response, "EXPUNGED");
};

export const recovery: Scenario = async (session) => {
  const { svix, name, receiver } = session, url = receiver.url(`/${name}/recovery/flaky`);
  const { id: app, createdAt: since } = await svix.application.create({ name });
  const { id: ep } = await svix.endpoint.create(app, { url });
  const { id } = await svix.message.create(app, { eventType: `${name}.missed`, payload: {} });
  await eventually("a failure", async () => (await svix.messageAttempt.listByMsg(app, id)).data[0]);
  const task = await svix.endpoint.recover(app, ep, { since });
  assert.deepEqual((await arrivals(session, url, 2)).map((one) => [one.id, one.status]), [[id, 500], [
    id,
    204,
  ]]);
  assert.deepEqual([task.task, task.status], ["endpoint.recover", "running"]);
  await eventually(
    "the task ends",
    async () => (await svix.backgroundTask.get(task.id)).status === "finished",
  );
};
