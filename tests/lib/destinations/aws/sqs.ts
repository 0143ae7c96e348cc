import assert from "node:assert/strict";
import { REGION } from "./servers.ts";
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
  const { moto, step } = stage, key = await userOfGuide(moto, "sqs:SendMessage");
  const to = (queue_url: string) => endpointTo(stage, { kind: "sqs", queue_url, region: REGION, ...key });
  const queue = await createQueue(moto, "orders"), endpoint = await to(queue.url);

  await step("a message arrives, and its signature verifies", async () => {
    const event = await endpoint.send(AWKWARD);
    await endpoint.delivered();
    assert.partialDeepStrictEqual((await queue.drain()).map(endpoint.verify), [{
      id: event.id,
      data: { n: AWKWARD },
    }]);
  });

  await step("wrong credentials name their cause", () => checkCredentials(moto, endpoint, "sqs:SendMessage"));

  await step("a missing queue fails, and the event is retried", async () => {
    const missing = await to(`${queue.url}-missing`);
    await missing.send("1");
    const [attempt] = await missing.attempts(1);
    assert.partialDeepStrictEqual(attempt, { status: "failed", http_status: 400, cause: "sqs_not_found" });
    assert.partialDeepStrictEqual(await missing.read(), { enabled: true, consecutive_failures: 1 });
  });

  await step("a FIFO queue gets events in order, and a replay again", async () => {
    const fifo = await createQueue(moto, "orders.fifo");
    await checkFifo(await to(fifo.url), fifo.drain);
  });

  await step("an event over the queue's size ends", async () => {
    const small = await createQueue(moto, "small", { MaximumMessageSize: "1024" });
    await checkTooLarge(await to(small.url), 2_000);
  });
}
