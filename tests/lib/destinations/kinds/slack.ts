import { responding, TOKEN, URLS } from "../chat/support.ts";
import type { Fixture } from "../support.ts";
import webhook from "./webhook.ts";

export default {
  given: { integration: "slack", url: URLS.slack },
  secrets: [TOKEN],
  accepted: responding(200, "ok"),
  messageOf: webhook.messageOf,
} satisfies Fixture;
