/** The service beside moto and MinIO, and what the checks of each kind do with them. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { type Call, expecting, type Json, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { ROOT } from "../../../support/runtime.ts";
import { eventually } from "../../../support/within.ts";
import { type AccessKey, allowing, createUser, type Server } from "./servers.ts";

export interface Stage {
  call: Call;
  moto: Server;
  minio: Server;
  /** False on Workers. */
  runsOwnCode: boolean;
  step(name: string, body: () => Promise<void>): Promise<unknown>;
}

/** Text that each encoding on the way could spoil. */
export const AWKWARD = 'Grüße 世界 🎉 a+b=c&d %20 (it\'s *~!) <b>"x"</b> \\ \r\n\ttwo  spaces';

let tenants = 0;

/** A new tenant with one endpoint. */
export async function endpointTo({ call }: Stage, destination: Json, settings: Json = {}) {
  const tenant = await makeTenant(call, `tenant-${++tenants}`),
    body = { destination, events: [TYPE], ...settings };
  const made = await expecting(201, call("POST", `/v1/tenants/${tenant}/webhooks`, body));
  const path = `/v1/webhooks/${made.id}`;
  const attempts = (count: number): Promise<Json[]> =>
    eventually(`${count} attempts are recorded`, async () => {
      const { data } = await expecting(200, call("GET", `${path}/deliveries`));
      return data.length >= count && data.toReversed();
    });
  return {
    made,
    attempts,
    /** The first attempt has succeeded. */
    async delivered(): Promise<void> {
      const [{ id, status }] = await attempts(1), { text } = await call("GET", `${path}/deliveries/${id}`);
      assert.equal(status, "succeeded", text);
    },
    send: async (n: string, owner = "order-1"): Promise<Json> =>
      (await expecting(201, call("POST", "/v1/events", { tenant, owner, type: TYPE, data: { n } }))).event,
    replay: (event: Json) => expecting(202, call("POST", `${path}/replay`, { event_ids: [event.id] })),
    read: () => expecting(200, call("GET", path)),
    /** Changes the destination, and sends a test. */
    async testWith(change: Json): Promise<Json> {
      await expecting(200, call("PATCH", path, { destination: { kind: destination.kind, ...change } }));
      return await expecting(200, call("POST", `${path}/test`));
    },
    /** As a consumer does. @returns the envelope */
    verify({ body, attributes }: Consumed): Json {
      assert.equal(attributes["webhook-event-type"], TYPE);
      return new Webhook(made.secret).verify(body, attributes);
    },
  };
}
export type Endpoint = Awaited<ReturnType<typeof endpointTo>>;

export interface Consumed {
  body: string;
  attributes: Record<string, string>;
  group?: string;
}

export async function createQueue({ call }: Server, QueueName: string, more: Json = {}) {
  const Attributes = { ...QueueName.endsWith(".fifo") && { FifoQueue: "true" }, ...more };
  const { QueueUrl } = await call("sqs", "create_queue", { QueueName, Attributes });
  const { Attributes: { QueueArn } } = await call("sqs", "get_queue_attributes", {
    QueueUrl,
    AttributeNames: ["QueueArn"],
  });
  /** Takes all messages. */
  async function drain(): Promise<Consumed[]> {
    const asked = {
      QueueUrl,
      MaxNumberOfMessages: 10,
      MessageAttributeNames: ["All"],
      AttributeNames: ["All"],
    };
    const { Messages = [] } = await call("sqs", "receive_message", asked);
    for (const { ReceiptHandle } of Messages) {
      await call("sqs", "delete_message", { QueueUrl, ReceiptHandle });
    }
    const consumed = Messages.map(({ Body, MessageAttributes = {}, Attributes }: Json) => ({
      body: Body,
      attributes: Object.fromEntries(
        Object.entries<Json>(MessageAttributes).map(([name, one]) => [name, one.StringValue]),
      ),
      group: Attributes.MessageGroupId,
    }));
    return consumed.length === 0 ? [] : [...consumed, ...await drain()];
  }
  return { url: QueueUrl as string, arn: QueueArn as string, drain };
}

/** A user with the guide's policy for this action. moto compares the ARN for some calls only, so any resource is allowed. */
export async function userOfGuide(moto: Server, action: string): Promise<AccessKey> {
  const guide = await Deno.readTextFile(`${ROOT}/docs/guides/aws.md`);
  assert.ok(guide.includes(`| \`${action}\` |`), `the guide does not list ${action}`);
  const template = /^```json\n([^`]+)^```/m.exec(guide)![1]!;
  const policy = JSON.parse(template.replace("ACTION", action).replace("RESOURCE", "*"));
  return await createUser(moto, `only-${action.replace(":", "-")}`, policy);
}

/** A wrong secret, an unknown key and a missing permission each fail with their own cause. */
export async function checkCredentials(moto: Server, endpoint: Endpoint, action: string): Promise<void> {
  const { kind } = endpoint.made.destination, other = await createUser(moto, `no-${kind}`, allowing("ec2:*"));
  const table: [key: AccessKey, cause: string, words: string][] = [
    [{ ...moto.key, secret_access_key: "not-the-secret" }, "aws_secret_rejected", "secret access key"],
    [{ ...moto.key, access_key_id: "AKIAUNKNOWN000000000" }, "aws_key_unknown", "access key id"],
    [other, `${kind}_access_denied`, action],
  ];
  for (const [key, cause, words] of table) {
    const tested = await endpoint.testWith(key);
    assert.partialDeepStrictEqual(tested, { status: "failed", cause });
    assert.ok(tested.explanation.includes(words), tested.explanation);
  }
  assert.equal((await endpoint.testWith(moto.key)).status, "succeeded");
}

/** An event that is too large ends at once, and the endpoint stays healthy. */
export async function checkTooLarge(endpoint: Endpoint, chars: number): Promise<void> {
  await endpoint.send("x".repeat(chars));
  const [ended] = await endpoint.attempts(1);
  assert.partialDeepStrictEqual(ended, { status: "dead", cause: "event_too_large", next_attempt_at: null });
  assert.partialDeepStrictEqual(await endpoint.read(), { consecutive_failures: 0, last_failure_at: null });
}

/** An owner's events arrive in order and in one group, and a replay is not dropped as a duplicate. */
export async function checkFifo(endpoint: Endpoint, drain: () => Promise<Consumed[]>): Promise<void> {
  const first = await endpoint.send("1");
  for (const n of ["2", "3"]) await endpoint.send(n);
  await endpoint.send("other", "order-2");
  await endpoint.attempts(4);
  // moto drops a duplicate only while the first message is still in the queue.
  await endpoint.replay(first);
  await endpoint.attempts(5);
  const groups = Map.groupBy(await drain(), ({ group }) => group).values();
  const received = [...groups].map((group) => group.map(({ body }) => JSON.parse(body).data.n).join());
  assert.deepEqual(received.sort(), ["1,2,3,1", "other"]);
}
