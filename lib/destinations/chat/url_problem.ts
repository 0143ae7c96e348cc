/** Why an endpoint will post nothing to its chat. Pure. */
import type { EndpointRow, UrlTraits } from "../../store/rows/endpoints.ts";
import { codeVersionOf } from "../../store/rows/transformations.ts";
import { CHAT_SERVICES, type Integration, serviceOf, traitsOfUrl } from "./services.ts";

export interface UrlProblem {
  service: Integration;
  /** Completes "The URL …". It never repeats the URL. */
  message: string;
  /** Creating the endpoint as an integration solves it. */
  needsIntegration?: true;
  /** The URL may be right, and if it is not, its deliveries fail where everybody sees it. */
  isDoubt?: true;
}

/** @param hasCode whether the endpoint has a transformation, or gets one */
export function urlProblemOf(row: EndpointRow, hasCode = codeVersionOf(row) !== null): UrlProblem | null {
  const service = serviceOf(row);
  if (service === null) return null;
  const url = new URL(row.url), { problems } = CHAT_SERVICES[service];
  const traits = row.url_traits ?? traitsOfUrl(row.url);
  const ofAny = problems.ofAny?.(url);
  if (ofAny) return { service, message: ofAny };
  if (row.integration !== undefined) return mismatch(service, url, traits);
  const message = problems.ofWebhook?.(traits, !hasCode && row.body !== "data");
  return message ? { service, message, needsIntegration: true } : null;
}

/**
 * Whether the endpoint sends events as they are to a workflow that may be a chat's. That one acknowledges an event and
 * drops it, and only the endpoint's author knows what the workflow does.
 */
export function sendsEventsToWorkflow(row: EndpointRow, hasCode = codeVersionOf(row) !== null): boolean {
  const service = serviceOf(row);
  return service !== null && CHAT_SERVICES[service].sharesUrlsWithWorkflows === true &&
    row.integration === undefined && !hasCode;
}

function mismatch(service: Integration, url: URL, traits: UrlTraits): UrlProblem | null {
  const { title, hosts, problems } = CHAT_SERVICES[service], found = traits.service as Integration | null;
  if (found !== null && found !== service) {
    const message = `belongs to ${CHAT_SERVICES[found].title}, but the messages are made for ${title}`;
    return { service: found, message, needsIntegration: true };
  }
  if (!hosts.test(url.hostname)) {
    const message = `is not at a host of ${title}. That is right only for a proxy or a test`;
    return { service, message, isDoubt: true };
  }
  if (found === null) {
    return { service, message: `is not a webhook's URL, though it is at a host of ${title}` };
  }
  const problem = problems.ofIntegration?.(traits);
  return problem ? { service, ...problem } : null;
}
