/** Microsoft Teams, through a Power Automate workflow. */
import { chatKind, type ChatService } from "../chat/kind.ts";
import template from "./template.js" with { type: "text" };

/** Teams' 202 comes from the workflow's trigger. */
const afterSuccess =
  "Teams responds before its workflow posts. If no message appears, look at the workflow's run history.";

export const teams: ChatService = chatKind({
  title: "Teams",
  template,
  readsHeaders: true,
  perSecond: 0.08, // the Flow bot posts 25 times in 300 s
  hosts:
    /\.(logic\.azure\.(com|us)|api\.(\w+\.)?powerplatform\.(com|microsoft\.us))$|(^|\.)(webhook|outlook)\.office(365)?\.(com|us)$/,
  paths: /\/workflows\/|^\/webhook/,
  shape: /\/triggers\/manual\/paths\/invoke\/?\?(.*&)?sig=/,
  sharesUrlsWithWorkflows: true,
  problems: {
    ofAny: ({ hostname }) =>
      /\.office(365)?\.(com|us)$/.test(hostname)
        ? "belongs to a Microsoft 365 connector, and Microsoft has retired those. Use a workflow's URL"
        : null,
    // The endpoint may have credentials instead.
    ofIntegration: ({ signed }) =>
      signed ? null : {
        message: 'has no sig parameter. Copy all of it, and let "Anyone" trigger the workflow',
        isDoubt: true,
      },
  },
  words: {
    steps: [
      "In Teams, open the channel's ⋯ menu and choose Workflows.",
      "Choose the template “Send webhook alerts to a channel”.",
      "Save the workflow, and copy its webhook link.",
    ],
    placeholder: "https://….api.powerplatform.com/…",
    limit: `Teams posts 25 messages in 5 minutes. Further events wait their turn. ${afterSuccess}`,
    afterSuccess,
  },
});
