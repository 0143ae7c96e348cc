import assert from "node:assert/strict";
import { TYPE } from "../../../e2e/process/support/api.ts";
import { REGION } from "./servers.ts";
import { AWKWARD, checkCredentials, createQueue, endpointTo, type Stage, userOfGuide } from "./stage.ts";

export default async function (stage: Stage): Promise<void> {
  const { moto, step } = stage, key = await userOfGuide(moto, "events:PutEvents");
  const queue = await createQueue(moto, "of-rule"), EventBusName = "orders", source = "com.example.shop";
  const EventPattern = JSON.stringify({ source: [source], "detail-type": [TYPE] });
  await moto.call("events", "create_event_bus", { Name: EventBusName });
  await moto.call("events", "put_rule", { Name: "paid", EventBusName, EventPattern });
  await moto.call("events", "put_targets", {
    Rule: "paid",
    EventBusName,
    Targets: [{ Id: "1", Arn: queue.arn }],
  });
  const destination = {
    kind: "eventbridge",
    event_bus_name: EventBusName,
    source,
    region: REGION,
    endpoint_url: moto.url,
    ...key,
  };
  const endpoint = await endpointTo(stage, destination);

  await step("a rule matches the source and the type, and gets the envelope", async () => {
    const event = await endpoint.send(AWKWARD);
    await endpoint.delivered();
    const details = (await queue.drain()).map(({ body }) => JSON.parse(body).detail);
    assert.partialDeepStrictEqual(details, [{ id: event.id, data: { n: AWKWARD } }]);
  });

  await step(
    "wrong credentials name their cause",
    () => checkCredentials(moto, endpoint, "events:PutEvents"),
  );

  if (!stage.runsOwnCode) return;
  await step("a failure inside a 200 is a failure", async () => {
    const code = 'export default () => ({ body: "{no JSON", contentType: "text/plain" });';
    const broken = await endpointTo(stage, destination, { transformation: { code } });
    await broken.send("1");
    const [attempt] = await broken.attempts(1);
    assert.partialDeepStrictEqual(attempt, {
      status: "failed",
      http_status: 200,
      cause: "eventbridge_detail_rejected",
    });
  });
}
