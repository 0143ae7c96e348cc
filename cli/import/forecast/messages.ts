/** What would become of a message that Svix accepted, by the checks of `POST /api/v1/app/{app}/msg`. */
import { nameProblem } from "../../../actors/event_types/custom_types.ts";
import { catalogue } from "../../../actors/owner_kinds.ts";
import { ApiError } from "../../../lib/errors.ts";
import { readWithPayloads } from "../../../lib/json/opaque_payload.ts";
import { compileSchema } from "../../../lib/json_schema/compile.ts";
import { UNBOUNDED } from "../../../lib/runtime/budget.ts";
import { contentOf, MESSAGE_PAYLOAD } from "../../../routes/svix/messages/content.ts";
import { messageIn } from "../../../routes/svix/messages/schemas.ts";
import { withDoubles } from "../../files/exact_numbers.ts";
import type { Registered } from "../../types/registry.ts";
import type { SampledMessage } from "../source/samples.ts";

/** It never quotes a payload. */
export interface Difference {
  /** Continues "3 of its last 50 messages". */
  text: string;
  /** Present if the message would be refused. */
  fix?: string;
}

const refusal = (why: string, fix: string, status = 422): Difference => ({
  text: `would get ${status}: ${why}`,
  fix,
});

export async function differencesOf(message: SampledMessage, types: Registered): Promise<Difference[]> {
  const { eventType, eventId, channels, deliverAt, timestamp, tags } = message.row;
  const issues = messageIn.safeParse({ eventType, eventId, channels }).error?.issues ?? [];
  const found = issues.slice(0, 1).map(({ path, message }) =>
    refusal(`${String(path[0])} ${message}`, "Change that in your code.")
  );
  const problem = issues.length === 0 && nameProblem(eventType, catalogue);
  if (problem) found.push(refusal(`the type ${eventType} ${problem}`, "Use another name."));
  if (Date.parse(deliverAt) > Date.parse(timestamp)) {
    found.push(refusal("deliverAt is in the future", "Send such a message when it is due."));
  }
  if (tags?.length > 0) found.push({ text: "would lose the tags, which are not stored here" });
  return [...found, ...await payloadDifferences(message, types.get(eventType)?.schema)];
}

async function payloadDifferences({ row, payload }: SampledMessage, schema: unknown): Promise<Difference[]> {
  if (payload === '{"expired":true}') return [];
  let isText: boolean;
  try {
    const request = await readWithPayloads(
      `{"payload":${payload}}`,
      UNBOUNDED.run,
      () => UNBOUNDED.run,
      MESSAGE_PAYLOAD,
    );
    isText = (await contentOf(request, null, UNBOUNDED)).raw_type !== undefined;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.status === 413) {
      return [refusal(`the payload is over ${error.details!.limit} bytes`, error.fix, 413)];
    }
    const why = payload.startsWith("{") ? "is nested too deeply" : "is not an object";
    return [refusal(`the payload ${why}`, "Send it as rawPayload.")];
  }
  const compiled = compileSchema(withDoubles(schema ?? {}));
  if (!("errors" in compiled) && compiled.validate(isText ? payload : row.payload, "payload").length > 0) {
    return [
      refusal(`the payload fails the schema that ${row.eventType} has here`, "Change or remove that schema."),
    ];
  }
  if (!isText) return [];
  return [{
    text: "would be delivered unchanged but stored as text, which filters cannot read: " +
      "the payload has a key twice, a lone surrogate or deep nesting",
  }];
}
