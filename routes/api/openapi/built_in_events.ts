/** The `webhooks` of the OpenAPI document: the requests that receivers get for the service's own events. Pure. */
import type { EventType } from "../../../actors/event_types/catalogue.ts";
import { EVENT_TYPE_HEADER } from "../../../lib/events/bare_body.ts";
import { API_VERSION } from "../../../lib/events/envelope.ts";
import { type Json, schemaOf } from "./json_schema.ts";

/** The request that a receiver of this event type gets. */
export function webhook(type: EventType): Json {
  const mailbox = type.owner === "mailbox" || type.name === "identity.deleted";
  const id = (prefix: string) => ({
    type: "string",
    pattern: `^${prefix}_[0-7][0-9A-HJKMNP-TV-Z]{25}$`,
  });
  const header = (name: string, description: string) => ({
    name,
    in: "header",
    required: true,
    description,
    schema: { type: "string" },
  });
  return {
    post: {
      operationId: `on_${type.name.replace(/\W+/g, "_")}`,
      // Under the tag of a route, a generator would overwrite that route's class.
      tags: [`${type.owner}-webhooks`],
      summary: type.description,
      security: [],
      parameters: [
        header(
          "webhook-id",
          "The event's id: the same on every attempt and replay.",
        ),
        header("webhook-timestamp", "Unix seconds of this attempt."),
        header(
          "webhook-signature",
          "`v1,` and the base64 of HMAC-SHA256; two during a rotation's overlap.",
        ),
        {
          ...header(
            EVENT_TYPE_HEADER,
            'Only with `body: "data"`, where the body is `data` alone. Not signed.',
          ),
          required: false,
        },
      ],
      requestBody: {
        required: true,
        content: {
          "application/json": {
            schema: {
              type: "object",
              required: [
                "id",
                "type",
                "api_version",
                "occurred_at",
                "tenant_id",
                "identity_id",
                "sequence",
                "data",
              ],
              properties: {
                id: id("evt"),
                type: { const: type.name },
                api_version: { const: API_VERSION },
                occurred_at: { type: "string", format: "date-time" },
                tenant_id: { ...id("ten"), type: ["string", "null"] },
                identity_id: mailbox ? id("idn") : { type: "null" },
                owner: { type: type.owner === "platform" ? "null" : "string" },
                sequence: type.owner === "platform" ? { type: "null" } : { type: "integer", minimum: 1 },
                test: { const: true, description: "Present in a test event, whose data is an example." },
                data: {
                  ...schemaOf(type.data, "output"),
                  examples: [type.example],
                },
              },
            },
          },
        },
      },
      responses: { "2XX": { description: "Received. The body is ignored." } },
    },
  };
}
