/** An endpoint that is made for a chat service: its URL, its rate limit and its code follow from the service. */
import { invalidRequest } from "../../../../lib/errors.ts";
import { hasMask, maskedUrl } from "../../../../lib/destinations/chat/masking.ts";
import {
  CHAT_SERVICES,
  type ChatTarget,
  type Integration,
  serviceOf,
} from "../../../../lib/destinations/chat/services.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";

export interface IntegrationInput extends ChatTarget {
  integration?: Integration | null | undefined;
  max_per_second?: number | null | undefined;
  /** The first version of its transformation. */
  code?: string | undefined;
}

/**
 * A new endpoint's input with its service's defaults. A rate or code that is given stays.
 * @throws ApiError 400 for a masked URL
 */
export function withIntegration<T extends IntegrationInput>(input: T): T {
  const { integration } = input;
  if (serviceOf(input) !== null) refuseMask(input.url);
  if (!integration) return input;
  return {
    ...input,
    url: serviceUrl(input),
    max_per_second: input.max_per_second ?? CHAT_SERVICES[integration].perSecond,
    code: input.code ?? CHAT_SERVICES[integration].template,
  };
}

/**
 * A change with the URL that is to be stored. The endpoint's own masked URL changes nothing: forms and programs
 * send back what they read.
 * @throws ApiError 400 for any other masked URL
 */
export function withChatUrl<T extends { url?: string | undefined }>(patch: T, old: EndpointRow): T {
  if (patch.url === undefined || patch.url === old.url) return patch;
  if (patch.url === maskedUrl(old)) return { ...patch, url: undefined };
  const next = { url: patch.url, integration: old.integration };
  if (serviceOf(old) !== null || serviceOf(next) !== null) refuseMask(next.url);
  return { ...patch, url: serviceUrl(next) };
}

const serviceUrl = ({ url, integration }: ChatTarget): string =>
  integration && CHAT_SERVICES[integration as Integration].normalizeUrl?.(url) || url;

function refuseMask(url: string): void {
  if (!hasMask(url)) return;
  throw invalidRequest([{
    path: "url",
    message: "is masked: *** stands for its secret part. Give the whole URL, as the chat service shows it",
  }]);
}
