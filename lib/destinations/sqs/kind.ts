/** Amazon SQS, standard and FIFO queues: one `SendMessage` for each attempt. */
import { messageAttributes } from "../aws/attribute_rules.ts";
import { awsKind } from "../aws/kind.ts";
import { locate, regionInUrl, textField } from "../aws/location.ts";
import { fifoFields, isFifo, textFault, textOf } from "../aws/message.ts";
import { jsonCall } from "../aws/signature.ts";
import type { DestinationKind } from "../kind.ts";

/** The origin, and a path that ends in the account and the queue's name. */
const QUEUE_URL = /^(https?:\/\/[^\s/\\?#@]+)((?:\/[\w-]+)+\/[\w-]{1,80}(?:\.fifo)?)$/i;

export const sqs: DestinationKind = awsKind({
  name: "sqs",
  title: "Amazon SQS",
  service: "sqs",
  action: "sqs:SendMessage",
  resource: "queue",
  fields: {
    queue_url: textField().overwrite((url) => url.replace(/\/$/, "")).regex(
      QUEUE_URL,
      "must be the queue's URL, not its name or ARN: https://sqs.eu-west-1.amazonaws.com/123456789012/orders",
    ).meta({ description: "The queue's URL. That of a FIFO queue ends in `.fifo`." }),
  },
  resourceField: "queue_url",
  resolve(given) {
    const { queue_url } = given, [, origin = "", path = ""] = QUEUE_URL.exec(queue_url)!;
    const region = regionInUrl(origin);
    const location = locate(given, { region, field: "queue_url" }, region !== undefined);
    if ("message" in location) return location;
    return {
      config: { queue_url, ...location },
      url: (location.endpoint_url ?? origin) + path,
      urlField: location.endpoint_url === null ? "queue_url" : "endpoint_url",
      isOrdered: isFifo(queue_url),
    };
  },
  attributes: messageAttributes(),
  bodyFault: textFault,
  buildCall: (message, { queue_url }) =>
    jsonCall("1.0", "AmazonSQS.SendMessage", {
      QueueUrl: queue_url,
      MessageBody: textOf(message),
      MessageAttributes: Object.fromEntries(
        message.attributes.map(([name, StringValue]) => [name, { DataType: "String", StringValue }]),
      ),
      ...isFifo(queue_url) && fifoFields(message),
    }),
  acknowledgement: /"MessageId"\s*:\s*"/,
  notFound: /^(QueueDoesNotExist|AWS\.SimpleQueueService\.NonExistentQueue)/,
  tooLarge: /^InvalidParameterValue.*Message must be shorter than/,
  otherErrors: [[/^InvalidMessageContents/, "event_characters_rejected"]],
});
