/** Slack's incoming webhooks. */
import { chatKind, type ChatService } from "../chat/kind.ts";
import template from "./template.js" with { type: "text" };

export const slack: ChatService = chatKind({
  title: "Slack",
  template,
  perSecond: 1,
  goneBody: /^(no_service|no_team|no_active_hooks|channel_not_found)\s*$/,
  hosts: /^hooks\.slack(-gov)?\.com$/,
  paths: /^\/./,
  shape: /\/services\/T[A-Z0-9]{8,}\/B[A-Z0-9]{8,}\/\w{20}/,
  publicPath: /^\/services\/T\w+\/B\w+\/(?=.)/,
  problems: {
    ofIntegration: ({ incoming }) =>
      incoming ? null : {
        message: "belongs to a Slack workflow, which takes only its own variables. " +
          "Use an incoming webhook, or send those variables from a plain endpoint with a transformation",
      },
    // A workflow takes any JSON.
    ofWebhook: ({ incoming }, sendsEnvelope) =>
      incoming && sendsEnvelope ? "belongs to Slack, which cannot read an event's envelope" : null,
  },
  words: {
    steps: [
      "At api.slack.com/apps, create an app for your workspace, or open one.",
      "Under Incoming Webhooks, switch them on and add a new webhook.",
      "Choose the channel, and copy the webhook URL.",
    ],
    placeholder: "https://hooks.slack.com/services/…",
    limit: "Slack takes one message a second. Further events wait their turn.",
  },
});
