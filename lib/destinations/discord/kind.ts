/** Discord's channel webhooks. */
import { chatKind, type ChatService } from "../chat/kind.ts";
import { DISCORD_URLS, discordUrl, discordUserAgent } from "./api.ts";
import template from "./template.js" with { type: "text" };

export const discord: ChatService = chatKind({
  title: "Discord",
  template,
  perSecond: 0.5, // a channel takes 30 messages a minute from webhooks
  // Unknown Webhook, Invalid Webhook Token. Discord restricts senders that go on.
  goneBody: /"code"\s*:\s*(10015|50027)\b/,
  ...DISCORD_URLS,
  publicPath: /^\/api(\/v\d+)?\/webhooks\/\d+\/(?=.)/,
  normalizeUrl: discordUrl,
  buildRequest: ({ headers, ...request }) => ({
    ...request,
    headers: { ...headers, "user-agent": discordUserAgent(headers["user-agent"]!) },
  }),
  problems: {
    ofWebhook({ waits }, sendsEnvelope) {
      if (sendsEnvelope) return "belongs to Discord, which cannot read an event's envelope";
      return waits
        ? null
        : "needs wait=true in its query, or Discord also responds with success for a message that it drops";
    },
  },
  words: {
    steps: [
      "In Discord, choose Edit Channel, then Integrations, then Webhooks.",
      "Choose New Webhook, and open it.",
      "Choose Copy Webhook URL. For a thread or a forum post, append ?thread_id= and its id.",
    ],
    placeholder: "https://discord.com/api/webhooks/…",
    limit: "Discord takes 30 messages a minute in a channel. Further events wait their turn.",
  },
});
