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
  const url = new URL(row.url), { problems } = CHAT_SERVICES[service];
  const traits = row.url_traits ?? traitsOfUrl(row.url);
  const problem = (message: string | null, needsIntegration = false): UrlProblem | null =>
    message === null ? null : { service, message, needsIntegration };
  return problem(problems.ofAny?.(url) ?? null) ??
    (row.integration === undefined
      ? problem(problems.ofWebhook(traits, codeVersionOf(row) !== null), true)
      : problem(mismatch(service, url, traits)));
}

function mismatch(integration: Integration, url: URL, traits: UrlTraits): string | null {
  const { title, hosts, problems } = CHAT_SERVICES[integration], found = traits.service as Integration | null;
  if (found !== null && found !== integration) {
    return `is of ${CHAT_SERVICES[found].title}, but the messages are made for ${title}`;
  }
  if (!hosts.test(url.hostname)) {
    return `is not at a host of ${title}. That is right only for a proxy or a test`;
  }
  if (found === null) return `is not a webhook's URL, though it is at a host of ${title}`;
  return problems.ofIntegration?.(traits) ?? null;
}
