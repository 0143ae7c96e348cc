/** Amazon EventBridge: one `PutEvents` with one entry for each attempt. An entry has no attributes, so no signature travels. */
import { SECOND_MS } from "../../limits.ts";
import { awsKind } from "../aws/kind.ts";
import { locate, originField, originOf, textField } from "../aws/location.ts";
import { textFault, textOf } from "../aws/message.ts";
import { jsonCall } from "../aws/signature.ts";
import type { DestinationKind } from "../kind.ts";

/** The region of an ARN, and the bus's name. */
const EVENT_BUS = /^(?:arn:aws[a-z-]*:events:([a-z0-9-]+):\d{12}:event-bus\/)?(?!\.+$)([\w.-]{1,256})$/;
/** A Custom Event Bus belongs to another service, `eventsv2`. The classic API may acknowledge its name and drop the event. */
const CUSTOM_BUS = /(^|:)event-busv2\//,
  CUSTOM_BUS_HOST = /[/.]eventsv2(-fips)?\.[\w.-]+\.(amazonaws\.|api\.aws)/i;
const CLASSIC_ONLY =
  "belongs to a Custom Event Bus, which has another API and is not supported, not even by its name. " +
  "Use the default bus or a classic bus, whose ARN has event-bus/";
const DEFAULT_BUS = "default", DEFAULT_SOURCE = "pylota.webhooks";
/** A type's name may be longer. The envelope has all of it. */
const MAX_DETAIL_TYPE_CHARS = 128;
const SPACE = 0x20, OPENING_BRACE = 0x7b;

export const eventbridge: DestinationKind = awsKind({
  name: "eventbridge",
  title: "Amazon EventBridge",
  service: "events",
  action: "events:PutEvents",
  resource: "event bus",
  fields: {
    event_bus_name: textField().refine((bus) => !CUSTOM_BUS.test(bus), { message: CLASSIC_ONLY, abort: true })
      .regex(EVENT_BUS, "must be the name or the ARN of an event bus").nullish()
      .meta({
        description:
          `The name or the ARN of the default bus or a classic bus. A Custom Event Bus (\`event-busv2\`) is not supported. Default: \`${DEFAULT_BUS}\`.`,
      }),
    source: textField().regex(
      /^[!-~]{1,256}$/,
      "must be 1 to 256 visible ASCII characters, such as com.example.shop",
    )
      .refine((source) => !source.startsWith("aws."), "must not begin with aws., which AWS reserves")
      .nullish()
      .meta({ description: `The \`source\` that rules match. Default: \`${DEFAULT_SOURCE}\`.` }),
  },
  resourceField: "event_bus_name",
  resolve(given) {
    if (CUSTOM_BUS_HOST.test(given.endpoint_url ?? "")) {
      return { path: "endpoint_url", message: CLASSIC_ONLY };
    }
    const event_bus_name = given.event_bus_name ?? DEFAULT_BUS,
      [, region, name] = EVENT_BUS.exec(event_bus_name)!;
    const location = locate(given, { region, field: "event_bus_name" });
    if ("message" in location) return location;
    return {
      config: { event_bus_name, source: given.source ?? DEFAULT_SOURCE, ...location },
      url: `${originOf("events", location)}/event-bus/${name}`,
      urlField: originField(location),
    };
  },
  attributes: { max: 0 },
  maxTypeChars: MAX_DETAIL_TYPE_CHARS,
  // EventBridge parses the rest, but may acknowledge and drop JSON that is no object.
  bodyFault: (body) =>
    textFault(body) ?? (body.find((byte) => byte > SPACE) === OPENING_BRACE ? null : "must be a JSON object"),
  buildCall: (message, { event_bus_name, source }) =>
    jsonCall("1.1", "AWSEvents.PutEvents", {
      Entries: [{
        EventBusName: event_bus_name,
        Source: source,
        DetailType: message.type.slice(0, MAX_DETAIL_TYPE_CHARS),
        Detail: textOf(message),
        Time: Math.floor(message.event.at / SECOND_MS),
      }],
    }),
  acknowledgement: /^(?!.*"FailedEntryCount"\s*:\s*[1-9]).*"EventId"\s*:\s*"/s,
  notFound: /^ResourceNotFound/,
  tooLarge: /^Validation\w*: Total size of the entries/,
  otherErrors: [[/^MalformedDetail/, "eventbridge_detail_rejected"]],
  causes: {
    eventbridge_detail_rejected: {
      label: "detail is no JSON object",
      does: "refuses bodies that are no JSON object",
      text:
        "EventBridge rejected the event's detail, which must be a JSON object. Check what the endpoint's transformation returns, or send the envelope.",
    },
  },
});
