/** Made-up URLs of the chat services. Tests reach them only through a scripted resolver and dialer. */
import type { DialResult } from "../../../../lib/runtime/ports.ts";

/** In the secret part of every URL here. */
export const TOKEN = "s3cretT0ken";

const DISCORD_HOOK = `webhooks/123456789012345678/${TOKEN.padEnd(68, "x")}`;
export const URLS = {
  slack: `https://hooks.slack.com/services/T00000001/B00000002/${TOKEN.repeat(2)}`,
  teams:
    "https://a1.b2.environment.api.powerplatform.com/powerautomate/automations/direct/workflows/0a1b2c3d4e" +
    `/triggers/manual/paths/invoke?api-version=1&sp=%2Ftriggers%2Fmanual%2Frun&sv=1.0&sig=${TOKEN}`,
  discord: `https://discord.com/api/${DISCORD_HOOK}`,
};
export const DISCORD_V10 = `https://discord.com/api/v10/${DISCORD_HOOK}?wait=true`;
export const DIALLED = { ...URLS, discord: DISCORD_V10 };

export const responding = (
  status: number,
  body = "",
  headers: Record<string, string> = {},
): Extract<DialResult, { kind: "response" }> => ({
  kind: "response",
  status,
  retryAfter: headers["retry-after"] ?? null,
  headers,
  body: new TextEncoder().encode(body),
});
/** At a chat's own host, and yet no URL that takes its messages. */
export const OTHER_URLS = {
  connector: "https://acme.webhook.office.com/webhookb2/a",
  slackWorkflow: "https://hooks.slack.com/triggers/T1/2/a",
  discordChannel: "https://discord.com/channels/1/2",
};
