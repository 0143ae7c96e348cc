/** Chat services in the endpoint routes: the fields of a new endpoint, who sees a URL, and warnings about one. */
import * as z from "zod";
import { holds } from "../../../actors/accounts/reach.ts";
import { READY, READY_NAMES } from "../../../actors/delivery/transform/ready.ts";
import type { FieldError } from "../../../lib/errors.ts";
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import {
  CHAT_SERVICES,
  type Integration,
  INTEGRATIONS,
  serviceOf,
} from "../../../lib/destinations/chat/services.ts";
import { urlProblemOf } from "../../../lib/destinations/chat/url_problem.ts";
import { MAX_CODE_CHARS } from "../../../lib/runtime/sandbox/limits.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

const transformation = z.strictObject({
  code: z.string().min(1).max(MAX_CODE_CHARS).optional(),
  ready: z.enum(READY_NAMES).optional().meta({ description: "In place of `code`: a built-in template." }),
}).refine((given) => Object.keys(given).length === 1, {
  path: ["code"],
  message: "or else `ready` must be given, and only one of them",
});

export const chatGiven = {
  integration: z.enum(INTEGRATIONS).nullish().meta({
    description:
      "Events become messages in this chat service. Its code and its rate limit are saved with the " +
      "endpoint, unless `transformation` or `max_per_second` is given.",
  }),
  transformation: transformation.nullish().meta({
    description: "The endpoint's code from its first event on. It is never sent an envelope.",
  }),
};

export const chatShown = {
  url: z.string().meta({
    description:
      "A chat service's URL is a credential. For a key that may not change the endpoint it ends in `***`.",
  }),
  integration: z.enum(INTEGRATIONS).nullable(),
};

export const firstCodeOf = (given: z.output<typeof chatGiven.transformation>): string | undefined =>
  given?.ready === undefined ? given?.code : READY[given.ready].code;

export const seesWholeUrls = (key: KeyRow): boolean =>
  key.level !== "identity" && holds(key, "webhooks:manage");

export const showChat = (row: EndpointRow, key: KeyRow): z.infer<z.ZodObject<typeof chatShown>> => ({
  url: seesWholeUrls(key) ? row.url : maskedUrl(row),
  integration: row.integration as Integration ?? null,
});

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
