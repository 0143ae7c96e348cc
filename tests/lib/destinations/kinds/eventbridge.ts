import { responding } from "../chat/support.ts";
import type { Fixture } from "../support.ts";
import { jsonError, KEY, SECRETS } from "./aws.ts";

const failingEntry = (ErrorCode: string) =>
  responding(200, JSON.stringify({ Entries: [{ ErrorCode, ErrorMessage: "No." }], FailedEntryCount: 1 }));

export default {
  given: { destination: { kind: "eventbridge", region: "eu-west-1", ...KEY } },
  secrets: SECRETS,
  accepted: responding(200, '{"Entries":[{"EventId":"1"}],"FailedEntryCount":0}'),
  messageOf: ({ body }) => ({ body: JSON.parse(body).Entries[0].Detail, attributes: null }),
  unfit: [[{}, "{ body: [1] }", /must be a JSON object/], [
    {},
    "{ body: {}, headers: { a: 1 } }",
    /no attributes/,
  ]],
  refusedSettings: [{ body: "data" }, { headers: { a: "1" } }],
  places: [
    [{}, "https://events.eu-west-1.amazonaws.com/event-bus/default"],
    [
      { region: null, event_bus_name: "arn:aws:events:us-east-2:123456789012:event-bus/orders" },
      "https://events.us-east-2.amazonaws.com/event-bus/orders",
    ],
    [{ region: null }, /^destination.region is required/],
    [
      { event_bus_name: `arn:aws:events:eu-west-1:123456789012:event-busv2/orders/${"a".repeat(25)}` },
      /^destination.event_bus_name belongs to a Custom Event Bus.*not even by its name.*$/,
    ],
    [
      { endpoint_url: "https://eventsv2.eu-west-1.amazonaws.com" },
      /^destination.endpoint_url .*Custom Event Bus/,
    ],
    [{ endpoint_url: "https://events.us-east-2.api.aws" }, /^destination.region must be us-east-2/],
    [{ event_bus_name: ".." }, /^destination.event_bus_name /],
    [{ source: "aws.shop" }, /^destination.source must not begin with aws/],
  ],
  refusals: [
    [failingEntry("InternalFailure"), "aws_unavailable"],
    [failingEntry("ThrottlingException"), "aws_throttled"],
    [failingEntry("MalformedDetail"), "eventbridge_detail_rejected"],
    [failingEntry("NotAuthorizedForSourceException"), "eventbridge_access_denied"],
    [responding(200, '{"Entries":[{"EventId":"1"}],"FailedEntryCount":1}'), "aws_unexpected_response"],
    [responding(400, jsonError("ResourceNotFoundException")), "eventbridge_not_found"],
    [
      responding(
        400,
        jsonError("ValidationException", "Total size of the entries in the request is over the limit."),
      ),
      "event_too_large",
    ],
  ],
} satisfies Fixture;
