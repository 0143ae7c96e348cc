/** A webhook: the signed POST as it is, and a response that counts by its status. */
import { readStatus } from "../../http/guard/dial_outcome.ts";
import { standardRetryAfter } from "../discord/api.ts";
import type { DestinationKind } from "../kind.ts";

export const webhook: DestinationKind = {
  title: "Webhook",
  buildRequest: (request) => request,
  // Any URL may lead to Discord, also through a proxy.
  readResponse: (response, url, now) => readStatus(response, now, standardRetryAfter(response, url)),
};
