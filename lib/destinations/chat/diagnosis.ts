/** What the console and the portal say about each chat service. */
import type { Diagnosis } from "../diagnosis.ts";
import { CHAT_SERVICES, type ChatTarget, serviceOf } from "./services.ts";

/** What a success at an integration does not prove. */
export const afterSuccess = (endpoint: ChatTarget): string | undefined =>
  endpoint.integration ? CHAT_SERVICES[serviceOf(endpoint)!].words.afterSuccess : undefined;

/** A chat's refusal. The general advice is about signatures and servers, which its user does not have. */
export function chatDiagnosis(
  endpoint: ChatTarget,
  { http_status: status }: { http_status: number | null },
): Diagnosis | null {
  const service = serviceOf(endpoint);
  if (service === null) return null;
  const { title } = CHAT_SERVICES[service];
  if (status === 404 || status === 410) {
    return {
      what: `${title} responded with ${status}: webhook or channel not found.`,
      help:
        " It may be deleted or archived, or the URL may be incomplete. Create a new webhook, and save its URL here.",
    };
  }
  if (status === 401 || status === 403) {
    return {
      what: `${title} responded with ${status}: not allowed to post.`,
      help: " Copy the whole URL again, and check who may use the webhook and post in its channel.",
    };
  }
  if (status === 400) {
    return {
      what: `${title} responded with 400 Bad Request.`,
      help:
        " It probably rejected the message, which the endpoint's transformation creates. Check the transformation's output.",
    };
  }
  return status !== 429 ? null : {
    what: `${title} responded with 429 Too Many Requests.`,
    help:
      " Events wait as long as its Retry-After header says. If others post there too, lower the endpoint's rate limit.",
  };
}
