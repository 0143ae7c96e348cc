/** Refuses a chat endpoint whose messages cannot arrive. A chat service may acknowledge such a message and drop it. Pure. */
import { CHAT_SERVICES, serviceOf } from "../../../../lib/destinations/chat/services.ts";
import {
  sendsEnvelopeToWorkflow,
  type UrlProblem,
  urlProblemOf,
} from "../../../../lib/destinations/chat/url_problem.ts";
import { ApiError, invalidRequest } from "../../../../lib/errors.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { codeVersionOf } from "../../../../lib/store/rows/transformations.ts";
import { READY, READY_NAMES } from "../../../delivery/transform/ready.ts";
import type { Edit } from "../settings/setting.ts";

/** Completes "The URL …". */
export const UNKNOWN_WORKFLOW =
  "belongs to a Power Automate workflow. If that workflow posts to Teams, it acknowledges each event and drops it";

/** Completes "This code …" for another service's ready code. Null: the code is not of that kind. */
export function templateFault(row: EndpointRow, code: string | null | undefined): string | null {
  const service = serviceOf(row), given = code?.replaceAll("\r\n", "\n").trim();
  const ready = READY_NAMES.find((name) => READY[name].code.trim() === given);
  if (service === null || ready === undefined || ready === service) return null;
  const { title } = CHAT_SERVICES[service];
  return `makes messages for ${READY[ready].title}, but the endpoint posts to ${title}. ` +
    `Use the ready code for ${title}`;
}

function refusalOf({ service, message, needsIntegration }: UrlProblem): ApiError {
  const fix = needsIntegration
    ? `Correct the URL, or create the endpoint with "integration": "${service}" (--integration ${service}).`
    : "Correct the URL.";
  return invalidRequest([{ path: "url", message }], fix);
}

/** Judges a new URL or a new form of the body, so that a stored endpoint stays editable. @throws ApiError 400 */
export function checkChatUrl(row: EndpointRow, { old, input }: Pick<Edit, "old" | "input">): void {
  if (row.url === old?.url && row.body === old.body) return;
  const hasCode = input.code === undefined ? codeVersionOf(row) !== null : input.code !== null;
  const problem = urlProblemOf(row, hasCode);
  if (problem !== null && !problem.isDoubt) throw refusalOf(problem);
  if (input.body !== undefined || !sendsEnvelopeToWorkflow(row, hasCode)) return;
  throw invalidRequest(
    [{ path: "url", message: UNKNOWN_WORKFLOW }],
    'For Teams, create the endpoint with "integration": "teams" (--integration teams). ' +
      'If the workflow reads the event itself, say so with "body": "envelope" (--body envelope).',
  );
}

/** @param path of the request's field that holds the code @throws ApiError 400 */
export function checkChatCode(row: EndpointRow, code: string, path: string): void {
  const message = templateFault(row, code);
  if (message !== null) throw invalidRequest([{ path, message }]);
  const problem = urlProblemOf(row, true);
  if (problem?.needsIntegration) throw refusalOf(problem);
}

/** @throws ApiError 409 for an endpoint that would send envelopes to a chat without its code */
export function demandCodeRemovable(row: EndpointRow): void {
  const service = serviceOf(row);
  if (service === null) return;
  const needsCode = row.integration !== undefined || sendsEnvelopeToWorkflow(row, false) ||
    row.body !== "data" && urlProblemOf(row, false)?.needsIntegration;
  if (!needsCode) return;
  throw new ApiError(
    "invalid_state",
    `Cannot remove the transformation: ${CHAT_SERVICES[service].title} cannot read an event's envelope.`,
    "Save other code, or replace the endpoint with a new one.",
  );
}
