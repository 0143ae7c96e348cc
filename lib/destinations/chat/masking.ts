/** A chat's URL is a credential: whoever has it can post. This is what may be shown of it. Pure. */
import { CHAT_SERVICES, type ChatTarget, INTEGRATIONS, serviceOf } from "./services.ts";
import { MASK } from "../../http/auth/credentials.ts";

/** Parts of such URLs that are the same for everybody, and that error messages use as words. */
const COMMON_PART =
  /^(services|webhooks|webhookb2|workflows|triggers|powerautomate|automations|IncomingWebhook)$/;
const SECRET_CHARS = 8;

const publicPath = ({ pathname }: URL): string =>
  INTEGRATIONS.map((name) => CHAT_SERVICES[name].publicPath?.exec(pathname)?.[0]).find(Boolean) ?? "/";

/** `https://hooks.slack.com/services/T01/B02/***`. Any other endpoint's URL stays as it is, and so does a masked one. */
export function maskedUrl(endpoint: ChatTarget): string {
  if (serviceOf(endpoint) === null) return endpoint.url;
  const url = new URL(endpoint.url);
  return url.origin + publicPath(url) + MASK;
}

export const hasMask = (url: string): boolean => /(\*|%2A){3}/i.test(url);

/** The texts to hide where a response repeats the URL, longest first. None for any other endpoint. */
export function secretsOfUrl(endpoint: ChatTarget): string[] {
  if (serviceOf(endpoint) === null) return [];
  const url = new URL(endpoint.url), path = url.pathname.slice(publicPath(url).length);
  const values = [...url.searchParams].flatMap(([name, value]) =>
    name === "sp" || name === "api-version" ? [] : [value, encodeURIComponent(value)]
  );
  return [...new Set([path, ...path.split("/"), ...values])]
    .filter((part) => part.length >= SECRET_CHARS && !COMMON_PART.test(part))
    .sort((a, b) => b.length - a.length);
}
