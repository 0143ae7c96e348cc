import type { Json } from "../../../routes/api/support.ts";
import { responding } from "../chat/support.ts";
import type { Fixture } from "../support.ts";
import { jsonError, KEY, SECRETS } from "./aws.ts";

export const QUEUE = "https://sqs.eu-west-1.amazonaws.com/123456789012/orders";
const refusing = (code: string, message = "") =>
  responding(400, jsonError(`com.amazonaws.sqs#${code}`, message));
export const TOO_LARGE = refusing(
  "InvalidParameterValueException",
  "Reason: Message must be shorter than 1024 bytes.",
);

export default {
  given: { destination: { kind: "sqs", queue_url: QUEUE, ...KEY } },
  secrets: SECRETS,
  accepted: responding(200, '{"MD5OfMessageBody":"0","MessageId":"1"}'),
  messageOf({ body }) {
    const { MessageBody, MessageAttributes } = JSON.parse(body);
    const attributes = Object.entries<Json>(MessageAttributes).map(([name, one]) => [name, one.StringValue]);
    return { body: MessageBody, attributes: Object.fromEntries(attributes) };
  },
  unfit: [
    [{}, '{ body: {}, headers: { "AWS.team": "a" } }', /AWS.team: must not begin/],
    [{}, '{ body: {}, headers: { cut: "🎉".slice(0, 1) } }', /must be Unicode text/],
    [{}, "{ body: new Uint8Array([255, 254]), contentType: 'application/octet-stream' }", /must be text/],
    [
      { headers: { a: "1", b: "1" } },
      "{ body: {}, headers: { a: 1, c: 1, d: 1, e: 1, f: 1 } }",
      /6 attributes/,
    ],
  ],
  places: [
    [{}, QUEUE],
    [{ queue_url: `${QUEUE}/` }, QUEUE],
    [{ region: "Ireland" }, /^destination.region must be the code/],
    [{ queue_url: ` "${QUEUE}"\r\n` }, QUEUE],
    [
      { queue_url: "https://eu-west-1.queue.amazonaws.com/123456789012/a" },
      "https://eu-west-1.queue.amazonaws.com/123456789012/a",
    ],
    [{ endpoint_url: "https://queues.example.com/" }, "https://queues.example.com/123456789012/orders"],
    [
      { queue_url: "arn:aws:sqs:eu-west-1:123456789012:orders" },
      /^destination.queue_url .*not its name or ARN/,
    ],
    [{ queue_url: `${QUEUE}?Action=DeleteQueue` }, /^destination.queue_url /],
    [{ queue_url: "https://10.0.0.7/123456789012/orders" }, /^destination.queue_url /],
    [{ endpoint_url: "https://queues.example.com/sqs" }, /^destination.endpoint_url .*with no path/],
    [
      { endpoint_url: "https://vpce-1.sqs.us-east-2.vpce.amazonaws.com" },
      /^destination.endpoint_url must be in eu-west-1/,
    ],
    [{ region: "us-east-1" }, /^destination.region must be eu-west-1/],
  ],
  refusals: [
    [responding(502, "<h1>Bad Gateway</h1>"), "aws_unavailable"],
    [refusing("QueueDoesNotExist"), "sqs_not_found"],
    [responding(403, jsonError("com.amazon.coral.service#AccessDeniedException")), "sqs_access_denied"],
    [refusing("KmsAccessDenied"), "aws_kms_failed"],
    [refusing("KmsThrottled"), "aws_throttled"],
    [refusing("RequestThrottled"), "aws_throttled"],
    [refusing("ExpiredTokenException"), "aws_token_expired"],
    [
      refusing("InvalidSignatureException", "Credential should be scoped to a valid region."),
      "aws_wrong_region",
    ],
    [
      refusing("InvalidParameterValueException", "The attribute 'Signature expired' is invalid."),
      "aws_request_rejected",
    ],
    [refusing("UnsupportedOperation"), "aws_request_rejected"],
    [refusing("InvalidMessageContents"), "event_characters_rejected"],
    [TOO_LARGE, "event_too_large"],
    [responding(200, '{"ok":true}'), "aws_unexpected_response"],
  ],
} satisfies Fixture;
