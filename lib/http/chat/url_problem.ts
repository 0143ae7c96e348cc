/** Why an endpoint will probably post nothing to its chat. Such an endpoint is saved all the same. Pure. */
import type { EndpointRow, UrlTraits } from "../../store/rows/endpoints.ts";
import { codeVersionOf } from "../../store/rows/transformations.ts";
import { CHAT_SERVICES, type Integration, serviceOf, traitsOfUrl } from "./services.ts";

export interface UrlProblem {
  service: Integration;
  /** Completes "The URL …". It never repeats the URL. */
  message: string;
  /** Creating the endpoint as an integration solves it. */
  needsIntegration: boolean;
}

export function urlProblemOf(row: EndpointRow): UrlProblem | null {
  const service = serviceOf(row);
  if (service === null) return null;
  const url = new URL(row.url), { title } = CHAT_SERVICES[service];
  const traits = row.url_traits ?? traitsOfUrl(row.url);
  const problem = (message: string, needsIntegration = false) => ({ service, message, needsIntegration });
  if (service === "teams" && /\.office(365)?\.(com|us)$/.test(url.hostname)) {
    return problem("is of a Microsoft 365 connector. Microsoft has retired those: use a workflow's URL");
  }
  if (row.integration !== undefined) {
    const message = mismatch(row.integration, url, traits);
    return message === null ? null : problem(message);
  }
  if (service === "slack" && !traits.incoming) return null; // a workflow takes any JSON
  if (codeVersionOf(row) === null) {
    const what = service === "teams" ? "a workflow's. One that posts to Teams" : `${title}'s, which`;
    return problem(`is ${what} cannot read an event's envelope`, true);
  }
  return service === "discord" && !traits.waits
    ? problem("lacks wait=true, so Discord also responds with success for a message that it drops", true)
    : null;
}

function mismatch(integration: Integration, url: URL, traits: UrlTraits): string | null {
  const { title, hosts } = CHAT_SERVICES[integration], found = traits.service;
  if (found !== null && found !== integration) {
    return `is of ${CHAT_SERVICES[found].title}, but the messages are made for ${title}`;
  }
  if (!hosts.test(url.hostname)) {
    return `is not at a host of ${title}. That is right only for a proxy or a test`;
  }
  if (found === null) return `is not a webhook's URL, though it is at a host of ${title}`;
  if (integration === "slack" && !traits.incoming) {
    return "is not an incoming webhook's. A Slack workflow takes only its own variables: change the code to send those";
  }
  if (integration === "teams" && !traits.signed) {
    return 'has no sig parameter. Copy all of it, and let "Anyone" trigger the workflow';
  }
  return null;
}
