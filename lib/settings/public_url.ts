/** `PM_PUBLIC_URL`, and the base of the absolute links that the service creates. No request has a say in it. */
import * as z from "zod";
import type { Settings } from "./config.ts";

/** `https://example.com:8443/hooks` */
export interface PublicUrl {
  /** The whole URL, without a trailing slash. */
  readonly href: string;
  /** `example.com:8443` */
  readonly host: string;
  readonly hostname: string;
  /** `/hooks`, or empty. Its characters need no escaping in HTML, Markdown, a cookie or a shell. */
  readonly basePath: string;
  readonly isHttps: boolean;
}

const SHAPE = /^https?:\/\/[^/\\\s]+(.*)$/is;
const HOSTNAME = /^([\w-]+\.)*[\w-]+\.?$|^\[[0-9a-f:]+\]$/;
const PATH = /^(\/[\w~-][\w.~-]*)*\/?$/;
const LOOPBACK = /^((.+\.)?localhost|127\.0\.0\.1|\[::1\])$/;
/** Requests arrive with or without the base path, so it must not look like the start of a route. */
const OWN_ROUTE = /^\/(v1|console|docs|doctor|health|ready|metrics|[^/]+\.(json|md|txt|tgz|whl))(?=\/|$)/;
const SVIX_ROUTE = /^\/api($|\/v1\/)/;

/** @returns the fault as text, which never repeats the URL: it may hold a password */
function parsePublicUrl(text: string): PublicUrl | string {
  const path = SHAPE.exec(text)?.[1], url = URL.parse(text);
  if (path === undefined || url === null || !HOSTNAME.test(url.hostname) || url.port === "0") {
    return "must be one URL, such as https://hooks.example.com or https://example.com:8443/hooks";
  }
  if (url.username || url.password || /[?#]/.test(text)) return "must have no login, query or fragment";
  if (!PATH.test(path)) {
    return "must have a path of ASCII letters, digits and - _ . ~ in which no segment is empty or begins with a dot";
  }
  const basePath = path.replace(/\/$/, ""), route = OWN_ROUTE.exec(basePath)?.[0];
  if (route !== undefined) {
    return `must not have a path that begins with ${route}, which the service uses. Remove it, or choose one such as /hooks`;
  }
  if (basePath.endsWith("/v1")) return "must not end in /v1: clients add that themselves";
  const { origin, host, hostname, protocol } = url;
  return { href: origin + basePath, host, hostname, basePath, isHttps: protocol === "https:" };
}

export const publicUrl: z.ZodType<PublicUrl, string> = z.string().transform((text, context) => {
  const parsed = parsePublicUrl(text);
  if (typeof parsed !== "string") return parsed;
  context.addIssue({ code: "custom", message: parsed });
  return z.NEVER;
});

/** The faults that depend on other settings. */
export function publicUrlFaults(env: Readonly<Record<string, string>>): string[] {
  const url = parsePublicUrl(env.PM_PUBLIC_URL ?? ""), faults: string[] = [];
  if (typeof url === "string") return faults;
  if (env.PM_ENV === "production" && !url.isHttps && !LOOPBACK.test(url.hostname)) {
    faults.push("PM_PUBLIC_URL must begin with https:// in production: the console's cookies need TLS.");
  }
  if (env.PM_SVIX_API === "on" && SVIX_ROUTE.test(url.basePath)) {
    faults.push(
      "PM_PUBLIC_URL must not have a path that overlaps /api/v1 while PM_SVIX_API is on. Choose one such as /api/hooks.",
    );
  }
  return faults;
}

/**
 * Where clients reach the API. If no setting says so: null in production, elsewhere the address that the service
 * listens on.
 * @param port the port that the service listens on
 */
export function apiUrlOf({ publicUrl, apiHost, env, host }: Settings, port: number): string | null {
  if (publicUrl !== undefined) return publicUrl.href;
  if (apiHost !== null) return `https://${apiHost}`;
  if (env === "production") return null;
  const address = host === "0.0.0.0" || host === "::" ? "127.0.0.1" : host;
  return `http://${address.includes(":") ? `[${address}]` : address}:${port}`;
}

/** What precedes `/console` in links for people: the API's URL, unless the console has a host of its own. */
export function consoleUrlOf(settings: Settings, port: number): string | null {
  const { consoleHost, publicUrl } = settings;
  return consoleHost === null || consoleHost === publicUrl?.hostname
    ? apiUrlOf(settings, port)
    : `https://${consoleHost}${publicUrl?.basePath ?? ""}`;
}
