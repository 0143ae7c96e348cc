/** What Discord's API asks of a sender: a versioned URL, its own form of User-Agent, and two units of `Retry-After`. Pure. */
import { SECOND_MS } from "../../limits.ts";
import { RELEASE } from "../../release.ts";
import type { DialResponse } from "../../runtime/ports.ts";

export const DISCORD_URLS = {
  hosts: /^((ptb|canary|www)\.)?discord(app)?\.com$/,
  paths: /^\/api\/(v\d+\/)?webhooks\/./,
  shape: /\/api\/(v\d+\/)?webhooks\/\d{17,20}\/[\w-]{60}/,
};

const URL_PARTS = /^(https?:\/\/(?:[^/?#@]*@)?)([^/?#]*)([^?#]*)(?:\?([^#]*))?$/i;
const WEBHOOK_PATH = /\/api(?:\/v\d+)?\/webhooks\/([^/]+\/[^/]+)(?:\/slack|\/github)?\/?$/;

/**
 * A copied webhook URL as it is to be used. Without a version it is API v6, and without `wait=true` Discord responds
 * with success before it has saved the message. `/slack` and `/github` would expect those services' bodies.
 *
 *   https://ptb.discord.com/api/webhooks/1/abc/slack?thread_id=2
 *   https://discord.com/api/v10/webhooks/1/abc?thread_id=2&wait=true
 *
 * It edits the text, because a URL parser would repair what the guard is to refuse.
 */
export function discordUrl(text: string): string {
  const parts = URL_PARTS.exec(text);
  if (parts === null) return text;
  const [, scheme, host = "", path = "", query = ""] = parts;
  const kept = query.split("&").filter((pair) => pair !== "" && !/^wait(=|$)/.test(pair));
  const apiHost = DISCORD_URLS.hosts.test(host.toLowerCase()) ? "discord.com" : host;
  const apiPath = path.replace(WEBHOOK_PATH, "/api/v10/webhooks/$1");
  return `${scheme}${apiHost}${apiPath}?${[...kept, "wait=true"].join("&")}`;
}

/** `DiscordBot ($url, $version)`, which a client may follow with more. Discord may block any other form. */
export function discordUserAgent(userAgent: string): string {
  const url = /https?:\/\/[^\s,;()]+/.exec(userAgent)?.[0] ?? userAgent.split(/[^\w.-]/)[0];
  return `DiscordBot (${url}, ${RELEASE}) ${userAgent}`;
}

/**
 * A response's `Retry-After` as HTTP defines it. Before API v8, and so at every URL that Discord's settings offer
 * to copy, the header counts milliseconds. The response has to show that: the same URLs get seconds from the firewall
 * in front of Discord.
 */
export function standardRetryAfter(response: DialResponse, url: URL): string | null {
  const { status, retryAfter, headers } = response;
  if (status !== 429 || retryAfter === null || !/^\d{1,9}$/.test(retryAfter.trim())) return retryAfter;
  const given = Number(retryAfter);
  // Seconds in every version. It may be less than the wait, when the limit is the channel's.
  const resetAfter = Number(headers?.["x-ratelimit-reset-after"]) || 0;
  if (!countsMilliseconds(given, resetAfter, response, url)) return retryAfter;
  return String(Math.ceil(Math.min(given, Math.max(given / SECOND_MS, resetAfter))));
}

function countsMilliseconds(given: number, resetAfter: number, { body }: DialResponse, url: URL): boolean {
  const text = body instanceof Uint8Array ? new TextDecoder().decode(body) : "";
  // From v8 on the body has a fraction, of which the header is the ceiling.
  const isRepeated = /"global"\s*:/.test(text) &&
    /"retry_after"\s*:\s*([\d.]+)/.exec(text)?.[1] === String(given);
  const api = /\/api(?:\/v(\d+))?\/webhooks\/\d+\//.exec(url.pathname);
  // Other receivers have such paths, too.
  if (api !== null && Number(api[1] ?? 6) < 8) {
    const isDiscord = DISCORD_URLS.hosts.test(url.hostname) || DISCORD_URLS.shape.test(url.pathname);
    return isRepeated || text === "" && (isDiscord || resetAfter > 0);
  }
  if (!isRepeated || resetAfter <= 0) return false;
  if (api === null) return given >= 100 * Math.max(1, resetAfter); // a proxy hides the version
  return resetAfter >= 1 && Math.ceil(given / SECOND_MS) === Math.ceil(resetAfter) && given >= 500;
}
