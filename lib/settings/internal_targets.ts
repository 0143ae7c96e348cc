/** `PM_INTERNAL_TARGETS`: its entries, and its rules that involve other settings. */
import * as z from "zod";
import { internalKindOf } from "../private_networks.ts";
import { splitList } from "./comma_list.ts";

const ENTRY = /^(\[[0-9a-f:.]+\]|[a-z0-9_-]{1,63}(?:\.[a-z0-9_-]{1,63})*):([1-9]\d{0,4})$/;
const IP_LITERAL = /^\[|^[\d.]+$/;
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;
const RULE = "must be a comma list of host:port, such as n8n:5678,127.0.0.1:3000,[fd00::7]:80";

/** `host` is spelled as in a parsed URL. */
type Entry = { host: string; port: number } | { fault: string };

function parseEntry(item: string, index: number): Entry {
  const text = item.trim().toLowerCase(), [, written, port] = ENTRY.exec(text) ?? [];
  // A URL may contain a password or a token, so the message does not repeat it.
  if (/[/@?]/.test(text)) return { fault: `entry ${index + 1} has a scheme, a login, a path or a range` };
  const host = written && URL.parse(`http://${text}`)?.hostname;
  // The URL parser rewrites ambiguous IPv4 notations, such as `012.0.0.1`.
  if (!host || host !== written && !host.startsWith("[")) {
    return { fault: `"${text}" is not one exact host with its port` };
  }
  if (IP_LITERAL.test(host) && internalKindOf(host.replace(/[[\]]/g, "")) === null) {
    return { fault: `"${text}" is not a private or loopback address, or is a metadata service` };
  }
  return { host, port: Number(port) };
}

export const internalTargets = z.string().transform((text, context): ReadonlySet<string> => {
  const targets = new Set<string>();
  for (const entry of splitList(text).map(parseEntry)) {
    if ("fault" in entry) context.addIssue({ code: "custom", message: `${RULE} (${entry.fault})` });
    else targets.add(`${entry.host}:${entry.port}`);
  }
  return targets;
});

/** @param env the variables that are set @param ownPort the port that the service listens on */
export function internalTargetFaults(env: Record<string, string>, ownPort: number): string[] {
  if (env.PM_INTERNAL_TARGETS === undefined) return [];
  if (env.PM_HTTP_TRANSPORT === "fetch") {
    return [
      "PM_INTERNAL_TARGETS must not be set with PM_HTTP_TRANSPORT=fetch: that does not pin the checked address. Unset one.",
    ];
  }
  const publicUrl = URL.parse(env.PM_PUBLIC_URL ?? "");
  const ownHosts = [env.PM_API_HOST, env.PM_CONSOLE_HOST, publicUrl?.host].map((host) => host?.toLowerCase());
  return splitList(env.PM_INTERNAL_TARGETS).map(parseEntry).flatMap((entry) => {
    if ("fault" in entry) return [];
    const { host, port } = entry, target = `${host}:${port}`;
    const isOwn = port === ownPort && LOOPBACK.test(host) || ownHosts.includes(target) ||
      [80, 443].includes(port) && ownHosts.includes(host);
    return isOwn
      ? `PM_INTERNAL_TARGETS must not list ${target}: that is this service. Remove the entry.`
      : [];
  });
}
