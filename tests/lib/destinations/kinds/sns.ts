import { responding } from "../chat/support.ts";
import type { Fixture } from "../support.ts";
import { KEY, SECRETS, xmlError } from "./aws.ts";

export default {
  given: { destination: { kind: "sns", topic_arn: "arn:aws:sns:eu-west-1:123456789012:orders", ...KEY } },
  secrets: SECRETS,
  accepted: responding(
    200,
    "<PublishResponse><PublishResult><MessageId>1</MessageId></PublishResult></PublishResponse>",
  ),
  messageOf({ body }) {
    const form = new URLSearchParams(body);
    const attributes = [...form].filter(([field]) => field.endsWith(".Name"))
      .map(([field, name]) => [name, form.get(field.replace(/Name$/, "Value.StringValue"))]);
    return { body: form.get("Message")!, attributes: Object.fromEntries(attributes) };
  },
  unfit: [[
    {},
    "{ body: new Uint8Array([255, 254]), contentType: 'application/octet-stream' }",
    /must be text/,
  ]],
  places: [
    [{}, "https://sns.eu-west-1.amazonaws.com/123456789012/orders"],
    [
      { topic_arn: "arn:aws-cn:sns:cn-north-1:123456789012:a" },
      "https://sns.cn-north-1.amazonaws.com.cn/123456789012/a",
    ],
    [{ topic_arn: "orders" }, /^destination.topic_arn must be a topic's ARN/],
    [{ topic_arn: "arn:aws:sns:eu-west-1:123456789012:orders:a-subscription" }, /^destination.topic_arn /],
    [{ region: "us-east-1" }, /^destination.region must be eu-west-1/],
  ],
  refusals: [
    [responding(404, xmlError("NotFound", "Topic does not exist")), "sns_not_found"],
    [
      responding(403, xmlError("AuthorizationError", "not authorized to perform: SNS:Publish")),
      "sns_access_denied",
    ],
    [responding(400, xmlError("KMSAccessDenied")), "aws_kms_failed"],
    [responding(400, xmlError("Throttling", "Rate exceeded")), "aws_throttled"],
    [responding(400, xmlError("InvalidParameter", "Invalid parameter: Message too long")), "event_too_large"],
    [responding(400, xmlError("InvalidParameter", "Invalid parameter: TopicArn")), "aws_request_rejected"],
  ],
} satisfies Fixture;
