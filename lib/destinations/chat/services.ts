/** The chat services among the destination kinds, and how their URLs are recognised. Pure. */
import type { UrlTraits } from "../../store/rows/endpoints.ts";
import { DESTINATION_KINDS, type KindName } from "../kinds.ts";
import type { ChatService } from "./kind.ts";

export type Integration = KindName<ChatService>;

/** What tells whether an endpoint leads to a chat. */
export interface ChatTarget {
  url: string;
  integration?: string | null | undefined;
  url_traits?: UrlTraits | undefined;
  destination?: unknown;
}

export const CHAT_SERVICES: Readonly<Record<Integration, ChatService>> = DESTINATION_KINDS;

export const INTEGRATIONS = Object.entries(DESTINATION_KINDS)
  .flatMap(([name, kind]) => "template" in kind ? [name as Integration] : []);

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
export const serviceOf = ({ url, integration, url_traits, destination }: ChatTarget): Integration | null =>
  destination ? null : (integration ?? url_traits?.service) as Integration ?? serviceOfUrl(url);
