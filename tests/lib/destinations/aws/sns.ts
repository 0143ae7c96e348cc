import assert from "node:assert/strict";
import {
  AWKWARD,
  checkCredentials,
  checkFifo,
  checkTooLarge,
  createQueue,
  endpointTo,
  type Stage,
  userOfGuide,
} from "./stage.ts";

export default async function (stage: Stage): Promise<void> {
  const { moto, step } = stage, key = await userOfGuide(moto, "sns:Publish");
  const to = (topic_arn: string, settings = {}) =>
    endpointTo(stage, { kind: "sns", topic_arn, endpoint_url: moto.url, ...key }, settings);

  /** A topic, and a queue that subscribes to it. */
  async function createTopic(Name: string, subscription = {}) {
    const Attributes = Name.endsWith(".fifo") ? { FifoTopic: "true" } : {};
    const { TopicArn } = await moto.call("sns", "create_topic", { Name, Attributes });
    const { arn: Endpoint, drain } = await createQueue(moto, `of-${Name}`);
    await moto.call("sns", "subscribe", {
      TopicArn,
      Protocol: "sqs",
      Endpoint,
      Attributes: { RawMessageDelivery: "true", ...subscription },
    });
    return { arn: TopicArn as string, drain };
  }
  const topic = await createTopic("orders"), endpoint = await to(topic.arn);

  await step("a message arrives, and its signature verifies", async () => {
    const event = await endpoint.send(AWKWARD);
    await endpoint.delivered();
    assert.partialDeepStrictEqual((await topic.drain()).map(endpoint.verify), [{
      id: event.id,
      data: { n: AWKWARD },
    }]);
  });

  await step("a filter policy matches an attribute by its spelling and its Unicode value", async () => {
    const filtered = await createTopic("filtered", {
      FilterPolicy: JSON.stringify({ shopCity: ["Zürich"] }),
    });
    const headers = { shopCity: "Zürich", note: AWKWARD }, sender = await to(filtered.arn, { headers });
    await sender.send("1");
    await sender.delivered();
    assert.partialDeepStrictEqual(await filtered.drain(), [{ attributes: headers }]);
  });

  await step("wrong credentials name their cause", () => checkCredentials(moto, endpoint, "sns:Publish"));

  await step("a missing topic fails", async () => {
    assert.equal(
      (await endpoint.testWith({ ...key, topic_arn: `${topic.arn}-missing` })).cause,
      "sns_not_found",
    );
  });

  await step("a FIFO topic gets events in order, and a replay again", async () => {
    const fifo = await createTopic("orders.fifo");
    await checkFifo(await to(fifo.arn), fifo.drain);
  });

  await step("an event over 256 KiB ends", async () => await checkTooLarge(await to(topic.arn), 300_000));
}
