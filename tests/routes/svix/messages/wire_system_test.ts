/** What a receiver gets of a message, from a real process. */
import assert from "node:assert/strict";
import { messageInRaw, Svix } from "svix-1.99";
import { expecting, makeApi } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { eventually } from "../../../support/within.ts";

Deno.test("O4: receivers, attempts and replays know a message by the id that its sender got", async () => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_SVIX_API: "on", PM_ALLOWED_TARGETS: receiver.target });
  await using _service = await startService(place.env);
  const port = place.env.PM_PORT!, call = makeApi(port, FIRST_KEY);
  const svix = new Svix(FIRST_KEY, { serverUrl: `http://127.0.0.1:${port}` });
  await svix.application.getOrCreate({ name: "Acme", uid: "acme" });
  await svix.endpoint.create("acme", { url: receiver.url("/in") });
  const raw = messageInRaw("note", "<a>ä</a>\n", "application/xml");
  const { id } = await svix.message.create("acme", { ...raw, eventId: "mine" });
  const { headers, body } = await eventually("the message arrives", () => receiver.arrivals[0]);
  assert.deepEqual(
    [headers["svix-id"], headers["webhook-id"], headers["content-type"], body],
    [id, id, "application/xml", "<a>ä</a>\n"],
  );
  assert.equal((await svix.message.get("acme", "mine")).id, id);

  const [endpoint] = (await expecting(200, call("GET", "/v1/tenants/acme/webhooks"))).data;
  const path = `/v1/webhooks/${endpoint.id}`;
  const attempt = await eventually(
    "its attempt is recorded",
    async () => (await expecting(200, call("GET", `${path}/deliveries?event_id=${id}`))).data[0],
  );
  assert.deepEqual(attempt.event, { id, event_id: "mine" });
  await expecting(202, call("POST", `${path}/replay`, { event_ids: [id] }));
  assert.equal((await eventually("the replay arrives", () => receiver.arrivals[1])).id, id);
});
