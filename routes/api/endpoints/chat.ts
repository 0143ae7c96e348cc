/** Chat services in the endpoint routes: who sees a URL, and warnings about one. */
import { holds } from "../../../actors/accounts/model/reach.ts";
import { READY, READY_NAMES } from "../../../actors/delivery/transform/ready.ts";
import type { FieldError } from "../../../lib/errors.ts";
import { CHAT_SERVICES, serviceOf } from "../../../lib/destinations/chat/services.ts";
import { urlProblemOf } from "../../../lib/destinations/chat/url_problem.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

export const seesWholeUrls = (key: KeyRow): boolean =>
  key.level !== "identity" && holds(key, "webhooks:manage");

/** For another service's ready code, which this endpoint's service cannot read. */
export function readyWarnings(row: EndpointRow, code: string | null | undefined, path: string): FieldError[] {
  const service = serviceOf(row), given = code?.replaceAll("\r\n", "\n").trim();
  const ready = READY_NAMES.find((name) => READY[name].code.trim() === given);
  if (service === null || ready === undefined || ready === service) return [];
  const { title } = CHAT_SERVICES[service];
  const message = `makes messages for ${READY[ready].title}, but the endpoint posts to ${title}. ` +
    `Use the ready code for ${title}`;
  return [{ path, message }];
}

export function urlWarnings(row: EndpointRow): FieldError[] {
  const problem = urlProblemOf(row);
  if (problem === null) return [];
  const { service, message, needsIntegration } = problem;
  const way = `. Create the endpoint with "integration": "${service}" instead ` +
    `(--integration ${service}, or "Add ${CHAT_SERVICES[service].title}" in the console)`;
  return [{ path: "url", message: needsIntegration ? message + way : message }];
}
