/** Refuses a chat endpoint whose messages cannot arrive. A chat service may acknowledge such a message and drop it. Pure. */
import {
  CHAT_SERVICES,
  type Integration,
  serviceOf,
  traitsOfUrl,
} from "../../../../lib/destinations/chat/services.ts";
import { invalidRequest } from "../../../../lib/errors.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { READY, READY_NAMES } from "../../../delivery/transform/ready.ts";

/** Completes "This code …" for another service's ready code. Null: the code is not of that kind. */
export function templateFault(row: EndpointRow, code: string | null | undefined): string | null {
  const service = serviceOf(row), given = code?.replaceAll("\r\n", "\n").trim();
  const ready = READY_NAMES.find((name) => READY[name].code.trim() === given);
  if (service === null || ready === undefined || ready === service) return null;
  const { title } = CHAT_SERVICES[service];
  return `makes messages for ${READY[ready].title}, but the endpoint posts to ${title}. ` +
    `Use the ready code for ${title}`;
}

/** For the URL of an endpoint that has code, or gets it. @throws ApiError 400 */
export function checkChatUrl(row: EndpointRow): void {
  const traits = row.url_traits ?? traitsOfUrl(row.url), service = traits.service as Integration | null;
  if (row.destination || service === null || service === row.integration) return;
  const { title, problems } = CHAT_SERVICES[service];
  const message = row.integration === undefined
    ? problems.ofWebhook(traits, true)
    : `is of ${title}, but the messages are made for ${CHAT_SERVICES[row.integration as Integration].title}`;
  if (message === null) return;
  throw invalidRequest(
    [{ path: "url", message }],
    `Correct the URL, or create the endpoint with "integration": "${service}".`,
  );
}

/** @param path of the request's field that holds the code @throws ApiError 400 */
export function checkChatCode(row: EndpointRow, code: string, path: string): void {
  const message = templateFault(row, code);
  if (message !== null) throw invalidRequest([{ path, message }]);
  checkChatUrl(row);
}
