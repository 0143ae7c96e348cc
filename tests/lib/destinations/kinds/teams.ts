import { responding, TOKEN, URLS } from "../chat/support.ts";
import type { Fixture } from "../support.ts";
import webhook from "./webhook.ts";

export default {
  given: { integration: "teams", url: URLS.teams },
  secrets: [TOKEN],
  accepted: responding(202),
  messageOf: webhook.messageOf,
} satisfies Fixture;
