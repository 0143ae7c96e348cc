import { responding, TOKEN, URLS } from "../chat/support.ts";
import type { Fixture } from "../support.ts";
import webhook from "./webhook.ts";

export default {
  given: { integration: "discord", url: URLS.discord },
  secrets: [TOKEN],
  accepted: responding(200, '{"id":"1"}'),
  messageOf: webhook.messageOf,
} satisfies Fixture;
