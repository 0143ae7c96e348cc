/** Refuses a chat endpoint whose messages cannot arrive. A chat service may acknowledge such a message and drop it. Pure. */
import { CHAT_SERVICES, serviceOf } from "../../../../lib/destinations/chat/services.ts";
import {
  sendsEventsToWorkflow,
  type UrlProblem,
  urlProblemOf,
} from "../../../../lib/destinations/chat/url_problem.ts";
import { type ApiError, invalidRequest, invalidState } from "../../../../lib/errors.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { codeVersionOf } from "../../../../lib/store/rows/transformations.ts";
import { READY, READY_NAMES } from "../../../delivery/transform/ready.ts";
import { requestFormatOf } from "../settings/request_format.ts";
import type { Edit } from "../settings/setting.ts";

/** Completes "The URL …". */
export const UNKNOWN_WORKFLOW =
  "belongs to a Power Automate workflow. If that workflow posts to Teams, it acknowledges each event and drops it";
const WAYS_TO_WORKFLOW =
  'For Teams, create an endpoint with the integration "teams". For another workflow, confirm the request body';

/** Completes "This code …" for another service's ready code. Null: the code is not of that kind. */
export function templateFault(row: EndpointRow, code: string | null | undefined): string | null {
  const service = serviceOf(row), given = code?.replaceAll("\r\n", "\n").trim();
  const ready = READY_NAMES.find((name) => READY[name].code.trim() === given);
  if (service === null || ready === undefined || ready === service) return null;
  const { title } = CHAT_SERVICES[service];
  return `makes messages for ${READY[ready].title}, but the endpoint posts to ${title}. ` +
    `Use the ready code for ${title}`;
}

/** The way out is part of the message, because a form and a configuration file show nothing else. */
const refusal = (message: string): ApiError => invalidRequest([{ path: "url", message }]);

function refusalOf(row: EndpointRow, { service, message, needsIntegration }: UrlProblem): ApiError {
  const canBeIntegration = needsIntegration && row.source === undefined;
  return refusal(
    canBeIntegration ? `${message}. Create an endpoint with the integration "${service}"` : message,
  );
}

/** Judges only a change of what is sent where, so that a stored endpoint stays editable. @throws ApiError 400 */
export function checkChatUrl(row: EndpointRow, { old, input, by }: Pick<Edit, "old" | "input" | "by">): void {
  const hadCode = codeVersionOf(row) !== null,
    hasCode = input.code === undefined ? hadCode : input.code !== null;
  if (row.url === old?.url && row.body === old.body && (hasCode || !hadCode)) return;
  const problem = urlProblemOf(row, hasCode), service = serviceOf(row);
  if (problem !== null && !problem.isDoubt) throw refusalOf(row, problem);
  if (old !== undefined && hasCode && service !== null && service !== serviceOf(old)) {
    // A retry sends the body of its first attempt (O3), so other code would not help the events that wait.
    const { title } = CHAT_SERVICES[service];
    throw refusal(
      `belongs to ${title}, but this endpoint's code and retries are made for another ` +
        "receiver. Create a new endpoint for this URL",
    );
  }
  // Svix's API has no field for the form of the body, and its senders write each body themselves.
  const isBodyNamed = input.body !== undefined && !input.isBodyDefault ||
    by?.passesOnInput && row.body === "data";
  if (isBodyNamed || !sendsEventsToWorkflow(row, hasCode)) return;
  throw invalidRequest(
    [{ path: "url", message: `${UNKNOWN_WORKFLOW}. ${WAYS_TO_WORKFLOW}` }],
    `In /v1 or a configuration, give "integration": "teams" or "body": "${requestFormatOf(row).body}". ` +
      "The commands endpoints create and endpoints update have these as options.",
  );
}

/** @param path of the request's field that holds the code @throws ApiError 400 */
export function checkChatCode(row: EndpointRow, code: string, path: string): void {
  const message = templateFault(row, code);
  if (message !== null) throw invalidRequest([{ path, message }]);
  const problem = urlProblemOf(row, true);
  if (problem?.needsIntegration) throw refusalOf(row, problem);
}

/** @throws ApiError 409 for an endpoint that would send envelopes to a chat without its code */
export function demandCodeRemovable(row: EndpointRow): void {
  const service = serviceOf(row), isPlain = row.integration === undefined;
  if (service === null || isPlain && row.body === "data") return;
  if (isPlain && !sendsEventsToWorkflow(row, false) && !urlProblemOf(row, false)?.needsIntegration) return;
  throw invalidState(
    `Cannot remove the transformation: the URL may lead to ${CHAT_SERVICES[service].title}, ` +
      "which cannot read an event's envelope.",
    isPlain
      ? 'Save other code. If the receiver reads events itself, first set the endpoint\'s body to "data".'
      : "Save other code, or pause or delete the endpoint.",
  );
}
