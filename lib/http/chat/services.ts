/** The chat services that an endpoint can be made for: their limits, and how their URLs are recognised. Pure. */
import type { EndpointRow, UrlTraits } from "../../store/rows/endpoints.ts";

export type Integration = NonNullable<EndpointRow["integration"]>;

/** What tells whether an endpoint leads to a chat. */
export interface ChatTarget {
  url: string;
  integration?: Integration | null | undefined;
  url_traits?: UrlTraits | undefined;
}

export interface ChatService {
  title: string;
  /** The service's limit, as `max_per_second`. */
  perSecond: number;
  /** The body of a 401 or 404 with which the service says that it does not know the webhook. */
  goneBody: RegExp | null;
  hosts: RegExp;
  /** The paths of webhooks on those hosts. */
  paths: RegExp;
  /** A path and query that is this service's on any host, such as a proxy's. */
  shape: RegExp;
}

export const CHAT_SERVICES: Readonly<Record<Integration, ChatService>> = {
  slack: {
    title: "Slack",
    perSecond: 1,
    goneBody: /^(no_service|no_team|no_active_hooks|channel_not_found)\s*$/,
    hosts: /^hooks\.slack(-gov)?\.com$/,
    paths: /^\/./,
    shape: /\/services\/T[A-Z0-9]{8,}\/B[A-Z0-9]{8,}\/\w{20}/,
  },
  teams: {
    title: "Teams",
    perSecond: 0.08, // the Flow bot posts 25 times in 300 s
    goneBody: null,
    hosts:
      /\.(logic\.azure\.(com|us)|api\.(\w+\.)?powerplatform\.(com|microsoft\.us))$|(^|\.)(webhook|outlook)\.office(365)?\.(com|us)$/,
    paths: /\/workflows\/|^\/webhook/,
    shape: /\/triggers\/manual\/paths\/invoke\/?\?(.*&)?sig=/,
  },
  discord: {
    title: "Discord",
    perSecond: 0.5, // a channel takes 30 messages a minute from webhooks
    goneBody: /"code"\s*:\s*(10015|50027)\b/, // Unknown Webhook, Invalid Webhook Token
    hosts: /^((ptb|canary|www)\.)?discord(app)?\.com$/,
    paths: /^\/api\/(v\d+\/)?webhooks\/./,
    shape: /\/api\/(v\d+\/)?webhooks\/\d{17,20}\/[\w-]{60}/,
  },
};

export const INTEGRATIONS = Object.keys(CHAT_SERVICES) as Integration[];

/** The service whose webhook a URL is. Null: any other URL. */
export function serviceOfUrl(text: string): Integration | null {
  const url = URL.parse(text);
  if (url === null) return null;
  return INTEGRATIONS.find((name) => {
    const { hosts, paths, shape } = CHAT_SERVICES[name];
    return hosts.test(url.hostname) && paths.test(url.pathname) || shape.test(url.pathname + url.search);
  }) ?? null;
}

/** Whether the URL is on a chat service's own host. Anybody can imitate a path, or name an `integration`. */
export function isChatHost(url: string): boolean {
  const host = URL.parse(url)?.hostname ?? "";
  return INTEGRATIONS.some((name) => CHAT_SERVICES[name].hosts.test(host));
}

export function traitsOfUrl(text: string): UrlTraits {
  const { pathname, searchParams } = new URL(text);
  return {
    service: serviceOfUrl(text),
    incoming: pathname.includes("/services/"),
    signed: searchParams.has("sig"),
    waits: searchParams.get("wait") === "true",
  };
}

/** The service that an endpoint was made for, or that its URL belongs to. */
export const serviceOf = ({ url, integration, url_traits }: ChatTarget): Integration | null =>
  integration ?? url_traits?.service ?? serviceOfUrl(url);

/**
 * Whether the service itself says that an integration's webhook is deleted or revoked. Discord restricts senders that
 * go on. The status alone is not enough, since a proxy or an outage gives it, too.
 */
export function isChatGone({ integration }: ChatTarget, status: number | null, body = ""): boolean {
  if (!integration || (status !== 401 && status !== 404)) return false;
  return CHAT_SERVICES[integration].goneBody?.test(body) ?? false;
}
