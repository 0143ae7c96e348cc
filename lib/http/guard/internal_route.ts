/** How an attempt reaches one of `PM_INTERNAL_TARGETS`: its rules, its name lookup and its direct connection. */
import type { Addresses, Resolver } from "../../runtime/ports.ts";
import { internalUrlOf, judgeInternalAnswers } from "../ssrf/internal_targets.ts";
import { judgeUrl, literalOf, type UrlRules } from "../ssrf/url.ts";
import { LOCALHOST } from "./address_order.ts";
import type { AttemptDeps } from "./attempt.ts";
import { isIpv6, RouteOutages } from "./blame.ts";
import { keepVerdicts, type Rules } from "./verdicts.ts";

export interface InternalRoute {
  isListed(url: string): boolean;
  /** Only for a listed URL. */
  rules: Rules;
  deps: AttemptDeps;
}

/** Null without the setting. */
export function internalRouteOf(rules: UrlRules, d: AttemptDeps): InternalRoute | null {
  if (rules.internalTargets === undefined) return null;
  // A listed URL is never `allowed`, which would skip the check of its addresses.
  const judge = keepVerdicts((text) => {
    const url = internalUrlOf(text, rules);
    return url === null ? judgeUrl(text, rules) : { ok: true, url, allowed: false, internal: true };
  });
  return {
    isListed: (url) => "internal" in judge(url),
    rules: { judge, letIn: [] },
    deps: {
      ...d,
      judgeInternal: (url, addresses) => judgeInternalAnswers(url, addresses, rules),
      resolver: {
        resolve: (host) => resolveInternal(host, d.resolver),
        forget: (host) => d.resolver.forget?.(host),
      },
      dialer: { ...d.dialer, dial: (request) => d.dialer.dial({ ...request, direct: true }) },
      // A connection inside the network does not show that the route to the internet works (D4).
      routes: new RouteOutages(d.clock),
    },
  };
}

/** An IP literal resolves to itself, so that it passes the same check as a name's addresses. */
export function resolveInternal(host: string, resolver: Resolver): Promise<Addresses> {
  const ip = literalOf(host);
  if (ip !== null) return Promise.resolve(isIpv6(ip) ? { a: [], aaaa: [ip] } : { a: [ip], aaaa: [] });
  if (host === "localhost") return Promise.resolve(LOCALHOST);
  return resolver.search?.(host) ?? resolver.resolve(host);
}
