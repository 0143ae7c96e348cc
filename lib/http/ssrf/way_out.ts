/** What to do about a URL that the guard refuses: the setting that lets it in, or what goes without one. Pure. */
import type { AddressRule } from "./address.ts";
import { isLoopback, isOurs, target, type UrlRule, type UrlRules } from "./url.ts";

/** The rules that are off for an allowed target. */
const OPENED: ReadonlySet<string> = new Set<UrlRule | AddressRule>([
  "scheme",
  "ip_literal",
  "trailing_dot",
  "single_label",
  "refused_name",
  "port",
  "private_address",
]);
/** Of those, the ones that a receiver on somebody's own machine or network meets. */
const NOT_PUBLIC: ReadonlySet<string> = new Set<UrlRule | AddressRule>([
  "ip_literal",
  "single_label",
  "refused_name",
  "private_address",
]);

/** What `PM_ALLOWED_NETWORKS` lets in. */
const PRIVATE: ReadonlySet<string> = new Set<UrlRule | AddressRule>(["refused_name", "private_address"]);

/** It is the same for listed and unlisted targets, because applications pass refusals on to their customers. */
const INTERNAL = "For an internal receiver, list its host and port in PM_INTERNAL_TARGETS. " +
  "Only platform endpoints and tenants with policy.internal_targets may use that list.";

/** Whether `PM_INTERNAL_TARGETS` lifts the rule. */
export const isLiftedForInternal = (rule: string): boolean => OPENED.has(rule) && rule !== "trailing_dot";

/**
 * A sentence that follows the reason of a refusal. "" when the URL itself has to be corrected.
 * @param trusted a platform key asks
 */
export function wayOut(text: string, rule: string, rules: UrlRules, trusted = false): string {
  const url = URL.parse(text);
  if (url === null || !OPENED.has(rule) || !/^https?:$/.test(url.protocol)) return "";
  const isDevelopment = rules.env === "local" || rules.env === "test";
  const namesInternal = trusted && isLiftedForInternal(rule) &&
    (isLoopback(url) || !isOurs(url.hostname, rules)) &&
    (!isDevelopment || rules.internalTargets !== undefined);
  const advice = usualWayOut(url, rule, rules, trusted);
  return namesInternal ? `${advice} ${INTERNAL}`.trimStart() : advice;
}

function usualWayOut(url: URL, rule: string, rules: UrlRules, trusted: boolean): string {
  if (rules.env === "local" || rules.env === "test") {
    return `In development PM_ALLOWED_TARGETS=${target(url)} lets it in.`;
  }
  if (!NOT_PUBLIC.has(rule) && !(rule === "scheme" && isLoopback(url))) return "";
  const networks = trusted && PRIVATE.has(rule) && !isOurs(url.hostname, rules)
    ? " PM_ALLOWED_NETWORKS lets private networks in."
    : "";
  return "Deliveries need a public URL. To receive events on your own machine, run `pylota listen`." +
    networks;
}
