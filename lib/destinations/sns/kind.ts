/** Amazon SNS, standard and FIFO topics: one `Publish` for each attempt. */
import { messageAttributes } from "../aws/attribute_rules.ts";
import { awsKind } from "../aws/kind.ts";
import { locate, originField, originOf, textField } from "../aws/location.ts";
import { fifoFields, isFifo, type Message, textFault, textOf } from "../aws/message.ts";
import { percentEncode } from "../aws/signature.ts";
import type { DestinationKind } from "../kind.ts";

/** The region, the account and the topic's name. */
const TOPIC_ARN = /^arn:aws[a-z-]*:sns:([a-z0-9-]+):(\d{12}):([\w-]{1,256}(?:\.fifo)?)$/;

function formOf(message: Message, topic: string): string {
  const fields: Record<string, string> = {
    Action: "Publish",
    Version: "2010-03-31",
    TopicArn: topic,
    Message: textOf(message),
    ...isFifo(topic) && fifoFields(message),
  };
  message.attributes.forEach(([name, value], i) => {
    const entry = `MessageAttributes.entry.${i + 1}`;
    fields[`${entry}.Name`] = name;
    fields[`${entry}.Value.DataType`] = "String";
    fields[`${entry}.Value.StringValue`] = value;
  });
  return Object.entries(fields).map(([name, value]) => `${name}=${percentEncode(value)}`).join("&")
    .replaceAll("%20", "+");
}

export const sns: DestinationKind = awsKind({
  name: "sns",
  title: "Amazon SNS",
  service: "sns",
  action: "sns:Publish",
  resource: "topic",
  fields: {
    topic_arn: textField().regex(
      TOPIC_ARN,
      "must be a topic's ARN: arn:aws:sns:eu-west-1:123456789012:orders",
    )
      .meta({ description: "The topic's ARN. That of a FIFO topic ends in `.fifo`." }),
  },
  resourceField: "topic_arn",
  resolve(given) {
    const { topic_arn } = given, [, region, account, name] = TOPIC_ARN.exec(topic_arn)!;
    const location = locate(given, { region, field: "topic_arn" });
    if ("message" in location) return location;
    return {
      config: { topic_arn, ...location },
      url: `${originOf("sns", location)}/${account}/${name}`,
      urlField: originField(location),
      isOrdered: isFifo(topic_arn),
    };
  },
  // Such as AWS.SNS.SMS.SenderID.
  attributes: messageAttributes(/^aws\.(sns|mm)\./),
  bodyFault: textFault,
  buildCall: (message, { topic_arn }) => ({
    method: "POST",
    path: "/",
    headers: { "content-type": "application/x-www-form-urlencoded; charset=utf-8" },
    body: new TextEncoder().encode(formOf(message, topic_arn)),
  }),
  acknowledgement: /<MessageId>/,
  notFound: /^NotFound/,
  tooLarge: /^InvalidParameter.*Message too long/,
});
